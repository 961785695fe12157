/** Ranks the groups of an area in one data set. */
import { words } from "../words/index.ts";
import type { Area, Group, Progress, Totals } from "./documents.ts";
import { count, oneDecimal } from "./numbers.ts";

/** This group collects many names, so it is last in every list and never leads. */
export const WRITE_INS = "write-ins";

export interface DataSet {
  id: string;
  name: string;
  /** The position of its values in a group's row. */
  at: number;
  /** The value that counts as 1. */
  unit: number;
  format: (value: number) => string;
}

/** The data sets of an election. The first one ranks the groups. */
export function setsOf({ sets }: Totals): DataSet[] {
  const isAward = sets[0]?.id !== "result";
  return sets.map(({ id, name, decimals }, at) => ({
    id,
    name: isAward ? (words.dataSet[id] ?? id) : name || words.votes,
    at,
    unit: 10 ** decimals,
    format: (value) => (decimals === 0 ? count(value) : oneDecimal(value / 10 ** decimals)),
  }));
}

export interface Row extends Group {
  value: number;
  /** The last name, if that is enough. */
  short: string;
}

export interface Ranking {
  rows: Row[];
  sum: number;
  /** One group, several in a tie, or none. */
  leaders: Row[];
  /** The best of the others that could lead, and its distance from the leader. */
  second: Row | undefined;
  lead: number;
}

export function rank(groups: readonly Group[], { values }: Pick<Area, "values">, set: number): Ranking {
  const rows = groups
    .map((group, at) => ({ ...group, value: values[at]?.[set] ?? 0, short: shortName(group.name, groups) }))
    .sort((one, other) => Number(one.id === WRITE_INS) - Number(other.id === WRITE_INS) || other.value - one.value);
  const [first, second] = rows.filter(({ id }) => id !== WRITE_INS);
  const most = first?.value ?? 0;
  return {
    rows,
    sum: rows.reduce((sum, { value }) => sum + value, 0),
    leaders: rows.filter(({ id, value }) => id !== WRITE_INS && value === most && most > 0),
    second,
    lead: most - (second?.value ?? 0),
  };
}

/** Only a name of two capitalised words is shortened: the last word of any other may not be what people say. */
function shortName(name: string, groups: readonly Group[]): string {
  const last = /^\p{Lu}\S* (\p{Lu}\p{Ll}\S+)$/u.exec(name)?.[1];
  const isShared = groups.some((other) => other.name !== name && other.name.split(" ").includes(last ?? ""));
  return last === undefined || isShared ? name : last;
}

/** The CSS class that sets a group's colour. */
export const colourOf = ({ colour }: Pick<Group, "colour">): string => (colour === null ? "others" : `g${colour}`);

export const publishedIn = (progress: Progress): number =>
  progress.confirmed + progress.reported_once + progress.under_review;

export const hasResults = ({ whole }: Totals): boolean => publishedIn(whole.progress) > 0;

/** Whether a contest with these groups is a question that people answer with yes or no. Ids may begin with a place: `01-yes`. */
export const isYesOrNo = (groups: readonly Pick<Group, "id">[]): boolean =>
  groups.length === 2 && groups.every(({ id }) => /^(\d+-)?(yes|no)$/.test(id));

export const isQuestion = ({ contest, groups }: Totals): boolean => contest != null && isYesOrNo(groups);

export const missingIn = (progress: Progress): number => progress.units - publishedIn(progress) - progress.unpublished;
