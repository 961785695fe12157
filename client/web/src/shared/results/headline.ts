/** The first sentences: who leads and by how much, how official that is, and what is missing. */
import { embargoWords } from "../words/embargo.ts";
import { toldOf, withFullStops } from "../words/headline.ts";
import { date, day, percent, time, words } from "../words/index.ts";
import { outcomeWords } from "../words/outcome.ts";
import { type Area, publishedIn, type Totals } from "./documents.ts";

/** The sentences that say who leads or has won in an area, and what a correction would change. */
export function headline(totals: Totals, area: Area = totals.whole): string[] {
  const { sentences, correction } = toldOf(area, totals.groups);
  return [...sentences, ...correction];
}

/** The headline while nothing is published. */
export function waitingHeadline({ whole, withheld, first_results: first, embargoed }: Totals, now: Date): string {
  if (embargoed) return embargoWords.reported(whole.progress.unpublished, whole.progress.units);
  if (withheld.some(({ scope, units }) => scope === "all" || units > 0)) return words.allWithheld;
  if (whole.progress.unpublished > 0) return words.nothingPublished;
  const expected = first === null ? now : new Date(first);
  return expected > now ? words.resultsExpected(time(expected), day(expected)) : words.nobodyReported;
}

/** The day and time of a certification. There can be several on one day. */
export function momentOf(seconds: number): string {
  const at = new Date(1000 * seconds);
  return `${date(at)} (${time(at)})`;
}

/** One line on what is missing. */
export function status(totals: Totals): string {
  const { certified, official, whole } = totals;
  const published = publishedIn(whole.progress);
  const { units, under_review: review, unpublished, not_reported: missing } = whole.progress;
  const signed = certified === null ? "" : momentOf(certified.time);
  if (official === "certified") {
    const open = [missing > 0 && words.neverReported(missing), review > 0 && words.stillInReview(review)];
    return [...prospect(totals), words.certifiedOn(signed), ...open].filter(Boolean).join(" ");
  }
  const part =
    published < units / 100
      ? words.fewIn(published)
      : (unpublished > 0 ? words.sharePublished : words.shareIn)(percent(published, units).replace(" ", ""));
  const progress = published === units ? words.allIn : part;
  const corrected = official === "corrected" ? [words.correctedSince(signed)] : [];
  // The outlook refers to the headline, so it comes first.
  return [...prospect(totals), progress, ...corrected].join(" ");
}

/** Whether open precincts can change the outcome, or in how many contests. */
function prospect({ groups, whole, contests }: Totals): string[] {
  if (contests === undefined) return toldOf(whole, groups).outlook.map((sentence) => withFullStops([sentence]));
  const open = contests.filter(({ announcement }) => announcement?.can_change ?? true);
  return open.length === 0 ? [] : [outcomeWords.open(open.length, contests.length)];
}
