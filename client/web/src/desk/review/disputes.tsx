/** A precinct's disputes that have no answer yet: who claims what, which records agree with the report, and what moves. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { Unit } from "../../shared/api.ts";
import { nameOf, type Rules } from "../../shared/caucus/rules.ts";
import { openDisputesIn, upheldIn } from "../../shared/disputes.ts";
import { listed } from "../../shared/words/forms.ts";
import { words } from "../../shared/words/index.ts";
import { useEffectOf } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import type { Does } from "../current-item.ts";
import { figuresOn } from "../figures.ts";
import { answerText, type Figures, plain } from "../notes.ts";
import { useReasonCheck } from "../public-reason.tsx";
import { SignButton } from "../sign-button.tsx";
import { TextField } from "../text-field.tsx";
import { say } from "../words.ts";
import { recordsOf } from "./records.ts";
import { say as ofReview } from "./words.ts";

type Dispute = Unit["disputes"][number];

/** How a reviewer answers. `sign` signs and records the answer to the dispute with this hash. */
interface Answer {
  election: { election: string; genesis: string };
  unit: string;
  does: Does;
  sign: (dispute: string, isUpheld: boolean, reason: string) => Promise<void>;
}

interface Props {
  unit: Unit;
  rules: Rules;
  answer?: Answer | undefined;
}

export function OpenDisputes({ unit, rules, answer }: Props): JSX.Element {
  const named = (claims: readonly string[]): string => claims.map((claim) => withNames(rules, claim)).join("; ");
  const agreeing = recordsOf(unit).flatMap(({ kind, isEqual, isCurrent }) =>
    isEqual && !isCurrent ? (ofReview.sources[kind] ?? kind) : [],
  );
  const signerOf = (leaf: string): string =>
    unit.trail.find(({ leaf_hash: hash }) => hash === leaf)?.signers[0]?.replace(/^.*\//, "") ?? "";
  return (
    <>
      {openDisputesIn(unit).map((dispute) => (
        <div key={dispute.leaf_hash} class="again">
          <p>
            {say.openDispute(signerOf(dispute.leaf_hash), named(dispute.claims))} <q>{dispute.reason}</q>
          </p>
          <p>{say.agreeWithReport(listed(agreeing, words.and))}</p>
          {answer && (
            <AnswerForm dispute={dispute.leaf_hash} answer={answer} isMet={!claimedFigures(unit, rules, dispute)} />
          )}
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

/** The figures that count, with the dispute's in their place. Null if they are the same, or if none count. */
export function claimedFigures(unit: Unit, rules: Rules, { claims }: Dispute): Figures | null {
  const current = recordsOf(unit).find(({ isCurrent }) => isCurrent)?.figures;
  const changes = figuresOn(rules).flatMap(({ name, cell }) => {
    const claimed = claims.find((claim) => claim.replace(/ \d+$/, "") === nameOf(cell))?.replace(/^.* /, "");
    return claimed === undefined || claimed === current?.[name] ? [] : [[name, claimed] as const];
  });
  return current === undefined || changes.length === 0 ? null : { ...current, ...Object.fromEntries(changes) };
}

/** One reviewer rejects a dispute. She upholds it alone only if it `isMet`, so that nothing is left to correct. */
function AnswerForm({ dispute, answer, isMet }: { dispute: string; answer: Answer; isMet: boolean }): JSX.Element {
  const [reason, setReason] = useState("");
  const effect = useEffectOf(
    useMemo(() => answerText(answer.election, dispute, false, "preview"), [dispute]),
    { isNew: true },
  );
  const reasonCheck = useReasonCheck(reason, answer.unit, answer.does);
  const sign = async (isUpheld: boolean): Promise<void> => {
    const text = answerText(answer.election, dispute, isUpheld, reason);
    if (plain(reason) === "" || (await reasonCheck.passes(text))) await answer.sign(dispute, isUpheld, reason);
  };
  const moves = effect?.warnings.filter(({ code }) => code === "claim_decides");
  return (
    <>
      {moves?.map((one) => (
        <p key={one.text}>
          <b>{sentenceOf(one)}</b>
        </p>
      ))}
      <TextField id={`answer-${dispute}`} label={say.disputeAnswer} maxLength={200} value={reason} change={setReason} />
      {reasonCheck.notice}
      <p>{say.answerChangesNothing}</p>
      <p>
        {isMet && (
          <SignButton kind="second" sign={() => sign(true)}>
            {say.uphold}
          </SignButton>
        )}{" "}
        <SignButton kind="second" sign={() => sign(false)}>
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
