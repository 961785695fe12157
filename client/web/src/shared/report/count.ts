import type { Rules } from "../caucus/rules.ts";

/** A typed number of people, in the digits of any script, with or without separators for thousands. */
export type Typed = { count: number } | { wrong: "letters" | "negative" | "part" | "large" };

/** More people than any caucus had. A larger number probably has one digit too many. */
export const MOST = 20_000;

/** The largest figure that can be typed. A count may have a whole city as one precinct. */
export const mostIn = ({ award }: Pick<Rules, "award">): number => (award === null ? 99_999_999 : MOST);

/** Reads a number. An empty field means 0. */
export function readCount(text: string, most = MOST): Typed {
  const plain = text.normalize("NFKC").trim().replace(/\p{Nd}/gu, (digit) => String(valueOf(digit)));
  if (plain === "") return { count: 0 };
  if (/^[-\u2212]\s*\d/.test(plain)) return { wrong: "negative" };
  const joined = /^\d{1,3}([.,' \u2019\u00a0]\d{3})+$/.test(plain) ? plain.replace(/\D/g, "") : plain;
  if (/^\d+[.,]\d+$/.test(joined)) return { wrong: "part" };
  if (!/^\d+$/.test(joined)) return { wrong: "letters" };
  const count = Number(joined);
  return count > most ? { wrong: "large" } : { count };
}

/** The number in a field, or 0 if it has none. A field may show a recorded figure that is too large to type. */
export function countIn(text: string): number {
  const read = readCount(text, Number.MAX_SAFE_INTEGER);
  return "count" in read ? read.count : 0;
}

/** The digits of a script have ten consecutive code points, beginning with zero. */
function valueOf(digit: string): number {
  const place = digit.codePointAt(0) ?? 0;
  let zero = place;
  while (place - zero < 9 && /\p{Nd}/u.test(String.fromCodePoint(zero - 1))) zero -= 1;
  return place - zero;
}
