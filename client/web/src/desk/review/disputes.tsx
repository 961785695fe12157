/** A precinct's disputes that have no answer yet. A reviewer upholds or rejects each. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Unit } from "../../shared/api.ts";
import { nameOf, type Rules } from "../../shared/caucus/rules.ts";
import { openDisputesIn, upheldIn } from "../../shared/disputes.ts";
import { figuresOn } from "../figures.ts";
import { SignButton } from "../sign-button.tsx";
import { TextField } from "../text-field.tsx";
import { say } from "../words.ts";

/** Signs and records the answer to the dispute with this hash. */
type Answer = (dispute: string, isUpheld: boolean, reason: string) => Promise<void>;

export function OpenDisputes({
  unit,
  rules,
  answer,
}: {
  unit: Unit;
  rules: Rules;
  answer?: Answer | undefined;
}): JSX.Element {
  const named = (claims: readonly string[]): string => claims.map((claim) => withNames(rules, claim)).join("; ");
  return (
    <>
      {openDisputesIn(unit).map(({ leaf_hash: leaf, claims, reason }) => (
        <div key={leaf} class="again">
          <p>
            {say.openDispute(named(claims))} <q>{reason}</q>
          </p>
          {answer !== undefined && <AnswerForm dispute={leaf} answer={answer} />}
        </div>
      ))}
      {upheldIn(unit).map(({ leaf_hash: leaf, claims }) => (
        <p key={leaf} class="again">
          {say.disputeUpheld(named(claims))}
        </p>
      ))}
    </>
  );
}

function AnswerForm({ dispute, answer }: { dispute: string; answer: Answer }): JSX.Element {
  const [reason, setReason] = useState("");
  return (
    <>
      <TextField id={`answer-${dispute}`} label={say.disputeAnswer} maxLength={200} value={reason} change={setReason} />
      <p>{say.answerChangesNothing}</p>
      <p>
        <SignButton kind="second" sign={() => answer(dispute, true, reason)}>
          {say.uphold}
        </SignButton>{" "}
        <SignButton kind="second" sign={() => answer(dispute, false, reason)}>
          {say.rejectDispute}
        </SignButton>
      </p>
    </>
  );
}

/** A claim such as `hd57.fett votes 12` with the names of the grid. */
function withNames(rules: Rules, claim: string): string {
  const figure = figuresOn(rules).find(({ cell }) => claim.replace(/ \d+$/, "") === nameOf(cell));
  return figure === undefined ? claim : figure.label + claim.slice(nameOf(figure.cell).length);
}
