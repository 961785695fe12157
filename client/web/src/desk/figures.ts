/** The figures of a sheet as a person types them. */
import type { SheetOfUnit } from "../shared/api.ts";
import {
  type Cell,
  type Column,
  cellsOf,
  isOfIowa,
  nameOf,
  type Rules,
  type Sheet,
  sheetFrom,
} from "../shared/caucus/rules.ts";
import { countIn, mostIn, readCount } from "../shared/report/count.ts";
import { nameInNote } from "../shared/report/note.ts";
import { rowTitle, titled } from "../shared/titles.ts";
import { label } from "../shared/words/labels.ts";
import { say } from "./words.ts";

export type Cells = Record<string, string>;

/** Marks a cell that cannot be read. */
export const UNREAD = "?";

export interface Figure {
  name: string;
  label: string;
  cell: Cell;
}

export const titleOf = ({ id, name }: Column): string =>
  name === "" ? say[id as "first" | "final" | "delegates"] : label(name);

/** The name of a figure that the room or a contest has only once. */
export const singleTitle = ({ name }: Column): string => (name === "" ? say.people : label(name));

/** All figures of a sheet in the order of the paper. With contests, their labels begin with the contest's name. */
export function figuresOn(rules: Rules): Figure[] {
  const { room, each, columns } = rules.form;
  const labelOf = ({ column: id, group }: Cell): string => {
    const column = [...room, ...each, ...columns].find((one) => one.id === id) ?? { id, name: id };
    if (group === null) return singleTitle(column);
    const row = rowTitle(rules, group);
    return each.includes(column) ? titled(row, titleOf(column)) : `${row}, ${titleOf(column)}`;
  };
  return cellsOf(rules).map((cell) => ({ name: nameInNote(rules, cell), label: labelOf(cell), cell }));
}

export const labelIn = (rules: Rules, name: string): string =>
  figuresOn(rules).find((figure) => figure.name === name)?.label ?? name;

/** The typed figures that are on this sheet. Others were typed while the item had a precinct with other contests. */
export function onSheet(rules: Rules, cells: Cells): Cells {
  const names = new Set(figuresOn(rules).map(({ name }) => name));
  return Object.fromEntries(Object.entries(cells).filter(([name]) => names.has(name)));
}

export const numberIn = (cells: Cells, name: string): number => countIn(cells[name] ?? "");

export const isBlank = (cells: Cells, name: string): boolean => (cells[name] ?? "").trim() === "";

/** Whether all boxes are blank. A sheet without votes needs a typed 0. */
export const isEmpty = (cells: Cells): boolean => Object.keys(cells).every((name) => isBlank(cells, name));

/** The first figure that keeps a sheet from being finished: an invalid number, an empty one of the room, or an attendance of 0. */
export const unfinished = (cells: Cells, rules: Rules): Figure | null =>
  figuresOn(rules).find(
    ({ name, cell }) =>
      cells[name] !== UNREAD &&
      (!("count" in readCount(cells[name] ?? "", mostIn(rules))) ||
        (cell.group === null ? isBlank(cells, name) : isEmpty(cells)) ||
        (isOfIowa(rules) && name === "attendees" && numberIn(cells, name) === 0)),
  ) ?? null;

export const sheetOf = (rules: Rules, cells: Cells, unit: SheetOfUnit): Sheet =>
  sheetFrom(rules, unit.delegates ?? unit.voters ?? null, [], (cell) => numberIn(cells, nameInNote(rules, cell)));

export const cellsFrom = (rules: Rules, { numbers }: Sheet): Cells =>
  Object.fromEntries(figuresOn(rules).map(({ name, cell }) => [name, String(numbers.get(nameOf(cell)) ?? 0)]));

/** The typed figures that differ, with their labels. */
export const changesOf = (rules: Rules, before: Cells, after: Cells): (Figure & { was: number; is: number })[] =>
  figuresOn(rules)
    .map((figure) => ({ ...figure, was: numberIn(before, figure.name), is: numberIn(after, figure.name) }))
    .filter(({ was, is }) => was !== is);

/** The row of the paper sheet that contains a figure. */
export interface Row {
  rules: Rules;
  cell: Cell;
  /** Null for figures of the whole room, which are outside the table. */
  at: number | null;
}

export function rowOf(rules: Rules, name: string | null): Row | null {
  const cell = figuresOn(rules).find((figure) => figure.name === name)?.cell;
  if (cell === undefined) return null;
  return { rules, cell, at: cell.group === null ? null : rules.groups.findIndex(({ id }) => id === cell.group) };
}
