// Which records a review compares, and when a decision is overtaken.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

// The texts choose their language when they are loaded.
Object.assign(globalThis, { location: new URL("http://localhost/"), document: { documentElement: {} } });
globalThis.navigator ??= { language: "en-US" };
const { recordsOf, basedOn, isBasedOn, numberIn } = await load(
  `export * from "./desk/basis.ts"; export { recordsOf } from "./desk/review/records.tsx";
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

test("isBasedOn notices later records of the unit, and no other leaves", () => {
  const note = basedOn(unitWith(entry(1)), `precinct-tally/review/v1\nid ${"ab".repeat(16)}\n`);
  assert.match(note, /^id (ab){8}1{16}$/m);
  const survives = (...later) => isBasedOn(unitWith(entry(1), entry(2, ...later)), note);
  for (const type of ["submission", "attest", "recanvass", "void"]) assert.equal(survives(type), false, type);
  for (const type of ["publish", "dispute"]) assert.equal(survives(type), true, type);
  assert.equal(survives("submission", "P-2"), true);
});

test("numberIn keeps a reported figure that is too large to type", () => {
  assert.equal(numberIn({ ballots: "24694" }, "ballots"), 24694);
});
