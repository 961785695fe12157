/** The name of a sheet's row, for chairs and desks. */
import { partGroup, partOfRow } from "./caucus/contests.ts";
import type { Rules } from "./caucus/rules.ts";
import { label } from "./words/labels.ts";

/** `Ash`, `Levy: Yes`, or `Levy` for the row of a contest. */
export function rowTitle(rules: Rules, row: string): string {
  const part = partOfRow(rules, row);
  const group = part?.groups.find(({ id }) => id === partGroup(part, row));
  const contest = part?.contest?.name;
  if (group === undefined) return contest ?? row;
  return (contest === undefined ? "" : asPrefix(contest)) + label(group.name);
}

/** `Governor: `. A question keeps its own mark. */
export const asPrefix = (name: string): string => (/[?.:]$/.test(name) ? `${name} ` : `${name}: `);
