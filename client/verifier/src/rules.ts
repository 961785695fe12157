/**
 * The rule file. Every line is checked against the grammar in `docs/formats.md`. A verifier uses
 * the names, the columns, the contests and the satellites' pools. It does not compute the award.
 */
import { MAX_CELLS } from "./figures.js";
import { columnId, fields, Lines, number, oneOf, placeName, token, VISIBLE, words } from "./lines.js";

export interface Rules {
  title: string;
  /** Null for the form of Iowa 2020. */
  form: Form | null;
  /** Empty if the election has contests. */
  groups: Column[];
  /** The names of the columns: those of the room, of each contest, and of each group. Empty for the form of Iowa 2020. */
  columns: Column[];
  /** In the order of the paper. Empty if the election has one list of groups. */
  contests: Contest[];
  /** The ids of each sheet's contests. Empty if every precinct has every contest. */
  sheets: Map<string, string[]>;
  /** Null in a count, which awards no delegates. */
  award: Award | null;
  /** The satellites' pools by id. */
  pools: Map<string, Pool>;
  /** The delegates that a satellite elects from this many people on, ascending. */
  satellites: Step[];
}

export interface Column {
  id: string;
  name: string;
}

/** The columns whose sums are the people present, and the people at both alignments. */
export interface Award {
  attendees: string[];
  first: string[];
  final: string[];
}

/** The largest number of delegates that one unit may elect. */
export const MAX_DELEGATES = 10_000n;

/** The largest number of lines of each kind without its own limit. */
const MAX_LINES = 64;

const MAX_CONTESTS = 128;
const MAX_ALL_GROUPS = 512;
const MAX_SHEETS = 4_096;

const IOWA_2020: Award = { attendees: ["attendees"], first: ["first"], final: ["final"] };

/** Ids with a special meaning in other files. */
const TAKEN = [
  "attendees",
  "channel",
  "election",
  "evidence",
  "findings",
  "group",
  "groups",
  "leaf",
  "level",
  "marks",
  "mode",
  "name",
  "part",
  "published",
  "recomputed",
  "sde",
  "seq",
  "standing",
  "ties",
  "undecided",
  "unit",
  "within",
];

export function parseRules(text: string): Rules {
  const lines = new Lines(text, VISIBLE);
  lines.exactly("precinct-tally/rules/v1");
  const title = lines.value("title", placeName);
  lines.optional("telephone", telephone);
  lines.optional("first-results", localTime);
  lines.flag("embargo");
  if (lines.flag("safeguards")) lines.optional("level", oneOf("4", "5"));
  const form = lines.has("viability") ? null : readForm(lines);
  const award = form === null ? IOWA_2020 : lines.has("award") ? readAward(lines, form) : null;
  if (award !== null) thresholds(lines);
  const satellites = form === null ? readSteps(lines) : [];
  const pools = form === null ? readPools(lines) : [];
  const unsplit = new Set<string>();
  const contests = form !== null && award === null ? readContests(lines, form, unsplit) : [];
  const sheets = form !== null && contests.length > 0 ? readSheets(lines, form, contests, unsplit) : [];
  if (contests.length === 0 && form !== null && form.each.length > 0)
    throw lines.fault("`each` lines need contests, and a count");
  if (form !== null && award === null && contests.length === 0) readMethod(lines, form);
  if (award !== null) lines.flag("partial");
  const groups = contests.length === 0 ? readGroups(lines, form, award === null) : [];
  if (award !== null) national(lines, pools);
  lines.end();
  return {
    columns: form === null ? [] : [...form.room, ...form.each, ...form.columns],
    title,
    form,
    groups,
    contests,
    sheets: new Map(sheets),
    award,
    pools: new Map(pools.map((pool) => [pool.id, pool])),
    satellites,
  };
}

function readGroups(lines: Lines, form: Form | null, isCount = true): Column[] {
  const marked = lines.list("line", (text) => /^(\S+) (several|never)$/.exec(text)?.[1] ?? null, String, MAX_LINES);
  const groups = lines.list("group", named(token), ({ id }) => id, MAX_LINES);
  if (marked.some((line) => !isCount || !groups.some(({ id }) => id === line)))
    throw lines.fault("a `line` must name a group of its count");
  if (groups.length === 0 || twice(groups.map(({ name }) => name)))
    throw lines.fault("expected groups, each with a name of its own");
  if (form !== null) {
    if (groups.some(({ id }) => id === "-")) throw lines.fault("the group `-` stands for the room");
    checkCells(lines, form, [{ groups }]);
  }
  return groups;
}

/** Checks the lines about seats, marks and threshold. Returns whether the threshold is a share of a number of the room. */
function readMethod(lines: Lines, { room, each }: Form): boolean {
  const between =
    (least: bigint, most: bigint) =>
    (text: string): bigint | null => {
      const value = number(text);
      return value !== null && value >= least && value <= most ? value : null;
    };
  const seats = lines.optional("seats", between(2n, BigInt(MAX_LINES))) ?? 1n;
  const marks = lines.optional("marks", between(1n, seats - 1n)) ?? seats;
  const base = lines.optional("needs", (text) => {
    const [, bound, part = "", of = ""] = /^(more-than|at-least) (\S+) of (.+)$/.exec(text) ?? [];
    const [[above, below], ids] = [part.split("/"), of.split(" - ")];
    const isOfRoom =
      ids.length <= 2 && !twice(ids) && ids.every((id) => [...room, ...each].some((column) => column.id === id));
    return share(part) !== null &&
      (bound === "at-least" || above !== below) &&
      (of === "votes" ? marks === 1n : isOfRoom)
      ? of
      : null;
  });
  if (!lines.flag("partial") && seats === 1n && base === null && lines.has("delegates")) readDelegates(lines);
  return base !== null && base !== "votes";
}

/** Checks the lines about the national delegates of a count. */
function readDelegates(lines: Lines): void {
  const bound = (text: string): string | null => {
    const [, word, part = ""] = /^(more-than|at-least) (\S+)$/.exec(text) ?? [];
    return word === "at-least" || !/^(\d+)\/\1$/.test(part) ? share(part) : null;
  };
  districtsOf(lines, "delegates district");
  lines.value("delegates at-large", number);
  lines.optional("delegates leaders", elected);
  const threshold = lines.optional("delegates qualify", bound);
  lines.optional("delegates all", bound);
  if (threshold !== null) lines.flag("delegates otherwise half-of-leader");
  lines.flag("delegates withdrawn passed-on");
  lines.value("delegates rounding", oneOf("largest-fraction", "up-from-top", "most-votes", "most-votes-by-part"));
}

/** `omitted` is the `each` number that it does not have. */
export interface Contest extends Column {
  groups: Column[];
  omitted?: string;
}

/** Checks the size of a sheet with these contests. */
function checkCells(lines: Lines, { room, each, columns }: Form, contests: Pick<Contest, "groups">[]): void {
  const cells = contests.reduce((all, { groups }) => all + each.length + columns.length * groups.length, room.length);
  if (cells > MAX_CELLS) throw lines.fault(`a sheet has at most ${MAX_CELLS} cells, not ${cells}`);
}

/** Adds to `unsplit` the ids of the contests that must not stand in brackets. */
function readContests(lines: Lines, form: Form, unsplit: Set<string>): Contest[] {
  const contests: Contest[] = [];
  while (lines.has("contest")) {
    if (contests.length === MAX_CONTESTS) throw lines.fault(`more than ${MAX_CONTESTS} contests`);
    const { id, name } = lines.value("contest", named(columnId));
    if (contests.some((other) => other.id === id || other.name === name))
      throw lines.fault("each contest needs an id and a name of its own");
    const omitted = lines.optional("without", oneOf(...form.each.map((column) => column.id)));
    if (readMethod(lines, { ...form, each: form.each.filter((column) => column.id !== omitted) })) unsplit.add(id);
    const groups = readGroups(lines, form);
    if (groups.some((group) => token(`${id}.${group.id}`) === null))
      throw lines.fault(`a row of \`${id}\` is longer than 32 bytes`);
    contests.push({ id, name, groups, ...(omitted === null ? {} : { omitted }) });
  }
  if (contests.length === 1) throw lines.fault("expected a second `contest`");
  if (contests.flatMap(({ groups }) => groups).length > MAX_ALL_GROUPS)
    throw lines.fault(`more than ${MAX_ALL_GROUPS} groups in all contests`);
  return contests;
}

/** Returns each sheet's id with the ids of its contests, in the order of the paper. */
function readSheets(lines: Lines, form: Form, contests: Contest[], unsplit: Set<string>): [string, string[]][] {
  const sheets = lines.list(
    "sheet",
    (text) => {
      const [id = "", ...written] = text.split(" ");
      if (!/^(?: [^ ()]+| \([^ ()]+(?: [^ ()]+)*\))+$/.test(text.slice(id.length))) return null;
      const split = (text.match(/\(.*?\)/g) ?? []).flatMap((bracket) => bracket.slice(1, -1).split(" "));
      if (split.some((contest) => unsplit.has(contest))) return null;
      const ids = written.map((word) => word.replace(/[()]/g, ""));
      const listed = contests.filter((contest) => ids.includes(contest.id));
      if (
        token(id) === null ||
        ids.length === 0 ||
        listed.length !== ids.length ||
        listed.some((contest, at) => contest.id !== ids[at])
      )
        return null;
      checkCells(lines, form, listed);
      return { id, listed };
    },
    ({ id }) => id,
    MAX_SHEETS,
  );
  if (sheets.length === 0) checkCells(lines, form, contests);
  const stray = contests.find((contest) => sheets.length > 0 && !sheets.some(({ listed }) => listed.includes(contest)));
  if (stray !== undefined) throw lines.fault(`the contest \`${stray.id}\` is on no sheet`);
  return sheets.map(({ id, listed }) => [id, listed.map((contest) => contest.id)]);
}

/** A telephone number: 3 to 15 digits, with the usual separators. */
export const telephone = (text: string): string | null => {
  const digits = text.replace(/\D/g, "").length;
  return digits >= 3 && digits <= 15 && text.length <= 32 && /^(?! )[\d +()./-]*\d$/.test(text) ? text : null;
};

/** A day and a time with the offset from UTC. */
const localTime = (text: string): string | null => {
  const written = /^\d{4}-(0[1-9]|1[0-2])-(\d\d)T(?:[01]\d|2[0-3]):[0-5]\d[+-](?:0\d|1[0-4]):[0-5]\d$/.exec(text);
  const [, month = 0, day = 0] = (written ?? []).map(Number);
  const days = month === 2 ? 29 : [4, 6, 9, 11].includes(month) ? 30 : 31;
  return day >= 1 && day <= days ? text : null;
};

export interface Form {
  room: Column[];
  each: Column[];
  columns: Column[];
  result: string[];
}

const twice = (texts: string[]): boolean => new Set(texts).size !== texts.length;

const named =
  (readId: (text: string) => string | null) =>
  (text: string): Column | null => {
    const [id = "", name = ""] = words(text, 1);
    return readId(id) === null || placeName(name) === null ? null : { id, name };
  };

/** A sum of these columns, each at most once. */
const sum =
  (columns: Column[]) =>
  (text: string): string[] | null => {
    const ids = text.split(" + ");
    return !twice(ids) && ids.every((id) => columns.some((column) => column.id === id)) ? ids : null;
  };

function readForm(lines: Lines): Form {
  const column = named((id) => (TAKEN.includes(id) ? null : columnId(id)));
  const room = lines.list("room", column, undefined, 16);
  const each = lines.list("each", column, undefined, 16 - room.length);
  const columns = lines.list("column", column, undefined, 8);
  const all = [...room, ...each, ...columns];
  if (columns.length === 0 || twice(all.map(({ id }) => id)))
    throw lines.fault("expected columns, each with an id of its own");
  const result = lines.value("result", sum(columns));
  const check = (text: string): string | null => {
    const sides = text.split(/ (?:=|<=) /);
    return sides.length === 2 && sides.every((side) => sum(all)(side) !== null) ? text : null;
  };
  for (let checks = 0; lines.has("must") || lines.has("should"); checks += 1) {
    if (checks === 16) throw lines.fault("more than 16 checks");
    lines.value(lines.has("must") ? "must" : "should", check);
  }
  return { room, each, columns, result };
}

function readAward(lines: Lines, { room, columns, result }: Form): Award {
  lines.value("award", oneOf("nevada-2020"));
  if (result.length !== 1) throw lines.fault("the result of an award is one column, its delegates");
  return {
    attendees: lines.value("uses attendees", sum([...room, ...columns])),
    first: lines.value("uses first", sum(columns)),
    final: lines.value("uses final", sum(columns)),
  };
}

export const elected = (text: string): bigint | null => {
  const delegates = number(text);
  return delegates !== null && delegates >= 1n && delegates <= MAX_DELEGATES ? delegates : null;
};

const share = (text: string): string | null => {
  const [above, below, ...rest] = text.split("/").map(number);
  return above && below && above <= below && rest.length === 0 ? text : null;
};

/** The viability threshold and the rounding of shares. */
function thresholds(lines: Lines): void {
  const steps = lines.list(
    "viability",
    (text) => {
      const [least = "", rule = ""] = fields(text, 2) ?? [];
      const from = elected(least);
      return from !== null && (rule === "whole-room" || share(rule) !== null) ? { from, rule } : null;
    },
    ({ from }) => from,
    MAX_LINES,
  );
  // A unit with one delegate elects it as a whole room, so this line applies only to one delegate.
  const sound = steps.every(
    ({ from, rule }, at) => rule !== "whole-room" || (from === 1n && steps[at + 1]?.from === 2n),
  );
  if (steps[0]?.from !== 1n || !sound) throw lines.fault("the `viability` lines do not fit each other");
  lines.value("rounding", oneOf("up", "down"));
  lines.value("half", oneOf("up", "down"));
}

/** `worth` is in state delegates. `district` is `-` if the pool counts for none. */
export interface Pool {
  id: string;
  name: string;
  worth: bigint;
  district: string;
}

export interface Step {
  from: bigint;
  delegates: bigint;
}

function readSteps(lines: Lines): Step[] {
  const steps = lines.list(
    "satellite",
    (text) => {
      const [people = "", count = ""] = fields(text, 2) ?? [];
      const [from, delegates] = [number(people), elected(count)];
      return from === null || delegates === null ? null : { from, delegates };
    },
    ({ from }) => from,
    MAX_LINES,
  );
  const fall = steps.some(({ delegates }, at) => delegates < (steps[at - 1]?.delegates ?? 0n));
  if (steps[0]?.from !== 1n || fall) throw lines.fault("the `satellite` lines do not fit each other");
  return steps;
}

function readPools(lines: Lines): Pool[] {
  return lines.list(
    "pool",
    (text) => {
      const [id = "", worth = "", district = "", name = ""] = words(text, 3);
      const sound =
        token(id) !== null && number(worth) !== null && token(district) !== null && placeName(name) !== null;
      return sound ? { id, name, worth: BigInt(worth), district } : null;
    },
    ({ id }) => id,
    MAX_LINES,
  );
}

const districtsOf = (lines: Lines, keyword: string): string[] =>
  lines.list(
    keyword,
    (text) => {
      const [district = "", delegates = ""] = fields(text, 2) ?? [];
      return number(delegates) === null ? null : token(district);
    },
    (district) => district,
    MAX_LINES,
  );

function national(lines: Lines, pools: Pool[]): void {
  const districts = districtsOf(lines, "national district");
  if (districts.length === 0) return;
  lines.value("national at-large", number);
  lines.value("national leaders", number);
  lines.value("national share", share);
  const stray = pools.find(({ district }) => district !== "-" && !districts.includes(district));
  if (stray !== undefined) throw lines.fault(`the district of pool \`${stray.id}\` sends no national delegates`);
}
