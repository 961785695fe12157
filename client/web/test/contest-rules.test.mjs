// The pages' rules with several contests: sheets, parts, findings, amendments and the signed text.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { RULES } from "./contests.mjs";
import { load } from "./load.mjs";

// Modules with texts read these values when they are loaded.
globalThis.navigator ??= { language: "en" };
globalThis.location ??= new URL("https://127.0.0.1/");
globalThis.document ??= { documentElement: {}, querySelector: () => null };
const modules = ["caucus/rules.ts", "caucus/contests.ts", "caucus/edits.ts", "caucus/findings.ts", "findings.ts"];
const shared = [...modules, "report/note.ts", "words/report/index.ts"].map((path) => `shared/${path}`);
const pages = await load(
  [...shared, "report/steps.tsx", "check/certified.ts"].map((path) => `export * from "./${path}";`).join(""),
);
const { cellsOf, edited, findings, nameOf, ofUnit, parseRules, partOf, partsOf, rowName } = pages;

const whole = parseRules(RULES);
const north = ofUnit(whole, "s1");
const NUMBERS = {
  ballots: 50,
  "governor.ash votes": 20,
  "governor.elm votes": 29,
  "governor rejected": 1,
  "levy.no votes": 8,
  "levy.yes votes": 40,
  "levy rejected": 2,
  "house.fir votes": 22,
  "house.oak votes": 25,
  "house rejected": 3,
};
const sheetWith = (changes) => pages.sheetFrom(north, 900, [], (cell) => ({ ...NUMBERS, ...changes })[nameOf(cell)]);
const contestsOf = (rules) => partsOf(rules).map(({ contest }) => contest.id);

test("cellsOf lists the room once, then the contests of the unit in the order of the paper", () => {
  assert.deepEqual(cellsOf(north).map(nameOf), Object.keys(NUMBERS));
  assert.deepEqual(contestsOf(ofUnit(whole, "s2")), ["governor", "levy", "house-2"]);
  assert.deepEqual(contestsOf(pages.ofRows(whole, ["house-2.ash", "governor"])), ["governor", "house-2"]);
  assert.equal(ofUnit(whole, null), whole);
});

test("partCell undoes wholeCell, and refuses the cells of a contest whose id begins alike", () => {
  const house = partOf(whole, "house");
  const cells = cellsOf(house).map((cell) => pages.wholeCell(house, cell));
  assert.deepEqual(cells.map(nameOf), ["ballots", "house rejected", "house.fir votes", "house.oak votes"]);
  for (const [at, cell] of cellsOf(house).entries()) assert.deepEqual(pages.partCell(house, cells[at]), cell);
  for (const group of ["house-2", "house-2.ash"]) assert.equal(pages.partCell(house, { column: "votes", group }), null);
});

test("rules without contests are their own sheet and part, also if a group's id has a dot", () => {
  const rules = parseRules("column votes Votes\nresult votes\ngroup j.doe J. Doe\n");
  const cell = { column: "votes", group: "j.doe" };
  assert.deepEqual([partsOf(rules), pages.ofRows(rules, ["j.doe"]), cellsOf(rules)], [[rules], rules, [cell]]);
  assert.deepEqual([pages.wholeCell(rules, cell), pages.partCell(rules, cell)], [cell, cell]);
});

test("findings checks each contest by itself, and names it", () => {
  const found = (changes) =>
    findings(north, sheetWith(changes)).map(({ code, contest, cells }) => [code, contest.id, ...cells.map(nameOf)]);
  assert.deepEqual(found({}), []);
  assert.deepEqual(found({ "house.oak votes": 26 }), [["E_must", "house", "house votes", "house rejected", "ballots"]]);
  const blank = { "levy.no votes": 0, "levy.yes votes": 0, "levy rejected": 50 };
  assert.deepEqual(found(blank), [["W_no_votes", "levy", "levy votes"]]);
});

test("stepsOf asks for the room and each contest, also on a sheet with one contest", () => {
  const names = (rules) => pages.stepsOf({ rules, size: null }).map(({ name }) => name);
  assert.deepEqual(names(north), ["people", "contest-governor", "contest-levy", "contest-house", "check"]);
  const alone = parseRules("column votes Votes\nresult votes\ncontest levy Levy\ngroup no No\n");
  assert.deepEqual([names(alone), cellsOf(alone).map(nameOf)], [["contest-levy", "check"], ["levy.no votes"]]);
});

test("isReadable looks only at the fields of its contest", () => {
  const room = { rules: north, size: null, draft: { cells: { ballots: "5", "levy rejected": "x" }, ties: [] } };
  const unreadable = pages.stepsOf(room).filter((step) => !pages.isReadable(room, step));
  assert.deepEqual(
    unreadable.map(({ name }) => name),
    ["contest-levy", "check"],
  );
});

test("figureLines ascend as the nodes require, and sheetIn reads them back", () => {
  const lines = pages.figureLines(north, sheetWith({}));
  assert.deepEqual(lines, [...lines].sort());
  assert.deepEqual(lines.slice(0, 2), ["cell ballots - 50", "cell rejected governor 1"]);
  assert.deepEqual(Object.fromEntries(pages.sheetIn(lines.join("\n"), north, null).numbers), NUMBERS);
});

test("edited renames and adds within one contest, and renames a contest", () => {
  const rules = [
    { kind: "group", id: "governor.ash", text: "Ashe" },
    { kind: "add", id: "house.box", text: "Box" },
    { kind: "group", id: "house", text: "House 1" },
    { kind: "unit", id: "levy", text: "A precinct" },
    { kind: "title", id: "", text: "Polls" },
  ].reduce(edited, whole);
  const names = ["governor.ash", "house-2.ash", "house.box", "house", "levy"].map((row) => rowName(rules, row));
  const expected = ["Governor: Ashe", "House district 2: Ash", "House 1: Box", "House 1", rowName(whole, "levy")];
  assert.deepEqual(names, expected);
  assert.deepEqual([rules.title, partOf(rules, "levy").title], ["Polls", "Polls"]);
  assert.deepEqual([cellsOf(ofUnit(rules, "s1")).length, cellsOf(ofUnit(rules, "s2")).length], [11, 10]);
});

test("rowsOf lists the certified totals of one contest in the order of the paper", () => {
  const text = "row governor.ash 5 5/1\nrow governor.elm 9 9/1\nrow house-2.ash 7 7/1\nrow house.fir 8 8/1\n";
  const listed = (id) => pages.rowsOf(partOf(whole, id), pages.totalsIn({ text })).map(({ group }) => group);
  assert.deepEqual([listed("governor"), listed("house")], [["ash", "elm"], ["fir"]]);
});

test("statusOf calls a certification current only if a node has said so", () => {
  const totals = (leaf) => ({ certified: leaf === null ? null : { leaf }, official: "certified", whole: {} });
  const revoked = { ...totals(null), revoked_certification: 7 };
  const statuses = [totals(7), totals(9), revoked, null, totals(5), totals(null)].map((now) => pages.statusOf(7n, now));
  assert.deepEqual(statuses, ["certified", "replaced", "revoked", "unchecked", "unchecked", "unchecked"]);
});

test("openFindingsOf keeps the same finding of two contests apart", () => {
  const contests = whole.parts.map(({ contest: { id, name } }) => ({ id, name }));
  const groups = whole.groups.map(({ id, name }) => ({ group: id, name }));
  const must = (row) => ({ code: "E_must", state: "open", cells: [`${row} votes`, "ballots"] });
  const unit = { contests, result: { groups }, findings: ["governor", "house", "house-2.ash"].map(must) };
  const subjects = pages.openFindingsOf(unit).map((sentence) => sentence.split(": Two")[0]);
  assert.deepEqual(subjects, ["Governor", "House district 1", "House district 2: Ash"]);
});

/** The pages have their own words for chairs, with the same contests, bounds and numbers. */
const figuresIn = (sentence) => sentence.match(/^.* together|at least|at most|\d+/g);

test("findings with several marks and in a split contest are those of the nodes", () => {
  const cases = JSON.parse(readFileSync(new URL("../../../crates/caucus/tests/methods.json", import.meta.url), "utf8"));
  for (const { method, split, votes, findings: codes, says } of cases.sheets) {
    const line = split ? "sheet mill (board) mayor\n" : "";
    const rules = parseRules(`${cases.form}contest board Board\n${method}${cases.groups}${cases.other}${line}`);
    const numbers = [100, ...votes, 0, 100, 0];
    const found = findings(
      rules,
      pages.sheetFrom(rules, 120, [], () => numbers.shift()),
    );
    assert.deepEqual(
      found.map(({ code }) => code),
      codes,
      `${method}${votes}`,
    );
    if (says !== undefined) assert.deepEqual(figuresIn(pages.sayFinding(rules, found[0])), figuresIn(says));
  }
  for (const { sheet, votes, says } of cases.districts) {
    const rules = parseRules(`${cases.form}contest board Board\n${cases.groups}${cases.other}sheet mill ${sheet}\n`);
    const numbers = [100, votes[0], 0, 0, 0, 0, votes[1], 0];
    const found = findings(
      rules,
      pages.sheetFrom(rules, 120, [], () => numbers.shift()),
    );
    assert.deepEqual(
      found.map((finding) => figuresIn(pages.sayFinding(rules, finding))),
      says.map(figuresIn),
    );
  }
});
