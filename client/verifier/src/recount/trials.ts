/** Keeps trials out of the count: reports and second entries that were signed long before a live election opens. */
import type { Night } from "./night.js";
import { field, type LogRecord } from "./records.js";

const MARGIN_SECONDS = 12n * 3600n;
const OPENING_REASON = "the night is open";

const timeOf = (record: LogRecord): bigint => BigInt(field(record, "time") ?? 0);

export class Trials {
  /** As the newest manifest states it, and as it is in force. Null if the election has no trials. */
  private stated: string | null = null;
  private opening: bigint | null = null;
  private readonly waiting = new Set<LogRecord>();

  constructor(private readonly night: Night) {}

  /** Whether this record is a trial. Every record must pass here in its turn. */
  takes(record: LogRecord): boolean {
    const { night } = this;
    if (record.manifest?.kind === "live" && night.hasLevel(5) && field(record, "opens") !== this.stated) {
      this.stated = field(record, "opens");
      this.opening = BigInt(this.stated ?? 0);
    }
    const unit = night.roster.units.get(record.unit ?? "");
    const hasFigures = record.type === "submission" || record.type === "attest";
    if (!hasFigures || unit === undefined || night.isTestLine(unit) || !this.isEarly(record)) return false;
    this.waiting.add(record);
    return true;
  }

  /** The trials that count from this record on: if it opens the night, each signer's newest one, unless it is old. */
  releasedBy(record: LogRecord, isStolen: (trial: LogRecord) => boolean): LogRecord[] {
    const opens =
      record.type === "hold" && field(record, "scope") === "all" && field(record, "reason") === OPENING_REASON;
    if (!opens || this.opening === null || timeOf(record) >= this.opening) return [];
    this.opening = timeOf(record);
    const newest = new Map<string, LogRecord>();
    for (const trial of this.waiting) {
      if (this.isEarly(trial) || isStolen(trial) || !this.night.roster.units.has(trial.unit ?? "")) continue;
      newest.set([trial.unit, ...trial.signedBy.map(({ key }) => key)].join(), trial);
    }
    const released = [...newest.values()].sort((one, other) => one.index - other.index);
    for (const trial of released) this.waiting.delete(trial);
    return released;
  }

  private isEarly(record: LogRecord): boolean {
    return this.opening !== null && timeOf(record) < this.opening - MARGIN_SECONDS;
  }
}
