/** A precinct's disputes that have no answer yet: who claims what, and which records agree with the report. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { Unit } from "../../shared/api.ts";
import { nameOf, type Rules } from "../../shared/caucus/rules.ts";
import { openDisputesIn, upheldIn } from "../../shared/disputes.ts";
import { listed } from "../../shared/words/forms.ts";
import { words } from "../../shared/words/index.ts";
import { useEffectOf } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { figuresOn } from "../figures.ts";
import { answerText, type Figures } from "../notes.ts";
import type { Desk } from "../session.ts";
import { say } from "../words.ts";
import { recordsOf } from "./records.ts";
import { say as ofReview } from "./words.ts";

type Dispute = Unit["disputes"][number];

/** What a dispute would change in the outcome if it were right. */
function Stakes({ dispute, desk }: { dispute: string; desk: Desk }): JSX.Element {
  const preview = useMemo(() => answerText(desk, dispute, false, "preview"), [dispute]);
  const moves = useEffectOf(preview, { isNew: true })?.warnings.filter(({ code }) => code === "claim_decides");
  return <b>{moves?.map(sentenceOf).join(" ")}</b>;
}

export function OpenDisputes({ unit, rules, desk }: { unit: Unit; rules: Rules; desk?: Desk }): JSX.Element {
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
          <p>
            {say.agreeWithReport(listed(agreeing, words.and))}{" "}
            {desk?.me?.role === "reviewer" && <Stakes dispute={dispute.leaf_hash} desk={desk} />}
          </p>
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

/** A claim such as `hd57.fett votes 12` with the names of the grid. */
function withNames(rules: Rules, claim: string): string {
  const figure = figuresOn(rules).find(({ cell }) => claim.replace(/ \d+$/, "") === nameOf(cell));
  return figure === undefined ? claim : figure.label + claim.slice(nameOf(figure.cell).length);
}
