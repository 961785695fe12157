/** Divides national delegates, with whole numbers only. It shares no code with the nodes. */
import type { Ruling } from "../leaf.js";
import { least, most } from "./fraction.js";

/** Each line's votes, or its equivalents over a denominator that all lines share. */
export type Votes = ReadonlyMap<string, bigint>;

export interface DividedPart {
  /** `district ID`, `at-large` or `leaders`. */
  name: string;
  /** Only the lines that have a delegate. */
  seats: Map<string, bigint>;
  /** The delegates that no line has. */
  open: bigint;
  /** The lines that are tied for them, ascending. */
  tied: string[];
  /** If the rule can lower its threshold: the lines that qualify, and the leader whose votes decide that. */
  terms: string;
  /** Why it is not final: the party must still rule on a delegate, the open ones are being checked, or `heldBack`. */
  waitsFor: "ruling" | "review" | "all reviews" | null;
}

/** The party's acts in one contest, the oldest ruling first. */
export interface Decisions {
  withdrawn: string[];
  rulings: Ruling[];
}

/** Whether another line goes before this one. */
type IsAhead = (theirs: bigint, own: bigint) => boolean;

const sum = (numbers: Iterable<bigint>): bigint => [...numbers].reduce((all, one) => all + one, 0n);
const descending = (a: bigint, b: bigint): number => Number(b > a) - Number(b < a);

/** `bound` has the words of `at-least 15/100`. Without a bound, one vote is enough. */
function reaches(own: bigint, all: bigint, [word, share = "0/1"]: string[] = []): boolean {
  const [above = 0n, below = 1n] = share.split("/").map(BigInt);
  return own > 0n && own * below >= all * above + (word === "more-than" ? 1n : 0n);
}

function byLargestFraction(votes: [string, bigint][], seats: bigint, isAhead: IsAhead): [string, bigint][] {
  const all = sum(votes.map(([, own]) => own));
  const left = seats - sum(votes.map(([, own]) => (own * seats) / all));
  const rest = (own: bigint): bigint => (own * seats) % all;
  return votes.map(([id, own]) => {
    const rivals = votes.filter(([other, theirs]) => other !== id && isAhead(rest(theirs), rest(own)));
    return [id, (own * seats) / all + (rivals.length < left ? 1n : 0n)];
  });
}

function upFromTop(votes: [string, bigint][], seats: bigint, isAhead: IsAhead): [string, bigint][] {
  const all = sum(votes.map(([, own]) => own));
  const owed = (own: bigint): bigint => (own * seats + all - 1n) / all;
  return votes.map(([id, own]) => {
    const rivals = votes.filter(([other, theirs]) => other !== id && isAhead(theirs, own));
    const left = seats - sum(rivals.map(([, theirs]) => owed(theirs)));
    return [id, least(owed(own), most(left, 0n))];
  });
}

const allToFirst = (votes: [string, bigint][], seats: bigint, isAhead: IsAhead): [string, bigint][] =>
  votes.map(([id, own]) => [id, votes.some(([other, theirs]) => other !== id && isAhead(theirs, own)) ? 0n : seats]);

/**
 * `lines` are the rule file's lines about delegates, without their first word. `votesIn` gives the votes of a district, or
 * with null those of the state. The `excluded` lines have votes, but win nothing.
 */
export function divide(
  lines: string[],
  votesIn: (district: string | null) => Votes,
  excluded: string[] = [],
  withdrawn: string[] = [],
): DividedPart[] {
  const rule = lines.map((line) => line.split(" "));
  const wordsAfter = (keyword: string): string[] | undefined => rule.find(([first]) => first === keyword)?.slice(1);
  const [state, share, takesAll] = [votesIn(null), wordsAfter("share"), wordsAfter("all")];
  const threshold = share === undefined ? wordsAfter("qualify") : ["at-least", ...share];
  const canLower = lines.includes("otherwise half-of-leader");
  const eligible = (votes: Votes): [string, bigint][] => [...votes].filter(([id]) => !excluded.includes(id));
  const winner = eligible(state).filter(([, own]) => takesAll && reaches(own, sum(state.values()), takesAll));
  const [way = ""] = wordsAfter("rounding") ?? [];
  const round = way.startsWith("most-votes") ? allToFirst : way === "up-from-top" ? upFromTop : byLargestFraction;
  const part = (name: string, count: bigint, votes: Votes, passedOver: string[] = []): DividedPart => {
    const all = sum(votes.values());
    const [leader, top = 0n] = eligible(votes).sort(([, a], [, b]) => descending(a, b))[0] ?? [];
    const isLowered = canLower && top > 0n && !reaches(top, all, threshold);
    const qualified = eligible(votes).filter(([, own]) => (isLowered ? 2n * own >= top : reaches(own, all, threshold)));
    const sharing = (winner.length > 0 ? winner : qualified).filter(([id]) => !passedOver.includes(id));
    // A line has what it gets as the last of its equals. It is tied if it gets more as the first.
    const shares = round(sharing, count, (theirs, own) => theirs >= own);
    const seats = new Map(shares.filter(([, own]) => own > 0n));
    const asFirst = round(sharing, count, (theirs, own) => theirs > own);
    const tied = asFirst.flatMap(([id, own]) => (own > (seats.get(id) ?? 0n) ? id : [])).sort();
    const hasTerms = canLower && count > 0n && winner.length === 0;
    const terms = hasTerms ? `${qualified.map(([id]) => id)} ${isLowered ? leader : ""}` : "";
    return { name, seats, open: count - sum(seats.values()), tied, terms, waitsFor: null };
  };
  const districts = rule.filter(([first]) => first === "district");
  const passedOver = lines.includes("withdrawn passed-on") ? withdrawn : [];
  return [
    ...districts.map(([, id = "", count = 0]) =>
      part(`district ${id}`, BigInt(count), way === "most-votes" ? state : votesIn(id)),
    ),
    ...["at-large", "leaders"].map((name) => part(name, BigInt(wordsAfter(name)?.[0] ?? 0), state, passedOver)),
  ];
}

/** The first ruling that repeats this question. `among` is ascending. */
export const rulingOn = (rulings: Ruling[], part: string, among: string[], count: bigint): Ruling | undefined =>
  rulings.find((it) => it.part === part && it.among.join() === among.join() && sum(it.shares.values()) === count);

/** Gives the delegates on which the party has ruled: the open ones, and those of the `unnamed` lines for several people. */
export function withRulings(part: DividedPart, unnamed: string[], rulings: Ruling[]): DividedPart {
  const ruled = { ...part, seats: new Map(part.seats) };
  const add = (id: string, count: bigint): unknown => ruled.seats.set(id, (ruled.seats.get(id) ?? 0n) + count);
  for (const line of [...unnamed, null]) {
    const count = line === null ? part.open : (part.seats.get(line) ?? 0n);
    const ruling = rulingOn(rulings, part.name, line === null ? part.tied : [line], count);
    if (count > 0n && ruling === undefined) ruled.waitsFor = "ruling";
    if (ruling === undefined) continue;
    if (line === null) Object.assign(ruled, { open: 0n, tied: [] });
    else add(line, -count);
    for (const [id, share] of ruling.shares) add(id, share);
  }
  return { ...ruled, seats: new Map([...ruled.seats].filter(([, own]) => own > 0n)) };
}

/** Leaves each line only the delegates that it also has in the other case. The others are then being checked. */
export function withCommonSeats(part: DividedPart, other: DividedPart): DividedPart {
  if (printOfParts([part]) === printOfParts([other]) && part.tied.join() === other.tied.join()) return part;
  const shared = [...part.seats].filter(([id]) => other.seats.has(id));
  const seats = new Map(shared.map(([id, own]) => [id, least(own, other.seats.get(id) ?? 0n)]));
  const open = part.open + sum(part.seats.values()) - sum(seats.values());
  return { ...part, seats, open, tied: [], waitsFor: "review" };
}

/** Below rule level 5, no line has a delegate while sheets that cannot be right decide one. */
export function heldBack(part: DividedPart): DividedPart {
  const open = part.open + sum(part.seats.values());
  return { ...part, seats: new Map(), open, tied: [], waitsFor: "all reviews" };
}

export const printOfParts = (parts: DividedPart[]): string =>
  parts.map(({ seats }) => [...seats].sort().join()).join(";");

export const openSeats = (parts: DividedPart[]): bigint => sum(parts.map(({ open }) => open));

/** Each line's delegates in all parts, the most first. */
export function holders(parts: DividedPart[]): [string, bigint][] {
  const ids = new Set(parts.flatMap(({ seats }) => [...seats.keys()]));
  const all = [...ids].map((id): [string, bigint] => [id, sum(parts.map(({ seats }) => seats.get(id) ?? 0n))]);
  return all.sort(([, a], [, b]) => descending(a, b));
}
