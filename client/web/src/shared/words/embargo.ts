/** What the public and the publishers read about an embargo. */
import { one } from "./forms.ts";
import { count, date, day, language, time } from "./language.ts";

/** The time with its zone, and its day unless that is today. */
export const plannedTime = (at: Date, now: Date): string =>
  date(at) === date(now) ? time(at) : `${time(at)}, ${day(at)}`;

/** Says when figures are expected, or how late they are. `firstResults` is the time in the rule file. */
export function embargoStatus(firstResults: string | null, now: Date): string {
  if (firstResults === null) return embargoWords.unplanned;
  const expected = new Date(firstResults);
  const at = plannedTime(expected, now);
  const minutes = Math.floor((now.getTime() - expected.getTime()) / 60_000);
  return minutes < 1 ? embargoWords.expected(at) : embargoWords.late(at, minutes);
}

/** A longer delay is given in hours. */
const MOST_MINUTES = 119;

const en = {
  tag: "Under embargo",
  reported: (part: number, all: number): string =>
    `${count(part)} of ${count(all)} precincts ${part === 1 ? "has" : "have"} reported.`,
  unplanned: "Figures appear here when they are published.",
  expected: (at: string): string => `Figures are under embargo; they are expected at ${at}.`,
  late: (at: string, minutes: number): string =>
    `Figures are under embargo; they were expected at ${at}. The release is ${minutes > MOST_MINUTES ? `${count(Math.floor(minutes / 60))} hours` : one(minutes, "minute", "minutes")} late.`,
  corrections: "Corrected figures are listed here once results are published.",
  reviews: "Precincts under review are listed here once results are published.",
  feeds:
    "Until the release, downloads and the feed answer with status 403, and the other addresses have no figures. Then everybody gets the same figures, without a key.",
};

const es: typeof en = {
  tag: "Bajo embargo",
  reported: (part, all) => `${part === 1 ? "Ha" : "Han"} reportado ${count(part)} de ${count(all)} precintos.`,
  unplanned: "Las cifras aparecerán aquí cuando se publiquen.",
  expected: (at) => `Las cifras están bajo embargo; se esperan a las ${at}.`,
  late: (at, minutes) =>
    `Las cifras están bajo embargo; se esperaban a las ${at}. La publicación lleva ${minutes > MOST_MINUTES ? `${count(Math.floor(minutes / 60))} horas` : one(minutes, "minuto", "minutos")} de retraso.`,
  corrections: "Las cifras corregidas aparecerán aquí cuando se publiquen resultados.",
  reviews: "Los precintos en revisión aparecerán aquí cuando se publiquen resultados.",
  feeds:
    "Hasta la publicación, las descargas y el feed responden con el estado 403, y las demás direcciones no tienen cifras. Después todos reciben las mismas cifras, sin clave.",
};

export const embargoWords = language === "es" ? es : en;
