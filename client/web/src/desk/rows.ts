/** The row of the paper sheet that contains a figure. */
import type { Cell, Rules } from "../shared/caucus/rules.ts";
import { figuresOn } from "./figures.ts";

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
