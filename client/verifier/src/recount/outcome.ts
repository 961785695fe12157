/** Derives who is elected and what has passed, from all figures that count. */
import type { Unit } from "../files.js";
import { isWriteIns } from "./arithmetic.js";
import type { Claim } from "./claims.js";
import { type DividedPart, divide, holders, openSeats, type Votes } from "./delegates.js";
import { type Night, type Part, rowOf } from "./night.js";
import type { Precincts } from "./precincts.js";
import { delegateWorthByUnit, type Row, rowsOf, sumOf } from "./sums.js";

export interface Winners {
  /** Their ids, the best first. Empty for a question, and for a count that does not decide its contest. */
  elected: string[];
  passed: boolean | null;
  /** Whether the count decides its contest, and leaves no seat open. */
  isSettled: boolean;
  /** Equal for equal outcomes. It has the open seats, the delegates and the names too. */
  print: string;
}

/** A precinct's rows in one contest. */
export interface UnitRows {
  unit: Unit;
  rows: Row[];
}

/** The findings of figures that cannot be right. */
const CONTRADICTIONS = /^E_(must|above_roster|(first|final)_gt_\w+|over_awarded|award_without_votes)$/;

interface Line {
  id: string;
  /** Its total, over a denominator that all lines share. */
  total: bigint;
  seat: "in" | "tied" | "short" | "out";
}

const [IN_FAVOUR, OPPOSED] = ["yes|si|for|approve|a favor", "no|against|reject|en contra"];
const ABSTAIN = "abstain|abstencion|abstention|abstentions";

const bare = (id: string): string => id.replace(/^\d*-/, "");
const isAbstention = (id: string): boolean => ABSTAIN.split("|").includes(bare(id));
const nameOf = ({ groups }: Part, id: string): string => `“${groups.find((group) => group.id === id)?.name}”`;
export const isUnnamed = (night: Night, part: Part, id: string): boolean =>
  isWriteIns(id) || night.marked(part, "several").includes(id);
const canLead = (night: Night, part: Part, id: string): boolean =>
  !isUnnamed(night, part, id) && !isAbstention(id) && !night.marked(part, "never").includes(id);

function beginsWith(name: string, answers: string): boolean {
  const words =
    name
      .toLowerCase()
      .replaceAll("í", "i")
      .replaceAll("ó", "o")
      .match(/[\p{Alphabetic}\p{N}]+/gu) ?? [];
  return new RegExp(`^(${answers})( |$)`).test(words.join(" "));
}

/** Null in a race. `answer` is the one that must reach the threshold, if there is exactly one in favour. */
function questionOf(night: Night, part: Part): { answer: string | null } | null {
  const isAnswer = (name: string): boolean => beginsWith(name, `${IN_FAVOUR}|${OPPOSED}|${ABSTAIN}`);
  const lines = part.groups.filter(({ id }) => canLead(night, part, id));
  if (night.rules.award !== null || lines.length < 2 || night.method(part, "seats") !== null) return null;
  if (!lines.every(({ id, name }) => isAnswer(bare(id)) || isAnswer(name))) return null;
  const [first, second] = part.groups.filter(({ id, name }) =>
    beginsWith(isAnswer(bare(id)) ? bare(id) : name, IN_FAVOUR),
  );
  return { answer: second === undefined ? (first?.id ?? null) : null };
}

/** The words of a contest's threshold. A partial count has none. */
export const thresholdOf = (night: Night, part: Part): string[] | undefined =>
  (night.method(part, "partial") === null ? night.method(part, "needs") : null)?.split(/[ /]/);

/** The fewest votes that are enough. Null without a threshold. */
function votesNeeded(night: Night, part: Part, rows: Row[]): bigint | null {
  const [bound, above = "", below = "", , column = "", , less = ""] = thresholdOf(night, part) ?? [];
  if (bound === undefined) return null;
  const room = (id: string): bigint => rows.find(({ group }) => group === null)?.numbers.get(id) ?? 0n;
  const votes = rows.reduce((sum, { group, worth }) => (isAbstention(group ?? "") ? sum : sum + worth.above), 0n);
  const base = column === "votes" ? votes : room(column) > room(less) ? room(column) - room(less) : 0n;
  const share = base * BigInt(above);
  return (share + BigInt(below) - (bound === "at-least" ? 1n : 0n)) / BigInt(below) || 1n;
}

export const districtOf = (night: Night, unit: Unit): string | undefined =>
  (night.countyOf(unit) ?? night.rules.pools.get(unit.pool ?? ""))?.district;

/** Equal for figures that give the same seats and delegates. */
export function printOfFigures(night: Night, part: Part, units: UnitRows[]): string {
  return `${decide(night, part, units).print} ${printOfParts(delegatesOf(night, part, units) ?? [])}`;
}

/** The national delegates that these precincts give. Null if the contest has none. */
export function delegatesOf(night: Night, part: Part, units: UnitRows[]): DividedPart[] | null {
  const { rules } = night;
  const lines = rules.award === null ? night.terms(part, "delegates") : night.ruleValues("national");
  const votesIn = (district: string | null): Votes => {
    const isWhole = district === null || (district === "state" && rules.award === null);
    const inside = units.flatMap(({ unit, rows }) => (isWhole || districtOf(night, unit) === district ? [rows] : []));
    const all = totalsOf(sumOf(rules, part, inside));
    const votes = all.filter(({ id }) => id !== "" && (rules.award !== null || !isAbstention(id)));
    return new Map(votes.map(({ id, total }) => [id, total]));
  };
  return lines.length === 0 ? null : divide(lines, votesIn, night.marked(part, "never"));
}

function totalsOf(rows: Row[]): Omit<Line, "seat">[] {
  const scale = rows.reduce((all, { worth }) => all * worth.below, 1n);
  return rows.map(({ group, worth }) => ({ id: group ?? "", total: (worth.above * scale) / worth.below }));
}

/** The outcome of these precincts, and the seats that it follows from. */
function decide(night: Night, part: Part, units: UnitRows[]): Winners & { seats: string; hasWriteIns: boolean } {
  const sheets = units.map(({ rows }) => rows);
  const rows = sumOf(night.rules, part, sheets);
  const [all, hasDelegates] = [totalsOf(rows), night.terms(part, "delegates").length > 0];
  const ranked = all
    .filter((line) => line.id !== "" && canLead(night, part, line.id))
    .sort((a, b) => Number(b.total > a.total) - Number(b.total < a.total));
  const seats = Number(night.method(part, "seats") ?? 1);
  const needed = votesNeeded(night, part, rows);
  const question = questionOf(night, part);
  const [first = 0n, last = 0n, next = 0n] = [0, seats - 1, seats].map((at) => ranked[at]?.total);
  if (needed !== null && question?.answer != null) {
    const passed = first === 0n ? null : ranked.some(({ id, total }) => id === question.answer && total >= needed);
    const print = passed ? nameOf(part, question.answer) : String(passed);
    return { elected: [], passed, isSettled: true, print, seats: String(passed), hasWriteIns: false };
  }
  const seatOf = (total: bigint): Line["seat"] =>
    total < last || total === 0n ? "out" : total < (needed ?? 0n) ? "short" : total > next ? "in" : "tied";
  const lines = ranked.map((line): Line => ({ ...line, seat: seatOf(line.total) }));
  const writeIns = all.reduce((sum, { id, total }) => (isUnnamed(night, part, id) ? sum + total : sum), 0n);
  const fateOf = ({ id, total, seat }: Line): string => {
    if (seat !== "in") return seat === "tied" ? seat : "";
    if (BigInt(lines.filter((other) => other.total >= total).length) + writeIns / total > seats) return "challenged";
    return night.withdrawn.has(rowOf(part, id)) && !hasDelegates ? "withdrawn" : "elected";
  };
  const printOf = (of: (line: Line) => string): string =>
    lines
      .flatMap((line) => (["", "out"].includes(of(line)) ? [] : `${line.id} ${of(line)} ${nameOf(part, line.id)}`))
      .sort()
      .join();
  const hasWriteIns = writeIns >= (needed ?? 1n) && writeIns >= last;
  const decides = night.method(part, "partial") === null;
  const elected = lines.filter((line) => decides && question === null && !hasDelegates && fateOf(line) === "elected");
  return {
    elected: elected.map(({ id }) => id),
    passed: null,
    isSettled: decides && (question !== null || hasDelegates || elected.length === seats),
    print: `${printOf(fateOf)} ${hasWriteIns}`,
    seats: lines.length > seats || needed !== null ? printOf(({ seat }) => seat) : "",
    hasWriteIns,
  };
}

/** Leaves out the sheets that cannot be right, and that no reviewer has accepted. */
export function soundAmong(precincts: Precincts, part: Part, units: UnitRows[]): UnitRows[] {
  const { night } = precincts;
  const ballots = thresholdOf(night, part)?.[4] ?? "";
  return units.filter(({ unit, rows }) => {
    const [accepted, cells = []] = [precincts.accepted(unit), precincts.head(unit)?.source.figures?.cells];
    const hasTooMany = unit.size !== null && (rows.at(-1)?.numbers.get(ballots) ?? 0n) > unit.size;
    const codes = precincts.errorsIn(unit, part, cells).filter((code) => CONTRADICTIONS.test(code));
    return !(hasTooMany && accepted.length === 0) && codes.every((code) => accepted.includes(code));
  });
}

/** As `delegatesOf`. If sheets that cannot be right decide them, all are open; in a caucus, only with `level 4`. */
export function decidedDelegates(night: Night, part: Part, units: UnitRows[], sound: UnitRows[]): DividedPart[] | null {
  const divided = (some: UnitRows[]): DividedPart[] | null => delegatesOf(night, part, some);
  const all = divided(units);
  if (all === null || (night.rules.award !== null && !night.hasLevel(4))) return all;
  return printOfParts(all) === printOfParts(divided(sound) ?? []) ? all : divided([]);
}

/**
 * Sheets that cannot be right, and that no reviewer has accepted, must not decide. If they do, there is no winner.
 * The candidates are those of `night`. With a `claim`, it is taken as right, and so are all other sheets.
 */
export function winnersOf(precincts: Precincts, part: Part, night = precincts.night, claim?: Claim): Winners {
  const sheets = precincts.sheets();
  if (claim) sheets.set(claim.unit.id, claim.sheet);
  const ratioOf = delegateWorthByUnit(precincts.night, sheets);
  const units = precincts.night.unitsOf(part).flatMap((unit) => {
    const sheet = sheets.get(unit.id);
    return sheet === undefined || night.isTestLine(unit)
      ? []
      : { unit, rows: rowsOf(night.rules, part, sheet, ratioOf(unit)) };
  });
  const sound = claim ? units : soundAmong(precincts, part, units);
  const [all, rest] = [decide(night, part, units), decide(night, part, sound)];
  const isInDoubt = all.seats !== rest.seats || ((all.hasWriteIns || rest.hasWriteIns) && all.print !== rest.print);
  if (isInDoubt) return { elected: [], passed: null, isSettled: false, print: "in doubt" };
  const delegates = decidedDelegates(precincts.night, part, units, sound);
  if (delegates === null) return all;
  const ids = holders(delegates).map(([id]) => id);
  const hasUnnamed = ids.some((id) => isUnnamed(night, part, id) || /^others?$/.test(bare(id)));
  return {
    ...all,
    isSettled: all.isSettled && openSeats(delegates) === 0n && !hasUnnamed,
    print: `${all.print} ${printOfParts(delegates)} ${ids.map((id) => nameOf(part, id)).sort()}`,
  };
}

const printOfParts = (parts: DividedPart[]): string => parts.map(({ seats }) => [...seats].sort().join()).join(";");
