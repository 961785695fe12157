/** The rows of an area in one data set, in the order that the node gives. The pages rank nothing themselves. */
import { words } from "../words/index.ts";
import { label } from "../words/labels.ts";
import type { Area, Group, Totals } from "./documents.ts";
import { count, oneDecimal } from "./numbers.ts";

export interface DataSet {
  id: string;
  name: string;
  /** The position of its values in a group's row. */
  at: number;
  format: (value: number) => string;
}

/** Whether precincts elect delegates. Otherwise they count votes. */
export const isAward = ({ sets }: Totals): boolean => sets[0]?.id !== "result";

/** The data sets of an election. The first one ranks the groups. */
export function setsOf(totals: Totals): DataSet[] {
  return totals.sets.map(({ id, name, decimals }, at) => ({
    id,
    name: isAward(totals) ? (words.dataSet[id] ?? id) : label(name) || words.votes,
    at,
    format: (value) => (decimals === 0 ? count(value) : oneDecimal(value / 10 ** decimals)),
  }));
}

export interface Row extends Group {
  value: number;
}

export interface Ranking {
  rows: Row[];
  sum: number;
  /** One group, several in a tie, or none. Also none while a precinct that decides first place is being checked. */
  leaders: Row[];
  /** The distance between first place and the next group that can lead. */
  margin: number;
}

/** Without figures the rows are in the order of the paper, with no leader. */
export function rankingOf(groups: readonly Group[], area: Area, set: number): Ranking {
  const all = groups.map((group, at) => ({ ...group, name: label(group.name), value: area.values[at]?.[set] ?? 0 }));
  const { order, leaders, margin } = area.rankings?.[set] ?? { order: [...all.keys()], leaders: 0, margin: 0 };
  const rows = order.flatMap((at) => all[at] ?? []);
  return {
    rows,
    sum: rows.reduce((sum, { value }) => sum + value, 0),
    leaders: area.being_checked?.length ? [] : rows.slice(0, leaders),
    margin,
  };
}

/** The CSS class that sets a group's colour. */
export const colourOf = ({ colour }: Pick<Group, "colour">): string => (colour === null ? "others" : `g${colour}`);
