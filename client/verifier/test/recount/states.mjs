// Recounts the states of the ledger's search, which `crates/ledger/tests/search/recount.rs` writes to standard input.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { nativeEd25519Verify } from "../../bin/equation.mjs";
import { base64, leafHash, openBundle, sha256, useEquation, utf8 } from "../../dist/index.js";
import { compare } from "../../dist/recount/index.js";
import { readPublished } from "../../dist/recount/published.js";
import { Records } from "../../dist/recount/records.js";

const unitOf = (file, id) => file.units.find(({ unit }) => unit === id);

/** Files that differ from the true one in one figure, record, status or outcome. */
function* forgeries(honest, earlier) {
  const changed = (change) => {
    const file = structuredClone(honest);
    change(file);
    return file;
  };
  for (const status of ["unofficial", "certified", "corrected", "Certified"]) {
    if (status !== honest.result_status) yield { ...honest, result_status: status };
  }
  const { outcome } = honest;
  if (outcome !== undefined) {
    const { group, name } = honest.groups.find((one) => !outcome.elected.includes(one.group));
    yield { ...honest, outcome: { ...outcome, elected: [group], elected_names: [name] } };
    yield { ...honest, outcome: { ...outcome, is_final: !outcome.is_final } };
  }
  const own = unitOf(honest, "A");
  if (own.figures) yield changed((file) => (unitOf(file, "A").figures.groups[0].votes += 1));
  for (const standing of ["received", "verified", "held"]) {
    if (standing !== own.standing) yield changed((file) => Object.assign(unitOf(file, "A"), { standing }));
  }
  // The precincts and sums of an earlier state agree with each other.
  const counted = (file) => JSON.stringify(file.units.map(({ head, standing }) => [head, standing]));
  const other = earlier.findLast((file) => counted(file) !== counted(honest));
  if (other !== undefined) yield { ...honest, units: other.units, areas: other.areas };
}

assert.ok(useEquation(nativeEd25519Verify));
let [confirmed, refused] = [0, 0];
for (const { files, states } of JSON.parse(readFileSync(0, "utf8"))) {
  const election = openBundle([states[0].entries[0], ...files].map(utf8), null);
  const texts = new Map(files.map((file) => [base64(sha256(utf8(file))), file]));
  const earlier = [];
  // The records of a path's last state serve all its states.
  for (const [at, { path, results }] of states.entries()) {
    const last = states
      .slice(at)
      .find(({ entries }, more) => !(states[at + more + 1]?.entries.length > entries.length));
    const entries = last.entries.map(utf8);
    last.records ??= new Records({ election, entries, hashes: entries.map(leafHash), file: (hash) => texts.get(hash) });
    const run = (file) => compare(last.records, [readPublished("results.json", utf8(JSON.stringify(file)))]);
    const honest = JSON.parse(results);
    const { exit, lines } = run(honest);
    assert.equal(exit, 0, `${path}\n${lines.join("\n")}`);
    confirmed += 1;
    for (const forged of forgeries(honest, earlier)) {
      assert.equal(run(forged).exit, 10, `${path}\n${JSON.stringify(forged)}`);
      refused += 1;
    }
    earlier.push(honest);
  }
}
assert.ok(confirmed > 500);
console.log(`${confirmed} states are confirmed, and ${refused} changed ones are refused`);
