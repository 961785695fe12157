// Declares browser tests that do not depend on each other. The first test of a file starts a cluster from the saved end
// of the demo's night. After each test its pages are closed.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { after, test as nodeTest } from "node:test";
import { closePages, textOfPages } from "./browser.mjs";
import { Cluster, electionFolder } from "./night.mjs";

/** The demo's description of its cluster. During a test, `kept.chair` opens the card of `unit`. */
export const kept = JSON.parse(process.env.TALLY_KEPT);
export const cluster = new Cluster(kept);

/** The precinct of the running test. It has one report from the demo. */
export let unit;

/** The options of a long or repeated test. */
export const NIGHTLY = { skip: process.env.TALLY_NIGHTLY ? false : "runs with ./ops/test --nightly" };

/** Ends a test that hangs. */
const TIMEOUT_MS = 15 * 60_000;

const readElection = (path) => readFileSync(join(electionFolder(kept), path), "utf8");

/** The precincts whose chairs answer every question. A precinct with one delegate has a shorter form. */
const precincts = [...readElection("bundle/roster.txt").matchAll(/^unit (\S+) precinct \S+ (\S+)/gm)]
  .filter(([, , delegates]) => delegates !== "1")
  .map(([, id]) => id);

export function usePrecinct(id) {
  unit = id;
  const [secret] = /PRIVATE\S+/.exec(readElection(`chairs/${id}.key`));
  kept.chair = kept.chair.replace(/#[^&]*/, () => `#${secret}`);
}

let isClusterReusable = false;

async function run({ body, precinct, isIsolated }, context) {
  const needsCluster = isIsolated || !isClusterReusable;
  // A test that fails may leave items with its people, so the next test gets a new cluster.
  isClusterReusable = false;
  if (needsCluster) {
    await cluster.stop();
    await cluster.start();
  }
  usePrecinct(precinct);
  try {
    await body(context);
    isClusterReusable = !isIsolated;
  } catch (error) {
    for (const text of await textOfPages()) context.diagnostic(text);
    throw error;
  } finally {
    await closePages();
  }
}

after(() => cluster.stop());

const declared = [];

/** Isolated tests run last, so that the shared cluster starts only once. */
function register() {
  const tests = process.env.TALLY_REVERSE ? declared.splice(0).reverse() : declared.splice(0);
  for (const one of tests.sort((one, other) => one.isIsolated - other.isIsolated)) {
    nodeTest(one.name, { timeout: TIMEOUT_MS, ...one.options }, (context) => run(one, context));
  }
}

function declare(isIsolated, name, ...rest) {
  const [options, body] = rest.length === 1 ? [{}, ...rest] : rest;
  const precinct = precincts.shift();
  assert.ok(precinct !== undefined, "the night has too few precincts for this file");
  declared.push({ name, options, body, precinct, isIsolated });
  queueMicrotask(register);
}

/**
 * Like `test` of `node:test`. The test shares the file's cluster. It reports only for a precinct of its own, and closes
 * or returns the items that its people take.
 */
export const test = (...definition) => declare(false, ...definition);

/** Like `test`, but with a new cluster. Use it for a test that leaves a change that another test would notice. */
export const isolatedTest = (...definition) => declare(true, ...definition);
