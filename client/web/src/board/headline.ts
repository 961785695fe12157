/** The first sentences: who leads, by how much, and whether the lead can still change. */
import type { GroupResult, Outlook, Results } from "../api.ts";
import { words } from "../words/index.ts";
import { count, dayOf, margin } from "./numbers.ts";
import { groupsIn, isCount } from "./sets.ts";

/** State delegate equivalents have four decimals. */
const UNITS = 10_000;

/** The leader and the lead, from released figures only. */
export function headline(results: Results): string {
  if (results.units_reported === 0) return words.nobodyReported;
  if (results.units_released === 0) return words.nothingReleased;
  const inVotes = isCount(results);
  const units = ({ sde, result }: GroupResult): number => (inVotes ? (result ?? 0) : Math.round(UNITS * Number(sde)));
  const [leader, second] = groupsIn(results.statewide).sort((one, other) => units(other) - units(one));
  if (leader === undefined || units(leader) === 0) return words.noVotes;
  if (second === undefined) return words.only(leader.name);
  const lead = units(leader) - units(second);
  const tied = groupsIn(results.statewide).filter((group) => units(group) === units(leader)).map(({ name }) => name);
  if (lead === 0) return words.level(tied.slice(0, -1).join(", "), tied.at(-1) ?? "");
  return inVotes ? words.leadsByVotes(leader.name, count(lead), second.name) : words.leads(leader.name, margin(lead / UNITS), second.name);
}

/** The date on which two publishers certified the results. Null before that, and while some results are withheld. */
export function official({ certification: signed, units_reported: reported, units_released: released }: Results): string | null {
  if (signed === undefined || released < reported) return null;
  return (signed.corrected ? words.correctedSince : words.certified)(dayOf(signed.time));
}

/** Whether open precincts can change the lead; null until that is known. */
export function prospect(results: Results, outlook: Outlook | null): { isDecided: boolean; sentence: string } | null {
  // The outlook arrives later than the figures. A node of an earlier version may include withheld figures in it.
  if (results.units_released === 0 || outlook?.unreleased !== false) return null;
  const contest = outlook.contests.find(({ id }) => id === "state");
  const inVotes = isCount(results);
  const weight = ({ sde, result }: GroupResult): number => (inVotes ? (result ?? 0) : Number(sde));
  const [leader] = groupsIn(results.statewide).sort((one, other) => weight(other) - weight(one));
  if (contest === undefined || leader === undefined || ![contest.leader, ...(contest.tied ?? [])].includes(leader.group)) return null;
  if (contest.decided) return { isDecided: true, sentence: words.decided };
  return contest.units_open === 0 ? null : { isDecided: false, sentence: words.open(contest.units_open) };
}
