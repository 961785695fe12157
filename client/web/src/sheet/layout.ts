/**
 * Where crate `pdf` prints the parts of a sheet. Lengths are points, from the centre of the upper left mark to the
 * right and down. They are the same on every size of paper.
 */
import { sha256, utf8 } from "../../../verifier/src/bytes.ts";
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
  const { room, columns } = rules.form;
  if (group === null) {
    const at = room.findIndex(({ id }) => id === column);
    if (page !== 1 || at === -1) return null;
    const row = { ...ROOM, x: (at % 2) * ROOM.width, y: ROOM.y + Math.floor(at / 2) * ROOM.height };
    return { row, cell: { ...row, x: row.x + row.width - ROOM_CELL_WIDTH, width: ROOM_CELL_WIDTH } };
  }
  const at = printedGroups(table, rules).indexOf(group) - table.first;
  if (at < 0 || at >= table.rows) return null;
  const row = { ...FRAME, y: table.top + at * table.rowHeight, height: table.rowHeight };
  const fromRight = columns.length - columns.findIndex(({ id }) => id === column);
  return { row, cell: { ...row, x: row.width - fromRight * table.columnWidth, width: table.columnWidth } };
}

/** The ids of the printed candidates. The check usually reveals one that was added since. Empty if in doubt. */
function printedGroups({ groups, check }: Table, rules: Rules): string[] {
  const ids = rules.groups.map(({ id }) => id);
  const lists = [ids, ...ids.map((added) => ids.filter((id) => id !== added))];
  const [list = [], other] = lists.filter((one) => one.length === groups && sha256(utf8(one.join(" ")))[0] === check);
  return other === undefined ? list : [];
}
