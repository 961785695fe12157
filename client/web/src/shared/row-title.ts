/** The name of a sheet's row, for chairs and desks. */
import { partGroup, partOfRow } from "./caucus/contests.ts";
import type { Rules } from "./caucus/rules.ts";
import { label } from "./words/labels.ts";

/** `Ash`, `Levy: Yes`, or `Levy` for the row of a contest. */
export function rowTitle(rules: Rules, row: string): string {
  const part = partOfRow(rules, row);
  const group = part?.groups.find(({ id }) => id === partGroup(part, row));
  const contest = part?.contest?.name;
  return group === undefined ? (contest ?? row) : titled(contest ?? "", label(group.name));
}

/** A text after the name of its subject, such as `Governor: Ash`. A name that ends in a mark gets no colon. */
export const titled = (name: string, text: string): string =>
  name === "" ? text : `${name}${/[?.:]$/.test(name) ? "" : ":"} ${text}`;
