// Which records a review compares, and when a decision is overtaken.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

// The texts choose their language when they are loaded.
Object.assign(globalThis, { location: new URL("http://localhost/"), document: { documentElement: {} } });
globalThis.navigator ??= { language: "en-US" };
const { recordsOf, newestRecordOf, naming, sentenceOf, needsConfirming, numberIn, ...desk } = await load(
  `export { naming } from "./desk/act-effect.ts"; export * from "./desk/act-warnings/sentence.ts";
  export { recordsOf, newestRecordOf } from "./desk/review/records.ts";
  export { numberIn, sheetOf } from "./desk/figures.ts"; export { parseRules } from "./shared/caucus/rules.ts";
  export { causesOf } from "./desk/review/causes.ts"; export { totalsOf } from "./desk/totals.tsx";
  export { twinsIn } from "./desk/review/twins.ts"; export { sortComments } from "./desk/review/comments.tsx";
  export { standingsAfter } from "./desk/review/standings.ts";
  export { filtered, filterIn } from "./desk/sheets/filter.ts";`,
);

const entry = (index, type = "submission", unit = "P-1") => ({
  type,
  leaf_index: index,
  leaf_hash: String(index).repeat(64),
  note: `unit ${unit}\nattendees ${index}\n`,
  signers: [`night/${unit}/${index === 4 ? "b" : "a"}`],
});
const unitWith = (...trail) => ({ trail, result: { unit: "P-1" } });

test("recordsOf leaves out reports that no review can take", () => {
  const standings = ["voided", "superseded", "stray", "differs", "attestation, differs"];
  const beside = standings.map((standing, index) => ({ ...entry(index), standing }));
  const records = recordsOf({ ...unitWith(...beside, entry(5)), beside, figures_leaf: 5 });
  assert.deepEqual(
    records.map(({ figures }) => figures.attendees),
    ["3", "4", "5"],
  );
  assert.deepEqual(
    records.map(({ isOfSpare }) => isOfSpare),
    [false, true, false],
  );
});

test("recordsOf marks the records that reviewers have passed over", () => {
  const beside = [1, 4].map((index) => ({ ...entry(index), standing: "differs" }));
  const declined = (decision) => {
    const review = { ...entry(3, "review"), note: `unit P-1\n${decision}\n` };
    const records = recordsOf({ ...unitWith(entry(0), beside[0], review, beside[1]), beside, figures_leaf: 0 });
    return records.map(({ isDeclined }) => isDeclined);
  };
  for (const decision of ["decision accept\nfinding E_rival_differs", "decision take"])
    assert.deepEqual(declined(decision), [false, true, false]);
  for (const decision of ["decision hold", "decision accept\nfinding E_allocation"])
    assert.deepEqual(declined(decision), [false, false, false]);
});

test("newestRecordOf notices later records of the unit, and no other leaves", () => {
  const survives = (...later) => newestRecordOf(unitWith(entry(1), entry(2, ...later))) === entry(1).leaf_hash;
  for (const type of ["submission", "attest", "recanvass", "void"]) assert.equal(survives(type), false, type);
  for (const type of ["publish", "dispute"]) assert.equal(survives(type), true, type);
  assert.equal(survives("submission", "P-2"), true);
});

test("naming replaces the first half of the id", () => {
  const text = `precinct-tally/review/v1\nid ${"ab".repeat(16)}\n`;
  assert.match(naming("1".repeat(64), text), /^id 1{16}(ab){8}$/m);
  assert.equal(naming("", text), text);
});

test("sentenceOf shows the nodes' text for an unknown code, and an unknown weight is confirmed", () => {
  const warning = {
    code: "photographs_open",
    weight: "note",
    count: 1200,
    names: [],
    time: 0,
    text: "the nodes' words",
  };
  assert.equal(sentenceOf(warning), "1,200 photographs wait for a first or second reader.");
  const lead = { ...warning, code: "changes_leader", names: ["Renew the library levy?: No"] };
  assert.equal(sentenceOf(lead), "This changes the outcome. New: “Renew the library levy? No”.");
  assert.equal(sentenceOf({ ...warning, code: "of_a_later_release" }), "the nodes' words");
  assert.deepEqual([warning, { ...warning, weight: "later" }].map(needsConfirming), [false, true]);
});

test("numberIn keeps a reported figure that is too large to type", () => {
  assert.equal(numberIn({ ballots: "24694" }, "ballots"), 24694);
});

const CONTESTS = desk.parseRules(`room ballots Ballots cast
each blank Blank
column votes Votes
result votes
must votes + blank = ballots
contest mayor Mayor
group ash Ash
contest levy Renew the levy?
group yes Yes`);

function causesWith(ballots, yes) {
  const cells = {
    "cell ballots -": ballots,
    "cell votes mayor.ash": "400",
    "cell votes levy.yes": yes,
    "cell blank levy": "10",
  };
  const causes = desk.causesOf(CONTESTS, desk.sheetOf(CONTESTS, cells, { voters: 900 }));
  assert.equal(causes.length, 1);
  return { ...causes[0], marked: [...new Set(causes[0].marked)] };
}

test("causesOf marks the total of the one contest that does not add up, and gives its numbers once", () => {
  const { sentence, marked, codes } = causesWith("400", "2280");
  assert.deepEqual([marked, codes], [["total levy votes"], ["E_must", "E_above_roster"]]);
  assert.match(sentence, /^Renew the levy\? .*2,290.*400/);
});

test("causesOf marks the shared figure if all contests agree with each other", () => {
  assert.deepEqual(causesWith("40", "390").marked, ["cell ballots -"]);
});

test("causesOf gives one cause for a mistyped alignment", () => {
  const rules = desk.parseRules("viability 2 15/100\ngroup ash Ash\ngroup elm Elm");
  const rows = {
    "votes 1 ash": "60",
    "votes 2 ash": "60",
    "delegates ash": "3",
    "votes 1 elm": "40",
    "delegates elm": "2",
  };
  const sheet = desk.sheetOf(rules, { attendees: "100", ...rows, "votes 2 elm": "400" }, { delegates: 5 });
  assert.deepEqual(
    desk.causesOf(rules, sheet).map(({ sentence }) => /\((.*)\)/.exec(sentence)[1]),
    ["Final: 460 in all; People present: 100"],
  );
});

test("totalsOf adds columns whose sum alone is known", () => {
  const rules = desk.parseRules(
    "room all All\ncolumn early Early\ncolumn late Late\nmust early + late = all\ngroup ash Ash",
  );
  const sheet = desk.sheetOf(rules, { "cell all -": "9", "cell early ash": "4", "cell late ash": "5" }, {});
  assert.deepEqual(desk.totalsOf(rules, sheet), [{ columns: ["early", "late"], singles: [], sum: 9, expected: 9 }]);
});

test("twinsIn reads the other precincts from the nodes' finding", () => {
  const findings = [
    { code: "E_duplicate_row", state: "settled", units: ["P-3"] },
    { code: "E_duplicate_row", state: "open", units: ["P-2", "as"] },
  ];
  assert.deepEqual(desk.twinsIn({ findings }), ["P-2", "as"]);
});

test("sortComments folds what a decision has dealt with, and keeps a request that was put off", () => {
  const decided = (decision, time) => ({ type: "review", note: `decision ${decision}\n`, claimed_time: time });
  const [old, request] = [{ at: 5_000 }, { at: 15_000 }];
  const sorted = desk.sortComments([old, request], unitWith(decided("accept", 10), decided("hold", 20)), 30_000);
  assert.deepEqual(sorted, { earlier: [old], recent: [request], requests: [request] });
});

test("filtered takes a number after a name as the precinct's own", () => {
  const rows = [1, 2, 12].map((number) => ({ name: `Ashbrook ${number}`, unit: `c01-${number}`, county: "Ashbrook" }));
  assert.deepEqual(desk.filtered(rows, desk.filterIn("?search=Ashbrook 1"), 0), [rows[0]]);
});

test("a decision names its own precinct's standing, and each other precinct that enters or leaves review", () => {
  const unit = (id, before, after) => ({ unit: id, name: id, standing_before: before, standing_after: after });
  const units = [unit("A", "verified", "held"), unit("B", "held", "received"), unit("C", "held", "held")];
  assert.deepEqual(desk.standingsAfter([...units, unit("D", "held", "verified")], "D", true), [
    "The precinct is no longer under review afterwards.",
    "It is then listed as “Confirmed”.",
    "Also under review afterwards, because the counts are then the same: A.",
    "No longer under review afterwards, because the counts then differ: B.",
  ]);
});

test("a record equals the report if the nodes say so, unless its game of chance differs", () => {
  const report = { ...entry(0), note: "tie award ash,elm ash coin\n" };
  const isEqual = (standing, note = "") => {
    const other = { ...entry(1), standing, note };
    return recordsOf({ ...unitWith(report, other), beside: [other], figures_leaf: 0 })[1].isEqual;
  };
  assert.deepEqual([isEqual("attestation, agrees"), isEqual("agrees", report.note)], [true, true]);
  assert.deepEqual([isEqual("differs"), isEqual("agrees", "tie award ash,elm elm coin\n")], [false, false]);
});
