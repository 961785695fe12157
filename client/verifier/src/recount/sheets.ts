/** Compares the records of a precinct: their figures, and the people who signed them. */
import type { Cell } from "../figures.js";
import { field, type LogRecord, type Signer } from "./records.js";

export const nameOf = ({ column, group }: Cell): string => `${column} ${group}`;

const cellsOf = ({ figures }: LogRecord): readonly Cell[] => figures?.cells ?? [];

const rowsBySheet = new WeakMap<readonly Cell[], Map<string | null, Cell[]>>();

/** The cells of each row. They are grouped once, so that a contest does not search through the cells of all others. */
export const cellsByRow = (cells: readonly Cell[]): ReadonlyMap<string | null, Cell[]> =>
  rowsBySheet.getOrInsertComputed(cells, () => Map.groupBy(cells, ({ group }) => group));

export const hasVotes = (record: LogRecord): boolean => cellsOf(record).some(({ count }) => count > 0n);

export const isCallWithoutCode = (record: LogRecord): boolean =>
  field(record, "channel") === "phone" && field(record, "voucher") === null;

/** The cells as a text, for comparisons. */
export const printOf = (record: LogRecord): string =>
  cellsOf(record)
    .map((cell) => `${nameOf(cell)} ${cell.count}`)
    .join();

/** The cells of a second entry that were not marked as unreadable. */
export function statedIn(entry: LogRecord): Cell[] {
  const lines = entry.text.split("\n").filter((line) => /^(cell|attendees|votes|delegates) /.test(line));
  return cellsOf(entry).filter((_, at) => !lines[at]?.endsWith(" -"));
}

/** The names of the cells that a correction changes. */
export const changedIn = ({ text }: LogRecord): string[] =>
  [...text.matchAll(/^was (\S+ \S+)/gm)].map(([, name = ""]) => name);

/** The names of the cells in which a record differs. A sheet that is older than an added candidate has 0 for her. */
export function differingIn(entry: LogRecord, sheet: LogRecord): string[] {
  const counts = new Map(cellsOf(sheet).map((cell) => [nameOf(cell), cell.count]));
  return statedIn(entry).flatMap((cell) => (cell.count === (counts.get(nameOf(cell)) ?? 0n) ? [] : nameOf(cell)));
}

/** Whether two records have no person in common. The secretary may have the envelope with the chair's spare key. */
export const areOthers = (some: Signer[], others: Signer[]): boolean =>
  some.every((one) => others.every((other) => !isOnePerson(one, other)));

function isOnePerson(one: Signer, other: Signer): boolean {
  if (one.slot !== null && other.slot !== null) return one.slot === other.slot || [one.slot, other.slot].includes("b");
  // Each browser of a person has its own key. Two keys with the older name `desk` count as two people.
  const [first, second] = [one, other].map(({ key }) => /^[^/]+\/(desk|person)\/(\d+) /.exec(key));
  const isNamedAlike = first && second && first[2] === second[2] && [first[1], second[1]].includes("person");
  return one.key === other.key || isNamedAlike === true;
}

/** The codes of the findings that a review names. */
export const findingsOf = ({ text }: LogRecord): string[] =>
  [...text.matchAll(/^finding (\S+)$/gm)].map(([, code = ""]) => code);
