/**
 * The rule for valid signatures.
 *
 * A receipt must have the same verdict everywhere, so this rule must be that of the nodes: `verify_strict` of
 * ed25519-dalek. The point arithmetic is from @noble/curves. Its own `verify` has another rule, even with
 * `zip215: false`: it multiplies both sides by the cofactor 8 before it compares them. It therefore accepts signatures
 * whose R or A has a small-order component, which the nodes refuse. The rule here is:
 *
 * - A and R must have their canonical encoding (y below 2^255 - 19, no sign bit if x = 0).
 * - Neither may be of small order. Anyone could sign for such a key, and such an R does not bind the signature.
 * - S must be below L, the order of the group. Otherwise a signature could be changed without the key.
 * - [S]B must equal R + [k]A itself, not only after multiplication by eight, with k = SHA-512(R || A || message) mod L.
 *
 * The 914 edge cases of CCTV distinguish such rules. This rule accepts the same 43 cases as the nodes.
 */
import { ED25519_TORSION_SUBGROUP, ed25519 } from "@noble/curves/ed25519.js";
import { hexToBytes, numberToBytesLE } from "@noble/curves/utils.js";
import { sha512 } from "@noble/hashes/sha2.js";
import { attempt, concat, equal, hex } from "./bytes.js";

const { Point } = ed25519;
type Point = InstanceType<typeof Point>;
const L = 2n ** 252n + 27742317777372353535851937790883648493n;
const P = 2n ** 255n - 19n;

/** A point's y tells whether its order is small, so the point need not be decoded. */
const yOf = (point: Uint8Array): bigint => littleEndian(point) % 2n ** 255n;

function littleEndian(bytes: Uint8Array): bigint {
  return BigInt(`0x0${hex(Uint8Array.from(bytes).reverse())}`);
}

/** Decodes a point with a canonical encoding that is not of small order. */
function sound(bytes: Uint8Array): Point | null {
  const point = attempt(() => Point.fromBytes(bytes));
  return point === null || point.isSmallOrder() ? null : point;
}

/** Caches results, because receipts with the same checkpoint have the same signature lines. */
const answers = new Map<string, boolean>();
const MOST_ANSWERS = 1_024;

export function verifyStrict(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  if (key.length !== 32 || signature.length !== 64) return false;
  if (littleEndian(signature.subarray(32)) >= L) return false;
  if (platform !== null) return platform(key, message, signature);
  // The key has S and a hash over R, A and the message, so two different signatures never share a result.
  const digest = sha512(concat(signature.subarray(0, 32), key, message));
  const question = hex(concat(digest, signature.subarray(32)));
  const known = answers.get(question);
  if (known !== undefined) return known;
  const answer = equationHolds(key, digest, signature);
  if (answers.size >= MOST_ANSWERS) answers.clear();
  answers.set(question, answer);
  return answer;
}

function equationHolds(key: Uint8Array, digest: Uint8Array, signature: Uint8Array): boolean {
  const encodedR = signature.subarray(0, 32);
  const s = littleEndian(signature.subarray(32));
  const a = sound(key);
  const r = sound(encodedR);
  if (a === null || r === null) return false;
  const k = littleEndian(digest) % L;
  return Point.BASE.multiplyUnsafe(s).equals(r.add(a.multiplyUnsafe(k)));
}

/** Checks the equation of a signature. It must refuse a key or an R that is no point. */
export type Equation = (key: Uint8Array, message: Uint8Array, signature: Uint8Array) => boolean;

let platform: Equation | null = null;

/** Lets faster code check the equation from now on, unless it multiplies by the cofactor. Returns whether it does so. */
export function useEquation(faster: Equation): boolean {
  const [key, message] = [Point.BASE.toBytes(), new Uint8Array(1)];
  const accepts = (r: Point): boolean => {
    const s = (1n + littleEndian(sha512(concat(r.toBytes(), key, message)))) % L;
    return faster(key, message, concat(r.toBytes(), numberToBytesLE(s, 32)));
  };
  const ofOrderTwo = Point.fromAffine({ x: 0n, y: 2n ** 255n - 20n });
  const small = ED25519_TORSION_SUBGROUP.map((point) => yOf(hexToBytes(point)));
  const isSound = (point: Uint8Array): boolean => yOf(point) < P && !small.includes(yOf(point));
  const strict: Equation = (signer, text, signature) =>
    isSound(signer) && isSound(signature.subarray(0, 32)) && faster(signer, text, signature);
  platform = accepts(Point.BASE) && !accepts(Point.BASE.add(ofOrderTwo)) ? strict : null;
  return platform !== null;
}

/** The check takes milliseconds, and every version of a manifest lists the same keys. */
const soundKeys = new Set<string>();

/** Whether a key may be used: canonical, not of small order, and in the prime-order group. */
export function keyIsSound(key: Uint8Array): boolean {
  const text = hex(key);
  if (!soundKeys.has(text) && key.length === 32 && hasPrimeOrder(key)) soundKeys.add(text);
  return soundKeys.has(text);
}

/** X25519 of RFC 7748. It may return null if the result is zero. */
export type Ladder = (scalar: Uint8Array, u: Uint8Array) => Uint8Array | null;

let ladder: Ladder | null = null;

/** Lets faster code check keys from now on. */
export function useLadder(faster: Ladder): void {
  ladder = faster;
  soundKeys.clear();
}

/**
 * X25519 uses the scalar 5L - 1 as it is: a multiple of 8 between 2^254 and 2^255. It removes a point's small-order
 * component and negates the rest, so only points of order L keep their u. A y that is of no point has its u on the
 * twist, whose order shares no factor with 5L or 5L - 2.
 */
const NEGATION = numberToBytesLE(5n * L - 1n, 32);

function hasPrimeOrder(key: Uint8Array): boolean {
  if (ladder === null) return sound(key)?.isTorsionFree() ?? false;
  const y = yOf(key);
  // The points with y = 1 and y = -1 have no u, or u = 0.
  if (y === 1n || y >= P - 1n) return false;
  const u = numberToBytesLE(Point.Fp.div(1n + y, Point.Fp.create(1n - y)), 32);
  return equal(ladder(NEGATION, u) ?? new Uint8Array(), u);
}
