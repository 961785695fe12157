/** The offer to send reports again that the log has lost. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Calling } from "../shared/calling.tsx";
import { Says } from "../shared/frame.tsx";
import type { Report } from "../shared/report/storage.ts";
import { say } from "./headquarters-words.ts";
import { sendAgain } from "./send.ts";

export function SendAgain({ report, telephone }: { report: Report; telephone: string | null }): JSX.Element {
  const [step, setStep] = useState<"offered" | "sending" | "sent" | "failed">("offered");
  const send = async (): Promise<void> => {
    setStep("sending");
    setStep((await sendAgain(report).catch(() => false)) ? "sent" : "failed");
  };
  return (
    <>
      <p>
        <button type="button" disabled={step === "sending"} onClick={() => void send()}>
          {say.sendAgain}
        </button>
      </p>
      {step === "sent" && <p role="status">{say.sentAgain}</p>}
      {step === "failed" && (
        <Says what="again">
          <Calling text={say.notSentAgain} telephone={telephone} />
        </Says>
      )}
    </>
  );
}
