/** The names of a sheet's columns and cells, in the reader's language. They are for the screen only. */
import type { Cell, Column, Rules } from "./caucus/rules.ts";
import { rowTitle } from "./row-title.ts";
import { label } from "./words/labels.ts";
import { words } from "./words/report/index.ts";

/** A column's title. Those of Iowa 2020 have places where a word may be divided. */
export const titleOf = ({ id, name }: Column): string =>
  label(name) || (words.heads[id as keyof typeof words.heads] ?? words.report.peopleHere);

/** `Ash, Votes`, or `Ballots cast`. */
export function cellTitle(rules: Rules, { column, group }: Cell): string {
  const { room, each, columns } = rules.form;
  const title = titleOf([...room, ...each, ...columns].find(({ id }) => id === column) ?? { id: column, name: column });
  return group === null ? title : `${rowTitle(rules, group)}, ${title}`;
}
