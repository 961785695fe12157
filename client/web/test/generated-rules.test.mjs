// Compares the pages' rules with crate `caucus` on generated sheets. `TALLY_SEED` chooses other sheets.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { RULES as CONTESTS } from "./contests.mjs";
import { load } from "./load.mjs";
import { PROGRAMS } from "./night.mjs";

// Modules with texts read these values when they are loaded.
globalThis.navigator ??= { language: "en" };
globalThis.location ??= new URL("https://127.0.0.1/");
globalThis.document ??= { documentElement: {}, querySelector: () => null };
const MODULES = ["rules", "contests", "award", "findings", "worked"].map((name) => `caucus/${name}`);
const pages = await load([...MODULES, "words/worked"].map((path) => `export * from "./shared/${path}.ts";`).join(""));

/** The number of rule files with an award and without one, and of sheets for each rule file. */
const [AWARDS, COUNTS, SHEETS] = [100, 20, 50];
const SEED = Number(process.env.TALLY_SEED ?? 1);

let state = BigInt(SEED);

/** A whole number below the limit, from a linear congruential generator with Knuth's constants. */
function below(limit) {
  state = BigInt.asUintN(64, state * 6364136223846793005n + 1442695040888963407n);
  return Number(state >> 33n) % limit;
}
const oneIn = (times) => below(times) === 0;
const pick = (choices) => choices[below(choices.length)];
const sum = (numbers) => numbers.reduce((all, number) => all + number, 0);

const read = (path) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");
const IOWA = read("client/tests/golden/bundle/rules.txt");
const NEVADA = read("crates/testkit/src/rules/nevada-2020.txt");
const POLL = `precinct-tally/rules/v1
title A straw poll
room ballots Ballots cast
column hall Votes in the room
column early Early votes
result early + hall
must early + hall = ballots
should early <= hall
group ash Ash
group elm Elm
group write-ins Write-ins
`;
const POLL_WITHOUT_ROOM = POLL.replace(/^(room|must) .*\n/gm, "");

/** The rules of Iowa or Nevada: the first two unchanged, the others with drawn thresholds and roundings. */
function awardRules(number) {
  const text = number % 2 === 0 ? IOWA : NEVADA;
  if (number < 2) return text;
  const shares = ["1/2", "1/3", "1/4", "1/6", "15/100", "2/7", "1/20"];
  return text
    .replace(/^(rounding|half) up$/gm, (_, word) => `${word} ${pick(["up", "down"])}`)
    .replace(/^(viability \d+) (\S+)$/gm, (_, start, share) => `${start} ${oneIn(3) ? pick(shares) : share}`);
}

/** A room as it could be. Multiples of one step give many ties. */
function drawRoom({ groups, award }) {
  const [step, range] = [pick([1, 1, 3, 10]), pick([2, 4, 12, 90])];
  const rows = new Map(groups.map(({ id }) => [id, { first: 0, final: 0, delegates: 0 }]));
  for (let left = 1 + below(8); left > 0; left -= 1) {
    const people = step * (1 + below(range));
    rows.set(pick(groups).id, { first: people, final: people, delegates: 0 });
  }
  const attendees = sum([...rows.values()].map(({ first }) => first));
  const isSatellite = award.satellites.length > 0 && oneIn(4);
  const room = { elects: isSatellite ? null : 1 + below(pick([3, 8, 40])), attendees, rows, ties: [] };
  const needed = pages.threshold(award, pages.toElect(award, room), attendees)?.people ?? 0;
  const viable = [...rows.values()].filter(({ first }) => first >= needed);
  for (const row of rows.values()) {
    if (row.first >= needed || viable.length === 0 || oneIn(4)) continue;
    if (!oneIn(3)) pick(viable).final += row.final;
    row.final = 0;
  }
  return room;
}

/** Plays the games of chance and writes the delegates. Some games are not recorded, or recorded wrongly. */
function giveDelegates({ award }, room) {
  const chances = award.variant === "nevada-2020" ? ["cards"] : ["coin", "straws"];
  let given = pages.award(award, room);
  const began = given.tie?.groups;
  for (; given.kind === "tie"; given = pages.award(award, room)) {
    const { kind, groups } = given.tie;
    room.ties.push({ kind, groups: oneIn(2) ? began : groups, settledFor: pick(groups), by: pick(chances) });
  }
  for (const [group, delegates] of given.by ?? []) room.rows.get(group).delegates = delegates;
  if (given.largest?.length > 0) room.rows.get(pick(given.largest)).delegates = 1;
  room.ties = room.ties
    .filter(() => !oneIn(4))
    .map((tie) => (oneIn(8) ? { ...tie, kind: pick(["award", "reduce", "merge"]) } : tie));
}

/** Makes one mistake of a chair. */
function spoil(room) {
  const rows = [...room.rows.values()];
  const filled = rows.filter(({ first }) => first > 0);
  const [one, other] = [pick(filled.length > 0 ? filled : rows), pick(filled.length > 0 && oneIn(2) ? filled : rows)];
  const column = pick(["first", "final", "delegates"]);
  const near = (number) => Math.max(0, number + pick([-10, -1, 1, 10]));
  const clear = (...columns) => {
    for (const row of rows) for (const cleared of columns) row[cleared] = 0;
  };
  pick([
    () => Object.assign(room, { attendees: oneIn(4) ? 0 : near(room.attendees) }),
    () => Object.assign(one, { [column]: near(one[column]) }),
    () => ([one[column], other[column]] = [other[column], one[column]]),
    () => ([one.delegates, other.delegates] = [Math.max(0, one.delegates - 1), other.delegates + 1]),
    () => (oneIn(4) ? clear("first", "final", "delegates") : clear(column)),
  ])();
}

function awardSheet(rules) {
  const room = drawRoom(rules);
  giveDelegates(rules, room);
  for (let left = below(3); left > 0; left -= 1) spoil(room);
  const numbers = new Map();
  const spread = (role, group, number) => {
    const [first, second] = rules.award.reads[role];
    const part = second === undefined ? 0 : below(number + 1);
    numbers.set(pages.nameOf({ column: first, group }), number - part);
    if (part > 0) numbers.set(pages.nameOf({ column: second, group }), part);
  };
  spread("attendees", null, room.attendees);
  for (const [group, row] of room.rows) for (const role of Object.keys(row)) spread(role, group, row[role]);
  const unit = room.elects === null ? "satellite CD1" : `precinct C ${room.elects}`;
  const sheet = pages.sheetFrom(rules, room.elects, room.ties, (cell) => numbers.get(pages.nameOf(cell)) ?? 0);
  return { unit, rules, sheet };
}

/** The numbers are small, so that sums often agree and are often zero. */
function countSheet(whole) {
  const kind = whole.sheets.size === 0 ? null : pick([...whole.sheets.keys()]);
  const [rules, size, range] = [pages.ofUnit(whole, kind), oneIn(3) ? null : 1 + below(6), 1 + below(3)];
  const sheet = pages.sheetFrom(rules, size, [], ({ group }) => below(group === null ? 2 * range : range));
  return { unit: `precinct C${kind === null ? "" : `/${kind}`} ${size ?? "-"}`, rules, sheet };
}

/** The formats of a sheet and of its answer are described in `crates/caucus/examples/check_sheets.rs`. */
function textOf({ unit, rules, sheet }) {
  const cells = pages.cellsOf(rules).map((cell) => {
    return `cell ${cell.column} ${cell.group ?? "-"} ${sheet.numbers.get(pages.nameOf(cell))}`;
  });
  const ties = sheet.ties.map(({ kind, groups, settledFor, by }) => `tie ${kind} ${groups} ${settledFor} ${by}`);
  return [`unit P-1 ${unit} One`, ...cells, ...ties].join("\n");
}

function answerOf({ rules, sheet }) {
  const found = pages.findings(rules, sheet).map(({ code, cells }) => {
    return `finding ${code} ${cells.map(pages.nameOf).join(", ")}`;
  });
  if (rules.award === null) return ["sheet", ...found].join("\n");
  const room = pages.alignmentsOf(rules, rules.award, sheet);
  const needed = pages.threshold(rules.award, pages.toElect(rules.award, room), room.attendees)?.people ?? "-";
  const aloud = pages.worked(rules.award, room, pages.english, (group) => group).map((line) => `> ${line}`);
  const award = describe(pages.award(rules.award, room));
  return ["sheet", `needed ${needed}`, `award ${award}`, ...aloud, ...found].join("\n");
}

function describe({ kind, by, tie, largest, threshold }) {
  if (kind === "settled") return `settled ${[...by].flat().join(" ")}`;
  if (kind === "tie") return `tie ${tie.kind} ${tie.groups} ${tie.prizes}`;
  if (kind === "one delegate") return `one-delegate ${largest}`;
  return kind === "nothing" ? kind : `nobody ${threshold.people}`;
}

/** Fails at the first sheet for which the answers differ. Returns the answers. */
function compare(ruleFiles, drawSheet) {
  const elections = ruleFiles.map((text) => {
    const rules = pages.parseRules(text);
    return { text, cases: Array.from({ length: SHEETS }, () => drawSheet(rules)) };
  });
  const input = elections.flatMap(({ text, cases }) => [text.trimEnd(), ...cases.map(textOf)]).join("\n\n");
  const output = execFileSync(join(PROGRAMS, "examples/check_sheets"), { input, encoding: "utf8", maxBuffer: 1 << 26 });
  const answers = output.split("\n\n").slice(0, -1);
  assert.equal(answers.length, ruleFiles.length * SHEETS);
  const cases = elections.flatMap(({ text, cases }) => cases.map((one) => ({ text, ...one })));
  for (const [at, one] of cases.entries()) {
    const [ours, theirs] = [answerOf(one), answers[at]];
    if (ours === theirs) continue;
    assert.fail(`seed ${SEED}\n${one.text}\n${textOf(one)}\n\nthe pages:\n${ours}\n\nthe nodes:\n${theirs}`);
  }
  return answers;
}

/** Each of these texts must be in the answers of at least five sheets. */
function assertCovered(answers, texts) {
  const rare = texts.filter((text) => answers.filter((answer) => answer.includes(text)).length < 5);
  assert.deepEqual(rare, []);
}

const COUNT_CODES = ["E_above_roster", "W_no_votes", "E_must", "W_should"];

test("award, threshold, worked and findings equal the nodes' on 5,000 generated sheets", () => {
  const ruleFiles = Array.from({ length: AWARDS }, (_, number) => awardRules(number));
  const answers = compare(ruleFiles, awardSheet);
  const codes = read("client/web/src/shared/caucus/findings.ts").match(/(?<=")[EWI]_\w+/g);
  const awards = ["settled", "tie award", "tie reduce", "tie merge", "one-delegate", "nobody", "nothing"];
  assertCovered(answers, [
    ...codes.filter((code) => !COUNT_CODES.includes(code)).map((code) => `\nfinding ${code} `),
    ...awards.map((award) => `\naward ${award}`),
    ...["a coin was tossed", "straws were drawn", "cards were drawn", "a satellite of that size"],
    ...["exactly a half is rounded up", "exactly a half is rounded down"],
  ]);
});

test("findings equal the nodes' on 1,000 generated sheets of counts and contests", () => {
  const ruleFiles = Array.from({ length: COUNTS }, (_, number) => [POLL, POLL_WITHOUT_ROOM, CONTESTS][number % 3]);
  assertCovered(compare(ruleFiles, countSheet), COUNT_CODES);
});
