/** Follows all precincts through the log up to one size, and tells each what the other leaves say about it. */
import type { Cell } from "../figures.js";
import type { Unit } from "../files.js";
import { isPlain } from "./arithmetic.js";
import { Course, type Head, type Surroundings } from "./course.js";
import { label, Night, rowOf } from "./night.js";
import { EXIT, Problem } from "./problem.js";
import { field, type LogRecord, type Records } from "./records.js";
import { findingsOf, hasVotes, statedIn } from "./sheets.js";
import { columnsOf } from "./sums.js";

/** A precinct with more courses stays undecided. */
const MOST_COURSES = 32;

export class Precincts {
  private readonly courses = new Map<string, Course[]>();
  /** The leaf that revoked each key as stolen. */
  private readonly doubted = new Map<string | null, number>();
  private readonly usedSpares = new Set<string>();
  /** For each precinct, the leaf in which a spare key has suspended the chair's. */
  private readonly suspended = new Map<string, number>();
  /** For the votes of a sheet, the precincts that have had them. */
  private readonly alike = new Map<string, Set<string>>();
  /** The names, the roster and the publishers' decisions. */
  readonly night: Night;

  constructor(records: Records, size: number) {
    this.night = new Night(records);
    for (const record of records.all.slice(0, size)) {
      this.night.apply(record);
      this.follow(record);
    }
  }

  /** Throws if the log leaves it open. */
  head(unit: Unit): Head | null {
    const heads = (this.courses.get(unit.id) ?? [new Course()]).map(({ head }) => head);
    const [head = null] = heads;
    if (heads.length > 0 && heads.every((other) => other?.record === head?.record)) return head;
    throw new Problem(
      EXIT.incomplete,
      `the recount cannot decide which record counts in ${label(unit)}`,
      "that depends on a rule that only the nodes' own program has, such as the check of a sheet's arithmetic",
      "run `tally log verify --from ARCHIVE`, and compare its totals with the published ones",
    );
  }

  standings(unit: Unit): string[] {
    const courses = this.courses.get(unit.id) ?? [new Course()];
    return [...new Set(courses.flatMap((course) => course.standings(this.around(unit))))];
  }

  /** Whether a key of this record is known to be stolen. */
  isStolen({ signedBy }: LogRecord): boolean {
    return signedBy.some(({ key }) => this.doubted.has(key));
  }

  /** The findings of a precinct's current figures that reviewers have accepted. */
  accepted(unit: Unit): string[] {
    const of = this.head(unit)?.record.hash;
    const reviews = this.night
      .history(unit)
      .filter((one) => field(one, "decision") === "accept" && field(one, "of") === of);
    const trusted = reviews.filter((review) => !this.isStolen(review));
    return trusted.flatMap(findingsOf);
  }

  /** The figures that count, by the ids of their precincts. */
  sheets(): Map<string, LogRecord> {
    const units = [...this.night.roster.units.values()];
    return new Map(
      units.flatMap((unit) => [this.head(unit)].flatMap((head) => (head ? [[unit.id, head.source]] : []))),
    );
  }

  private follow(record: LogRecord): void {
    const key = field(record, "key");
    if (field(record, "earlier") === "doubt" && !this.doubted.has(key)) this.doubted.set(key, record.index);
    const { night } = this;
    const unit = night.roster.units.get(record.unit ?? "");
    // With safeguards, votes for the test line count nowhere.
    if (unit === undefined || (night.has("safeguards") && night.isTestLine(unit) && hasVotes(record))) return;
    const votes = this.votesOf(record);
    if (votes !== "") this.alike.set(votes, (this.alike.get(votes) ?? new Set()).add(unit.id));
    const around = this.around(unit);
    const courses = (this.courses.get(unit.id) ?? [new Course()]).flatMap((course) => course.after(record, around));
    this.courses.set(unit.id, courses.length > MOST_COURSES ? [] : courses);
    for (const { key: spare, slot } of record.signedBy) {
      if (slot === "b" && !this.usedSpares.has(spare)) this.suspended.set(unit.id, record.index);
      if (slot === "b") this.usedSpares.add(spare);
    }
  }

  private around(unit: Unit): Surroundings {
    const { night } = this;
    return {
      isGuarded: night.has("safeguards") && !night.isTestLine(unit),
      isCertified: night.certification !== null,
      isPublished: night.isPublished(unit),
      withHash: (hash) => [night.records.withHash(hash)].find((record) => record && record.index < night.size),
      doubtedBy: (signers) => Math.max(-1, ...signers.map(({ key }) => this.doubted.get(key) ?? -1)),
      isSuspended: ({ slot, since }) => slot === "a" && since < (this.suspended.get(unit.id) ?? -1),
      isSound: (sheet) => this.isSound(unit, sheet),
      isWhole: (entry) => {
        const stated = statedIn(entry);
        const needed = entry.figures?.cells.filter(({ group }) => group !== "-" || unit.pool !== null) ?? [];
        return needed.every((cell) => stated.includes(cell)) && this.hasAllRows(unit, stated);
      },
      compared: (entries) => this.compared(unit, entries),
    };
  }

  /**
   * A signer's newest entry replaces her others. But under an embargo with safeguards a secretary could have copied the
   * report, so hers stay, unless she replaced them while there was nothing else to read.
   */
  private compared(unit: Unit, entries: LogRecord[]): LogRecord[] {
    const { night } = this;
    const isSecretary = entries[0]?.signedBy[0]?.slot === "s";
    if (!isSecretary || !night.has("safeguards") || !night.has("embargo")) return entries.slice(-1);
    const history = night.history(unit);
    const other = entries.findIndex((entry, at) => history[at] !== entry);
    return entries.slice(other < 0 ? -1 : Math.max(0, other - 1));
  }

  private isSound(unit: Unit, sheet: LogRecord): boolean {
    const { night } = this;
    const cells = sheet.figures?.cells ?? [];
    const mayBeCopied = night.parts.length > 1 || columnsOf(night.rules).groups.length > 1;
    const isCopied = mayBeCopied && (this.alike.get(this.votesOf(sheet))?.size ?? 0) > 1;
    return !isCopied && this.hasAllRows(unit, cells) && isPlain(night, unit, cells);
  }

  /** The candidates' votes as a text. The nodes may put two precincts under review if theirs are equal. */
  private votesOf({ figures }: LogRecord): string {
    const { groups, result } = columnsOf(this.night.rules);
    const columns = groups.filter((column) => this.night.rules.award === null || !result.includes(column));
    const votes = figures?.cells.filter(({ column, count }) => count > 0n && columns.includes(column)) ?? [];
    return votes.map(({ column, group, count }) => `${column} ${group} ${count}`).join();
  }

  /** A sheet may be older than an added candidate. */
  private hasAllRows(unit: Unit, cells: readonly Cell[]): boolean {
    const listed = new Set(cells.map(({ group }) => group));
    return this.night.partsOf(unit).every((part) => part.groups.every(({ id }) => listed.has(rowOf(part, id))));
  }
}
