// Which records a review compares, and when a decision is overtaken.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

// The texts choose their language when they are loaded.
Object.assign(globalThis, { location: new URL("http://localhost/"), document: { documentElement: {} } });
globalThis.navigator ??= { language: "en-US" };
const { recordsOf, newestRecordOf, naming, sentenceOf, needsConfirming, numberIn } = await load(
  `export { naming } from "./desk/act-effect.ts"; export * from "./desk/act-warnings/sentence.ts";
  export { recordsOf, newestRecordOf } from "./desk/review/records.tsx";
  export { numberIn } from "./desk/figures.ts";`,
);

const entry = (index, type = "submission", unit = "P-1") => ({
  type,
  leaf_index: index,
  leaf_hash: String(index).repeat(64),
  note: `unit ${unit}\nattendees ${index}\n`,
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
  const warning = { code: "calls_open", weight: "note", count: 1200, names: [], time: 0, text: "the nodes' words" };
  assert.equal(sentenceOf(warning), "Open calls: 1,200.");
  assert.equal(sentenceOf({ ...warning, code: "of_a_later_release" }), "the nodes' words");
  assert.deepEqual([warning, { ...warning, weight: "later" }].map(needsConfirming), [false, true]);
});

test("numberIn keeps a reported figure that is too large to type", () => {
  assert.equal(numberIn({ ballots: "24694" }, "ballots"), 24694);
});
