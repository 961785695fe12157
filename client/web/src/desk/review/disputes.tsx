/** A precinct's disputes that have no answer yet. */
import type { JSX } from "preact";
import type { Unit } from "../../shared/api.ts";
import { hasContests } from "../../shared/caucus/contests.ts";
import { nameOf, type Rules } from "../../shared/caucus/rules.ts";
import { figuresOn } from "../figures.ts";
import { say } from "../words.ts";

export function OpenDisputes({ unit, rules }: { unit: Unit; rules: Rules }): JSX.Element {
  const open = unit.disputes.filter(({ state }) => state === "open");
  return (
    <>
      {open.map(({ leaf_index: leaf, claims, reason }) => (
        <p key={leaf} class="wait">
          {say.openDispute(claims.map((claim) => withNames(rules, claim)).join("; "))} <q>{reason}</q>{" "}
          {say.answerDispute} <code translate={false}>tally answer {leaf}</code>
        </p>
      ))}
    </>
  );
}

/** A claim such as `hd57.fett votes 12` with the names of the grid, which does not show the ids of contests. */
function withNames(rules: Rules, claim: string): string {
  const figure = figuresOn(rules).find(({ cell }) => claim.replace(/ \d+$/, "") === nameOf(cell));
  return figure === undefined || !hasContests(rules) ? claim : figure.label + claim.slice(nameOf(figure.cell).length);
}
