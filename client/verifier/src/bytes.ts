/**
 * Bytes and their text forms: base64 as in signed texts, hexadecimal, and base45 as in QR codes. Every value has
 * exactly one text. Other texts are refused.
 */
import { sha256 as nobleSha256 } from "@noble/hashes/sha2.js";
import { bytesToHex, concatBytes } from "@noble/hashes/utils.js";

export const sha256 = (bytes: Uint8Array): Uint8Array => nobleSha256(bytes);

/** Null if `act` throws. */
export function attempt<T>(act: () => T): T | null {
  try {
    return act();
  } catch {
    return null;
  }
}

const encoder = new TextEncoder();
export const utf8 = (text: string): Uint8Array => encoder.encode(text);

/** Decodes UTF-8; null if it is not well-formed. A byte order mark is kept. */
export const fromUtf8 = (bytes: Uint8Array): string | null =>
  attempt(() => new TextDecoder("utf-8", { fatal: true, ignoreBOM: true }).decode(bytes));

/**
 * Restores a text file that editors, mail programs or shells have changed: its encoding, its line ends, and blank
 * characters at its start and end. Other changes remain.
 */
export function asWritten(bytes: Uint8Array): Uint8Array {
  const wide = bytes[0] === 0xff && bytes[1] === 0xfe ? "utf-16le" : bytes[0] === 0xfe && bytes[1] === 0xff ? "utf-16be" : "utf-8";
  try {
    const text = new TextDecoder(wide, { fatal: true }).decode(bytes);
    return utf8(`${text.replace(/^[\n\r\t]+|[\n\r\t]+$/g, "").replaceAll("\r\n", "\n")}\n`);
  } catch {
    return bytes;
  }
}

/** Whether these bytes look like a receipt. If they cannot be parsed as one, the receipt was changed. */
export function wasReceipt(bytes: Uint8Array): boolean {
  const text = new TextDecoder().decode(asWritten(bytes));
  return text.includes("c2sp.org/tlog-proof@v1") || text.includes("precinct-tally/receipt/v1") || text.startsWith("PT1:");
}

const STEERS = /[\0-\x08\v-\x1f\x7f-\x9f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069\ufeff]/g;

/** Shows control characters and invisible characters as numbers, so that a file cannot affect the terminal or mislead. */
export const printable = (text: string): string => text.replace(STEERS, (one) => `\\u{${one.charCodeAt(0).toString(16)}}`);

export const concat = (...parts: Uint8Array[]): Uint8Array => concatBytes(...parts);

export function equal(a: Uint8Array, b: Uint8Array): boolean {
  return a.length === b.length && a.every((byte, at) => byte === b[at]);
}

export const hex = (bytes: Uint8Array): string => bytesToHex(bytes);

export const base64 = (bytes: Uint8Array): string => btoa(bytes.reduce((text, byte) => text + String.fromCharCode(byte), ""));

/** Decodes base64 (RFC 4648 section 4) with padding and zero pad bits; null for any other text. */
export function fromBase64(text: string): Uint8Array | null {
  const binary = attempt(() => atob(text));
  // `atob` also accepts white space, missing padding and other pad bits.
  if (binary === null || btoa(binary) !== text) return null;
  return new Uint8Array(binary.length).map((_, at) => binary.charCodeAt(at));
}

/** Decodes a hash in signed texts: 44 characters of base64. */
export function fromHash(text: string): Uint8Array | null {
  const bytes = fromBase64(text);
  return bytes?.length === 32 ? bytes : null;
}

const BASE45 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";

/** Decodes base45 (RFC 9285); null if the text is not the encoding of any bytes. */
export function fromBase45(text: string): Uint8Array | null {
  const out: number[] = [];
  for (let at = 0; at < text.length; at += 3) {
    const symbols = Array.from(text.slice(at, at + 3), (symbol) => BASE45.indexOf(symbol));
    if (symbols.length === 1 || symbols.includes(-1)) return null;
    const [low = 0, middle = 0, high = 0] = symbols;
    const value = low + 45 * middle + 2025 * high;
    if (value > (symbols.length === 3 ? 0xffff : 0xff)) return null;
    if (symbols.length === 3) out.push(value >> 8);
    out.push(value & 255);
  }
  return Uint8Array.from(out);
}

/** Reads a decimal number without leading zeros, so that every number has one text; null if it is above `most`. */
export function decimal(text: string, most: bigint = 2n ** 64n - 1n): bigint | null {
  if (!/^(0|[1-9][0-9]{0,19})$/.test(text)) return null;
  const value = BigInt(text);
  return value <= most ? value : null;
}
