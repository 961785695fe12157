// Tests the pages' rules with the same sheets as the nodes' rules: awards, findings, and the explanation of an award.
import assert from "node:assert/strict";
import { readFileSync, readdirSync } from "node:fs";
import { test } from "node:test";
import { load } from "./load.mjs";

// Modules with texts read these values when they are loaded.
globalThis.navigator ??= { language: "en" };
globalThis.location ??= new URL("https://127.0.0.1/");
globalThis.document ??= { documentElement: {}, querySelector: () => null };
const { parseRules, award, ofAward, findings, sheetFrom, stepsOf, cellsOf, text, worked, english } = await load(`
  export * from "./shared/caucus/rules.ts"; export * from "./shared/caucus/award.ts"; export { text } from "./shared/report/note.ts"; export { stepsOf } from "./report/steps.tsx"; export * from "./shared/caucus/findings.ts"; export * from "./shared/caucus/worked.ts"; export * from "./shared/words/worked.ts";`);
const at = (path) => new URL(`../../../${path}`, import.meta.url);
const rules = parseRules(readFileSync(at("client/tests/golden/bundle/rules.txt"), "utf8"));
const sheets = readdirSync(at("crates/caucus/tests/precincts"));

function parse(text) {
  const sheet = { elects: null, attendees: 0, rows: new Map(rules.groups.map(({ id }) => [id, { first: 0, final: 0, delegates: 0 }])), ties: [] };
  for (const line of text.split("\n")) {
    const [word, ...rest] = line.split(" ");
    if (word === "precinct") sheet.elects = Number(rest[0]);
    else if (word === "attendees") sheet.attendees = Number(rest[0]);
    else if (word === "tie") sheet.ties.push({ kind: rest[0], groups: rest[1].split(","), settledFor: rest[2], by: rest[3] });
    else if (sheet.rows.has(word)) sheet.rows.set(word, { first: Number(rest[0]), final: Number(rest[1]), delegates: Number(rest[2]) });
  }
  return sheet;
}

function shown(given) {
  switch (given.kind) {
    case "settled": return ["settled", ...[...given.by].map(([group, count]) => `${group} ${count}`)].join(" ");
    case "tie": return `tie ${given.tie.kind} ${given.tie.groups} ${given.tie.prizes}`;
    case "one delegate": return `one-delegate ${given.largest}`;
    case "nobody viable": return `nobody ${given.threshold.people}`;
    default: return "nothing";
  }
}

test("there are sheets", () => assert.ok(sheets.length >= 35));

for (const name of sheets) {
  test(name, () => {
    const text = readFileSync(at(`crates/caucus/tests/precincts/${name}`), "utf8");
    const sheet = parse(text);
    const lines = text.split("\n");
    const answers = [`= ${shown(award(rules.award, sheet))}`, ["= findings", ...ofAward(rules.award, sheet).map(({ code }) => code)].join(" ")];
    assert.deepEqual(answers, lines.filter((line) => line.startsWith("= ")));
    const aloud = lines.filter((line) => line.startsWith("> "));
    if (aloud.length > 0) assert.deepEqual(worked(rules.award, sheet, english, (group) => group).map((line) => `> ${line}`), aloud);
  });
}

const COUNT = `precinct-tally/rules/v1
title A straw poll
room ballots Ballots cast
column hall Votes in the room
column early Early votes
result early + hall
must early + hall = ballots
should early <= hall
group paul Ron Paul
group romney Mitt Romney
`;

/** A sheet of the straw poll: its ballots, and for each group the votes in the room and the early votes. */
function poll(ballots, paul, romney, size = null) {
  const numbers = { ballots, "hall paul": paul[0], "early paul": paul[1], "hall romney": romney[0], "early romney": romney[1] };
  return sheetFrom(parseRules(COUNT), size, [], ({ column, group }) => numbers[group === null ? column : `${column} ${group}`]);
}

test("a count is checked by the sums of its form, and by who may vote", () => {
  const codes = (sheet) => findings(parseRules(COUNT), sheet).map(({ code, cells }) => [code, ...cells.map(({ group }) => group ?? "-")].join(" "));
  assert.deepEqual(codes(poll(12, [4, 1], [5, 2])), []);
  assert.deepEqual(codes(poll(13, [4, 1], [5, 2])), ["E_must - - -"]);
  assert.deepEqual(codes(poll(12, [1, 4], [5, 2])), ["W_should paul paul"]);
  assert.deepEqual(codes(poll(12, [4, 1], [5, 2], 11)), ["E_above_roster - -"]);
  assert.deepEqual(codes(poll(3, [0, 0], [0, 0])), ["W_no_votes - -", "E_must - - -"]);
});

test("the note of a count has a line for each cell, ascending", () => {
  const content = { election: "poll", genesis: "x", unit: "P-1", rules: parseRules(COUNT), sheet: poll(12, [4, 1], [5, 2]), head: null };
  const cells = text(content, new Uint8Array(16), 1).split("\n").filter((line) => line.startsWith("cell "));
  assert.deepEqual(cells, ["cell ballots - 12", "cell early paul 1", "cell early romney 2", "cell hall paul 4", "cell hall romney 5"]);
});

test("a vote between seven candidates asks for eight numbers in three steps", () => {
  const groups = ["ames", "best", "cole", "diaz", "ford", "hale", "young"].map((group) => `group ${group} ${group}\n`).join("");
  const rules = parseRules(`room ballots Ballots cast\ncolumn votes Votes\nresult votes\nmust votes = ballots\n${groups}`);
  assert.deepEqual([cellsOf(rules).length, stepsOf({ rules, size: null }).length], [8, 3]);
});
