/** Seats, marks and thresholds in the reader's language. */
import type { Method } from "../caucus/method.ts";
import { listed } from "./forms.ts";
import { language } from "./language.ts";

type Threshold = NonNullable<Method["threshold"]>;

const isSpanish = language === "es";
const SHARES: Record<string, string> = isSpanish
  ? { "1/2": "la mitad", "2/3": "dos tercios", "3/4": "tres cuartos" }
  : { "1/2": "half", "2/3": "two thirds", "3/4": "three quarters" };
const BASES: Record<string, string> = isSpanish
  ? { votes: "votos", ballots: "boletas", "ballots with a vote": "boletas con voto" }
  : {};

/** `at least two thirds`. */
export function shareInWords({ inclusive, share }: Threshold): string {
  const bound = (isSpanish ? ["más de", "al menos"] : ["more than", "at least"])[Number(inclusive)];
  return `${bound} ${SHARES[share] ?? share.replace(/^(\d+)\/100(0*)$/, (_, above, zeros) => `${Number(`${above}e-${zeros.length}`)}%`)}`;
}

/** `votes`, or `ballots`. */
export const baseInWords = ({ of }: Threshold): string => BASES[of] ?? of;

/** Whole sentences about a count. Empty if it has one seat, no threshold and all voters. */
export function methodInWords({ seats, marks, threshold }: Method, isSplit = false): string {
  const most = marks > 1 ? (isSpanish ? "hasta " : "up to ") : "";
  const article = threshold?.of === "votes" ? "los" : "las";
  const sentences = isSpanish
    ? [
        seats > 1 && `${seats} puestos, vote por ${most}${marks}.`,
        threshold && `Se necesita ${shareInWords(threshold)} de ${article} ${baseInWords(threshold)}.`,
        isSplit && "Aquí solo algunos votantes tienen esta contienda.",
      ]
    : [
        seats > 1 && `${seats} seats, vote for ${most}${marks}.`,
        threshold && `Needed: ${shareInWords(threshold)} of ${baseInWords(threshold)}.`,
        isSplit && "Only some voters here have this contest.",
      ];
  return sentences.filter(Boolean).join(" ");
}

/** For a contest with several marks, in which an unused mark is no blank ballot. */
export const BLANK_HINT: string = isSpanish
  ? "Cuente como en blanco solo las boletas sin ninguna marca en esta contienda."
  : "Count as blank only ballots with no mark in this contest.";

/** The ballots behind votes that fail a check: the fewest if they are too many, and otherwise the most. */
export function ballotsInWords(ballots: string, areTooMany: boolean): string {
  if (isSpanish) return `${areTooMany ? "requieren al menos" : "llenan como máximo"} ${ballots} boletas`;
  return `${areTooMany ? "need at least" : "fill at most"} ${ballots} ballots`;
}

/** A failed check that asks for no equal numbers, because a ballot may have several marks. */
export const misfitInWords = (left: string, right: string): string =>
  `${left}, ${right}: ${isSpanish ? "no cuadran" : "these do not fit"}.`;

/** Stands before a finding about several split contests. */
export function togetherInWords(names: readonly string[] | undefined): string {
  if (names === undefined) return "";
  return isSpanish ? `${listed(names, "y")} juntas: ` : `${listed(names, "and")} together: `;
}
