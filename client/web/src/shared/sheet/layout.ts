/**
 * Where `print::pdf` prints the parts of a sheet. Lengths are points, from the centre of the upper left mark to the
 * right and down. They are the same on every size of paper.
 */
import { sha256, utf8 } from "../../../../verifier/src/bytes.ts";
import { hasContests, ownNumbers, wholeGroup } from "../caucus/contests.ts";
import type { Cell, Rules } from "../caucus/rules.ts";
import type { SheetCode, Table } from "./code.ts";
import type { Box } from "./homography.ts";

/** Its corners are the centres of the four marks. */
export const FRAME: Box = { x: 0, y: 0, width: 520, height: 716 };
export const MARK_SIDE = 18;
export const CODE: Box = { x: 376, y: 0, width: 116, height: 116 };
/** Covers both Letter and A4, because people write in the margins. */
export const PAPER: Box = { x: -46, y: -63, width: 612, height: 842 };

/** The first figure of the whole room with its label. Two are on each line. */
const ROOM: Box = { x: 0, y: 136, width: 260, height: 28 };
const ROOM_CELL_WIDTH = 100;

export interface CellBoxes {
  row: Box;
  cell: Box;
}

/** Null if the figure is not on this page, or if its row is not known. */
export function boxesOf({ page, table }: SheetCode, rules: Rules, { column, group }: Cell): CellBoxes | null {
  const { room, each, columns } = rules.form;
  if (group === null) {
    const at = room.findIndex(({ id }) => id === column);
    if (page !== 1 || at === -1) return null;
    const row = { ...ROOM, x: (at % 2) * ROOM.width, y: ROOM.y + Math.floor(at / 2) * ROOM.height };
    return { row, cell: { ...row, x: row.x + row.width - ROOM_CELL_WIDTH, width: ROOM_CELL_WIDTH } };
  }
  const isEach = each.some(({ id }) => id === column);
  const at = printedRows(table, rules).indexOf(isEach ? `${group} ${column}` : group) - table.first;
  if (at < 0 || at >= table.rows) return null;
  const row = { ...FRAME, y: table.top + at * table.rowHeight, height: table.rowHeight };
  const fromRight = isEach ? 1 : columns.length - columns.findIndex(({ id }) => id === column);
  return { row, cell: { ...row, x: row.width - fromRight * table.columnWidth, width: table.columnWidth } };
}

/** The rows of all pages: a candidate's id, `contest column` for an `each` number, and null for a row without a cell. */
function printedRows(table: Table, rules: Rules): (string | null)[] {
  const printed = printedGroups(table, rules);
  if (!hasContests(rules) || printed.length === 0) return printed;
  const { checks } = rules.form;
  return rules.parts.flatMap((part) => [
    null,
    ...part.groups.map(({ id }) => wholeGroup(part, id)).filter((id) => printed.includes(id)),
    ...(checks.length > 0 ? [null] : []),
    ...ownNumbers(part).map(({ id }) => `${part.contest?.id} ${id}`),
  ]);
}

/** The ids of the printed candidates. The check usually reveals one that was added since. Empty if in doubt. */
export function printedGroups({ hasContests: isWide, groups, check }: Table, rules: Rules): string[] {
  const checkOf = (list: readonly string[]): number => {
    const [high = 0, low = 0] = sha256(utf8(list.join(" ")));
    return isWide ? 256 * high + low : high;
  };
  const ids = rules.groups.map(({ id }) => id);
  const lists = [ids, ...ids.map((added) => ids.filter((id) => id !== added))];
  const [list = [], other] = lists.filter((one) => one.length === groups && checkOf(one) === check);
  return other === undefined ? list : [];
}
