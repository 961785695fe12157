/** Finds the errors in the arithmetic of a sheet. They put its precinct under review, and have the codes of the nodes. */
import type { Cell } from "../figures.js";
import type { Unit } from "../files.js";
import { awardErrors, tiedGroups } from "./award.js";
import { type Night, type Part, rowOf } from "./night.js";
import { field, type LogRecord } from "./records.js";
import { cellsByRow } from "./sheets.js";
import { columnsOf } from "./sums.js";

/** Adds up some columns of a sheet. */
export type Sum = (columns: string[]) => bigint;

const sidesByCheck = new Map<string, string[][]>();

/** The columns on each side of a `must` line. */
const sidesOf = (check: string): string[][] =>
  sidesByCheck.getOrInsertComputed(check, () => check.split(/ <?= /).map((side) => side.split(" + ")));

function sumOver(cells: readonly Cell[], rows: (string | null)[]): Sum {
  const byRow = cellsByRow(cells);
  const own: Cell[] = [];
  for (const row of new Set(rows)) own.push(...(byRow.get(row) ?? []));
  return (columns) => own.reduce((sum, { column, count }) => (columns.includes(column) ? sum + count : sum), 0n);
}

export const isWriteIns = (id: string): boolean => /^(\d*-)?write-ins$/.test(id);

/** The sums of one contest: of each candidate, of its whole sheet, and of the fewest ballots that can carry its votes. */
function sumsOf(night: Night, part: Part, cells: readonly Cell[]): { rows: Sum[]; whole: Sum; fewestBallots: Sum } {
  const { result } = columnsOf(night.rules);
  const marks = BigInt(night.method(part, "marks") ?? night.method(part, "seats") ?? 1);
  const rows = part.groups.map(({ id }) => sumOver(cells, [rowOf(part, id)]));
  const whole = sumOver(cells, ["-", part.id, ...part.groups.map(({ id }) => rowOf(part, id))]);
  // No ballot marks a candidate twice, but write-ins are many.
  const fewestBallots = (columns: string[]): bigint => {
    const votes = columns.filter((column) => result.includes(column));
    const each = rows.filter((_, at) => !isWriteIns(part.groups[at]?.id ?? "")).map((sum) => sum(votes));
    const [ballots = 0n] = [...each, (whole(votes) + marks - 1n) / marks].sort((a, b) => Number(b - a));
    return whole(columns) - whole(votes) + ballots;
  };
  return { rows, whole, fewestBallots };
}

/** The places of the rows that a game of chance could still change, because the sheet records none. */
export function drawnRows(night: Night, unit: Unit, part: Part, sheet: LogRecord): number[] {
  const { award } = night.rules;
  if (award === null || field(sheet, "tie") !== null) return [];
  const { rows, whole } = sumsOf(night, part, sheet.figures?.cells ?? []);
  return tiedGroups(night, award, unit, [whole, ...rows]);
}

/** The codes of the errors in one contest of a unit's sheet. */
export function errorsOf(night: Night, unit: Unit, part: Part, cells: readonly Cell[]): string[] {
  const { award, form } = night.rules;
  const { groups: ofGroups, result } = columnsOf(night.rules);
  const { rows, whole, fewestBallots } = sumsOf(night, part, cells);
  const split = night.splitsOf(unit).find((parts) => parts.includes(part)) ?? [];
  const holds = (check: string): boolean => {
    const [left = [], right = []] = sidesOf(check);
    // The votes of a split contest leave any number of ballots to those who do not have it.
    const isAtMost = (less: string[], more: string[]): boolean =>
      [...left, ...right].every((column) => ofGroups.includes(column))
        ? rows.every((sum) => sum(less) <= sum(more))
        : fewestBallots(less) <= whole(more) || (split.length > 0 && more.some((column) => result.includes(column)));
    return isAtMost(left, right) && (check.includes("<=") || isAtMost(right, left));
  };
  const holdsTogether = (check: string): boolean => {
    const [left = [], right = []] = sidesOf(check);
    const isOfRoom = (column: string): boolean => form?.room.some(({ id }) => id === column) === true;
    const ballots = split.map((other) => sumsOf(night, other, cells).fewestBallots(left));
    // A contest that is too large alone has its own error.
    if (!right.every(isOfRoom) || left.some(isOfRoom) || ballots.some((own) => own > whole(right))) return true;
    return ballots.reduce((all, own) => all + own, 0n) <= whole(right);
  };
  const must = night.checksOf(part).every(holds) && night.ruleValues("must").every(holdsTogether) ? [] : ["E_must"];
  if (award !== null) return [...must, ...awardErrors(night, award, unit, [whole, ...rows])];
  return unit.size !== null && fewestBallots(result) > unit.size ? [...must, "E_above_roster"] : must;
}
