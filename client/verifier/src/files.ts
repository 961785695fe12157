/**
 * The roster and the roll, which a manifest names. A verifier needs the units and their names from the roster, and the
 * chairs' keys from the roll.
 */
import { Lines, PLAIN, VISIBLE, fields, number, oneOf, placeName, positive, token, words } from "./lines.js";
import { MAX_DELEGATES, Rules } from "./rules.js";

export class BadFile extends Error {}

/**
 * `size` is the number of delegates that a precinct elects, or in a count the number of eligible people; null if the
 * roster has `-`. `sheet` says which contests it has; null if all precincts have the same.
 */
export interface Unit { id: string; name: string; county: string | null; pool: string | null; size: bigint | null; sheet: string | null }

/**
 * One delegate of the county is worth `state / convention` state delegates. In a count `convention` is null, and `state`
 * is 1 if the county's votes count, otherwise 0. `district` is `-` if it has none.
 */
export interface County { id: string; name: string; convention: bigint | null; state: bigint; district: string }

/** The counties and the units by id. */
export interface Roster { counties: Map<string, County>; units: Map<string, Unit> }

export function parseRoster(text: string): Roster {
  const lines = new Lines(text, VISIBLE);
  lines.exactly("precinct-tally/roster/v1");
  const counties = new Map(lines.list("county", county, ({ id }) => id).map((one) => [one.id, one]));
  const units = lines.list("unit", readUnit, ({ id }) => id);
  lines.end();
  const stray = units.find((unit) => unit.county !== null && !counties.has(unit.county));
  if (stray !== undefined) throw new BadFile(`the county of \`${stray.id}\` is not listed`);
  if (units.length === 0) throw new BadFile("no units");
  return { counties, units: new Map(units.map((unit) => [unit.id, unit])) };
}

function county(text: string): County | null {
  const [id = "", convention = "", state = "", district = "", name = ""] = words(text, 4);
  const isOfCount = convention === "-" && (state === "-" || state === "0");
  const worth = isOfCount || (positive(convention) !== null && number(state) !== null);
  const sound = worth && token(id) !== null && token(district) !== null && placeName(name) !== null;
  return sound ? { id, name, convention: number(convention), state: number(state) ?? 1n, district } : null;
}

/** Reads the fields after `unit` in the roster, and in the notes that amend it. */
export function readUnit(text: string): Unit | null {
  const [id = "", sort = "", place = "", rest = ""] = words(text, 3);
  if (token(id) === null) return null;
  if (sort === "satellite") return token(place) === null || placeName(rest) === null ? null : { id, name: rest, county: null, pool: place, size: null, sheet: null };
  const [area = "", sheet = null, ...more] = place.split("/");
  if (token(area) === null || (sheet !== null && token(sheet) === null) || more.length > 0) return null;
  const [count = "", name = ""] = words(rest, 1);
  const size = number(count);
  const sound = sort === "precinct" && (size !== null || count === "-") && placeName(name) !== null;
  return sound ? { id, name, county: area, pool: null, size, sheet } : null;
}

/**
 * Finds the first county or unit that does not match the rules. An award needs delegates, a count has none, and pools
 * and sheets must be listed in the rules. If these have sheets, each precinct names one.
 */
export function misfit({ counties, units }: Roster, { award, pools, sheets }: Rules): string | null {
  const elects = award !== null;
  const county = [...counties.values()].find(({ convention }) => (convention !== null) !== elects);
  const unit = [...units.values()].find(({ pool, size, sheet }) => (sheet === null ? sheets.size > 0 : !sheets.has(sheet))
    || (pool !== null ? !pools.has(pool) : elects && (size === null || size < 1n || size > MAX_DELEGATES)));
  return county?.id ?? unit?.id ?? null;
}

export interface Roll { lines: number; keys: Map<string, string>; units: Set<string> }

/** The keys by `<unit> <slot>`, as text. A key must be checked before it is used. */
export function parseRoll(text: string): Roll {
  const lines = text.split("\n");
  if (lines.pop() !== "") throw new BadFile("the last line does not end with LF");
  const roll: Roll = { lines: lines.length, keys: new Map(), units: new Set() };
  let last = "";
  for (const line of lines) {
    const [unit = "", slot = "", value = ""] = fields(line, 3) ?? [];
    const voucher = slot === "v" && value.length === 44;
    const key = oneOf("a", "b", "s")(slot) !== null && value.length <= 256;
    const place = `${unit} ${slot}`;
    if (!PLAIN.test(line) || token(unit) === null || !(voucher || key) || last >= line || (key && roll.keys.has(place))) {
      throw new BadFile(`\`${line}\``);
    }
    if (key) roll.keys.set(place, value);
    roll.units.add(unit);
    last = line;
  }
  return roll;
}
