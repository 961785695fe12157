/** A precinct's disputes that have no answer yet. */
import type { JSX } from "preact";
import type { Unit } from "../../api.ts";
import { say } from "../words.ts";

export function OpenDisputes({ unit }: { unit: Unit }): JSX.Element {
  const open = unit.disputes.filter(({ state }) => state === "open");
  return (
    <>
      {open.map(({ leaf_index: leaf, claims, reason }) => (
        <p key={leaf} class="wait">
          {say.openDispute(claims.join("; "))} <q>{reason}</q> {say.answerDispute}{" "}
          <code translate={false}>tally answer {leaf}</code>
        </p>
      ))}
    </>
  );
}
