/** Exact fractions that are never negative. */

/** Always in lowest terms. */
export interface Fraction {
  above: bigint;
  below: bigint;
}

export const ZERO: Fraction = { above: 0n, below: 1n };

export const least = (a: bigint, b: bigint): bigint => (a < b ? a : b);
export const most = (a: bigint, b: bigint): bigint => (a > b ? a : b);

/** Returns zero if the denominator `below` is zero. */
export function fraction(above: bigint, below: bigint): Fraction {
  if (below === 0n) return ZERO;
  if (below === 1n) return { above, below };
  let [divisor, rest] = [below, above % below];
  while (rest !== 0n) [divisor, rest] = [rest, divisor % rest];
  return { above: above / divisor, below: below / divisor };
}

export const plus = (a: Fraction, b: Fraction): Fraction =>
  b.above === 0n ? a : fraction(a.above * b.below + b.above * a.below, a.below * b.below);

export const times = ({ above, below }: Fraction, factor: bigint): Fraction => fraction(above * factor, below);

export const exact = ({ above, below }: Fraction): string => `${above}/${below}`;

/** With four decimals. A half is rounded up. */
export const rounded = ({ above, below }: Fraction): string => withPoint((above * 20_000n + below) / (2n * below), 4);

/** With two decimals, rounded down. */
export const percent = (part: number, whole: number): string =>
  withPoint(whole === 0 ? 0n : (BigInt(part) * 10_000n) / BigInt(whole), 2);

function withPoint(scaled: bigint, places: number): string {
  const digits = scaled.toString().padStart(places + 1, "0");
  return `${digits.slice(0, -places)}.${digits.slice(-places)}`;
}
