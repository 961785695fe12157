// Rule files and rosters with several contests. The limits are those of crate `caucus`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { misfit, parseRoster, readUnit } from "../dist/files.js";
import { Malformed } from "../dist/index.js";
import { parseRules } from "../dist/rules.js";

const FORM = `precinct-tally/rules/v1
title Straw polls
room ballots Ballots cast
each rejected Rejected
column votes Votes
result votes
must votes + rejected = ballots
`;
const GOVERNOR = "contest governor Governor\ngroup ash Ash\ngroup elm Elm\n";
const CONTESTS = `${GOVERNOR}contest house House\ngroup ash Ash\n`;
const SHEETS = "sheet a governor\nsheet b governor house\n";
const RULES = FORM + CONTESTS + SHEETS;

function accepts(text) {
  try {
    return parseRules(text) !== null;
  } catch (error) {
    assert.ok(error instanceof Malformed, error);
    return false;
  }
}

const lines = (count, line) => Array.from({ length: count }, (_, at) => `${line(1000 + at, at)}\n`).join("");

/** Contests with so many groups each. */
const contests = (sizes) =>
  sizes.map((size, at) => `contest c${at} C${at}\n${lines(size, (id) => `group g${id} G${id}`)}`).join("");

test("parseRules reads contests with and without sheets", () => {
  const { contests, sheets } = parseRules(RULES);
  assert.deepEqual([contests.map(({ name }) => name), ...sheets.keys()], [["Governor", "House"], "a", "b"]);
  assert.equal(parseRules(FORM + CONTESTS).sheets.size, 0);
});

test("parseRules refuses contests and sheets that the nodes refuse", () => {
  const award = "award nevada-2020\nuses attendees ballots\nuses first votes\nuses final votes\nviability 1 1/4\n";
  for (const [from, to] of [
    [CONTESTS + SHEETS, GOVERNOR],
    [CONTESTS + SHEETS, "group ash Ash\n"],
    [GOVERNOR, `group oak Oak\n${GOVERNOR}`],
    [GOVERNOR, `${award}rounding up\nhalf up\n${GOVERNOR}`],
    ["each rejected", "each votes"],
    ["house House", "house Governor"],
    ["house House", "governor House"],
    ["house House", "House House"],
    ["House\ngroup ash Ash\n", "House\n"],
    ["elm Elm", "elm Ash"],
    ["group ash", "group -"],
    ["group elm", `group ${"e".repeat(24)}`],
    ["sheet a", "sheet b"],
    ["sheet a governor", "sheet a"],
    ["sheet a governor", "sheet a senate"],
    ["sheet a governor", "sheet a governor governor"],
    ["b governor house", "b house governor"],
    ["b governor house", "b governor"],
  ]) {
    assert.equal(accepts(RULES.replace(from, to)), false, to);
  }
  assert.ok(accepts(RULES.replace("group elm", `group ${"e".repeat(23)}`)));
});

test("parseRules accepts each limit, and nothing above it", () => {
  const ownSheets = (sizes) => contests(sizes) + lines(sizes.length, (id, at) => `sheet s${id} c${at}`);
  const limits = {
    contests: (more) => FORM + ownSheets(new Array(128 + more).fill(1)),
    groups: (more) => FORM + ownSheets([64 + more, 1]),
    "all groups": (more) => FORM + ownSheets([...new Array(7).fill(64), 63, 1 + more]),
    sheets: (more) => FORM + CONTESTS + lines(4096 + more, (id) => `sheet s${id} governor house`),
    cells: (more) => FORM + contests([64, 64, 64, 59 + more]),
    "cells of a sheet": (more) => `${FORM}${contests([64, 64, 64, 59 + more, 9])}sheet a c0 c1 c2 c3\nsheet b c4\n`,
    room: (more) => RULES.replace("column", `${lines(14 + more, (id) => `each e${id} E`)}column`),
  };
  for (const [name, rules] of Object.entries(limits)) {
    assert.deepEqual([accepts(rules(0)), accepts(rules(1))], [true, false], name);
  }
});

test("readUnit reads a sheet only behind the county of a precinct", () => {
  const { county, sheet } = readUnit("P-1 precinct alder/b - North");
  assert.deepEqual([county, sheet], ["alder", "b"]);
  for (const place of ["precinct alder/ -", "precinct /b -", "precinct alder/b/c -", "satellite pool/b"]) {
    assert.equal(readUnit(`P-1 ${place} North`), null, place);
  }
});

test("misfit requires a known sheet exactly if the rules have sheets", () => {
  const roster = (place) => `precinct-tally/roster/v1\ncounty alder - - - Alder\nunit P-1 precinct ${place} - North\n`;
  const fitting = (rules) =>
    ["alder", "alder/b", "alder/c"].filter((place) => misfit(parseRoster(roster(place)), parseRules(rules)) === null);
  assert.deepEqual([fitting(RULES), fitting(FORM + CONTESTS)], [["alder/b"], ["alder"]]);
});

test("parseRules accepts the seats, thresholds and brackets that the nodes accept, and no others", () => {
  const cases = JSON.parse(readFileSync(new URL("../../../crates/caucus/tests/methods.json", import.meta.url), "utf8"));
  const parse = (method, board = "board") =>
    parseRules(`${cases.form}contest board Board\n${method}${cases.groups}${cases.other}sheet mill ${board} mayor\n`);
  for (const method of cases.valid) assert.equal(parse(method).contests.length, 2);
  for (const method of cases.invalid) assert.throws(() => parse(method), method);
  assert.deepEqual(parse("seats 2\n", "(board)").sheets.get("mill"), ["board", "mayor"]);
  assert.throws(() => parse("needs at-least 1/2 of ballots\n", "(board)"));
  const withSheet = (sheet) =>
    parseRules(`${cases.form}contest board Board\n${cases.groups}${cases.other}sheet mill ${sheet}\n`);
  for (const { sheet } of cases.districts) assert.deepEqual(withSheet(sheet).sheets.get("mill"), ["board", "mayor"]);
  for (const sheet of cases.unclosed) assert.throws(() => withSheet(sheet), sheet);
});
