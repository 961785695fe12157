// The texts and colours of the results page, tested without a browser.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { load } from "./load.mjs";

// Modules with texts read these values when they are loaded.
globalThis.navigator ??= { language: "en" };
globalThis.location ??= new URL("http://127.0.0.1/");
globalThis.document ??= { documentElement: {}, querySelector: () => null };
const SOURCES = `
  export * from "./shared/results/headline.ts"; export * from "./shared/results/ranking.ts"; export * from "./board/search.ts"; export { ageOf } from "./shared/results/documents.ts";
  export { share } from "./shared/results/numbers.ts"; export * from "./shared/words/index.ts";`;
const { headline, waitingHeadline, status, rankingOf, share, searchFor, ageOf, sentenceOf } = await load(SOURCES);
location.search = "?lang=es";
const inSpanish = await load(SOURCES);

const group = (name, more = {}) => ({
  id: name.toLowerCase(),
  name,
  colour: null,
  withdrawn: false,
  national: 0,
  ...more,
});
const progress = {
  units: 1_000,
  confirmed: 500,
  reported_once: 300,
  under_review: 20,
  unpublished: 0,
  not_reported: 180,
};
const night = (values, more = {}, part = {}) => ({
  groups: [group("Ann Ames"), group("Bo Best"), group("Write-ins")],
  official: "unofficial",
  certified: null,
  withheld: [],
  first_results: null,
  whole: {
    values: values.map((value) => [value]),
    rankings: [{ order: [1, 0, 2], leaders: 1, margin: 1 }],
    progress: { ...progress, ...part },
  },
  ...more,
});
const outlook = (leader, decided, more = {}) => ({
  unreleased: false,
  contests: [{ id: "state", leader, decided, units_open: 200, questions: { silent: 180, held: 20 }, ...more }],
});

const CASES = JSON.parse(readFileSync(new URL("../../../crates/caucus/tests/sentences.json", import.meta.url), "utf8"));
const totalsOf = ({ groups, headline, outcome }) => ({ groups, whole: { headline, outcome } });

test("headline prints the node's sentences in English", () => {
  assert.ok(CASES.length >= 15);
  for (const one of CASES) {
    assert.deepEqual(
      headline(totalsOf(one)),
      one.headline.map(({ text }) => text),
    );
  }
});

test("headline translates every sentence of the nodes, with its whole names in their order and its number", () => {
  for (const one of CASES) {
    for (const [at, { groups, number, text }] of one.headline.entries()) {
      const sentence = inSpanish.headline(totalsOf(one))[at];
      assert.notEqual(sentence, text);
      assert.doesNotMatch(sentence, /undefined/);
      const named = groups.map((id) => one.groups.find((group) => group.id === id));
      const names = named.map(({ name, withdrawn }) => (withdrawn ? `${name} \\(se retiró\\)` : name));
      assert.match(sentence, new RegExp(names.join(".+")));
      assert.equal(/\d[\d,.]*/.exec(sentence)?.[0] ?? "", number, sentence);
    }
  }
});

test("headline in Spanish has singular and plural, and keeps an unknown sentence in English", () => {
  const said = (kind, groups, number) =>
    inSpanish.headline(
      totalsOf({ groups: night([]).groups, headline: [{ kind, groups, number, text: "As sent" }] }),
    )[0];
  assert.equal(said("leads_by_votes", ["bo best", "ann ames"], "1"), "Bo Best supera a Ann Ames por 1 voto");
  assert.equal(said("being_checked", [], "2"), "Aún nadie va primero: se comprueban 2 precintos");
  assert.deepEqual([said("seats", [], "2"), said("unopposed", ["unknown"], "")], ["As sent", "As sent"]);
});

test("rankingOf follows the node, and names no leader while a precinct is being checked", () => {
  const { groups, whole } = night([1, 2, 9]);
  const names = (area) => {
    const { rows, leaders } = rankingOf(groups, area, 0);
    return [rows, leaders].map((list) => list.map(({ name }) => name).join(", "));
  };
  assert.deepEqual(names(whole), ["Bo Best, Ann Ames, Write-ins", "Bo Best"]);
  assert.deepEqual(names({ ...whole, being_checked: [{ id: "P-1" }] }), ["Bo Best, Ann Ames, Write-ins", ""]);
  assert.deepEqual(names({ values: whole.values }), ["Ann Ames, Bo Best, Write-ins", ""], "an earlier release");
});

test("waitingHeadline tells a hold from results that were never published", () => {
  const now = new Date("2028-02-07T19:00-06:00");
  assert.equal(waitingHeadline(night([]), now), "No precinct has reported yet");
  assert.match(
    waitingHeadline(night([], { first_results: "2028-02-07T20:00-06:00" }), now),
    /^First results are expected after/,
  );
  assert.match(waitingHeadline(night([], {}, { unpublished: 3 }), now), /No results are published yet$/);
  assert.equal(
    waitingHeadline(night([], { withheld: [{ scope: "all", units: 3 }] }, { unpublished: 3 }), now),
    "Results are withheld",
  );
});

test("status says what can change only of the leader that the page shows", () => {
  const totals = night([1, 2, 0]);
  assert.equal(
    status(totals, outlook("bo best", true)),
    "No precinct that is missing or under review can change this. 82% of precincts are in.",
  );
  assert.equal(status(totals, outlook("ann ames", true)), "82% of precincts are in.");
  assert.equal(status(totals, { ...outlook("bo best", true), unreleased: true }), "82% of precincts are in.");
});

test("status says why the lead can change", () => {
  const said = (more, pages = { status }) => pages.status(night([1, 2, 0]), outlook("bo best", false, more));
  assert.equal(
    said({}),
    "This can still change. 180 precincts have not reported and 20 are under review. 82% of precincts are in.",
  );
  const few = { questions: { unreleased: 1, disputed: 2, coin: 1 }, units_unbounded: 3 };
  assert.match(said(few), / 1 precinct is not published, 2 are disputed and 1 has a tie to settle\. .* unknown for 3 /);
  assert.match(said(few, inSpanish), / 1 precinto está sin publicar, 2 están impugnados y 1 tiene un empate por /);
  assert.equal(said({ questions: undefined }), "This can still change. 82% of precincts are in.", "an earlier release");
});

test("status of certified results names what was open, and that the lead can change only after a correction", () => {
  const certified = { time: Date.UTC(2020, 1, 9, 18) / 1000 };
  const expected =
    /^Certified on February 9, 2020 \(\d+:\d\d.+\)\. 180 precincts have not reported\. 20 precincts are included while under review\.$/;
  assert.match(status(night([1, 2, 0], { certified, official: "certified" }), outlook("bo best", false)), expected);
  const corrected = night([1, 2, 0], { certified, official: "corrected" });
  assert.match(status(corrected, null), /corrected after their certification on February 9, 2020 \(.+\)\.$/);
  assert.match(status(corrected, outlook("bo best", false)), /^This can still change\./);
  assert.doesNotMatch(status(night([1, 2, 0], { certified, official: "withheld" }), null), /Certified/);
});

test("a share has one decimal, and is 100% of all alone", () => {
  assert.deepEqual(
    [share(0, 3), share(1, 10_000), share(2, 3), share(9_999, 10_000), share(3, 3)],
    ["0%", "0.1%", "66.7%", "99.9%", "100%"],
  );
});

test("searchFor ignores accents and spoken words, and puts the very number first", () => {
  const found = (typed) => searchFor(typed, ["Polk 41", "Polk 04", "Peñasco 1", "County Line"], (name) => name);
  assert.deepEqual(
    [found("polk county 4"), found("penasco"), found("county")],
    [["Polk 04", "Polk 41"], ["Peñasco 1"], ["County Line"]],
  );
});

test("ageOf counts the time in a cache, whether it renews the date or sends an age", () => {
  const made = { "tally-as-of": "1000", "tally-leader-heard-ms-ago": "200" };
  assert.equal(ageOf(new Headers({ ...made, date: new Date(1_090_000).toUTCString() })), 90_000);
  assert.equal(ageOf(new Headers({ ...made, date: new Date(1_000_000).toUTCString(), age: "90" })), 90_200);
  assert.equal(ageOf(new Headers()), 0);
});

/**
 * How people see light: most people, and the three kinds of colour blindness after Machado, Oliveira and Fernandes
 * (2009).
 */
const EYES = {
  most: [
    [1, 0, 0],
    [0, 1, 0],
    [0, 0, 1],
  ],
  protanopia: [
    [0.152286, 1.052583, -0.204868],
    [0.114503, 0.786281, 0.099216],
    [-0.003882, -0.048116, 1.051998],
  ],
  deuteranopia: [
    [0.367322, 0.860646, -0.227968],
    [0.280085, 0.672501, 0.047413],
    [-0.01182, 0.04294, 0.968881],
  ],
  tritanopia: [
    [1.255528, -0.076749, -0.178779],
    [-0.078411, 0.930809, 0.147602],
    [0.004733, 0.691367, 0.3039],
  ],
};
const times = (matrix, [x, y, z]) => matrix.map(([a, b, c]) => a * x + b * y + c * z);
const light = (colour) =>
  [1, 3, 5]
    .map((at) => parseInt(colour.slice(at, at + 2), 16) / 255)
    .map((part) => (part <= 0.04045 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4));
/** Converts a colour to Oklab, in which equal distances look equally different. */
function seen(colour, eye) {
  const part = times(EYES[eye], light(colour)).map((one) => Math.min(1, Math.max(0, one)));
  const cones = times(
    [
      [0.4122214708, 0.5363325363, 0.0514459929],
      [0.2119034982, 0.6806995451, 0.1073969566],
      [0.0883024619, 0.2817188376, 0.6299787005],
    ],
    part,
  );
  return times(
    [
      [0.2104542553, 0.793617785, -0.0040720468],
      [1.9779984951, -2.428592205, 0.4505937099],
      [0.0259040371, 0.7827717662, -0.808675766],
    ],
    cones.map(Math.cbrt),
  );
}
const brightness = (colour) => times([[0.2126, 0.7152, 0.0722]], light(colour))[0];

test("the colours are told apart by every reader, by day and by night", () => {
  const style = readFileSync(new URL("../src/shared/tokens.css", import.meta.url), "utf8");
  const [day, night] = style.split("prefers-color-scheme: dark");
  for (const [name, rules] of Object.entries({ day, night })) {
    const colourOf = (variable) => new RegExp(`--${variable}: (#[0-9a-f]{6})`).exec(rules)[1];
    const colours = ["g0", "g1", "g2", "g3", "g4", "g5", "g6", "g7", "others"].map(colourOf);
    const paper = colourOf("paper");
    for (const [at, one] of colours.entries()) {
      const [dark, bright] = [brightness(one), brightness(paper)].sort((a, b) => a - b);
      assert.ok((bright + 0.05) / (dark + 0.05) >= 3, `${name}: ${one} has too little contrast`);
      for (const other of colours.slice(0, at)) {
        for (const eye of Object.keys(EYES)) {
          const apart = Math.hypot(...seen(one, eye).map((part, axis) => part - seen(other, eye)[axis]));
          assert.ok(apart > 0.07, `${name}, ${eye}: ${one} and ${other} are ${apart.toFixed(3)} apart`);
        }
      }
    }
  }
});

test("people left only where fewer were counted at the end", () => {
  assert.match(sentenceOf("W_totals_differ", ["final"]), /left/);
  assert.doesNotMatch(sentenceOf("W_totals_differ", ["first", "final"]), /left/);
});

test("every finding has a sentence in both languages", () => {
  const file = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
  const codes = [...file("../../../crates/caucus/src/finding/codes.rs").matchAll(/"([EWI]_\w+)"/g)].map(
    ([, code]) => code,
  );
  assert.ok(codes.length >= 50);
  const [english, spanish] = file("../src/shared/words/findings.ts").split("const es");
  for (const words of [english, spanish])
    assert.deepEqual(
      codes.filter((code) => !words.includes(` ${code}: "`)),
      [],
    );
});

test("Spanish pages have one word for a report", () => {
  const pages = new URL("../src/", import.meta.url);
  const spanish = readdirSync(pages, { recursive: true }).filter((name) => /(^|[/-])es\.ts$/.test(name));
  assert.ok(spanish.length >= 5);
  for (const name of spanish)
    assert.doesNotMatch(readFileSync(new URL(name, pages), "utf8"), /\binformes?\b/i, `${name}: the word is "reporte"`);
});
