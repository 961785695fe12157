/**
 * Checks the arithmetic of sheets. Of a caucus and of a split precinct it knows only the plain cases, in which the nodes
 * surely find no fault.
 */
import type { Cell } from "../figures.js";
import type { Unit } from "../files.js";
import type { Award } from "../rules.js";
import { type Night, type Part, rowOf } from "./night.js";
import { columnsOf } from "./sums.js";

/** Adds up some columns of a sheet. */
type Sum = (columns: string[]) => bigint;

/** The columns on each side of a `must` line. */
const sidesOf = (check: string): string[][] => check.split(/ <?= /).map((side) => side.split(" + "));

function sumOver(cells: readonly Cell[], rows: (string | null)[]): Sum {
  const own = cells.filter(({ group }) => rows.includes(group));
  return (columns) => own.reduce((sum, { column, count }) => (columns.includes(column) ? sum + count : sum), 0n);
}

/** The findings that say that one contest's figures cannot be right. Null if only the nodes know them. */
export function contradictions(night: Night, unit: Unit, part: Part, cells: readonly Cell[]): string[] | null {
  if (night.rules.award !== null || night.isSplit(unit)) return isPlain(night, unit, cells) ? [] : null;
  const { groups: ofGroups, result } = columnsOf(night.rules);
  const marks = BigInt(night.method(part, "marks") ?? night.method(part, "seats") ?? 1);
  const rows = part.groups.map(({ id }) => ({ id, sum: sumOver(cells, [rowOf(part, id)]) }));
  const whole = sumOver(cells, ["-", part.id, ...part.groups.map(({ id }) => rowOf(part, id))]);
  // No ballot marks a candidate twice, but write-ins are many.
  const fewestBallots = (columns: string[]): bigint => {
    const votes = columns.filter((column) => result.includes(column));
    const each = rows.filter(({ id }) => !isWriteIns(id)).map(({ sum }) => sum(votes));
    const [ballots = 0n] = [...each, (whole(votes) + marks - 1n) / marks].sort((a, b) => Number(b - a));
    return whole(columns) - whole(votes) + ballots;
  };
  const holds = (check: string): boolean => {
    const [left = [], right = []] = sidesOf(check);
    const fits = (least: Sum, most: Sum): boolean =>
      least(left) <= most(right) && (check.includes("<=") || least(right) <= most(left));
    const isOfGroups = [...left, ...right].every((column) => ofGroups.includes(column));
    return isOfGroups ? rows.every(({ sum }) => fits(sum, sum)) : fits(fewestBallots, whole);
  };
  const isAbove = unit.size !== null && fewestBallots(result) > unit.size;
  return [...(night.checksOf(part).every(holds) ? [] : ["E_must"]), ...(isAbove ? ["E_above_roster"] : [])];
}

export const isWriteIns = (id: string): boolean => /^(\d*-)?write-ins$/.test(id);

export function isPlain(night: Night, unit: Unit, cells: readonly Cell[]): boolean {
  const { rules } = night;
  const { groups: ofGroups, result } = columnsOf(rules);
  const over = (rows: (string | null)[]): Sum => sumOver(cells, rows);
  const isPlainPart = (part: Part): boolean => {
    const rows = part.groups.map(({ id }) => rowOf(part, id));
    const [whole, groups] = [over(["-", part.id, ...rows]), rows.map((row) => over([row]))];
    // A ballot with several marks is checked as a range. If the sums fit exactly, they fit that too.
    const holds = (check: string): boolean => {
      const [left = [], right = []] = sidesOf(check);
      const sums = [...left, ...right].every((column) => ofGroups.includes(column)) ? groups : [whole];
      return sums.every((sum) => sum(left) === sum(right) || (check.includes("<=") && sum(left) < sum(right)));
    };
    if (!night.checksOf(part).every(holds)) return false;
    if (rules.award !== null) return isPlainAward(night, rules.award, unit.size ?? 0n, [whole, ...groups]);
    return unit.size === null || whole(result) <= unit.size;
  };
  // Contests that share a precinct's ballots are also checked together.
  return !night.isSplit(unit) && night.partsOf(unit).every(isPlainPart);
}

/** Whether no viable group has shrunk, and the rounded shares of the viable groups are exactly the given delegates. */
function isPlainAward(night: Night, award: Award, elects: bigint, [whole, ...groups]: [Sum, ...Sum[]]): boolean {
  const steps = night.ruleValues("viability").map((line) => line.split(/[ /]/));
  const [, above, below] = steps.filter(([from]) => BigInt(from ?? 0) <= elects).at(-1) ?? [];
  const [present, first, final] = [whole(award.attendees), whole(award.first), whole(award.final)];
  if (above === undefined || below === undefined || !night.has("rounding up")) return false;
  if (final === 0n || final > first || first > present) return false;
  const isViable = (people: bigint): boolean => people * BigInt(below) >= present * BigInt(above);
  const { result } = columnsOf(night.rules);
  const isRight = (group: Sum): boolean => {
    const [before, people, given] = [group(award.first), group(award.final), group(result)];
    if (isViable(before) && people < before) return false;
    // A share of exactly one half is left to the nodes.
    const excess = 2n * (people * elects - given * present);
    return isViable(people) ? given > 0n && -present < excess && excess < present : given === 0n;
  };
  return whole(result) === elects && groups.every(isRight);
}
