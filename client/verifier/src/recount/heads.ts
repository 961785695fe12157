/**
 * Finds the signed figures behind the record that a file names for a precinct, and looks for records that contradict
 * this choice. It does not apply the nodes' rules for rivals: a choice that these may allow is only listed.
 */
import { fromBase64, hex } from "../bytes.js";
import type { Figures } from "../figures.js";
import type { Unit } from "../files.js";
import type { Differences } from "./differences.js";
import { label, type Night } from "./night.js";
import { type Json, object, shown } from "./published.js";
import { field, type LogRecord } from "./records.js";

/** The record that counts, and the record with its figures. They differ if reviewers took another record. */
export interface Head {
  record: LogRecord;
  source: LogRecord;
  figures: Figures;
}

const isTake = (record: LogRecord): boolean => record.type === "review" && field(record, "decision") === "take";

/** Whether reviewers have replaced the precinct's figures with this record. */
const isDecision = (record: LogRecord): boolean => isTake(record) || field(record, "adopt") === "yes";

const isReport = ({ type }: LogRecord): boolean => type === "submission";

/** Whether a record can give a precinct other figures. */
export const changesFigures = (record: LogRecord): boolean =>
  isReport(record) || isDecision(record) || record.type === "void";

/** The head that the file names, with verified signatures. Null if it names none, or one that cannot be. */
export function namedHead(night: Night, unit: Unit, entry: Json, differences: Differences): Head | null {
  if (entry.head === null || entry.head === undefined) return null;
  const named = object(entry.head);
  const history = night.history(unit);
  const record = history.find(({ index }) => String(index) === named.leaf);
  const taken = record !== undefined && isTake(record) ? field(record, "takes") : record?.hash;
  const source = history.find(({ hash }) => hash === taken);
  if (record === undefined || !(isReport(record) || isDecision(record)) || !source?.figures) {
    differences.add(label(unit), `leaf ${shown(named.leaf)} is no report or adopted count of this precinct`);
    return null;
  }
  night.records.verify(source);
  const expected = { leaf_hash: hex(fromBase64(record.hash) ?? new Uint8Array()) };
  differences.members(label(unit), named, record.report ? { ...expected, seq: record.report.seq } : expected);
  return { record, source, figures: source.figures };
}

/** Why the log rules out that this head counts, or that the precinct has none. Null if it may be so. */
export function contradiction(history: LogRecord[], head: Head | null, entry: Json): string | null {
  const voids = history.filter(({ type }) => type === "void");
  const voided = voids.find((record) => field(record, "of") === head?.record.hash);
  if (voided !== undefined) return `the file counts leaf ${head?.record.index}, which leaf ${voided.index} has voided`;
  // After a void an older report can count again.
  const since = Math.max(head?.record.index ?? 0, voids.at(-1)?.index ?? 0);
  const later = history.filter(({ index }) => index > since);
  const decision = later.filter(isDecision).at(-1);
  if (head === null) {
    const dropped = decision ?? (voids.length === 0 ? later.filter(isReport).at(-1) : undefined);
    return dropped === undefined ? null : `the file has no report, but leaf ${dropped.index} is one`;
  }
  // A newer report with other figures either counts, or is a rival until reviewers decide.
  const hasRival = Array.isArray(entry.findings) && entry.findings.includes("E_rival_differs");
  const reviewed = later.filter(({ type }) => type === "review").at(-1)?.index ?? since;
  const ignored = uncounted(history, head).filter(
    ({ index, figures }) => index > reviewed && !hasRival && !sameCells(figures, head.figures),
  );
  const newer = decision ?? ignored.at(-1);
  return newer === undefined
    ? null
    : `the file counts an old version, leaf ${head.record.index}; leaf ${newer.index} is newer`;
}

/** The reports that neither count nor were corrected. */
export function uncounted(history: LogRecord[], head: Head | null): LogRecord[] {
  const corrected = new Set(history.map(({ report }) => report?.supersedes));
  return history.filter((record) => isReport(record) && record !== head?.source && !corrected.has(record.hash));
}

function sameCells(one: Figures | null, other: Figures): boolean {
  const text = (figures: Figures | null): string | undefined =>
    figures?.cells.flatMap(({ column, group, count }) => (count === 0n ? [] : `${column} ${group} ${count}`)).join();
  return text(one) === text(other);
}
