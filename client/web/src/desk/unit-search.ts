/** Finds a precinct by the words that people use for it: `polk 4`, `Polk county`, `P4`. */
import type { UnitRow } from "../shared/api.ts";

/** Words that people add to a name and that the search ignores. */
const SPOKEN_BESIDE = ["county", "precinct", "condado", "precinto"];

/** The words for the nodes' search. Each must occur in a precinct's name, id or county. */
export function wordsOf(text: string): string[] {
  const words = text
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "")
    .flatMap((word) => /^(\p{L}+)(\d+)$/u.exec(word)?.slice(1) ?? [word]);
  const needed = words.filter((word) => !SPOKEN_BESIDE.includes(word));
  // If there are no other words, they may be part of a name.
  return needed.length === 0 ? words : needed;
}

/** Leaves out the matches that only an id explains, unless there are no others. Nearly every id contains a 1. */
export function byName<Row extends Pick<UnitRow, "name" | "county">>(
  rows: readonly Row[],
  words: readonly string[],
): readonly Row[] {
  const named = rows.filter(({ name, county }) =>
    words.every((word) => `${name} ${county}`.toLowerCase().includes(word)),
  );
  return named.length === 0 ? rows : named;
}

type Named = Pick<UnitRow, "name" | "county">;

/** A number must be the precinct's own, and words must begin a name. So Polk 4 does not mean Polk 14. */
function isMeant({ name, county }: Named, words: readonly string[]): boolean {
  const parts = `${name} ${county}`.toLowerCase().split(/[^\p{L}\p{N}]+/u);
  return words.every((word) => parts.some((part) => (/^\d+$/.test(word) ? part === word : part.startsWith(word))));
}

/** Sorts the best matches first. */
export const bestFirst = <Row extends Named>(rows: readonly Row[], words: readonly string[]): Row[] => [
  ...rows.filter((row) => isMeant(row, words)),
  ...rows.filter((row) => !isMeant(row, words)),
];

export const isOnlyMatch = (rows: readonly Named[], words: readonly string[]): boolean =>
  rows.filter((row) => isMeant(row, words)).length === 1;
