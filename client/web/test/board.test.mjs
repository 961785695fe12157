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
  export { share, delegateCount } from "./shared/results/numbers.ts"; export * from "./shared/words/index.ts";
  export * from "./board/looks.ts"; export * from "./board/precinct-state.ts"; export { precinctsShown } from "./shared/results/progress.tsx";`;
const inEnglish = await load(SOURCES);
const { headline, waitingHeadline, status, rankingOf, share, searchFor, ageOf, sentenceOf } = inEnglish;
const { lookOf, TEXTURES, stateInWords, precinctsShown } = inEnglish;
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
/** The totals with a node's sentence on what can change. */
const withOutlook = (totals, kind, text, further = []) => ({
  ...totals,
  whole: { ...totals.whole, announcement: { sentences: [], outlook: { kind, text, groups: [], number: "", further } } },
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
      const names = named.map(({ name, withdrawn }) =>
        withdrawn ? `${name} \\(se retiró\\)` : name === "Yes" ? "Sí" : name,
      );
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

test("rankingOf and setsOf translate the labels that Tally wrote", () => {
  const { groups, whole } = night([1, 2, 9]);
  assert.equal(inSpanish.rankingOf(groups, whole, 0).rows[2].name, "Candidatos no registrados");
  assert.equal(inSpanish.setsOf({ sets: [{ id: "result", name: "Votes", decimals: 0 }] })[0].name, "Votos");
});

test("lookOf gives no candidate a county in which write-ins are ahead", () => {
  const { groups, whole } = night([1, 2, 9]);
  const look = (area) => lookOf(area, rankingOf(groups, area, 0));
  assert.deepEqual(look(whole), { fill: "others", shade: 1 });
  assert.deepEqual(look({ ...whole, headline: [{ kind: "write_ins_ahead" }] }), { fill: "written" });
  assert.deepEqual(look({ ...whole, rankings: [{ order: [0, 1, 2], leaders: 2, margin: 0 }] }), { fill: "tie" });
});

test("precinctsShown has a verb, and does not deny reports that are not published", () => {
  assert.deepEqual(
    [precinctsShown(0, 106, false), precinctsShown(1, 8, false), precinctsShown(0, 8, true)],
    ["0 of 106 precincts are in", "1 of 8 precincts is in", "0 of 8 precincts are published"],
  );
});

test("stateInWords does not call the reviewers' figures reported once", () => {
  const notes = [
    { leaf: 1, kind: "submission" },
    { leaf: 2, kind: "recanvass" },
  ];
  const said = (state, leaf) =>
    stateInWords(state, { marks: ["corrected", "recanvassed", "late"], notes, figures_leaf: leaf }).terms.join(" · ");
  assert.equal(said("received", 2), "Figures entered by two reviewers · late");
  assert.match(said("received", 1), /^Reported once · corrected/);
  assert.match(said("held", 2), /^Under review · corrected/);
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

test("status says what can change before how much is in", () => {
  const text = "The 180 missing precincts and 1 precinct under review can change this";
  const totals = withOutlook(night([1, 2, 0]), "can_change", text, ["180", "0", "1", "0", "0"]);
  assert.equal(status(totals), `${text}. 82% of precincts are in.`);
  assert.match(inSpanish.status(totals), /^Esto .* por 180 precintos que faltan y 1 precinto en revisión\./);
  assert.equal(status(night([1, 2, 0])), "82% of precincts are in.", "an earlier release");
});

test("status of several contests counts those that can change, and those about which it knows nothing", () => {
  const contests = [{ announcement: { can_change: true } }, { announcement: { can_change: false } }, {}];
  assert.match(status(night([], { contests })), /^The outcome of 2 of 3 contests can still change\./);
  assert.equal(status(night([], { contests: [contests[1]] })), "82% of precincts are in.");
});

test("status of certified results names what was open, and whether that could change the outcome", () => {
  const certified = { time: Date.UTC(2020, 1, 9, 18) / 1000 };
  const expected =
    /^Certified as of February 9, 2020 \(\d+:\d\d.+\)\. 180 precincts have not reported\. 20 precincts are included while under review\.$/;
  const totals = night([1, 2, 0], { certified, official: "certified" });
  assert.match(status(totals), expected);
  assert.match(status(withOutlook(totals, "could_still_change", "They could")), /^They could\. Certified as of/);
  const corrected = night([1, 2, 0], { certified, official: "corrected" });
  assert.match(status(corrected), /corrected after their certification on February 9, 2020 \(.+\)\.$/);
  assert.doesNotMatch(status(night([1, 2, 0], { certified, official: "withheld" })), /Certified/);
});

test("every kind of sentence in an announcement has Spanish words", () => {
  const files = ["announcement", "national_words", "delegate_table"].map((it) => `../../../crates/caucus/src/${it}.rs`);
  const source = files.map((file) => readFileSync(new URL(file, import.meta.url), "utf8")).join();
  const otherWords = ["and", "or", "is", "are", "was", "were", "can", "vote", "votes", "precinct", "delegate"];
  const kinds = [...source.matchAll(/"([a-z_]+)"/g)].map(([, word]) => word).filter((it) => !otherWords.includes(it));
  assert.ok(kinds.length >= 30, `${kinds.length} kinds`);
  for (const kind of kinds) {
    const sentences = [
      { kind, text: "English", groups: ["ann ames", "bo best"], number: "2", further: ["1", "2", "3"] },
    ];
    const totals = night([1, 2, 0]);
    const [said] = inSpanish.headline(totals, { ...totals.whole, announcement: { sentences } });
    assert.doesNotMatch(said, /English|undefined/, kind);
  }
});

test("Spanish tells the new first place from the certified one, and the delegates that stand from the others", () => {
  const said = (kind, number, more) =>
    inSpanish.headline(totalsOf({ groups: night([]).groups, headline: [{ kind, groups: [], number, ...more }] }))[0];
  assert.equal(
    said("puts_first", "1", { groups: ["bo best", "ann ames"] }),
    "Pone en primer lugar a Bo Best, y no a Ann Ames",
  );
  assert.equal(
    said("national_in_doubt", "2", { further: ["75"] }),
    "Hay 75 delegados en firme, y se comprueban 2 delegados",
  );
  assert.equal(said("national_in_doubt", "1", { further: ["0"] }), "Se comprueba 1 delegado");
});

test("delegateCount prints no 0 for a number that can rise", () => {
  const texts = [false, true].flatMap((canRise) => [0, 2].map((it) => inEnglish.delegateCount(it, canRise)));
  assert.deepEqual(texts, ["0", "2", "?", "2+"]);
});

test("lookOfSupport colours a county by its side of the threshold, whichever answer is ahead", () => {
  const look = (reaches, points) => inEnglish.lookOfSupport({ reaches, points }, ["against", "for"]);
  assert.deepEqual(
    [look(false, 4), look(true, 5), look(true, 10)],
    [
      { fill: "against", shade: 0 },
      { fill: "for", shade: 1 },
      { fill: "for", shade: 2 },
    ],
  );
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

/** The colour that results if `colour` is drawn on `paper` with this opacity. */
function blended(colour, paper, opacity) {
  const part = (one, at) => parseInt(one.slice(at, at + 2), 16);
  const parts = [1, 3, 5].map((at) => Math.round(opacity * part(colour, at) + (1 - opacity) * part(paper, at)));
  return `#${parts.map((one) => one.toString(16).padStart(2, "0")).join("")}`;
}

/** The distance of two colours for the eye that sees them most alike. People notice about 0.02. */
const distance = (one, other) =>
  Math.min(
    ...Object.keys(EYES).map((eye) => Math.hypot(...seen(one, eye).map((part, axis) => part - seen(other, eye)[axis]))),
  );

const pairsOf = (list) => list.flatMap((one, at) => list.slice(0, at).map((other) => [one, other]));

const STYLE = readFileSync(new URL("../src/shared/tokens.css", import.meta.url), "utf8");
const LEADERS = ["g0", "g1", "g2", "g3", "g4", "g5", "g6", "g7", "others"];
const [DAY, NIGHT] = STYLE.split("prefers-color-scheme: dark");

for (const [name, rules] of Object.entries({ day: DAY, night: NIGHT })) {
  const colourOf = (variable) => new RegExp(`--${variable}: (#[0-9a-f]{6})`).exec(rules)[1];
  const paper = colourOf("paper");

  /** Each pair has two `[name, colour]`. */
  function assertApart(t, pairs, least) {
    const measured = pairs.map(([[one, a], [other, b]]) => ({ names: `${one} and ${other}`, apart: distance(a, b) }));
    const [{ names, apart }] = measured.sort((one, other) => one.apart - other.apart);
    const said = `${names} are ${apart.toFixed(3)} apart`;
    t.diagnostic(said);
    assert.ok(apart > least, said);
  }

  test(`every reader tells each pair of leaders' colours apart, by ${name}`, (t) => {
    for (const one of LEADERS) {
      const [dark, bright] = [brightness(colourOf(one)), brightness(paper)].sort((a, b) => a - b);
      assert.ok((bright + 0.05) / (dark + 0.05) >= 3, `${one} has too little contrast`);
    }
    assertApart(t, pairsOf(LEADERS.map((one) => [one, colourOf(one)])), 0.09);
  });

  test(`every reader tells each pair of the map's fills apart by texture or colour, by ${name}`, (t) => {
    const opacities = [0, 1].map((shade) => Number(new RegExp(`--shade${shade}: ([.\\d]+)`).exec(STYLE)[1]));
    const shades = LEADERS.flatMap((one) =>
      [...opacities, 1].map((opacity) => [one, blended(colourOf(one), paper, opacity)]),
    );
    const fills = [...shades, ["tie", paper], ["written", paper], ["uncalled", paper], ["nobody", colourOf("line")]];
    // A county without a leader has a dashed border, which one without results lacks.
    const isDashed = ([[one], [other]]) => one === "nobody" && other === "uncalled";
    const alike = pairsOf(fills).filter(([[one], [other]]) => one !== other && TEXTURES[one] === TEXTURES[other]);
    // A leader's texture has the colour of the paper, and that of a tie is grey on paper.
    const textures = [...shades, ["stripes", colourOf("soft")]].map((fill) => [fill, ["paper", paper]]);
    assertApart(t, [...alike.filter((pair) => !isDashed(pair)), ...textures], 0.08);
    assert.ok(TEXTURES.tie !== undefined && LEADERS.every((one) => TEXTURES[one] !== TEXTURES.tie));
  });
}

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
