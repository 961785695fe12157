/** The first sentences: who leads and by how much, how official that is, and what is missing. */
import type { Outlook } from "../api.ts";
import { contestWords } from "../words/contests.ts";
import { embargoWords } from "../words/embargo.ts";
import { date, day, percent, time, words } from "../words/index.ts";
import type { Area, Totals } from "./documents.ts";
import { count, margin } from "./numbers.ts";
import { isQuestion, missingIn, publishedIn, type Ranking, rank, setsOf } from "./ranking.ts";

/** The leader of an area and the lead, in the set that ranks the groups. */
export function headline(totals: Totals, area: Area = totals.whole): string {
  return leadOf(rank(totals.groups, area, 0), setsOf(totals)[0]?.unit ?? 1, isQuestion(totals));
}

/** Who leads, in a sentence. `unit` is the value that counts as 1. */
export function leadOf({ leaders, second, lead, sum }: Ranking, unit: number, isAnswer: boolean): string {
  const [leader, tied] = leaders;
  if (leader === undefined) return sum > 0 ? words.onlyWriteIns : words.noVotes;
  if (isAnswer && tied !== undefined) return contestWords.answersTied(leader.name, tied.name);
  if (isAnswer) return contestWords.answerLeads(leader.name, count(lead));
  const names = leaders.map(({ short }) => short);
  if (names.length > 1) return words.level(names.slice(0, -1).join(", "), names.at(-1) ?? "");
  const name = leader.withdrawn ? words.whoWithdrew(leader.short) : leader.short;
  if (second === undefined) return words.only(name);
  return unit === 1
    ? words.leadsByVotes(name, second.short, count(lead))
    : words.leads(name, second.short, margin(lead / unit));
}

/** The headline while nothing is published. */
export function waitingHeadline({ whole, withheld, first_results: first, embargoed }: Totals, now: Date): string {
  if (embargoed) return embargoWords.reported(whole.progress.unpublished, whole.progress.units);
  if (withheld.some(({ scope, units }) => scope === "all" || units > 0)) return words.allWithheld;
  if (whole.progress.unpublished > 0) return words.nothingPublished;
  const expected = first === null ? now : new Date(first);
  return expected > now ? words.resultsExpected(time(expected), day(expected)) : words.nobodyReported;
}

/** Results are certified while they equal the totals that the publishers signed, and none of them is withheld. */
export const isCertified = ({ certified, whole }: Totals): boolean =>
  certified !== null && !certified.corrected && whole.progress.unpublished === 0;

/** The day and time of a certification. There can be several on one day. */
export function momentOf(seconds: number): string {
  const at = new Date(1000 * seconds);
  return `${date(at)} (${time(at)})`;
}

/** One line on what is missing. `outlook` arrives later than the totals. */
export function status(totals: Totals, outlook: Outlook | null): string {
  const { certified, whole } = totals;
  const [published, missing] = [publishedIn(whole.progress), missingIn(whole.progress)];
  const { units, under_review: review, unpublished } = whole.progress;
  const signed = certified === null ? "" : momentOf(certified.time);
  if (isCertified(totals)) {
    const open = [missing > 0 && words.neverReported(missing), review > 0 && words.stillInReview(review)];
    return [words.certifiedOn(signed), ...open].filter(Boolean).join(" ");
  }
  const part =
    published < units / 100
      ? words.fewIn(published)
      : (unpublished > 0 ? words.sharePublished : words.shareIn)(percent(published, units).replace(" ", ""));
  const last = certified?.corrected === true ? words.correctedSince(signed) : prospect(totals, outlook);
  return `${published === units ? words.allIn : part} ${last}`.trim();
}

/** Whether open precincts can change the lead. Empty unless the outlook is about the leader that the page shows. */
function prospect(totals: Totals, outlook: Outlook | null): string {
  const { groups, whole } = totals;
  const contest = outlook?.unreleased === false ? outlook.contests.find(({ id }) => id === "state") : undefined;
  const [leader] = rank(groups, whole, 0).leaders;
  if (contest === undefined || leader === undefined || contest.units_open === 0) return "";
  if (![contest.leader, ...(contest.tied ?? [])].includes(leader.id)) return "";
  if (!contest.decided) return words.canChange;
  return isQuestion(totals) ? contestWords.answerDecided : words.decided;
}
