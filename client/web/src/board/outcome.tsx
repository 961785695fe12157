/** The line under the last seat, the mark at the threshold, and the note that explains them. */
import type { JSX } from "preact";
import type { Area, Totals } from "../shared/results/documents.ts";
import { count, share } from "../shared/results/numbers.ts";
import type { Row } from "../shared/results/ranking.ts";
import { withFullStops } from "../shared/words/headline.ts";
import { language } from "../shared/words/language.ts";
import { baseInWords, methodInWords } from "../shared/words/method.ts";

export type Outcome = NonNullable<Area["outcome"]>;

const say =
  language === "es"
    ? {
        tags: { tied: "empate", short: "no alcanza" },
        ofMarks: "Los porcentajes son de todas las marcas.",
        inCounties: "Un condado no decide nada por sí solo. El resultado se decide en toda la contienda.",
        split: "En algunos precintos solo algunos votantes tenían esta contienda. No se sabe cuántas boletas tiene.",
        line: "La línea está debajo del último puesto.",
        mark: (votes: string, base: string) => `La marca está en ${votes} votos. Los porcentajes son de ${base}.`,
      }
    : {
        tags: { tied: "tied", short: "not enough" },
        ofMarks: "Shares are of all marks.",
        inCounties: "A county decides nothing by itself. The whole contest decides the outcome.",
        split: "In some precincts only some voters had this contest, so its number of ballots is not known.",
        line: "The line is under the last seat.",
        mark: (votes: string, base: string) => `The mark is at ${votes} votes. Shares are of ${base}.`,
      };

/** No seat is marked while a sheet that cannot be right decides it, or in a count that does not decide its contest. */
export function seatsToShow(area: Pick<Area, "outcome" | "being_checked" | "announcement">): Outcome | undefined {
  const isPartial = area.announcement?.sentences.some(({ kind }) => kind === "partial");
  return isPartial || area.being_checked?.length ? undefined : (area.outcome ?? undefined);
}

/** A tie across the last seat has no line, because the order of equal totals means nothing. */
const hasLine = ({ seats, lines }: Outcome): boolean =>
  seats > 1 && lines[seats] === "out" && lines[seats - 1] !== "out";

/** The class of the row at this position. */
export const lineUnder = (outcome: Outcome | undefined, at: number): string =>
  outcome !== undefined && hasLine(outcome) && at === outcome.seats - 1 ? "last-seat" : "";

/** The number of first rows that show who has a seat, and who is next. */
export const rowsOfSeats = (outcome: Outcome | undefined): number =>
  outcome === undefined ? 0 : Math.max(outcome.seats + 1, outcome.lines.lastIndexOf("tied") + 1);

/** The share that the nodes print. Other data sets and counties have none. */
export const shareOf = (printed: string | null | undefined, value: number, sum: number): string =>
  printed == null ? share(value, sum) : printed && `${printed}%`;

/** What a correction would change of a certified outcome. */
export const Correction = ({ sentences }: { sentences: readonly string[] }): JSX.Element | null =>
  sentences.length === 0 ? null : <p class="correction">! {withFullStops(sentences)}</p>;

export function SeatTag({ outcome, at }: { outcome: Outcome | undefined; at: number }): JSX.Element | null {
  const seat = outcome?.lines[at];
  return seat === "tied" || seat === "short" ? <small class="tag">{say.tags[seat]}</small> : null;
}

interface MarkProps {
  outcome: Outcome | undefined;
  id: string;
  at: number;
  /** The votes that fill the whole width. */
  full: number;
}

/** Stands behind the bar of each row that the threshold tests. */
export function ThresholdMark({ outcome, id, at, full }: MarkProps): JSX.Element | null {
  const threshold = outcome?.threshold;
  if (threshold == null || (threshold.answer == null ? outcome?.lines[at] === "never" : threshold.answer !== id)) {
    return null;
  }
  return <span class="needed" style={{ width: `${Math.min(100, (100 * threshold.votes) / full)}%` }} />;
}

export function OutcomeNote({ outcome }: { outcome: Outcome | undefined }): JSX.Element | null {
  if (outcome === undefined) return null;
  const threshold = outcome.threshold ?? null;
  const mark = threshold && say.mark(count(threshold.votes), `${count(threshold.base)} ${baseInWords(threshold)}`);
  const sentences = [
    methodInWords({ ...outcome, threshold }),
    hasLine(outcome) && say.line,
    mark ?? (outcome.marks > 1 && say.ofMarks),
  ];
  return <p class="notes">{sentences.filter(Boolean).join(" ")}</p>;
}

export const CountyNote = ({ whole }: Totals): JSX.Element | null =>
  whole.outcome == null ? null : <p class="notes">{say.inCounties}</p>;

export const SplitNote = ({ split }: Totals): JSX.Element | null => (split ? <p>{say.split}</p> : null);

/** The sum of which a county's shares are. It leaves out the same lines as the whole contest. */
export const sumForShares = (rows: readonly Row[]): number =>
  rows.reduce((sum, { value, share: printed }) => (printed === "" ? sum : sum + value), 0);

/** A row's share in a county. That of the answer in favour is of the threshold's base, and is never rounded across it. */
export const shareInCounty = ({ whole }: Totals, support: Area["support"], id: string, value: number, sum: number) =>
  support != null && id === whole.outcome?.threshold?.answer ? `${support.share}%` : share(value, sum);
