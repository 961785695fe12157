/** The names, the roster and the publishers' decisions at one size of the log. */
import type { Edit } from "../edits.js";
import { latest } from "../election.js";
import { type County, parseRoster, type Roster, readUnit, type Unit } from "../files.js";
import type { Ruling } from "../leaf.js";
import { placeName } from "../lines.js";
import { type Column, parseRules, type Rules } from "../rules.js";
import type { Decisions } from "./delegates.js";
import { field, type LogRecord, type Records } from "./records.js";

/** One contest, or the whole of an election without contests. Its id is then null. */
export interface Part {
  id: string | null;
  name: string | null;
  /** Ascending by id. */
  groups: Column[];
  /** The `each` number that it does not have. */
  omitted?: string;
}

/** A close that names a totals leaf. */
export interface Certification {
  by: LogRecord;
  totals: LogRecord;
}

export class Night {
  /** The number of leaves that were applied. */
  size = 0;
  private readonly ruleLines: string[];
  /** Every report needs some of these, and twenty contests have hundreds of lines. */
  private readonly valuesByKeyword = new Map<string, string[]>();
  private readonly termsByContest = new Map<string | null, Map<string, string[]>>();
  readonly rules: Rules;
  readonly roster: Roster;
  readonly parts: Part[];
  /** The rows of withdrawn candidates, as reports name them. */
  readonly withdrawn = new Set<string>();
  rulings: Ruling[] = [];
  isClosed = false;
  certification: Certification | null = null;
  /** The first leaf that has published everything. */
  firstOpening: number | null = null;
  /** For each scope, whether its newest act publishes. */
  private readonly gates = new Map<string, boolean>();
  private readonly histories = new Map<string, LogRecord[]>();
  /** The leaf that has closed or merged each precinct. */
  private readonly removals = new Map<string, number>();

  constructor(readonly records: Records) {
    // Every manifest names the same rules and roster. They are read again, because the leaves change them.
    const { manifest } = latest(records.archive.election);
    this.rules = parseRules(records.archive.file(manifest.rules));
    this.roster = parseRoster(records.archive.file(manifest.roster.hash));
    const { contests, groups } = this.rules;
    this.parts = contests.length > 0 ? contests : [{ id: null, name: null, groups }];
    this.ruleLines = records.archive.file(manifest.rules).split("\n");
  }

  has(line: "safeguards" | "embargo" | "rounding up" | "half up"): boolean {
    return this.ruleLines.includes(line);
  }

  /** Whether the rule file names this level, or a higher one. */
  hasLevel(level: number): boolean {
    return this.ruleValues("level").some((named) => Number(named) >= level);
  }

  /** The rest of each line of the rule file with this keyword. The parser has checked its grammar. */
  ruleValues(keyword: string): string[] {
    return this.valuesByKeyword.getOrInsertComputed(keyword, () =>
      this.ruleLines.flatMap((line) => (line.startsWith(`${keyword} `) ? line.slice(keyword.length + 1) : [])),
    );
  }

  /** The rest of a line that says how a contest is won. Null if it has no such line. */
  method(part: Part, keyword: "seats" | "marks" | "needs" | "partial"): string | null {
    return this.terms(part, keyword)[0] ?? null;
  }

  /** The rest of each line with this keyword above a contest's groups. */
  terms({ id }: Part, keyword: string): string[] {
    const known = this.termsByContest.getOrInsertComputed(id, () => new Map());
    return known.getOrInsertComputed(keyword, () => {
      const later = this.ruleLines.slice(this.ruleLines.findIndex((line) => line.startsWith(`contest ${id} `)) + 1);
      const firstGroup = later.findIndex((line) => line.startsWith("group "));
      const own = later.slice(0, firstGroup);
      return own.flatMap((line) => (line.split(" ")[0] === keyword ? line.slice(keyword.length + 1) : []));
    });
  }

  /** The `must` lines of a contest. A sum that lacks one of its numbers may be too small. */
  checksOf({ omitted }: Part): string[] {
    const lacks = (check: string): boolean => omitted !== undefined && check.split(" ").includes(omitted);
    return this.ruleValues("must").map((check) => (lacks(check) ? check.replace(" = ", " <= ") : check));
  }

  /** The contests in each pair of brackets of a unit's sheet. Only some voters have them, and none has two of one pair. */
  splitsOf({ sheet }: Unit): Part[][] {
    const line = this.ruleValues("sheet").find((one) => one.startsWith(`${sheet} `));
    if (line === undefined) return [];
    const brackets = [...line.matchAll(/\((.*?)\)/g)].map(([, ids = ""]) => ids.split(" "));
    return brackets.map((ids) => this.parts.filter(({ id }) => ids.includes(id ?? "")));
  }

  partsOf(unit: Unit): Part[] {
    return this.parts.filter((part) => this.isOnSheet(part, unit));
  }

  private isOnSheet({ id }: Part, { sheet }: Unit): boolean {
    return sheet === null || this.rules.sheets.get(sheet)?.includes(id ?? "") === true;
  }

  /** The records about a unit, and the leaves about its keys and its publication, the oldest first. */
  history(unit: Unit): LogRecord[] {
    return this.histories.get(unit.id) ?? [];
  }

  /** The reports of precincts that were closed or merged. */
  reportsOfRemovedUnits(): LogRecord[] {
    const removed = [...this.histories].filter(([id]) => !this.roster.units.has(id));
    return removed.flatMap(([, history]) => history.filter(({ type }) => type === "submission"));
  }

  /** Whether a precinct has figures from after it was closed or merged, and reviewers have not refused them. */
  hasReportAfterRemoval(): boolean {
    return [...this.removals].some(([id, removedAt]) => {
      const last = this.histories.get(id)?.findLast(({ index, figures }) => index > removedAt && figures !== null);
      return !this.roster.units.has(id) && last !== undefined && field(last, "adopt") !== "no";
    });
  }

  /** The units that have this contest on their sheet. */
  unitsOf(part: Part): Unit[] {
    return [...this.roster.units.values()].filter((unit) => this.isOnSheet(part, unit));
  }

  countyOf(unit: Unit): County | undefined {
    return this.roster.counties.get(unit.county ?? "");
  }

  isTestLine({ county }: Unit): boolean {
    return this.isTestCounty(county ?? "");
  }

  /** The test line is a county that is worth nothing. In a caucus it is only that of the canary. */
  isTestCounty(id: string): boolean {
    const isOfCanary = id === this.roster.units.get("canary")?.county;
    return this.roster.counties.get(id)?.state === 0n && (this.rules.award === null || isOfCanary);
  }

  decisionsIn(part: Part): Decisions {
    const withdrawn = part.groups.map(({ id }) => id).filter((id) => this.withdrawn.has(rowOf(part, id)));
    return { withdrawn, rulings: this.rulings.filter(({ contest }) => contest === part.id) };
  }

  /** The newest act of the narrowest scope decides. Nothing is published before the first act. */
  isPublished({ id, county }: Unit): boolean {
    const ofCounty = county === null ? undefined : this.gates.get(`county ${county}`);
    return this.gates.get(`unit ${id}`) ?? ofCounty ?? this.gates.get("all") ?? false;
  }

  apply(record: LogRecord): void {
    const { type, text } = record;
    const named = /^(?:unit|scope unit|add unit|merge \S+) (\S+)|^key [^/]+\/([^/]+)\/[abs] /m.exec(text);
    const unit = type === "vouchers" || type === "manifest" ? undefined : (named?.[1] ?? named?.[2]);
    if (unit !== undefined) this.addToHistory(unit, record);
    for (const edit of record.edits) this.amend(edit);
    if (type === "roster") this.changeRoster(record);
    const scopes = type === "publish" || type === "hold" ? this.gatesOf(field(record, "scope") ?? "") : [];
    for (const scope of scopes) this.gates.set(scope, type === "publish");
    if (type === "publish" && field(record, "scope") === "all") this.firstOpening ??= record.index;
    if (type === "close") this.certify(record);
    this.isClosed ||= type === "close";
    if (record.ruling) this.rulings.push(record.ruling);
    for (const scope of type === "hold" ? scopes : []) this.endPublications(scope);
    if (record.manifest?.recovered) this.endPublications("all");
  }

  /** The lines of a county, ascending by id. They have one name, and each has another district. */
  sectionsOf(section: County): County[] {
    const same = [...this.roster.counties.values()].filter((one) => wholeName(one) === wholeName(section));
    return new Set(same.map(({ district }) => district)).size === same.length ? same.sort(byId) : [section];
  }

  /** From level 5, an act about a county concerns all its lines. */
  private gatesOf(scope: string): string[] {
    const section = this.roster.counties.get(scope.startsWith("county ") ? scope.slice("county ".length) : "");
    if (section === undefined || !this.hasLevel(5)) return [scope];
    return this.sectionsOf(section).map(({ id }) => `county ${id}`);
  }

  /** From level 5, a hold ends the publications within its scope, and a recovery ends all. Holds stay. */
  private endPublications(within: string): void {
    for (const [scope, isPublished] of this.hasLevel(5) ? this.gates : []) {
      const county = this.roster.units.get(scope.replace(/^unit /, ""))?.county;
      if (isPublished && (within === "all" || within === `county ${county}`)) this.gates.delete(scope);
    }
  }

  /** A trial that counts takes its place by its own leaf. */
  addToHistory(unit: string, record: LogRecord): void {
    const history = this.histories.getOrInsert(unit, []);
    history.push(record);
    history.sort((one, other) => one.index - other.index);
  }

  private amend({ kind, id, text }: Edit): void {
    const rename = (named: { name: string | null } | undefined): void => {
      if (named !== undefined) named.name = text;
    };
    if (kind === "title") this.rules.title = text;
    if (kind === "county") rename(this.roster.counties.get(id));
    if (kind === "unit") rename(this.roster.units.get(id));
    if (kind === "district") this.move(this.roster.units.get(id), text);
    for (const part of this.parts) {
      const prefix = rowOf(part, "");
      if (kind === "group") rename(id === part.id ? part : part.groups.find((group) => prefix + group.id === id));
      if (kind === "add" && id.startsWith(prefix)) {
        part.groups.push({ id: id.slice(prefix.length), name: text });
        part.groups.sort(byId);
      }
    }
  }

  /** A county that has no part in the district gets one. */
  private move(unit: Unit | undefined, district: string): void {
    const old = unit && this.countyOf(unit);
    if (unit === undefined || old === undefined) return;
    const counties = [...this.roster.counties.values()].sort(byId);
    const added = { ...old, id: `${old.id}.${district}`, district };
    const part = counties.find((one) => one.district === district && wholeName(one) === wholeName(old)) ?? added;
    for (const one of [part, old].filter(({ district: own }) => own !== "-")) {
      one.name = placeName(`${wholeName(old)} (district ${one.district})`) ?? old.name;
    }
    this.roster.counties.set(part.id, part);
    unit.county = part.id;
    const gate = this.gates.get(`county ${old.id}`);
    if (gate !== undefined && this.hasLevel(5)) this.gates.set(`county ${part.id}`, gate);
  }

  /** The ids of the lines that the rule file marks so. */
  marked(part: Part, kind: "several" | "never"): string[] {
    return this.terms(part, "line").flatMap((line) => (line.endsWith(` ${kind}`) ? (line.split(" ")[0] ?? []) : []));
  }

  private changeRoster(record: LogRecord): void {
    const added = readUnit(field(record, "add unit") ?? "");
    if (added !== null) this.roster.units.set(added.id, added);
    const [merged = "", into = "", size = "0"] = (field(record, "merge") ?? "").split(" ");
    Object.assign(this.roster.units.get(into) ?? {}, { size: BigInt(size) || null });
    this.roster.units.delete(field(record, "close unit") ?? merged);
    this.removals.set(field(record, "close unit") ?? merged, record.index);
    const withdrawn = field(record, "withdraw");
    if (withdrawn !== null) this.withdrawn.add(withdrawn);
  }

  private certify(by: LogRecord): void {
    const [, index, hash = null] = /^certified totals (\d+) (\S+)$/.exec(field(by, "reason") ?? "") ?? [];
    const totals = this.records.withHash(hash);
    if (totals?.type === "totals" && String(totals.index) === index && totals.index < by.index) {
      this.certification = { by, totals };
    }
  }
}

export const wholeName = ({ name }: County): string => name.split(" (district ")[0] ?? "";

/** The row of a contest's candidate in reports. */
export const rowOf = (part: Part, group: string): string => (part.id === null ? group : `${part.id}.${group}`);

export const byId = (a: { id: string }, b: { id: string }): number => Number(a.id > b.id) - Number(a.id < b.id);

export const label = ({ id, name }: Unit): string => `precinct ${id} (${name})`;
