/** The names of a sheet's rows, columns and cells, in the reader's language. They are for the screen only. */
import { partGroup, partOfRow } from "./caucus/contests.ts";
import type { Cell, Column, Rules } from "./caucus/rules.ts";
import { label } from "./words/labels.ts";
import { words } from "./words/report/index.ts";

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

/** A column's title. Those of Iowa 2020 have places where a word may be divided. */
export const titleOf = ({ id, name }: Column): string =>
  label(name) || (words.heads[id as keyof typeof words.heads] ?? words.report.peopleHere);

/** `Ash, Votes`, or `Ballots cast`. */
export function cellTitle(rules: Rules, { column, group }: Cell): string {
  const { room, each, columns } = rules.form;
  const title = titleOf([...room, ...each, ...columns].find(({ id }) => id === column) ?? { id: column, name: column });
  return group === null ? title : `${rowTitle(rules, group)}, ${title}`;
}
