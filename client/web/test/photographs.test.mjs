// The reader of sheets, on simulated photographs of what `tally election sheets` prints. It needs no browser.
// `TALLY_NIGHTLY=1` takes 200 careless photographs instead of 4. `TALLY_PHOTOGRAPHS_SEED` chooses others.
// The sample does not follow the seed of the run, because one photograph in twenty may fail.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { after, test } from "node:test";
import { CAREFUL, careless, photograph, printed, seeded, stacked } from "./camera.mjs";
import { load } from "./load.mjs";
import { NewElection } from "./new-election.mjs";

const modules = ["sheet/read", "sheet/code", "sheet/layout", "sheet/homography", "caucus/rules"];
const { readPhotograph, parseSheetCode, boxesOf, project, parseRules, cellsOf } = await load(
  modules.map((name) => `export * from "./shared/${name}.ts";`).join(""),
);

const COUNT = process.env.TALLY_NIGHTLY ? 200 : 4;
const SEED = Number(process.env.TALLY_PHOTOGRAPHS_SEED ?? 2028);

/** The centre of the upper left mark on Letter paper, in points. */
const ORIGIN = { x: 46, y: 38 };
/** A quarter of a row's height, in points. */
const MOST_ERROR = 5;

const election = new NewElection();
after(() => election.remove());

/** Prints the sheets of a new election. The names of its candidates and figures are their ids in capitals. */
function print(name, candidates, units) {
  const named = (kind, ids) => ids.map((id) => `${kind} ${id} ${id.toUpperCase()}\n`).join("");
  const groups = Array.from({ length: candidates }, (_, at) => `c${10 + at}`);
  const form = named("room", ["issued", "spoiled", "unused"]) + named("column", ["early", "mail", "late"]);
  const rules = `precinct-tally/rules/v1\ntitle Straw poll\n${form}result early + mail + late\n${named("group", groups)}`;
  const roster = units.map((unit, at) => `unit ${unit} precinct adair - Ward ${1000 + at}\n`).join("");
  writeFileSync(election.path("rules.txt"), rules);
  writeFileSync(election.path("roster.txt"), `precinct-tally/roster/v1\ncounty adair - - - Adair\n${roster}`);
  election.tally(`election new --development ${name} --rules rules.txt --roster roster.txt`);
  election.tally(`election sheets --bundle ${name}/bundle --paper letter --out ${name}.pdf`);
  return { pdf: election.path(`${name}.pdf`), rules: parseRules(rules) };
}

// A long id needs a finer code.
const units = Array.from({ length: COUNT }, (_, at) => `P-${1000 + at}${at % 3 ? "" : "-north-of-the-river"}`);
const { pdf, rules } = print("short", 12, units);
const page = printed(pdf);
const careful = (changes, paper = page) => photograph(paper, { ...CAREFUL, side: 800, ...changes });

/** The largest distance between a cell and the place at which the reader expects it, in points. */
function errorOf({ code, projection }, { pointAt }) {
  const errors = cellsOf(rules).map((figure) => {
    const { cell } = boxesOf(code, rules, figure);
    const pixel = project(projection, cell.x, cell.y);
    const { x, y } = pointAt(pixel.x, pixel.y);
    return Math.max(Math.abs(x - ORIGIN.x - cell.x), Math.abs(y - ORIGIN.y - cell.y));
  });
  return Math.max(...errors);
}

test("readPhotograph straightens 95 % of careless photographs and misreads none", () => {
  const random = seeded(SEED);
  const figures = { photographs: COUNT, upright: 0, straightened: 0, most_error_points: 0 };
  for (const [at, unit] of units.entries()) {
    const shot = careless(random, at % 4);
    const picture = photograph(printed(pdf, at + 1), shot, random);
    const { sheets } = readPhotograph(picture);
    if (sheets.length === 0) continue;
    const seen = sheets.map(({ code, turns }) => [code.unit, (turns + shot.turns) % 4]);
    assert.deepEqual(seen, [[unit, 0]], JSON.stringify(shot));
    figures.upright += 1;
    if (sheets[0].projection === null) continue;
    figures.straightened += 1;
    figures.most_error_points = Math.max(figures.most_error_points, errorOf(sheets[0], picture));
  }
  console.log(`figures ${JSON.stringify(figures)}`);
  assert.ok(figures.straightened >= 0.95 * COUNT);
  assert.ok(figures.most_error_points < MOST_ERROR);
});

test("readPhotograph names what is wrong with a photograph", () => {
  const upright = { turns: 0, isStraight: true };
  const cases = [
    ["careful", {}, [], [upright]],
    ["dark", { light: 45 }, ["dark"], [upright]],
    ["dark on a lighter table", { light: 35, table: 3 }, ["dark"], [upright]],
    ["black on a lighter table", { light: 5, table: 20, ink: 1 }, ["dark"], []],
    ["black", { light: 0 }, ["dark"], []],
    ["sideways without its foot", { turns: 1, right: -0.25 }, ["cut off"], [{ turns: 3, isStraight: false }]],
    ["without its head", { down: -0.3 }, ["cut off"], []],
    ["out of focus", { blur: 3 }, ["blurred"], []],
    ["blank paper", { ink: 1 }, [], []],
  ];
  for (const [name, changes, ...expected] of cases) {
    const { flaws, sheets } = readPhotograph(careful(changes));
    const seen = sheets.map(({ turns, projection }) => ({ turns, isStraight: projection !== null }));
    assert.deepEqual([flaws, seen], expected, name);
  }
  assert.deepEqual(readPhotograph({ width: 1, height: 1, data: new Uint8ClampedArray(1) }).sheets, []);
});

test("readPhotograph finds a second sheet, and room for other paper", () => {
  const one = careful({ turns: 1 });
  const { sheets } = readPhotograph(stacked(one, careful({ turns: 3 }, printed(pdf, 2))));
  assert.deepEqual(sheets.map(({ code }) => code.unit).sort(), units.slice(0, 2));
  assert.equal(readPhotograph(one).hasRoomBeside, false);
  assert.equal(readPhotograph(stacked(one, careful({ turns: 1, ink: 1 }))).hasRoomBeside, true);
});

/** The words of a page, with their centres in the sheet's coordinates. */
function wordsOn(file, number) {
  const html = execFileSync("pdftotext", ["-bbox", "-f", number, "-l", number, file, "-"], { encoding: "utf8" });
  return [...html.matchAll(/xMin="(.+)" yMin="(.+)" xMax="(.+)" yMax="(.+)">(.+)</g)].map((match) => {
    const [left, top, right, bottom] = match.slice(1).map(Number);
    return { text: match[5], x: (left + right) / 2 - ORIGIN.x, y: (top + bottom) / 2 - ORIGIN.y };
  });
}

test("boxesOf puts each figure of a long form on one page, beside its name and below its column's", () => {
  const long = print("long", 40, ["P-1"]);
  const codeOn = (number) => readPhotograph(printed(long.pdf, number)).sheets[0].code;
  const pages = Array.from({ length: codeOn(1).pages }, (_, at) => [codeOn(at + 1), wordsOn(long.pdf, at + 1)]);
  assert.ok(pages.length > 1);
  for (const figure of cellsOf(long.rules)) {
    const [[code, words], ...others] = pages.filter(([one]) => boxesOf(one, long.rules, figure) !== null);
    assert.deepEqual(others, []);
    const { row, cell } = boxesOf(code, long.rules, figure);
    const isIn = (id, { x, y, width, height }) =>
      words.some(
        (word) =>
          word.text === id.toUpperCase() && word.x > x && word.x < x + width && word.y > y && word.y < y + height,
      );
    assert.ok(isIn(figure.group ?? figure.column, row), JSON.stringify(figure));
    assert.ok(figure.group === null || isIn(figure.column, { ...cell, y: 0, height: cell.y }), JSON.stringify(figure));
  }
});

test("boxesOf keeps the printed rows after one candidate is added, and marks none after two", () => {
  const [{ code }] = readPhotograph(page).sheets;
  const boxes = (group, ...added) =>
    boxesOf(code, { ...rules, groups: [...added.map((id) => ({ id })), ...rules.groups] }, { column: "mail", group });
  assert.deepEqual(boxes("c15", "abel").cell, boxes("c15").cell);
  assert.equal(boxes("abel", "abel"), null);
  assert.equal(boxes("c15", "abel", "best"), null);
});

test("boxesOf finds each figure of a sheet with contests, and none on a spare with other contests", () => {
  const named = (kind, ids) => ids.map((id) => `${kind} ${id} ${id.toUpperCase()}\n`).join("");
  const contest = (id, size) =>
    named("contest", [id]) +
    named(
      "group",
      Array.from({ length: size }, (_, at) => `${id}${10 + at}`),
    );
  const form = `${named("each", ["blank", "void"])}${named("column", ["early", "late"])}result late\nmust early <= late\n`;
  const rulesWith = (contests) => `precinct-tally/rules/v1\ntitle Primary\n${form}${contest("z", 3)}${contests}`;
  const [a, b] = [contest("a", 25), contest("b", 25)];
  writeFileSync(election.path("rules.txt"), `${rulesWith(a + b)}sheet a z a\nsheet b z b\n`);
  writeFileSync(
    election.path("roster.txt"),
    "precinct-tally/roster/v1\ncounty c - - - Adair\nunit P-1 precinct c/a - Ward\nunit P-2 precinct c/b - Town\n",
  );
  election.tally("election new --development contests --rules rules.txt --roster roster.txt");
  election.tally("election sheets --bundle contests/bundle --paper letter --blank 1 --out contests.pdf");
  const [file, own] = [election.path("contests.pdf"), parseRules(rulesWith(a))];
  const codeOn = (number) => readPhotograph(printed(file, number)).sheets[0].code;
  const pages = Array.from({ length: codeOn(1).pages }, (_, at) => [codeOn(at + 1), wordsOn(file, at + 1)]);
  const added = parseRules(rulesWith(a).replace("group z10", "group z09 Z09\ngroup z10"));
  for (const figure of cellsOf(own)) {
    const [[code, words], ...others] = pages.filter(([one]) => boxesOf(one, own, figure) !== null);
    assert.deepEqual(others, []);
    const { cell } = boxesOf(code, own, figure);
    const name = (figure.group.split(".")[1] ?? figure.column).toUpperCase();
    assert.ok(
      words.some(({ text, y }) => text === name && y > cell.y && y < cell.y + cell.height),
      name,
    );
    assert.equal(cell.x, figure.column === "early" ? 320 : 420);
    assert.deepEqual(boxesOf(code, added, figure).cell, cell);
    assert.equal(boxesOf(code, parseRules(rulesWith(b)), figure), null);
  }
});

test("parseSheetCode reads a spare and a scanner's line, and refuses other texts", () => {
  const spare = "TALLY1 G2HPYXPC 010114207001419621100";
  assert.equal(parseSheetCode(spare).unit, null);
  assert.equal(parseSheetCode(`${spare} P-1\r\n`).unit, "P-1");
  for (const text of ["", spare.slice(0, -1), spare.replace("1", "2"), `${spare} a/b`, `${spare} P-1 P-2`]) {
    assert.equal(parseSheetCode(text), null, text);
  }
});
