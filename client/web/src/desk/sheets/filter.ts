/**
 * The filter and the order of the list of sheets. They are in the page's address, so that a reload or a colleague gets
 * the same list.
 */
import type { SheetRow } from "../session.ts";
import type { Sort } from "../sorted.tsx";

const KEYS = ["search", "county", "state", "age", "channel", "paper", "person", "sheet", "by", "down"] as const;
/** Empty values filter nothing. `age` is in minutes; `sheet` is the open precinct. */
export type Filter = Record<(typeof KEYS)[number], string>;

/** Marks this view in the page's address. */
const VIEW = "sheets";

export function filterIn(search: string): Filter {
  const said = new URLSearchParams(search);
  return Object.fromEntries(KEYS.map((key) => [key, said.get(key) ?? ""])) as Filter;
}

export const isAsked = (search: string): boolean => new URLSearchParams(search).has(VIEW);

function address(change: (said: URLSearchParams) => void): void {
  const said = new URLSearchParams(location.search);
  change(said);
  const text = said.toString().replace(`${VIEW}=`, VIEW);
  history.replaceState(null, "", text === "" ? location.pathname : `?${text}`);
}

export const keep = (filter: Filter): void => address((said) => {
  said.set(VIEW, "");
  for (const key of KEYS) if (filter[key] === "") said.delete(key); else said.set(key, filter[key]);
});

/** Called when another view opens. The filter remains in the address. */
export const leave = (): void => address((said) => said.delete(VIEW));

/** Opens one sheet without any filter. */
export const open = (unit: string): void => keep({ ...filterIn(""), sheet: unit });

export const sortOf = ({ by, down }: Filter): Sort => ({ by: Number(by), isDown: down !== "" });

/** The channel of a sheet's report. The chair's own reports have none in the data; they are `web` here. */
export const channelOf = ({ standing, channel }: SheetRow): string => (standing === "silent" ? "" : channel ?? "web");

/** The filtered rows. `now` is in Unix milliseconds. */
export function filtered(rows: readonly SheetRow[], filter: Filter, now: number): SheetRow[] {
  const words = filter.search.toLowerCase().split(/\s+/).filter((word) => word !== "");
  const before = now / 1000 - Number(filter.age) * 60;
  return rows.filter((row) => {
    const named = `${row.name} ${row.unit} ${row.county}`.toLowerCase();
    // After a name, a number is the precinct's own: Ashbrook 1 is neither Ashbrook 12 nor any id with a 1.
    const numbers = (row.name.match(/\d+/g) ?? []).map(Number);
    return words.every((word) => (words.length > 1 && /^\d+$/.test(word) ? numbers.includes(Number(word)) : named.includes(word)))
      && (filter.county === "" || row.county === filter.county)
      && (filter.state === "" || row.standing === filter.state)
      && (filter.age === "" || (row.since !== null && row.since <= before))
      && (filter.channel === "" || channelOf(row) === filter.channel)
      && (filter.paper === "" || row.paper === undefined || row.paper === filter.paper)
      && (filter.person === "" || row.people.includes(filter.person));
  });
}
