/** A reviewer's answer to a dispute, after she has chosen it: her reason, then its effect, then her signature. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { TextField } from "../../shared/elements.tsx";
import { Warnings } from "../../shared/frame.tsx";
import { words } from "../../shared/words/index.ts";
import { useEffectOf } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { answerText, plain } from "../notes.ts";
import { useReasonCheck } from "../public-reason.tsx";
import { SignButton } from "../sign-button.tsx";
import { say } from "../words.ts";
import type { Reviewed } from "./reviewed.ts";
import { sheetsOf } from "./sheets.ts";
import { SideBySide } from "./side-by-side.tsx";
import { Step } from "./step.tsx";

/** `dispute` is the hash of its leaf. */
export interface Verdict {
  dispute: string;
  isUpheld: boolean;
}

interface Props extends Verdict {
  reviewed: Reviewed;
  reason: string;
  setReason: (reason: string) => void;
  back: () => void;
}

export function Answer({ reviewed, dispute, isUpheld, reason, setReason, back }: Props): JSX.Element {
  const { current, place, rules } = reviewed;
  const preview = useMemo(() => answerText(current.desk, dispute, isUpheld, "preview"), [dispute, isUpheld]);
  const effect = useEffectOf(preview, { isNew: true });
  const reasonCheck = useReasonCheck(reason, place.unit, current.does);
  const sign = async (): Promise<void> => {
    const text = answerText(current.desk, dispute, isUpheld, reason);
    if (plain(reason) !== "" && !(await reasonCheck.passes(text))) return;
    if (await reviewed.answer(dispute, isUpheld, reason)) back();
  };
  const warnings = effect?.warnings.filter(({ code }) => code !== "claim_decides") ?? [];
  const { title, question, outcome, button } = isUpheld ? say.verdicts.uphold : say.verdicts.reject;
  return (
    <Step reviewed={reviewed} title={title} back={back}>
      <SideBySide rules={rules} sheets={sheetsOf(reviewed)} />
      <TextField id="reason" label={question} maxLength={200} value={reason} change={setReason} />
      {reasonCheck.notice}
      <section class={effect === null ? "" : "effect"}>
        <p>
          <b>{outcome}</b> {say.answerIsFinal}
        </p>
        {effect === null && <p role="status">{words.waitingForNode}</p>}
        <Warnings sentences={warnings.map(sentenceOf)} />
      </section>
      <div class="row">
        <SignButton sign={sign} disabled={effect === null}>
          {button}
        </SignButton>
      </div>
    </Step>
  );
}
