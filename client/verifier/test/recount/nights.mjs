// Recounts the random nights that `crates/ledger/tests/outcomes.rs` writes to standard input, one on each line.
import assert from "node:assert/strict";
import { createInterface } from "node:readline";
import { nativeEd25519Verify } from "../../bin/equation.mjs";
import { base64, leafHash, openBundle, sha256, useEquation, utf8 } from "../../dist/index.js";
import { compare } from "../../dist/recount/index.js";
import { readPublished } from "../../dist/recount/published.js";
import { Records } from "../../dist/recount/records.js";

const hashOf = (text) => base64(sha256(utf8(text)));

/** Each changes one thing that the recount says it compares, and returns whether the file has it. */
const FORGERIES = [
  ({ outcome }) => Object.assign(outcome, { is_final: !outcome.is_final }),
  ({ outcome }) => Object.assign(outcome, { passed: !outcome.passed }),
  ({ outcome }) => Object.assign(outcome, { stage: outcome.stage === "certified" ? "corrected" : "certified" }),
  ({ outcome, groups: [first] }) => {
    const [elected, names] = outcome.elected.length > 0 ? [[], []] : [[first.group], [first.name]];
    const finality = { is_final: elected.length > 0, not_final: undefined, can_change: false };
    return Object.assign(outcome, { elected, elected_names: names }, finality);
  },
  ({ national: { reported: [row] = [] } }) => row && Object.assign(row, { delegates: row.delegates + 1 }),
  (file) => Object.assign(file, { national_being_checked: { ...file.national_being_checked, "at-large": 10_001 } }),
  ({ outcome }) => Object.assign(outcome, { not_final: outcome.is_final ? ["in_doubt"] : outcome.not_final.slice(1) }),
  ({ units: [unit] }) => unit && Object.assign(unit, { standing: unit.standing === "held" ? "received" : "held" }),
  ({ units: [{ head } = {}] }) => head && Object.assign(head, { seq: head.seq + 1 }),
];

const callFinal = ({ outcome }) =>
  !outcome.is_final && Object.assign(outcome, { is_final: true, not_final: undefined, can_change: false });

assert.ok(useEquation(nativeEd25519Verify));
const counts = { confirmed: 0, refused: 0, rejected: 0, undecided: 0, deceived: 0, final: 0, unproven: 0, closer: 0 };
/**
 * If only claims are open, Tally lets them lower the votes in favour and raise a threshold's base at once. The recount
 * knows that the base is the sum of the votes, so it can prove more.
 */
const hasCloserLimits = ({ outcome, units }) =>
  typeof outcome.passed === "boolean" && units.every((unit) => ["received", "verified"].includes(unit.standing));

/** Tally's limits for delegates are generous too, so now and then the recount's are the closer ones. */
const hasOpenDelegates = ({ outcome }) => outcome.text.endsWith("The delegates can still change.");

const elections = new Map();
let turn = 0;
for await (const line of createInterface({ input: process.stdin })) {
  const { night, entries: texts, files, states } = JSON.parse(line);
  if (!elections.has(texts[0])) elections.set(texts[0], openBundle([texts[0], ...files].map(utf8), null));
  // A bundle has a recovery's manifest only with its receipt. It has the same people as the first.
  const first = elections.get(texts[0]);
  const manifests = texts.filter((text) => text.startsWith("precinct-tally/manifest/"));
  const versions = manifests.map((note) => ({ ...first.versions[0], hash: hashOf(`${note.split("\n\n")[0]}\n`) }));
  const [entries, byHash] = [texts.map(utf8), new Map(files.map((file) => [hashOf(file), file]))];
  const archive = { election: { ...first, versions }, entries, hashes: entries.map(leafHash) };
  const records = new Records({ ...archive, file: (hash) => byHash.get(hash) });
  const run = (results) => {
    try {
      return compare(
        records,
        results.map((file) => readPublished("results.json", utf8(JSON.stringify(file)))),
      );
    } catch (error) {
      return { exit: error.exit, lines: [error.stack] };
    }
  };
  const count = (verdict, detail) => {
    counts[verdict] += 1;
    if (detail !== undefined && counts[verdict] <= 3) console.log(`${verdict}: ${night}\n${detail}\n`);
  };
  for (const state of states) {
    const { exit, lines } = run(state);
    if (state.some(({ outcome }) => outcome.is_final)) count("final");
    if (exit === 0) count("confirmed");
    else if (exit === 11 && lines.at(-2)?.endsWith("calls final.")) count("unproven");
    else count(exit === 11 ? "undecided" : "rejected", lines.join("\n"));
    turn += 1;
    const file = state[turn % state.length];
    const forgeries = [FORGERIES[turn % FORGERIES.length], ...(file.outcome.stage === "certified" ? [callFinal] : [])];
    for (const forge of exit === 0 ? forgeries : []) {
      const forged = structuredClone(file);
      if (!forge(forged)) continue;
      const isCalledFinal = forged.outcome.is_final && !file.outcome.is_final;
      const refusals = isCalledFinal ? [10, 11, ...(hasCloserLimits(file) ? [0] : [])] : [10];
      const verdict = run([forged]).exit;
      if (refusals.includes(verdict)) count("refused");
      else if (isCalledFinal && verdict === 0 && hasOpenDelegates(file)) count("closer");
      else count("deceived", `${forge}\n${JSON.stringify(file.outcome)}`);
    }
  }
}
console.log(`figures ${JSON.stringify(counts)}`);
assert.ok(counts.refused > 0 && counts.rejected + counts.undecided + counts.deceived === 0);
// These nights leave many precincts open. The generous limits must still confirm most final outcomes.
assert.ok(counts.unproven * 4 <= counts.final);
assert.ok(counts.closer <= 1 + counts.refused / 200);
