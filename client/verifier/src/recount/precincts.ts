/** Follows all precincts through the log up to one size, and tells each what the other leaves say about it. */
import type { Cell } from "../figures.js";
import type { Unit } from "../files.js";
import { errorsOf } from "./arithmetic.js";
import { Course, comparedSheet, type Head, type Surroundings } from "./course.js";
import { label, Night, type Part, rowOf } from "./night.js";
import { isValidRuling } from "./outcome.js";
import { EXIT, invalidArchive, Problem } from "./problem.js";
import { field, type LogRecord, type Records } from "./records.js";
import { changedIn, findingsOf, hasVotes, statedIn } from "./sheets.js";
import { columnsOf } from "./sums.js";
import { Trials } from "./trials.js";

/** The nodes compare a precinct with only so many others that have the same counts. */
const MOST_DUPLICATES = 8;

export class Precincts {
  private readonly courses = new Map<string, Course>();
  /** The leaf that revoked each key as stolen. */
  private readonly doubted = new Map<string | null, number>();
  private readonly usedSpares = new Set<string>();
  /** For each precinct, the leaf in which a spare key has suspended the chair's. */
  private readonly suspended = new Map<string, number>();
  /** For the counts of a sheet, the precincts whose heads have them. */
  private readonly alike = new Map<string, Set<Unit>>();
  /** The errors in the arithmetic of the sheet that was last judged in each precinct. */
  private readonly judged = new Map<Unit, { cells: readonly Cell[]; errors: Map<Part, string[]> }>();
  /** A standing depends on all contests, and each contest asks for it. No leaf is followed after the constructor. */
  private readonly standings = new Map<Unit, string>();
  /** The names, the roster and the publishers' decisions. */
  readonly night: Night;

  constructor(records: Records, size: number) {
    this.night = new Night(records);
    const trials = new Trials(this.night);
    for (const record of records.all.slice(0, size)) {
      this.night.size = record.index + 1;
      if (record.ruling && !isValidRuling(this.night, record.ruling))
        throw invalidArchive(`leaf ${record.index} is a ruling that the nodes must refuse`);
      if (trials.takes(record)) continue;
      const released = trials.releasedBy(record, (trial) => this.isStolen(trial));
      for (const one of [...released, record]) {
        this.night.apply(one);
        // The arithmetic depends on the candidates, and on the size of the precinct.
        if (one.type === "roster" || one.edits.length > 0) this.judged.clear();
        this.follow(one);
      }
      for (const unit of new Set(released.map((trial) => trial.unit ?? ""))) this.night.addToHistory(unit, record);
    }
  }

  /** The precincts at an earlier size. They keep all rulings: a ruling completes an outcome, and does not correct it. */
  at(size: number): Precincts {
    const earlier = new Precincts(this.night.records, size);
    earlier.night.rulings = this.night.rulings;
    return earlier;
  }

  head({ id }: Unit): Head | null {
    return this.courses.get(id)?.head ?? null;
  }

  standing(unit: Unit): string {
    const course = this.courses.get(unit.id);
    return this.standings.getOrInsertComputed(unit, () => course?.standing(this.around(unit)) ?? "silent");
  }

  /** Whether a key of this record is known to be stolen. */
  isStolen({ signedBy }: LogRecord): boolean {
    return signedBy.some(({ key }) => this.doubted.has(key));
  }

  /** The findings of a precinct's current figures that reviewers have accepted. */
  accepted(unit: Unit): string[] {
    return this.courses.get(unit.id)?.acceptedOfSheet(this.around(unit)) ?? [];
  }

  /** The codes of the errors in one contest of a precinct's sheet. */
  errorsIn(unit: Unit, part: Part, cells: readonly Cell[]): readonly string[] {
    const last = this.judged.get(unit);
    const errors = last?.cells === cells ? last.errors : new Map<Part, string[]>();
    if (errors !== last?.errors) this.judged.set(unit, { cells, errors });
    return errors.getOrInsertComputed(part, () => errorsOf(this.night, unit, part, cells));
  }

  /** The figures that count, by the ids of their precincts. */
  sheets(): Map<string, LogRecord> {
    const sheets = new Map<string, LogRecord>();
    for (const unit of this.night.roster.units.values()) {
      const head = this.head(unit);
      if (head !== null) sheets.set(unit.id, head.source);
    }
    return sheets;
  }

  private follow(record: LogRecord): void {
    const key = field(record, "key");
    if (field(record, "earlier") === "doubt" && !this.doubted.has(key)) this.doubted.set(key, record.index);
    const { night } = this;
    // A merge changes how many votes or delegates a precinct may have.
    const unit = night.roster.units.get(record.unit ?? field(record, "merge")?.split(" ")[1] ?? "");
    // With safeguards, votes for the test line count nowhere.
    if (unit === undefined || (night.has("safeguards") && night.isTestLine(unit) && hasVotes(record))) return;
    const before = this.duplicatesOf(unit);
    const course = this.courses.getOrInsertComputed(unit.id, () => new Course());
    const isUnclear = before.size > MOST_DUPLICATES + 1 && findingsOf(record).includes("E_duplicate_row");
    if (isUnclear || !course.follow(record, this.around(unit))) {
      throw new Problem(
        EXIT.incomplete,
        `the recount cannot decide which record counts in ${label(unit)}`,
        `it cannot follow leaf ${record.index}`,
        "run `tally log verify --from ARCHIVE`, and compare its totals with the published ones",
      );
    }
    before.delete(unit);
    this.duplicatesOf(unit).add(unit);
    // Those that had the same counts may have left their review.
    for (const one of [unit, ...[...before].slice(0, MOST_DUPLICATES + 1)])
      this.courses.get(one.id)?.compare(this.around(one));
    for (const { key: spare, slot } of record.signedBy) {
      if (slot === "b" && !this.usedSpares.has(spare)) this.suspended.set(unit.id, record.index);
      if (slot === "b") this.usedSpares.add(spare);
    }
  }

  private around(unit: Unit): Surroundings {
    const { night } = this;
    return {
      leaf: night.size - 1,
      isGuarded: night.has("safeguards") && !night.isTestLine(unit),
      decisionsSettle: night.hasLevel(4),
      isLevel5: night.hasLevel(5),
      isCertified: night.certification !== null,
      isPublished: night.isPublished(unit),
      withHash: (hash) => [night.records.withHash(hash)].find((record) => record && record.index < night.size),
      doubtedBy: (signers) => Math.max(-1, ...signers.map(({ key }) => this.doubted.get(key) ?? -1)),
      isSuspended: ({ slot, since }) => slot === "a" && since < (this.suspended.get(unit.id) ?? -1),
      errorsOf: (head) => this.errorsOf(unit, head),
      errorsElsewhere: (correction) => this.errorsElsewhere(unit, correction),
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
   * report, so hers stay, unless she replaced them while there was nothing else to read. From level 5 an entry is
   * replaced if it came after the log had opened, because it was never blind.
   */
  private compared(unit: Unit, entries: LogRecord[]): LogRecord[] {
    const { night } = this;
    const isSecretary = entries[0]?.signedBy[0]?.slot === "s";
    if (!isSecretary || !night.has("safeguards") || !night.has("embargo")) return entries.slice(-1);
    const history = night.history(unit);
    const other = entries.findIndex((entry, at) => history[at] !== entry);
    const kept = entries.slice(other < 0 ? -1 : Math.max(0, other - 1));
    const opening = night.hasLevel(5) ? night.firstOpening : null;
    return kept.filter((entry) => opening === null || entry.index < opening || entry === entries.at(-1));
  }

  private errorsOf(unit: Unit, head: Head): [string, number][] {
    const { night } = this;
    const { record, source, before = head } = head;
    const cells = source.figures?.cells ?? [];
    const codes = night.partsOf(unit).flatMap((part) => this.errorsIn(unit, part, cells));
    const isOfCanary = night.countyOf(unit)?.state === 0n && (unit.id === "canary" || !hasVotes(source));
    // A correction lists all rows, also those for which nobody has given a figure.
    const stated = [...(before.source.figures?.cells ?? []), ...cells.filter(({ count }) => count > 0n)];
    const others = [...this.duplicatesOf(unit)].filter(({ id }) => id !== unit.id).slice(-MOST_DUPLICATES);
    const leafOf = (one: Head | null): number => (one === null ? -1 : comparedSheet(one).record.index);
    const copies = others.map((other) => Math.max(leafOf(head), leafOf(this.head(other))));
    return [
      ...codes.map((code): [string, number] => [code, record.index]),
      ["E_missing_group", this.hasAllRows(unit, stated) || isOfCanary ? -1 : before.record.index],
      ["E_duplicate_row", Math.max(-1, ...copies)],
    ];
  }

  private errorsElsewhere(unit: Unit, correction: LogRecord): string[] {
    const { night } = this;
    const parts = night.partsOf(unit);
    const rows = changedIn(correction).map((name) => name.split(" ")[1] ?? "");
    const isChanged = ({ id }: Part): boolean =>
      id === null || rows.some((row) => row === "-" || row.split(".")[0] === id);
    const errors = (some: Part[]): string[] =>
      some.flatMap((part) => this.errorsIn(unit, part, correction.figures?.cells ?? []));
    const ofChanged = errors(parts.filter(isChanged));
    return errors(parts).filter((code) => !ofChanged.includes(code));
  }

  /** The precincts whose heads have the counts of this one's. Few or small counts are equal by chance, and have none. */
  private duplicatesOf(unit: Unit): Set<Unit> {
    const { rules, parts } = this.night;
    const { groups, result } = columnsOf(rules);
    const columns = groups.filter((column) => rules.award === null || column !== result[0]);
    const head = this.head(unit);
    const cells = (head && comparedSheet(head).source.figures?.cells) ?? [];
    const filled = cells.filter(({ column, count }) => count > 0n && columns.includes(column));
    const [first, second] = this.night.partsOf(unit);
    const prefix = `${first?.id}.`;
    const isOfFirst = ({ column, group }: Cell): boolean =>
      parts.length > 1 ? result.includes(column) && group.startsWith(prefix) : column === columns[0];
    const people = filled.filter(isOfFirst).reduce((sum, { count }) => sum + count, 0n);
    const isLarge = parts.length === 1 || filled.length >= 6 || people > 100n;
    const hasSeveralColumns = second !== undefined || columns.length > 1;
    const smallerSheets = filled.reduce((product, { count }) => product * (count + 1n), 1n);
    const isRare =
      this.night.hasLevel(5) && filled.length > 1 && smallerSheets >= 10n ** BigInt(9 - Math.min(filled.length, 4));
    if (!isRare && !(people > 10n && isLarge && hasSeveralColumns)) return new Set();
    const print = filled.map(({ column, group, count }) => `${column} ${group} ${count}`).join();
    return this.alike.getOrInsert(print, new Set());
  }

  /** A sheet may be older than an added candidate. */
  private hasAllRows(unit: Unit, cells: readonly Cell[]): boolean {
    const listed = new Set(cells.map(({ group }) => group));
    return this.night.partsOf(unit).every((part) => part.groups.every(({ id }) => listed.has(rowOf(part, id))));
  }
}
