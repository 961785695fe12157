/** The reader's language, and its formats for numbers and times. */
import { attempt } from "../../../../verifier/src/bytes.ts";

const LANGUAGE = "tally.language";

function chosen(): "en" | "es" {
  const asked = new URLSearchParams(location.search).get("lang") ?? stored() ?? navigator.language;
  return asked.toLowerCase().startsWith("es") ? "es" : "en";
}

const stored = (): string | null => attempt(() => localStorage.getItem(LANGUAGE));

export const language = chosen();
document.documentElement.lang = language;

/** Shows the page in the other language. Everything that was typed is kept. */
export function switchLanguage(): void {
  // A private window stores nothing, so the address names the language.
  attempt(() => localStorage.setItem(LANGUAGE, language === "es" ? "en" : "es"));
  const address = new URL(location.href);
  if (stored() === null || address.searchParams.has("lang")) address.searchParams.set("lang", language === "es" ? "en" : "es");
  if (address.href === location.href) location.reload();
  else location.href = address.href;
}

const numbers = new Intl.NumberFormat(language);
export const count = (number: number): string => numbers.format(number);

/** The election's time zone once a node has sent it, and the reader's own until then. */
let timeZone: string | undefined;
const formats = new Map<Intl.DateTimeFormatOptions, Intl.DateTimeFormat>();

const formatOf = (options: Intl.DateTimeFormatOptions) => (at: Date): string => {
  if (!formats.has(options)) formats.set(options, new Intl.DateTimeFormat(`${language}-US`, { ...options, timeZone }));
  return formats.get(options)?.format(at) ?? "";
};

/** `9:42 PM` */
export const minute = formatOf({ hour: "numeric", minute: "2-digit" });
/** `9:42 PM CST` */
export const time = formatOf({ hour: "numeric", minute: "2-digit", timeZoneName: "short" });
/** `Feb 7` */
export const day = formatOf({ month: "short", day: "numeric" });
/** `February 7, 2028` */
export const date = formatOf({ dateStyle: "long" });

/** Sets the time zone, which has a name such as `America/Chicago`. */
export function showTimesIn(zone: string | null | undefined): void {
  try {
    timeZone = zone == null ? undefined : new Intl.DateTimeFormat(undefined, { timeZone: zone }).resolvedOptions().timeZone;
    formats.clear();
  } catch {
    // An old browser may not support this time zone.
  }
}

/** A share in whole percent, rounded down, so that 100 means all. */
export const percent = (part: number, all: number): string => `${all === 0 ? 0 : Math.floor((100 * part) / all)} %`;
