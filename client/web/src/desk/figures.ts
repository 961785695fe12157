/** The figures of a sheet as a person types them. */
import type { SheetOfUnit } from "../shared/api.ts";
import { rowName } from "../shared/caucus/contests.ts";
import {
  type Cell,
  type Column,
  cellsOf,
  isOfIowa,
  nameOf,
  type Rules,
  type Sheet,
  sheetFrom,
  total,
} from "../shared/caucus/rules.ts";
import { countIn, readCount } from "../shared/report/count.ts";
import { nameInNote } from "../shared/report/note.ts";
import { say } from "./words.ts";

export type Cells = Record<string, string>;

/** Marks a cell that cannot be read. */
export const UNREAD = "?";

export interface Figure {
  name: string;
  label: string;
  cell: Cell;
}

/** The name of a column. */
export const titleOf = ({ id, name }: Column): string =>
  name === "" ? say[id as "first" | "final" | "delegates"] : name;

/** All figures of a sheet in the order of the paper. With contests, their labels begin with the contest's name. */
export function figuresOn(rules: Rules): Figure[] {
  const { room, each, columns } = rules.form;
  const labelOf = ({ column: id, group }: Cell): string => {
    const column = [...room, ...each, ...columns].find((one) => one.id === id) ?? { id, name: id };
    if (group === null) return column.name === "" ? say.people : column.name;
    return `${rowName(rules, group)}${each.includes(column) ? ":" : ","} ${titleOf(column)}`;
  };
  return cellsOf(rules).map((cell) => ({ name: nameInNote(rules, cell), label: labelOf(cell), cell }));
}

/** The typed figures that are on this sheet. Others were typed while the item had a precinct with other contests. */
export function onSheet(rules: Rules, cells: Cells): Cells {
  const names = new Set(figuresOn(rules).map(({ name }) => name));
  return Object.fromEntries(Object.entries(cells).filter(([name]) => names.has(name)));
}

export const numberIn = (cells: Cells, name: string): number => countIn(cells[name] ?? "");

/** The first figure that keeps a sheet from being finished: an invalid number, or an attendance of 0. */
export const unfinished = (cells: Cells, rules: Rules): Figure | null =>
  figuresOn(rules).find(
    ({ name }) =>
      cells[name] !== UNREAD &&
      (!("count" in readCount(cells[name] ?? "")) ||
        (isOfIowa(rules) && name === "attendees" && numberIn(cells, name) === 0)),
  ) ?? null;

/** The sheet with the figures in the cells. */
export const sheetOf = (rules: Rules, cells: Cells, unit: SheetOfUnit): Sheet =>
  sheetFrom(rules, unit.delegates ?? unit.voters ?? null, [], (cell) => numberIn(cells, nameInNote(rules, cell)));

/** The cells that show a sheet. */
export const cellsFrom = (rules: Rules, { numbers }: Sheet): Cells =>
  Object.fromEntries(figuresOn(rules).map(({ name, cell }) => [name, String(numbers.get(nameOf(cell)) ?? 0)]));

/** The figures that differ between two sheets. */
export const changesOf = (rules: Rules, before: Cells, after: Cells): (Figure & { was: number; is: number })[] =>
  figuresOn(rules)
    .map((figure) => ({ ...figure, was: numberIn(before, figure.name), is: numberIn(after, figure.name) }))
    .filter(({ was, is }) => was !== is);

/** The expected sum of a column, if the figures of the room or the roster determine it. */
export function expectedOf(rules: Rules, sheet: Sheet, column: string): number | null {
  const { form, award } = rules;
  if (award !== null) {
    const { reads } = award;
    if (reads.delegates.includes(column)) return sheet.size;
    if (reads.first.includes(column) || reads.final.includes(column)) return total(rules, sheet, reads.attendees);
  }
  if (rules.method.marks > 1 || rules.bracket > 0) return null;
  const isRoom = (sum: readonly string[]): boolean => sum.every((id) => form.room.some((one) => one.id === id));
  const check = form.checks.find(
    ({ left, isAtMost, right }) =>
      !isAtMost && [left, right].some((sum) => sum.length === 1 && sum[0] === column) && [left, right].some(isRoom),
  );
  return check === undefined ? null : total(rules, sheet, isRoom(check.left) ? check.left : check.right);
}
