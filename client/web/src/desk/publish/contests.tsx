/** The contests in a publisher's preview. Candidates are ranked only within one of them. */
import type { Totals } from "../../board/documents.ts";
import { rank } from "../../board/ranking.ts";
import { say } from "./words.ts";

/** The totals of each contest, or the only ones of an election without contests. */
export const partsOf = (totals: Totals): readonly Totals[] => totals.each_contest ?? [totals];

/** Screen readers tell the tables of several contests apart by their labels. */
export const labelOf = (label: string, { contest_name: name }: Totals): string =>
  name == null ? label : `${label}: ${name}`;

const leadersOf = ({ groups, whole }: Totals): string[] => rank(groups, whole, 0).leaders.map(({ name }) => name);

/** A contest's name, its precincts and its leader, with the earlier one if that changes. Nothing without contests. */
export function ContestLines({ totals, before, precincts }: { totals: Totals; before: Totals; precincts: string }) {
  if (totals.contest_name == null) return null;
  const [earlier, leaders] = [leadersOf(before), leadersOf(totals)];
  const changes = earlier.length > 0 && earlier.join() !== leaders.join();
  return (
    <p class="contest-lines">
      <b>{totals.contest_name}</b>
      <br />
      {changes ? <strong>{say.leadChanges(say.lead(earlier), say.lead(leaders))}</strong> : say.lead(leaders)}{" "}
      <span class="soft">{precincts}</span>
    </p>
  );
}
