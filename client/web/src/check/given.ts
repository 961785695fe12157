/** Recognises what a reader enters: a receipt, the text of a square code, or a code that people read to each other. */
import { asWritten, attempt, fromUtf8, utf8, wasReceipt } from "../../../verifier/src/bytes.ts";
import { parseCode, plain } from "../../../verifier/src/code.ts";
import { type SheetCode, parseSheetCode } from "../shared/sheet/code.ts";

export type Given =
  /** The square code of a paper sheet. */
  | { kind: "sheet"; code: SheetCode }
  /** A receipt file or its JSON, even if it was changed. */
  | { kind: "receipt"; bytes: Uint8Array }
  /** The text of a square code that contains the proof. */
  | { kind: "qr"; text: string }
  /** A code, or the hash of a leaf. The log provides the receipt. */
  | { kind: "handle"; handle: string }
  /** A code of about the right length whose check letters do not match. */
  | { kind: "misread"; symbols: string }
  | { kind: "length"; symbols: string }
  /** A code in spoken words. This word is not in the telephone alphabet. */
  | { kind: "word"; word: string; place: number }
  /** A chair's card, which nobody else may see. */
  | { kind: "card" }
  /** The practice page shows this word in place of a code. */
  | { kind: "practice" }
  | { kind: "empty" | "other" };

/** The length of a code in letters and digits: 80 bits of a hash and 10 bits that detect mistakes. */
export const CODE_LENGTH = 18;

const PRINTED = /\b[0-9a-z]{4}(?:-[0-9a-z]{4}){3}-[0-9a-z]{2}\b/i;

/** Recognises a text, even if a mail program has changed its line breaks or added characters. */
export function readGiven(given: Uint8Array): Given {
  const bytes = asWritten(given);
  const text = (fromUtf8(bytes) ?? "\0").trim();
  if (text === "") return { kind: "empty" };
  if (/PRIVATE\+KEY|#card=/.test(text)) return { kind: "card" };
  if (/\bPRACTICE\b/.test(text)) return { kind: "practice" };
  const sheet = parseSheetCode(text);
  if (sheet !== null) return { kind: "sheet", code: sheet };
  const linked = /[#&](?:code|leaf|receipt)=([^&\s]+)/.exec(text)?.[1];
  if (linked !== undefined) return readGiven(utf8(attempt(() => decodeURIComponent(linked)) ?? linked));
  if (text.startsWith("PT1:")) return { kind: "qr", text };
  if (wasReceipt(bytes)) return { kind: "receipt", bytes };
  if (/^[0-9a-f]{64}$/.test(text)) return { kind: "handle", handle: text };
  for (const code of [text, PRINTED.exec(text)?.[0] ?? ""]) if (parseCode(code) !== null) return { kind: "handle", handle: code };
  return readCode(PRINTED.exec(text)?.[0] ?? text);
}

/** The telephone alphabet, whose words begin with their letters, and the digits in English and Spanish. */
const SPOKEN = new Map<string, string>([
  ...("alfa alpha bravo charlie delta echo foxtrot golf hotel india juliett juliet kilo lima mike november oscar papa quebec romeo sierra "
    + "tango uniform victor whiskey whisky xray yankee zulu").split(" ").map((word): [string, string] => [word, word.charAt(0).toUpperCase()]),
  ...["zero one two three four five six seven eight nine", "cero uno dos tres cuatro cinco seis siete ocho nueve", "oh one two tree four fife six seven eight niner"]
    .flatMap((digits) => digits.split(" ").map((word, digit): [string, string] => [word, String(digit)])),
]);

/** Reads a code from letters, from spoken words, or from a mixture of both. */
function readCode(text: string): Given {
  const letters = plain(text);
  // Some groups of four letters are also words. So a code of the right length is read as letters.
  if (/^[0-9A-Z]*$/.test(letters) && letters.length >= CODE_LENGTH - 1 && letters.length <= CODE_LENGTH + 1) return { kind: "misread", symbols: letters };
  const words = text.toLowerCase().normalize("NFD").replace(/[\u0300-\u036f]/g, "").replace(/x[- ]ray/g, "xray").split(/[^0-9a-z]+/).filter((word) => word !== "");
  const spoken = words.filter((word) => SPOKEN.has(word)).length;
  if (spoken === 0 && /^(?=.*\d)[0-9A-Z]{6,30}$/.test(letters)) return { kind: "length", symbols: letters };
  // If a code is in spoken words, a group of letters between them is unexpected.
  const unknown = words.findIndex((word) => !SPOKEN.has(word) && word.length > (spoken > 1 ? 1 : 4));
  if (unknown >= 0) return spoken * 2 > words.length ? { kind: "word", word: words[unknown] ?? "", place: unknown + 1 } : { kind: "other" };
  const symbols = plain(words.map((word) => SPOKEN.get(word) ?? word).join(""));
  if (parseCode(symbols) !== null) return { kind: "handle", handle: symbols };
  return Math.abs(symbols.length - CODE_LENGTH) <= 1 ? { kind: "misread", symbols } : { kind: "length", symbols };
}

/** The difference between a misread code and the right one. Groups and letters are counted from 1. */
export type Slip =
  | { kind: "letter"; group: number; letter: number; typed: string; right: string }
  | { kind: "swapped" | "missing" | "extra"; group: number; right: string };

export function slipIn(symbols: string, code: string): Slip {
  const right = plain(code);
  let at = 0;
  while (at < right.length - 1 && symbols[at] === right[at]) at += 1;
  const group = Math.floor(at / 4) + 1;
  const whole = code.split("-")[group - 1] ?? "";
  if (symbols.length !== right.length) return { kind: symbols.length < right.length ? "missing" : "extra", group, right: whole };
  if (symbols.slice(at + 1) !== right.slice(at + 1)) return { kind: "swapped", group, right: whole };
  return { kind: "letter", group, letter: (at % 4) + 1, typed: symbols.charAt(at), right: right.charAt(at) };
}
