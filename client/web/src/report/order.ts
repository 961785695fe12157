/**
 * Finds the newest report on this phone. Reports are ordered by their position in the log, because a phone's clock may
 * have been changed.
 */

import { valueIn } from "../shared/lines.ts";
import type { Report } from "../shared/report/storage.ts";
import type { Head } from "../shared/submission/standing.ts";

export const seqOf = (note: string): number => Number(valueIn(note, "seq") ?? 1);

/** The index of the leaf in a receipt. */
export const indexIn = (receipt: string): number => Number(valueIn(receipt, "index") ?? -1);

/** A report's position in the log. A report that is still being sent comes last. */
function position({ sent }: Report): number {
  if (sent.state === "waiting") return Number.MAX_SAFE_INTEGER;
  return sent.state === "refused" ? (sent.after ?? -1) + 0.5 : (sent.index ?? indexIn(sent.receipt));
}

/** Sorts reports, the newest first. */
export const newestFirst = (reports: readonly Report[]): Report[] =>
  [...reports].sort(
    (one, other) => position(other) - position(one) || numberOf(other) - numberOf(one) || other.at - one.at,
  );

const numberOf = ({ entry, note }: Report): number => entry?.number ?? seqOf(note);

/** Sorts the reports of one series as they were signed. After a loss their leaves may be of two histories. */
export const asSigned = (series: readonly Report[]): Report[] =>
  [...series].sort((one, other) => numberOf(one) - numberOf(other) || position(one) - position(other));

/** The number of a secretary's next entry. */
export const nextEntry = (entries: readonly Report[]): number => 1 + Math.max(0, ...entries.map(numberOf));

/** Whether the later of two corrects the earlier: both are reports of one unit, or entries of one card. */
export const areOfOneSeries = (one: Report, other: Report): boolean =>
  one.genesis === other.genesis && one.unit === other.unit && one.entry?.keyId === other.entry?.keyId;

/**
 * Whether an entry must wait for an earlier one. The nodes keep the entry that arrives last, so a delayed mistake would
 * replace its correction.
 */
export const isBehind = (report: Report, all: readonly Report[]): boolean =>
  report.entry !== undefined &&
  all.some(
    (other) => other.sent.state === "waiting" && areOfOneSeries(report, other) && numberOf(other) < numberOf(report),
  );

/** The highest leaf for which this phone has a receipt. A report that is refused now comes after it. */
export const lastLeaf = (reports: readonly Report[]): number =>
  Math.max(-1, ...reports.filter(({ sent }) => "receipt" in sent).map(position));

/**
 * The report that the next one must correct: the last one from this phone, or the report that counts in its place.
 * `told` is a node's answer, which may be older.
 */
export function headFor(reports: readonly Report[], told: Head | null): Head | null {
  const newest = reports.find(({ sent }) => sent.state !== "refused");
  if (newest === undefined) return told;
  const current = newest.sent.state === "received" ? newest.sent.head : null;
  const own = current ?? { leaf_hash: newest.leaf, seq: seqOf(newest.note) };
  return own.seq >= (told?.seq ?? 0) ? own : told;
}
