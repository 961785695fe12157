/** Derives who is elected and what has passed, from all figures that count. */
import type { Unit } from "../files.js";
import type { Ruling } from "../leaf.js";
import { isWriteIns } from "./arithmetic.js";
import type { Claim } from "./claims.js";
import type { Decisions, DividedPart, Votes } from "./delegates.js";
import { divide, heldBack, holders, printOfParts, rulingOn, withCommonSeats, withRulings } from "./delegates.js";
import { fraction, least, most, plus } from "./fraction.js";
import { type Night, type Part, rowOf } from "./night.js";
import type { Precincts } from "./precincts.js";
import { delegateWorthByUnit, type Row, resultOf, rowsOf, sumOf } from "./sums.js";

export interface Winners {
  /** Their ids, the best first. Empty for a question, and for a count that does not decide its contest. */
  elected: string[];
  passed: boolean | null;
  /** Whether the count does not decide its contest, or leaves a seat or a delegate on which the party has not ruled. */
  isLeftToParty: boolean;
  /** Whether sheets that cannot be right decide a seat or a delegate. */
  isInDoubt?: boolean;
  /** Equal for equal outcomes. It has the open seats, the delegates and the names too. */
  print: string;
}

/** A precinct's rows in one contest. */
export interface UnitRows {
  unit: Unit;
  rows: Row[];
}

/** The rows of a district, or with null those of the state. */
type Sums = (district: string | null) => Row[];

/** The findings of figures that cannot be right. */
const CONTRADICTIONS = /^E_(must|above_roster|(first|final)_gt_\w+|over_awarded|award_without_votes)$/;

interface Line {
  id: string;
  /** Its total, over a denominator that all lines share. */
  total: bigint;
  seat: "in" | "tied" | "short" | "out";
}

type Decided = Winners & { seats: string; hasWriteIns: boolean };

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
  const plain = name.toLowerCase().replaceAll("í", "i").replaceAll("ó", "o");
  const words = plain.match(/[\p{Alphabetic}\p{N}]+/gu) ?? [];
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

/** The rule file's lines about a contest's national delegates, without their first word. */
const delegateLines = (night: Night, part: Part): string[] =>
  night.rules.award === null ? night.terms(part, "delegates") : night.ruleValues("national");

/** Whether the nodes accept a ruling now. They do not look at the figures. */
export function isValidRuling(night: Night, { contest, part: name, among, shares }: Ruling): boolean {
  const part = night.parts.find(({ id }) => id === contest);
  if (part === undefined || !night.isClosed) return false;
  const isCandidate = (id: string): boolean => !isAbstention(id) && part.groups.some((group) => group.id === id);
  if (![...among, ...shares.keys()].every(isCandidate)) return false;
  if (among.length > 1 && ![...shares.keys()].every((id) => among.includes(id))) return false;
  if (name === "seats") return among.length > 1 && [...shares.values()].every((count) => count === 1n);
  return delegateLines(night, part).some((line) => name === "leaders" || line.startsWith(`${name} `));
}

/** Equal for figures that give the same seats and delegates on the same terms, and leave the party the same questions. */
export function printOfFigures(night: Night, part: Part, units: UnitRows[]): string {
  const parts = delegatesOf(night, part, sumsOf(night, part, units), { ...night.decisionsIn(part), rulings: [] });
  return `${decide(night, part, units).print} ${printOfParts(parts)} ${parts.map((it) => `${it.tied};${it.terms}`)}`;
}

function sumsOf(night: Night, part: Part, units: UnitRows[]): Sums {
  const known = new Map<string | null, Row[]>();
  return (district) => {
    const isWhole = district === null || (district === "state" && night.rules.award === null);
    const inside = ({ unit, rows }: UnitRows): Row[][] =>
      isWhole || districtOf(night, unit) === district ? [rows] : [];
    return known.getOrInsertComputed(district, () => sumOf(night.rules, part, units.flatMap(inside)));
  };
}

/** The national delegates that these sums give. Empty if the contest has none. */
function delegatesOf(night: Night, part: Part, sums: Sums, { withdrawn, rulings }: Decisions): DividedPart[] {
  const lines = delegateLines(night, part);
  const votesIn = (district: string | null): Votes => {
    const all = totalsOf(sums(district));
    const votes = all.filter(({ id }) => id !== "" && (night.rules.award !== null || !isAbstention(id)));
    return new Map(votes.map(({ id, total }) => [id, total]));
  };
  const isSeveral = (id: string): boolean => isUnnamed(night, part, id) || /^others?$/.test(bare(id));
  const unnamed = part.groups.map(({ id }) => id).filter(isSeveral);
  const parts = lines.length === 0 ? [] : divide(lines, votesIn, night.marked(part, "never"), withdrawn);
  return parts.map((one) => withRulings(one, unnamed, rulings));
}

function totalsOf(rows: Row[]): Omit<Line, "seat">[] {
  const scale = rows.reduce((all, { worth }) => all * worth.below, 1n);
  return rows.map(({ group, worth }) => ({ id: group ?? "", total: (worth.above * scale) / worth.below }));
}

/** The outcome of these precincts, and the seats that it follows from. */
function decide(night: Night, part: Part, units: UnitRows[], rulings: Ruling[] = []): Decided {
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
    return { elected: [], passed, isLeftToParty: false, print, seats: String(passed), hasWriteIns: false };
  }
  const seatOf = (total: bigint): Line["seat"] =>
    total < last || total === 0n ? "out" : total < (needed ?? 0n) ? "short" : total > next ? "in" : "tied";
  const lines = ranked.map((line): Line => ({ ...line, seat: seatOf(line.total) }));
  const writeIns = all.reduce((sum, { id, total }) => (isUnnamed(night, part, id) ? sum + total : sum), 0n);
  const decides = night.method(part, "partial") === null;
  const elects = decides && question === null && !hasDelegates;
  const idsWith = (wanted: Line["seat"]): string[] =>
    lines.flatMap(({ id, seat }) => (seat === wanted ? id : [])).sort();
  const ruling = elects ? rulingOn(rulings, "seats", idsWith("tied"), BigInt(seats - idsWith("in").length)) : undefined;
  const fateOf = ({ id, total, seat }: Line): string => {
    if (seat === "short" || seat === "out") return "";
    if (seat === "tied" && !ruling?.shares.has(id)) return ruling ? "passed over" : seat;
    const contenders = seat === "tied" ? seats : lines.filter((other) => other.total >= total).length;
    if (BigInt(contenders) + writeIns / total > seats) return "challenged";
    return night.withdrawn.has(rowOf(part, id)) && !hasDelegates ? "withdrawn" : "elected";
  };
  const printOf = (of: (line: Line) => string): string =>
    lines
      .flatMap((line) => (["", "out"].includes(of(line)) ? [] : `${line.id} ${of(line)} ${nameOf(part, line.id)}`))
      .sort()
      .join();
  const hasWriteIns = writeIns >= (needed ?? 1n) && writeIns >= last;
  const elected = lines.filter((line) => elects && fateOf(line) === "elected");
  return {
    elected: elected.map(({ id }) => id),
    passed: null,
    isLeftToParty: !decides || (elects && elected.length !== seats),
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

/** A sheet in which every line also has the ballots that the sheet gives to no line. A figure may be too low. */
function withBallotsWithoutVotes(night: Night, part: Part, { unit, rows }: UnitRows): UnitRows {
  const brackets = night.ruleValues("sheet").flatMap((line) => line.match(/\(.*?\)/g) ?? []);
  // In a split contest, the numbers of the whole room also count voters who do not have it.
  const shared = brackets.some((ids) => ids.split(/[ ()]/).includes(part.id ?? "-")) ? night.rules.form?.room : [];
  const room = (id: string): bigint => (shared?.some((it) => it.id === id) ? 0n : (rows.at(-1)?.numbers.get(id) ?? 0n));
  const ballots = least(room("ballots"), unit.size || room("ballots"));
  const spare = rows.reduce((rest, row) => rest - resultOf(night, row), ballots - room("rejected"));
  return { unit, rows: rows.map((row) => ({ ...row, worth: plus(row.worth, fraction(most(spare, 0n), 1n)) })) };
}

/**
 * The national delegates that stand if only the `sound` sheets are right. A line has the fewest if only its own figures are
 * too high, and the others have the fewest if it alone has votes in the other sheets. Empty if the contest has none.
 */
export function decidedDelegates(
  night: Night,
  part: Part,
  units: UnitRows[],
  sound: UnitRows[],
  decisions: Decisions,
): DividedPart[] {
  const divided = (sums: Sums): DividedPart[] => delegatesOf(night, part, sums, decisions);
  const counted = sumsOf(night, part, units);
  const all = divided(counted);
  if (sound.length === units.length || (night.rules.award !== null && !night.hasLevel(4))) return all;
  const trusted = sumsOf(night, part, sound);
  if (!night.hasLevel(5)) return printOfParts(all) === printOfParts(divided(trusted)) ? all : all.map(heldBack);
  const raised = [...new Set(units).difference(new Set(sound))].map((it) => withBallotsWithoutVotes(night, part, it));
  const highest = sumsOf(night, part, [...sound, ...raised]);
  const mixed = (sums: Sums, other: Sums, line: number): DividedPart[] =>
    divided((district) => sums(district).map((row, at) => (at === line ? (other(district)[at] ?? row) : row)));
  const others = part.groups.flatMap((_, at) => [
    mixed(counted, trusted, at),
    mixed(counted, highest, at),
    mixed(trusted, highest, at),
  ]);
  others.push(divided(trusted));
  return all.map((one, at) => others.reduce((kept, other) => withCommonSeats(kept, other[at] ?? kept), one));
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
  if (isInDoubt) return { elected: [], passed: null, isLeftToParty: false, isInDoubt, print: "in doubt" };
  const decisions = night.decisionsIn(part);
  const ruled = decisions.rulings.length === 0 ? all : decide(night, part, units, decisions.rulings);
  const delegates = decidedDelegates(precincts.night, part, units, sound, decisions);
  const waitsFor = new Set(delegates.map((one) => one.waitsFor));
  const fixed = waitsFor.has("all reviews") ? [] : delegates;
  const names = holders(fixed).map(([id]) => nameOf(part, id));
  return {
    ...ruled,
    isLeftToParty: ruled.isLeftToParty || waitsFor.has("ruling") || waitsFor.has("all reviews"),
    isInDoubt: waitsFor.has("review"),
    print: `${ruled.print} ${printOfParts(fixed)} ${names.sort()}`,
  };
}
