/** The texts of the chair's page and of the head of every page, in the reader's language. */
import type { Finding } from "../../caucus/findings.ts";
import type { Rules } from "../../caucus/rules.ts";
import { label } from "../labels.ts";
import { count, language } from "../language.ts";
import { ballotsInWords, misfitInWords, togetherInWords } from "../method.ts";
import { en, findings as inEnglish } from "./en.ts";
import { es, findings as inSpanish } from "./es.ts";

export * from "../language.ts";

export const words = language === "es" ? es : en;

/**
 * The text for a finding. `columns` are the columns that it concerns. `W_totals_differ` has its own text if the final
 * count is higher.
 */
export function sentenceOf(code: string, columns: readonly string[]): string | undefined {
  return (language === "es" ? inSpanish : inEnglish)[
    code === "W_totals_differ" && columns.includes("first") ? "W_totals_differ more" : code
  ];
}

/** The text for a finding of this page. A failed check of the form includes its two numbers. */
export function sayFinding({ form }: Rules, { code, cells, broken }: Finding): string | undefined {
  if (broken === undefined)
    return sentenceOf(
      code,
      cells.map(({ column }) => column),
    );
  const nameOf = (sum: readonly string[]): string =>
    sum
      .map((id) => label([...form.room, ...form.each, ...form.columns].find((column) => column.id === id)?.name ?? id))
      .join(" + ");
  const [left, right] = broken.found;
  const figure = (at: number, own: number, other: number): string =>
    broken.areBallots?.[at] ? ballotsInWords(count(own), own > other) : count(own);
  const [first, second] = [
    `${nameOf(broken.left)} ${figure(0, left, right)}`,
    `${nameOf(broken.right)} ${figure(1, right, left)}`,
  ];
  const sum = broken.areBallots?.[0] ? figure(0, left, right) : words.addUpTo(count(left));
  if (broken.right.join() === "ballots" && !broken.areBallots?.[1])
    return togetherInWords(broken.together) + words.notBallots(sum, count(right));
  const isRange = !broken.isAtMost && broken.areBallots?.includes(true);
  return (
    togetherInWords(broken.together) +
    (isRange ? misfitInWords(first, second) : words.broken(first, second, broken.isAtMost))
  );
}

/** The head of a table's first column. */
export function rowsHeading({ contest, award }: Rules): string {
  if (contest !== null) return words.choice;
  return award === null ? words.candidate : words.group;
}
