/**
 * Decides whether an outcome is final, for all figures that the open precincts can get. Each line gets its least and its
 * largest total. A lead, a threshold and a delegate each depend on two lines and on the sum of the others, so it is
 * enough to try the extremes of those. The limits are generous: an outcome that fails here may still be final.
 */
import type { Unit } from "../files.js";
import { drawnRows } from "./arithmetic.js";
import { possibleClaims } from "./claims.js";
import { type Fraction, least, most, times } from "./fraction.js";
import type { Night, Part } from "./night.js";
import { districtOf, isUnnamed, printOfFigures, thresholdOf } from "./outcome.js";
import type { Precincts } from "./precincts.js";
import { columnsOf, delegateWorthByUnit, type Row, resultOf, rowsOf, sumOf } from "./sums.js";

/** The least and the largest rows of a unit, or of a district. */
interface Range {
  low: Row[];
  high: Row[];
}

/** Whether no missing report, review, dispute, repeated count or game of chance can change the outcome. */
export function isProvenFinal(precincts: Precincts, part: Part): boolean {
  const { night } = precincts;
  if (night.hasReportAfterRemoval()) return false;
  const ratioOf = delegateWorthByUnit(night, precincts.sheets());
  const districts = new Map<string | undefined, { unit: Unit; lows: Row[][]; highs: Row[][] }>();
  for (const unit of night.unitsOf(part).filter((one) => !night.isTestLine(one))) {
    const range = rangeOf(precincts, part, unit, ratioOf(unit));
    if (range === null) return false;
    const district = districts.getOrInsert(districtOf(night, unit), { unit, lows: [], highs: [] });
    district.lows.push(range.low);
    district.highs.push(range.high);
  }
  const sum = (units: Row[][]): Row[] => sumOf(night.rules, part, units);
  const sums = [...districts.values()].map(({ unit, lows, highs }) => ({ unit, low: sum(lows), high: sum(highs) }));
  const prints = new Set<string>();
  const lines = [...part.groups.map(({ id }) => id), ""];
  for (const [loses, gains] of lines.flatMap((one) => lines.map((other) => [one, other]))) {
    for (const othersGain of [false, true]) {
      const isHigh = ({ group }: Row): boolean => group === gains || (group !== loses && othersGain);
      const units = sums.map(({ unit, low, high }) => ({
        unit,
        rows: low.map((row, at) => (isHigh(row) ? (high[at] ?? row) : row)),
      }));
      if (prints.add(printOfFigures(night, part, units)).size > 1) return false;
    }
  }
  return true;
}

/** Null if there is no limit: the roster does not say how many may vote, or the worth of a whole pool is open. */
function rangeOf(precincts: Precincts, part: Part, unit: Unit, ratio: Fraction): Range | null {
  const { night } = precincts;
  const { result } = columnsOf(night.rules);
  const sheet = precincts.head(unit)?.source ?? null;
  const current = rowsOf(night.rules, part, sheet, ratio);
  const claims = possibleClaims(precincts, unit).map((claim) => rowsOf(night.rules, part, claim.sheet, ratio));
  const range = rangeOfSheets(night, part, current, claims, ratio);
  // In a caucus, other numbers of people can give any award.
  const isOpen = ([column, low]: [string, bigint], high: Row | undefined): boolean =>
    (unit.pool !== null || !result.includes(column)) && low !== high?.numbers.get(column);
  const isAwardOpen =
    night.rules.award !== null &&
    range.low.some(({ numbers }, at) => [...numbers].some((number) => isOpen(number, range.high[at])));
  if (sheet !== null && precincts.standing(unit) !== "held" && !isAwardOpen) {
    const drawn = drawnRows(night, unit, part, sheet);
    const moved = (rows: Row[], step: bigint): Row[] =>
      rows.map((row, at) =>
        drawn.includes(at) ? { ...row, worth: times(ratio, most(0n, resultOf(night, row) + step)) } : row,
      );
    return { low: moved(range.low, -1n), high: moved(range.high, 1n) };
  }
  if (unit.pool !== null || unit.size === null || (unit.size === 0n && night.rules.award === null)) return null;
  const [, , , , ballots = "", , blank] = thresholdOf(night, part) ?? [];
  const marks = BigInt(night.method(part, "marks") ?? night.method(part, "seats") ?? 1);
  const cast = range.high.reduce((sum, row) => sum + resultOf(night, row), 0n) / marks;
  const limit = [cast, range.high.at(-1)?.numbers.get(ballots) ?? 0n].reduce(most, unit.size);
  const high = current.map(({ group, numbers }): Row => {
    // One ballot can name several people as write-ins.
    const votes = group === null ? 0n : isUnnamed(night, part, group) ? limit * marks : limit;
    const largest = new Map([...numbers.keys()].map((column) => [column, column === blank ? 0n : limit]));
    return { group, numbers: largest, worth: times(ratio, votes) };
  });
  return { low: rowsOf(night.rules, part, null, ratio), high };
}

/** Each claimed number may be right or wrong. Blank ballots lower a threshold, so their largest number is its low end. */
function rangeOfSheets(night: Night, part: Part, current: Row[], claims: Row[][], ratio: Fraction): Range {
  const blank = thresholdOf(night, part)?.[6];
  const end = (pick: typeof least, opposite: typeof least): Row[] =>
    current.map((row, at) => {
      const numbers = [...row.numbers].map(([column, own]): [string, bigint] => {
        const claimed = claims.map((rows) => rows[at]?.numbers.get(column) ?? own);
        return [column, claimed.reduce(column === blank ? opposite : pick, own)];
      });
      const extreme = { ...row, numbers: new Map(numbers) };
      return { ...extreme, worth: times(ratio, resultOf(night, extreme)) };
    });
  return { low: end(least, most), high: end(most, least) };
}
