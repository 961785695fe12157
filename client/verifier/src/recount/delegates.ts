/** Divides national delegates, with whole numbers only. It shares no code with the nodes. */

/** Each line's votes, or its equivalents over a denominator that all lines share. */
export type Votes = ReadonlyMap<string, bigint>;

export interface DividedPart {
  /** A district, `at-large` or `leaders`. */
  name: string;
  /** Only the lines that have a delegate. */
  seats: Map<string, bigint>;
  open: bigint;
}

const sum = (numbers: Iterable<bigint>): bigint => [...numbers].reduce((all, one) => all + one, 0n);
const descending = (a: bigint, b: bigint): number => Number(b > a) - Number(b < a);

/** `bound` has the words of `at-least 15/100`. Without a bound, one vote is enough. */
function reaches(own: bigint, all: bigint, [word, share = "0/1"]: string[] = []): boolean {
  const [above = 0n, below = 1n] = share.split("/").map(BigInt);
  return own > 0n && own * below >= all * above + (word === "more-than" ? 1n : 0n);
}

function byLargestFraction(votes: [string, bigint][], seats: bigint): [string, bigint][] {
  const all = sum(votes.map(([, own]) => own));
  const left = seats - sum(votes.map(([, own]) => (own * seats) / all));
  const rest = (own: bigint): bigint => (own * seats) % all;
  // A line gets one more only if all lines with at least its remainder can.
  const rivals = (own: bigint): number => votes.filter(([, other]) => rest(other) >= rest(own)).length;
  return votes.map(([id, own]) => [id, (own * seats) / all + (rivals(own) <= left ? 1n : 0n)]);
}

function upFromTop(votes: [string, bigint][], seats: bigint): [string, bigint][] {
  const all = sum(votes.map(([, own]) => own));
  const owed = (own: bigint): bigint => (own * seats + all - 1n) / all;
  return votes.map(([id, own]) => {
    // Of equal lines, each counts as the last.
    const left = seats - sum(votes.flatMap(([other, theirs]) => (other !== id && theirs >= own ? owed(theirs) : [])));
    if (left >= owed(own)) return [id, owed(own)];
    return [id, left > 0n ? left : 0n];
  });
}

/** Lines that are tied for first place get nothing. */
const allToFirst = (votes: [string, bigint][], seats: bigint): [string, bigint][] =>
  votes.map(([id, own]) => [id, votes.every(([other, theirs]) => other === id || theirs < own) ? seats : 0n]);

/**
 * `lines` are the rule file's lines about delegates, without their first word. `votesIn` gives the votes of a district, or
 * with null those of the state. The `excluded` lines have votes, but win nothing.
 */
export function divide(
  lines: string[],
  votesIn: (district: string | null) => Votes,
  excluded: string[] = [],
): DividedPart[] {
  const rule = lines.map((line) => line.split(" "));
  const wordsAfter = (keyword: string): string[] | undefined => rule.find(([first]) => first === keyword)?.slice(1);
  const [state, share, takesAll] = [votesIn(null), wordsAfter("share"), wordsAfter("all")];
  const threshold = share === undefined ? wordsAfter("qualify") : ["at-least", ...share];
  const eligible = (votes: Votes): [string, bigint][] => [...votes].filter(([id]) => !excluded.includes(id));
  const winner = eligible(state).filter(([, own]) => takesAll && reaches(own, sum(state.values()), takesAll));
  const [way = ""] = wordsAfter("rounding") ?? [];
  const round = way.startsWith("most-votes") ? allToFirst : way === "up-from-top" ? upFromTop : byLargestFraction;
  const part = (name: string, count: string, votes: Votes): DividedPart => {
    const qualified = eligible(votes).filter(([, own]) => reaches(own, sum(votes.values()), threshold));
    const shares = round(winner.length > 0 ? winner : qualified, BigInt(count));
    const seats = new Map(shares.filter(([, own]) => own > 0n).sort(([, a], [, b]) => descending(a, b)));
    return { name, seats, open: BigInt(count) - sum(seats.values()) };
  };
  const districts = rule.filter(([first]) => first === "district");
  return [
    ...districts.map(([, id = "", count = "0"]) => part(id, count, way === "most-votes" ? state : votesIn(id))),
    ...["at-large", "leaders"].map((name) => part(name, wordsAfter(name)?.[0] ?? "0", state)),
  ];
}

export const openSeats = (parts: DividedPart[]): bigint => sum(parts.map(({ open }) => open));

/** Each line's delegates in all parts, the most first. */
export function holders(parts: DividedPart[]): [string, bigint][] {
  const ids = new Set(parts.flatMap(({ seats }) => [...seats.keys()]));
  const all = [...ids].map((id): [string, bigint] => [id, sum(parts.map(({ seats }) => seats.get(id) ?? 0n))]);
  return all.sort(([, a], [, b]) => descending(a, b));
}
