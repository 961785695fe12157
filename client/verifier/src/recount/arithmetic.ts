/**
 * Recognises sheets in whose arithmetic the nodes surely find no fault. It knows only the plain cases: for any other
 * sheet the answer is false, although the nodes may accept it.
 */
import type { Cell } from "../figures.js";
import type { Unit } from "../files.js";
import type { Award } from "../rules.js";
import { type Night, type Part, rowOf } from "./night.js";
import { columnsOf } from "./sums.js";

/** Adds up some columns of a sheet. */
type Sum = (columns: string[]) => bigint;

export function isPlain(night: Night, unit: Unit, cells: readonly Cell[]): boolean {
  const { rules } = night;
  const { groups: ofGroups, result } = columnsOf(rules);
  const over = (rows: (string | null)[]): Sum => {
    const own = cells.filter(({ group }) => rows.includes(group));
    return (columns) => own.reduce((sum, { column, count }) => (columns.includes(column) ? sum + count : sum), 0n);
  };
  const isPlainPart = (part: Part): boolean => {
    const rows = part.groups.map(({ id }) => rowOf(part, id));
    const [whole, groups] = [over(["-", part.id, ...rows]), rows.map((row) => over([row]))];
    // A ballot with several marks is checked as a range. If the sums fit exactly, they fit that too.
    const holds = (check: string): boolean => {
      const [left = [], right = []] = check.split(/ <?= /).map((side) => side.split(" + "));
      const sums = [...left, ...right].every((column) => ofGroups.includes(column)) ? groups : [whole];
      return sums.every((sum) => sum(left) === sum(right) || (check.includes("<=") && sum(left) < sum(right)));
    };
    if (!night.ruleValues("must").every(holds)) return false;
    if (rules.award !== null) return isPlainAward(night, rules.award, unit.size ?? 0n, [whole, ...groups]);
    return unit.size === null || whole(result) <= unit.size;
  };
  // Contests that share a precinct's ballots are also checked together.
  const isSplit = night.ruleValues("sheet").some((line) => line.startsWith(`${unit.sheet} `) && line.includes("("));
  return !isSplit && night.partsOf(unit).every(isPlainPart);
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
