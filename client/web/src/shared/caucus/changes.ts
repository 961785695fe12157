/** Compares two sheets. */
import { type Cell, cellsOf, nameOf, type Rules, type Sheet } from "./rules.ts";

/** The cells that differ, in the order of the paper. */
export const changedCells = (rules: Rules, before: Sheet, after: Sheet): { cell: Cell; was: number; is: number }[] =>
  cellsOf(rules)
    .map((cell) => ({ cell, was: before.numbers.get(nameOf(cell)) ?? 0, is: after.numbers.get(nameOf(cell)) ?? 0 }))
    .filter(({ was, is }) => was !== is);
