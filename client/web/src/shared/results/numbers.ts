/** Formats numbers and shares for the results page, rounded to one decimal. */
import type { components } from "../../schema.d.ts";
import { language } from "../words/language.ts";

/** Numbers use the formats of the United States in both languages, with a decimal point. */
const place = `${language}-US`;

const [whole, decimal] = [
  new Intl.NumberFormat(place),
  new Intl.NumberFormat(place, { minimumFractionDigits: 1, maximumFractionDigits: 1 }),
];
export const count = (number: number): string => whole.format(number);
export const oneDecimal = (number: number | string): string => decimal.format(Number(number));

export const delegatesBeingChecked = ({ delegates = [] }: components["schemas"]["PageTotals"]): number =>
  delegates.reduce((sum, part) => sum + part.being_checked, 0);

/** A number of delegates. If it can rise, none is unknown and never 0. */
export const delegateCount = (number: number, canRise = false): string =>
  !canRise ? count(number) : number > 0 ? `${count(number)}+` : "?";

/** A margin above zero is never shown as 0.0. A small one gets as many decimals as it needs. */
export const margin = (number: number): string =>
  number >= 0.05 ? oneDecimal(number) : new Intl.NumberFormat(place, { maximumSignificantDigits: 1 }).format(number);

/** A share in percent. Only all is shown as 100%, and only none as 0%. */
export function share(part: number, all: number): string {
  if (part === 0 || part === all) return part === 0 ? "0%" : "100%";
  return `${oneDecimal(Math.min(99.9, Math.max(0.1, (100 * part) / all)))}%`;
}
