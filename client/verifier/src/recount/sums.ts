/** Turns sheets into rows, and adds them up by area. */
import type { Cell } from "../figures.js";
import type { Unit } from "../files.js";
import type { Rules } from "../rules.js";
import { type Fraction, fraction, plus, times, ZERO } from "./fraction.js";
import { byId, type Night, type Part, rowOf, wholeName } from "./night.js";
import type { LogRecord } from "./records.js";
import { cellsByRow } from "./sheets.js";

/** The record with the figures that count, by the id of its unit. */
export type Sheets = ReadonlyMap<string, LogRecord>;

/** A candidate's numbers by column, in the order of the form. `group` is null for the numbers of the room. */
export interface Row {
  group: string | null;
  numbers: Map<string, bigint>;
  worth: Fraction;
}

export interface Area {
  level: "state" | "district" | "county" | "pool";
  id: string;
  /** Null for the state, whose name is not in the log. */
  name: string | null;
  district: string | null;
  units: Unit[];
}

/** The ids of the room's columns, of the candidates' columns, and of those that rank the candidates. */
export function columnsOf({ form }: Rules): { room: string[]; groups: string[]; result: string[] } {
  if (form === null) return { room: ["attendees"], groups: ["first", "final", "delegates"], result: ["delegates"] };
  const room = [...form.room, ...form.each].map(({ id }) => id);
  return { room, groups: form.columns.map(({ id }) => id), result: form.result };
}

/** The worth of one delegate or vote of each unit. A satellite's depends on all sheets of its pool, published or not. */
export function delegateWorthByUnit(night: Night, sheets: Sheets): (unit: Unit) => Fraction {
  const { pools, satellites } = night.rules;
  const attendees = (id: string): bigint => sheets.get(id)?.figures?.totals.get("attendees") ?? 0n;
  const attendance = new Map<string | null, bigint>();
  for (const { id, pool } of night.roster.units.values()) {
    attendance.set(pool, (attendance.get(pool) ?? 0n) + attendees(id));
  }
  return (unit) => {
    const county = night.countyOf(unit);
    if (county !== undefined) return fraction(county.state, county.convention ?? 1n);
    const people = attendees(unit.id);
    const elects = satellites.filter(({ from }) => from <= people).at(-1)?.delegates ?? 0n;
    return fraction((pools.get(unit.pool ?? "")?.worth ?? 0n) * people, (attendance.get(unit.pool) ?? 0n) * elects);
  };
}

/** One row for each candidate, and then the room's. A sheet that is older than an added candidate has 0 for her. */
export function rowsOf(rules: Rules, part: Part, sheet: LogRecord | null, ratio: Fraction): Row[] {
  const byRow = cellsByRow(sheet?.figures?.cells ?? []);
  const columns = columnsOf(rules);
  const rows = part.groups.map(({ id }): Row => {
    const cells = byRow.get(rowOf(part, id));
    const cell = (column: string): bigint => countIn(cells, column) ?? 0n;
    const result = columns.result.reduce((sum, column) => sum + cell(column), 0n);
    const numbers = new Map(columns.groups.map((column) => [column, cell(column)]));
    return { group: id, numbers, worth: times(ratio, result) };
  });
  const room = (column: string): bigint =>
    countIn(byRow.get("-"), column) ?? countIn(byRow.get(String(part.id)), column) ?? 0n;
  const own = columns.room.filter((id) => id !== part.omitted);
  return [...rows, { group: null, numbers: new Map(own.map((id) => [id, room(id)])), worth: ZERO }];
}

/** A row's votes, or its delegates. */
export const resultOf = ({ rules }: Night, { numbers }: Row): bigint =>
  columnsOf(rules).result.reduce((sum, column) => sum + (numbers.get(column) ?? 0n), 0n);

/** The last cell counts, because those that a dispute claims follow those of the sheet. */
const countIn = (row: Cell[] | undefined, column: string): bigint | undefined =>
  row?.findLast((cell) => cell.column === column)?.count;

/** Adds up the rows of units. Only a count adds up the numbers of the room. */
export function sumOf(rules: Rules, part: Part, units: Row[][]): Row[] {
  const sums = rowsOf(rules, part, null, ZERO);
  for (const rows of units) {
    for (const [at, sum] of sums.entries()) {
      const { numbers, worth } = rows[at] ?? { numbers: [], worth: ZERO };
      for (const [column, number] of numbers) sum.numbers.set(column, (sum.numbers.get(column) ?? 0n) + number);
      sum.worth = plus(sum.worth, worth);
    }
  }
  return sums.filter(({ group, numbers }) => group !== null || (rules.award === null && numbers.size > 0));
}

/** The areas of a contest with their units: the state, then districts, counties and pools, each ascending. */
export function areasOf(night: Night, part: Part, hasTestLine = true): Area[] {
  const units = night.unitsOf(part).filter((unit) => hasTestLine || !night.isTestLine(unit));
  const unitsIn = { county: Map.groupBy(units, ({ county }) => county), pool: Map.groupBy(units, ({ pool }) => pool) };
  const area = (level: "county" | "pool", { id, name, district }: { id: string; name: string; district: string }) => ({
    level,
    id,
    name,
    district: district === "-" ? null : district,
    units: unitsIn[level].get(id) ?? [],
  });
  const listed = [...night.roster.counties.values()].filter(({ id }) => hasTestLine || !night.isTestCounty(id));
  const counties = listed.sort(byId).map((county) => area("county", county));
  const pools = [...night.rules.pools.values()].map((pool) => area("pool", pool));
  const places = [...counties.filter((county) => part.id === null || county.units.length > 0), ...pools];
  const district = (id: string): Area => {
    const inside = places.flatMap((place) => (place.district === id ? place.units : []));
    return { level: "district", id, name: id, district: null, units: inside };
  };
  const districts = [...new Set(places.flatMap((place) => place.district ?? []))].sort().map(district);
  return [{ level: "state", id: "", name: null, district: null, units }, ...districts, ...places];
}

/** The same areas with one for each county, however many districts it lies in. */
export function withWholeCounties(night: Night, areas: Area[]): Area[] {
  const joined = new Map<string, Area>();
  for (const area of areas) {
    const section = area.level === "county" ? night.roster.counties.get(area.id) : undefined;
    const [first, second] = section === undefined ? [] : night.sectionsOf(section);
    const whole = first && second ? { ...area, id: first.id, name: wholeName(first), district: null } : area;
    const key = `${whole.level} ${whole.id}`;
    joined.set(key, { ...whole, units: [...(joined.get(key)?.units ?? []), ...area.units] });
  }
  return [...joined.values()];
}
