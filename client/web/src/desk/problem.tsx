/** Why a step has failed or still waits. It scrolls into view, because a long sheet or table may be above it. */
import { useEffect, useRef, useState } from "preact/hooks";
import { reasonOf } from "../shared/api.ts";
import { Says } from "../shared/frame.tsx";
import { words } from "../shared/words/index.ts";
import { say } from "./words.ts";

export function Problem({ text, what = "wrong" }: { text: string | null; what?: "wrong" | "again" }) {
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => void place.current?.scrollIntoView({ block: "nearest" }), [text]);
  if (text === null) return null;
  const isOfNetwork = text === say.notRecordedYet || text.includes(words.noAnswer);
  // The page repeats what it reads, but not a person's step.
  const sentence = text.replace(words.noAnswer, say.unanswered);
  return (
    <div ref={place} class="problem">
      <Says what={isOfNetwork ? "wait" : what}>{sentence}</Says>
    </div>
  );
}

/** `attempt` runs a person's step. It clears the last problem, and turns an error into the next one. */
export function useAttempt() {
  const [problem, setProblem] = useState<string | null>(null);
  const [isBusy, setBusy] = useState(false);
  const attempt = async (work: () => Promise<unknown>): Promise<void> => {
    setProblem(null);
    setBusy(true);
    await work().catch((error: unknown) => setProblem(reasonOf(error)));
    setBusy(false);
  };
  return { problem, setProblem, isBusy, attempt };
}
