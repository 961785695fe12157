/** Compares one results file with the log: its names, each precinct's figures, and the sums of each area. */
import { fromBase64, hex } from "../bytes.js";
import { latest } from "../election.js";
import type { Unit } from "../files.js";
import { number } from "../lines.js";
import { isProvenFinal } from "./bounds.js";
import { type Claim, openClaims } from "./claims.js";
import type { Head } from "./course.js";
import { holders, openSeats } from "./delegates.js";
import { Differences } from "./differences.js";
import { exact, type Fraction, percent, rounded, times } from "./fraction.js";
import { label, type Night, type Part, rowOf } from "./night.js";
import { decidedDelegates, soundAmong, type Winners, winnersOf } from "./outcome.js";
import type { Precincts } from "./precincts.js";
import { type Json, list, object, type Published, shown } from "./published.js";
import {
  type Area,
  areasOf,
  columnsOf,
  delegateWorthByUnit,
  type Row,
  rowsOf,
  sumOf,
  withWholeCounties,
} from "./sums.js";

/** The rows of a published unit on each basis on which it counts. */
interface Counted {
  standing: string;
  reported: Row[];
  verified: Row[] | null;
  recomputed: Row[] | null;
}

const BASES = ["reported", "verified", "recomputed"] as const;

/** The files of 1.3 and before have the test line, and count it in their progress. */
const listsTestLine = (night: Night, { json }: Published): boolean =>
  list(json.areas).some(({ level, place }) => level === "county" && night.isTestCounty(shown(place)));

export class ContestRecount {
  readonly differences = new Differences();
  /** The units with a current report, published or not. */
  readonly heads = new Map<Unit, Head>();
  /** Whether a precinct has reported, and is not published. */
  readonly lacksPrecincts: boolean;
  readonly night: Night;
  /** The rows of the state on the reported basis, without the test line. */
  readonly totals: Row[];
  /** Who is certified as elected, or whether a question has passed. Empty if the file says neither. */
  outcome = "";
  /** The national delegates of the published figures. Empty if no line has any. */
  delegates = "";
  /** Whether the file calls an outcome final that open precincts may be able to change. */
  isFinalUnproven = false;
  private readonly counted = new Map<Unit, Counted>();

  constructor(
    private readonly precincts: Precincts,
    readonly part: Part,
    readonly file: Published,
  ) {
    const { night } = precincts;
    this.night = night;
    this.compareNames();
    // The files of 1.3 and before have a county once for each of its districts.
    const sections = areasOf(night, part, listsTestLine(night, file));
    const wholes = withWholeCounties(night, sections);
    const isWhole = ({ level, place, name }: Json): boolean =>
      level !== "county" || wholes.some((one) => one.id === place && one.name === name);
    const expected = list(file.json.areas).every(isWhole) ? wholes : sections;
    const counties = expected.filter(({ level }) => level === "county");
    const countyIds = new Map(counties.flatMap(({ id, units }) => units.map((unit) => [unit, id])));
    this.compareUnits(sections[0]?.units ?? [], countyIds);
    this.lacksPrecincts = [...this.heads.keys()].some((unit) => !night.isPublished(unit) && !night.isTestLine(unit));
    const areas = this.differences.pairs(file.json.areas, expected, {
      ofItem: ({ level, id }) => `${level} ${id}`,
      ofEntry: ({ level, place }) => `${shown(level)} ${shown(place)}`,
      where: (key) => key.trim(),
    });
    for (const [area, entry] of areas) this.compareArea(area, entry);
    const real = [...this.counted].flatMap(([unit, { reported }]) => (night.isTestLine(unit) ? [] : [reported]));
    this.totals = sumOf(night.rules, part, real);
    for (const basis of BASES) this.compareDelegates(basis);
  }

  nameOf(group: string | null): string {
    return group === null ? "the room" : (this.part.groups.find(({ id }) => id === group)?.name ?? group);
  }

  /** `winners` are null unless they were certified, and have not changed. Files of earlier releases have no outcome. */
  compareOutcome(winners: Winners | null, stage: string): void {
    const stated = object(this.file.json.outcome);
    if (this.file.json.outcome === undefined) return;
    const { elected = [], passed = null } = winners ?? {};
    const names = elected.map((id) => this.nameOf(id));
    const isCertified = stage === "certified";
    const { precincts, night, part } = this;
    const decides = (claim: Claim): boolean => winnersOf(precincts, part, night, claim).print !== winners?.print;
    const reasons = {
      not_certified: stage === "counting",
      corrected: stage === "corrected",
      in_doubt: winners?.isInDoubt,
      party_decides: isCertified && winners?.isLeftToParty,
      can_change: stated.can_change === true,
    };
    const notFinal = Object.entries(reasons).flatMap(([reason, applies]) => (applies ? reason : []));
    const isFinal = notFinal.length === 0 && !openClaims(precincts, night.unitsOf(part)).some(decides);
    this.differences.members("the outcome", stated, {
      stage,
      elected,
      elected_names: names,
      passed,
      is_final: isFinal,
      ...(stated.not_final === undefined ? {} : { not_final: notFinal }),
    });
    this.isFinalUnproven = isFinal && stated.is_final === true && !isProvenFinal(precincts, part);
    if (this.isFinalUnproven) return;
    if (isCertified && passed !== null) this.outcome = passed ? "Passed" : "Failed";
    if (isCertified && names.length > 0) this.outcome = `Elected: ${names.join("; ")}`;
    if (this.outcome !== "" && stated.can_change === true) this.outcome += ", but open records can still change that";
  }

  private compareDelegates(basis: (typeof BASES)[number]): void {
    const { night, part, file, differences } = this;
    const units = [...this.counted].flatMap(([unit, { [basis]: rows }]) =>
      rows === null || night.isTestLine(unit) ? [] : [{ unit, rows }],
    );
    const hasBasis = basis !== "recomputed" || night.rules.award !== null;
    const sound = basis === "reported" ? soundAmong(this.precincts, part, units) : units;
    // A ruling names a tie in figures that the readers of a part may not see.
    const decisions = { ...night.decisionsIn(part), ...(this.lacksPrecincts ? { rulings: [] } : {}) };
    const parts = hasBasis ? decidedDelegates(night, part, units, sound, decisions) : [];
    const idOf = (name: string): string => name.replace("district ", "");
    const expected = parts.flatMap(({ name, seats }) =>
      part.groups.map(({ id }) => ({ key: `${idOf(name)} ${id}`, delegates: seats.get(id) ?? 0n })),
    );
    const where = (key: string): string => `national delegates, ${basis}, ${key}`;
    const pairs = differences.pairs(object(file.json.national)[basis], expected, {
      ofItem: ({ key }) => key,
      ofEntry: (entry) => `${shown(entry.part)} ${shown(entry.group)}`,
      where,
    });
    for (const [{ key, delegates }, entry] of pairs)
      differences.members(where(key), entry, { delegates }, "the recount");
    if (basis !== "reported") return;
    const checked = parts.filter(({ waitsFor }) => waitsFor === "review");
    const stated = object(file.json.national_being_checked);
    const counts = [...Object.keys(stated).map((id) => [id, null]), ...checked.map((it) => [idOf(it.name), it.open])];
    differences.members("national delegates, being checked", stated, Object.fromEntries(counts), "the recount");
    if (parts.length === 0) return;
    const open = openSeats(parts);
    if (night.rules.award === null) differences.members("the total", file.json, { national_open: open }, "the recount");
    const each = holders(parts).map(([id, seats]) => `${this.nameOf(id)} ${seats}`);
    const others = [`${open - openSeats(checked)} open`, `${openSeats(checked)} being checked`];
    this.delegates = each.length === 0 ? "" : [...each, ...others.filter((it) => !it.startsWith("0 "))].join(", ");
  }

  private compareNames(): void {
    const { night, part, file, differences } = this;
    const { manifest } = latest(night.records.archive.election);
    differences.members("the election", file.json, {
      title: night.rules.title,
      contest_name: part.name,
      mode: manifest.kind,
      rules_hash: hex(fromBase64(manifest.rules) ?? new Uint8Array()),
    });
    const groups = differences.pairs(file.json.groups, part.groups, {
      ofItem: ({ id }) => id,
      ofEntry: ({ group }) => shown(group),
      where: (id) => `candidate ${id}`,
    });
    for (const [{ id, name }, entry] of groups) {
      const withdrawn = night.withdrawn.has(rowOf(part, id));
      differences.members(`candidate ${id}`, { withdrawn: false, ...entry }, { name, withdrawn });
    }
  }

  private compareUnits(listed: Unit[], countyIds: Map<Unit, string>): void {
    const { night, differences } = this;
    const units = differences.pairs(this.file.json.units, listed, {
      ofItem: ({ id }) => id,
      ofEntry: ({ unit }) => shown(unit),
      where: (id) => `precinct ${id}`,
    });
    for (const unit of listed) {
      const head = this.precincts.head(unit);
      if (head !== null) this.heads.set(unit, head);
    }
    const ratioOf = delegateWorthByUnit(night, this.precincts.sheets());
    for (const [unit, entry] of units) {
      const head = this.heads.get(unit);
      this.compareHead(unit, entry, head);
      const isShown = head !== undefined && night.isPublished(unit);
      differences.members(label(unit), entry, {
        name: unit.name,
        level: unit.pool === null ? "precinct" : "satellite",
        within: countyIds.get(unit) ?? unit.pool,
        published: isShown ? "released" : head === undefined ? "silent" : "withheld",
      });
      if (isShown) this.compareFigures(unit, entry, head, ratioOf(unit));
      else if (entry.figures) differences.add(label(unit), "the file has figures, but the log publishes none");
    }
  }

  private compareHead(unit: Unit, entry: Json, head: Head | undefined): void {
    const [where, named] = [label(unit), object(entry.head)];
    const [ours, theirs] = [head?.record.index, named.leaf].map((leaf) =>
      leaf === undefined ? "no report" : `leaf ${shown(leaf)}`,
    );
    if (ours !== theirs) {
      this.differences.add(where, `the file counts ${theirs}, but by the log ${ours} counts`);
    } else if (head !== undefined) {
      const hash = hex(fromBase64(head.record.hash) ?? new Uint8Array());
      this.differences.members(where, named, { leaf_hash: hash, seq: head.seq });
    }
    this.differences.members(where, entry, { standing: this.precincts.standing(unit) });
  }

  private compareFigures(unit: Unit, entry: Json, { source }: Head, ratio: Fraction): void {
    const { rules } = this.night;
    const [where, leaf, stated] = [label(unit), `leaf ${source.index}`, object(entry.figures)];
    const reported = rowsOf(rules, this.part, source, ratio);
    const groups = reported.filter(({ group }) => group !== null);
    this.differences.members(where, stated, Object.fromEntries(reported.at(-1)?.numbers ?? []), leaf);
    this.compareRows(where, stated.groups, groups, leaf);
    const standing = shown(entry.standing);
    this.counted.set(unit, {
      standing,
      reported,
      verified: standing === "verified" ? reported : null,
      recomputed: rules.award === null ? null : groups.map((row) => this.recomputed(where, row, stated, ratio)),
    });
  }

  /** The row with the delegates that the file says the rules give. Only their worth is checked. */
  private recomputed(where: string, { group, numbers }: Row, stated: Json, ratio: Fraction): Row {
    const [column = ""] = columnsOf(this.night.rules).result;
    const entry = object(list(stated.groups).find((one) => one.group === group)?.recomputed);
    const delegates = number(shown(entry[column])) ?? 0n;
    const worth = times(ratio, delegates);
    const expected = { [column]: delegates, ...worthMembers(worth) };
    this.differences.members(`${where}, ${this.nameOf(group)}, recomputed`, entry, expected, "the recount");
    return { group, numbers: new Map([...numbers, [column, delegates]]), worth };
  }

  private compareArea({ level, id, name, district, units }: Area, entry: Json): void {
    const { night, part } = this;
    const where =
      level === "state" ? "the total" : level === "district" ? `district ${id}` : `${level} ${id} (${name})`;
    const shownUnits = units.flatMap((unit) => this.counted.get(unit) ?? []);
    const count = (standing: string): number => shownUnits.filter((unit) => unit.standing === standing).length;
    this.differences.members(where, entry, {
      ...(name === null ? {} : { name }),
      within: district,
      units: units.length,
      reported: shownUnits.length,
      verified: count("verified"),
      held: count("held"),
      withheld: units.filter((unit) => this.heads.has(unit)).length - shownUnits.length,
      percent_reporting: percent(shownUnits.length, units.length),
      percent_verified: percent(count("verified"), units.length),
    });
    const real = units.filter((unit) => !night.isTestLine(unit));
    const standings = real.flatMap((unit) => this.counted.get(unit)?.standing ?? []);
    if (entry.precincts_total !== undefined) {
      this.differences.members(where, entry, {
        precincts_total: real.length,
        precincts_reported: standings.length,
        precincts_confirmed: standings.filter((standing) => standing === "verified").length,
        precincts_percent_reported: percent(standings.length, real.length),
      });
    }
    const summed = units.filter((unit) => level === "county" || !night.isTestLine(unit));
    for (const basis of BASES) {
      const rows = summed.map((unit) => this.counted.get(unit)?.[basis] ?? null).filter((one) => one !== null);
      const stated = list(object(entry.results)[basis]);
      // An area in which nothing was counted has no rows, or rows of zeros.
      if (rows.length === 0 && stated.length === 0) continue;
      const hasRoom = rows.length > 0 || stated.some(({ group }) => group === null);
      const sums = sumOf(night.rules, part, rows).filter(({ group }) => hasRoom || group !== null);
      this.compareRows(basis === "reported" ? where : `${where}, ${basis}`, stated, sums, "the recount");
    }
  }

  private compareRows(where: string, stated: unknown, rows: Row[], source: string): void {
    const pairs = this.differences.pairs(stated, rows, {
      ofItem: ({ group }) => group ?? "",
      ofEntry: ({ group }) => shown(group ?? ""),
      where: (group) => `${where}, ${this.nameOf(group || null)}`,
    });
    for (const [{ group, numbers, worth }, entry] of pairs) {
      const row = `${where}, ${this.nameOf(group)}`;
      this.differences.members(row, entry, Object.fromEntries(numbers), source);
      if (this.night.rules.award !== null) this.differences.members(row, entry, worthMembers(worth), "the recount");
    }
  }
}

const worthMembers = (worth: Fraction): Json => ({ sde: rounded(worth), sde_exact: exact(worth) });
