/**
 * Reads a unit's card. Its square code opens this page with the key after the `#`; people can also type its groups.
 * `card.rs` in module `files::keyfile` describes the format: 7 groups, or 13 on cards of earlier releases.
 */
import { attempt, fromBase64, utf8 } from "../../../../verifier/src/bytes.ts";
import { parseCode } from "../../../../verifier/src/code.ts";

export interface Card {
  name: string;
  seed: Uint8Array;
  /** The election's fingerprint, if the card has it. Then the page does not have to trust a node for it. */
  election: string | null;
}

/** The content of a card's typed groups. Cards with 13 groups do not name their election. */
export interface Typed {
  seed: Uint8Array;
  /** The first two letters or digits of the election's fingerprint. */
  election: string | null;
}

/** What is wrong with the groups typed so far. `groups` is the number of groups on the card. */
export type BadCard = { length: number; groups: number } | { symbol: string; group: number } | { misread: number[] };

/**
 * Reads the text of a card's square code:
 * `PRIVATE+KEY+<name>+<key id>+<base64 of type and seed>[&election=<fingerprint>]`.
 */
export function readScanned(text: string): Card | null {
  const match = /PRIVATE\+KEY\+([^+]+)\+[0-9a-f]{8}\+([A-Za-z0-9+/]+={0,2})(?:&election=([0-9A-Z-]+))?$/.exec(decoded(text).trim());
  const bytes = fromBase64(match?.[2] ?? "");
  if (match === null || bytes?.length !== 33 || bytes[0] !== 1) return null;
  return { name: match[1] ?? "", seed: bytes.slice(1), election: match[3] ?? null };
}

/** Some code readers write `+` and `/` in percent-encoding. */
const decoded = (text: string): string => attempt(() => decodeURIComponent(text)) ?? text;

const SYMBOLS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/** The number of groups on a card. `offset` is added to a group's number before its check symbol is computed. */
interface Form { groups: number; offset: number }
const SHORT: Form = { groups: 7, offset: 16 };
const LONG: Form = { groups: 13, offset: 0 };

/** Follows the 16 secret bytes in the seed of a key whose card has 7 groups. */
const MARK = utf8("tally card key/1");

/** The check symbol of a group: over GF(32) with x^5 + x^2 + 1. */
function check(number: number, data: readonly number[]): number {
  let sum = number;
  for (const [place, symbol] of data.entries()) {
    let value = symbol;
    for (let power = 0; power <= place; power++) value = (value << 1) ^ (value & 16 ? 0b100101 : 0);
    sum ^= value;
  }
  return sum & 31;
}

/** Reads the symbols. Accepts lower case, O for 0, I and L for 1, and hyphens and spaces anywhere. */
function symbolsOf(text: string): number[] | { symbol: string; group: number } {
  const symbols: number[] = [];
  for (const typed of text.replace(/[\s-]/g, "")) {
    const symbol = SYMBOLS.indexOf(typed.toUpperCase().replace("O", "0").replace(/[IL]/, "1"));
    if (symbol < 0) return { symbol: typed, group: Math.floor(symbols.length / 5) + 1 };
    symbols.push(symbol);
  }
  return symbols;
}

/** The complete groups. */
const groupsIn = (symbols: readonly number[]): number[][] =>
  Array.from({ length: Math.floor(symbols.length / 5) }, (_, at) => symbols.slice(5 * at, 5 * at + 5));

/** The numbers of the groups whose check symbol does not match. */
const misreadAs = ({ offset }: Form, groups: readonly number[][]): number[] =>
  groups.flatMap((group, at) => (check(offset + at + 1, group.slice(0, 4)) === group[4] ? [] : [at + 1]));

/** The card format that fits more of the groups. */
const formOf = (groups: readonly number[][]): Form => (misreadAs(LONG, groups).length < misreadAs(SHORT, groups).length ? LONG : SHORT);

/** Converts symbols of five bits to bytes. Null if a bit that is left over is not zero. */
function bytesOf(symbols: readonly number[], length: number): Uint8Array | null {
  const over = BigInt(5 * symbols.length - 8 * length);
  const bits = symbols.reduce((all, symbol) => (all << 5n) | BigInt(symbol), 0n);
  if ((bits & ((1n << over) - 1n)) !== 0n) return null;
  return Uint8Array.from({ length }, (_, at) => Number((bits >> (over + BigInt(8 * (length - 1 - at)))) & 255n));
}

/** Reads a card as people type it. If the card is unfinished, reports what is wrong so far. */
export function readTyped(text: string): Typed | BadCard {
  const symbols = symbolsOf(text);
  if (!Array.isArray(symbols)) return symbols;
  const groups = groupsIn(symbols);
  const form = formOf(groups);
  const misread = misreadAs(form, groups);
  const isWhole = symbols.length === 5 * form.groups;
  // After a missing letter no group matches, so only the first mismatch is reported.
  if (misread.length > 0) return { misread: isWhole ? misread : misread.slice(0, 1) };
  if (!isWhole) return { length: symbols.length, groups: form.groups };
  const data = groups.flatMap((group) => group.slice(0, 4));
  const secret = form === SHORT ? bytesOf(data.slice(2), 16) : bytesOf(data, 32);
  if (secret === null) return { misread: [form.groups] };
  if (form === LONG) return { seed: secret, election: null };
  return { seed: Uint8Array.from([...secret, ...MARK]), election: data.slice(0, 2).map((symbol) => SYMBOLS.charAt(symbol)).join("") };
}

/** The length of the longest code that people read to each other, in letters and digits. */
const SPOKEN = 18;

/**
 * Whether a text is the secret key of a card, or a part of one. A chair must keep it secret, and no page may send it.
 * Two matching groups are enough, and one misheard group does not hide the others.
 */
export function isCardKey(text: string): boolean {
  if (/PRIVATE\+KEY\+/i.test(decoded(text))) return true;
  const symbols = symbolsOf(text);
  if (!Array.isArray(symbols) || parseCode(text) !== null) return false;
  const groups = groupsIn(symbols);
  const misread = misreadAs(formOf(groups), groups).length;
  return groups.length - misread >= 2 && (misread === 0 || symbols.length > SPOKEN);
}

/** The cards of a unit: the chair's, the sealed spare, and the secretary's. */
export const SLOTS = ["a", "b", "s"];

/** The unit of a card's key, whose name is `election/unit/slot`. */
export function unitOf({ name }: Pick<Card, "name">): string | null {
  const [, unit, slot = "", ...rest] = name.split("/");
  return unit !== undefined && SLOTS.includes(slot) && rest.length === 0 ? unit : null;
}

export const isSecretary = ({ name }: Pick<Card, "name">): boolean => name.endsWith("/s");

export const isSpare = ({ name }: Pick<Card, "name">): boolean => name.endsWith("/b");

/** The key in the format that WebCrypto imports: a private key by RFC 8410. */
export function pkcs8(seed: Uint8Array): Uint8Array<ArrayBuffer> {
  const head = [0x30, 0x2e, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2b, 0x65, 0x70, 0x04, 0x22, 0x04, 0x20];
  return Uint8Array.from([...head, ...seed]);
}
