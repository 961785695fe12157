/** The first sentences: who leads and by how much, how official that is, and what is missing. */
import type { Outlook } from "../api.ts";
import { embargoWords } from "../words/embargo.ts";
import { sentencesOf } from "../words/headline.ts";
import { date, day, percent, time, words } from "../words/index.ts";
import { type Area, publishedIn, type Totals } from "./documents.ts";
import { count } from "./numbers.ts";
import { rankingOf } from "./ranking.ts";

/** The sentences that say who leads in an area. */
export const headline = (totals: Totals, area: Area = totals.whole): string[] => sentencesOf(area, totals.groups);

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

/** One line on what is missing. `outlook` arrives later than the totals. */
export function status(totals: Totals, outlook: Outlook | null): string {
  const { certified, official, whole } = totals;
  const published = publishedIn(whole.progress);
  const { units, under_review: review, unpublished, not_reported: missing } = whole.progress;
  const signed = certified === null ? "" : momentOf(certified.time);
  if (official === "certified") {
    const open = [missing > 0 && words.neverReported(missing), review > 0 && words.stillInReview(review)];
    return [words.certifiedOn(signed), ...open].filter(Boolean).join(" ");
  }
  const part =
    published < units / 100
      ? words.fewIn(published)
      : (unpublished > 0 ? words.sharePublished : words.shareIn)(percent(published, units).replace(" ", ""));
  const progress = published === units ? words.allIn : part;
  const corrected = official === "corrected" ? [words.correctedSince(signed)] : [];
  // The outlook refers to the headline, so it comes first.
  return [...prospect(totals, outlook), progress, ...corrected].join(" ");
}

/** Whether open precincts can change the lead, and why. Empty unless the outlook is about the page's first place. */
function prospect({ groups, whole }: Totals, outlook: Outlook | null): string[] {
  const contest = outlook?.unreleased === false ? outlook.contests.find(({ id }) => id === "state") : undefined;
  const [leader] = rankingOf(groups, whole, 0).leaders;
  if (contest === undefined || leader === undefined || contest.units_open === 0) return [];
  if (![contest.leader, ...(contest.tied ?? [])].includes(leader.id)) return [];
  if (contest.outcome_decided ?? contest.decided) return [words.decided];
  const questions: Partial<Record<string, number>> = contest.questions ?? {};
  const reasons = Object.entries(words.open)
    .map(([kind, forms]) => ({ units: questions[kind] ?? 0, forms }))
    .filter(({ units }) => units > 0)
    .map(({ units, forms }, at) => {
      const form = Number(units > 1);
      return [count(units), at === 0 && words.precinctNoun[form], forms[form]].filter(Boolean).join(" ");
    });
  if (reasons.length === 0) return [words.canChange];
  const unbounded = contest.units_unbounded ? [words.unbounded(count(contest.units_unbounded))] : [];
  return [words.canChange, words.openUnits(reasons), ...unbounded];
}
