/** The headlines in a publisher's preview, one for each contest. */

import { Says } from "../../shared/frame.tsx";
import { hasResults, type Totals } from "../../shared/results/documents.ts";
import { headline } from "../../shared/results/headline.ts";
import { rankingOf } from "../../shared/results/ranking.ts";
import { withFullStops } from "../../shared/words/headline.ts";
import { say } from "./words.ts";

/** The totals of each contest, or the only ones of an election without contests. */
export const partsOf = (totals: Totals): readonly Totals[] => totals.each_contest ?? [totals];

/** Screen readers tell the tables of several contests apart by their labels. */
export const labelOf = (label: string, { contest_name: name }: Totals): string =>
  name == null ? label : `${label}: ${name}`;

/** First place, or each group's seat if the contest has seats or a threshold. */
function leadersOf({ groups, whole }: Totals): string[] {
  const [{ rows, leaders }, seats] = [rankingOf(groups, whole, 0), whole.outcome?.lines];
  if (seats === undefined || leaders.length === 0) return leaders.map(({ id }) => id);
  return rows.map(({ id }, at) => `${id} ${seats[at]}`).sort();
}

export const headlineOf = (totals: Totals): string => withFullStops(headline(totals)) || say.noFigures;

/** A count's headline after an act, with the earlier one if a seat changes. */
export function Headline({ totals, before, precincts }: { totals: Totals; before: Totals; precincts: string }) {
  const name = totals.contest_name;
  const changes = hasResults(before) && leadersOf(before).join() !== leadersOf(totals).join();
  const [was, is] = [headlineOf(before), headlineOf(totals)];
  const afterwards = hasResults(before) && was !== is ? say.headlineAfterwards(is) : is;
  return (
    <div class={name == null ? undefined : "contest-lines"}>
      {name != null && <h2>{name}</h2>}
      <p class="signing-headline">
        {changes ? <strong>{say.leadChanges(was, is)}</strong> : afterwards} <span class="soft">{precincts}</span>
      </p>
      <Doubts totals={totals} />
    </div>
  );
}

/** Why a headline may not be the outcome: the precincts that keep it from naming a leader, and write-ins. */
export function Doubts({ totals: { whole } }: { totals: Totals }) {
  const names = (whole.being_checked ?? []).map(({ name }) => name).join(", ");
  return (
    <>
      {names !== "" && <Says what="again">{say.beingChecked(names)}</Says>}
      {whole.headline?.some(({ kind }) => kind === "write_ins_ahead") && <Says what="again">{say.writeInsAhead}</Says>}
    </>
  );
}
