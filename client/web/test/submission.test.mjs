// How a page evaluates the nodes' answers, tested without a browser. The rules are those of
// `crates/cluster-client/src/submission/retry.rs`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

const { deliver, entryStandingIn, inTurn, learnNodes, members, neededOf, newestFirst, restartBetween, standingIn } = await load(`
  export { inTurn } from "./shared/in-turn.ts"; export * from "./shared/submission/nodes.ts"; export * from "./shared/rehearsal.ts";
  export * from "./shared/submission/deliver.ts"; export * from "./shared/submission/standing.ts"; export * from "./report/order.ts";`);

const RECEIPT = { kind: "receipt", receipt: "a receipt" };
const refusal = (code) => ({ kind: "refusal", refusal: { code, reason: `because of ${code}` } });
const silence = () => new Promise(() => undefined);

/** Delivers a note to nodes that give these answers. Returns the nodes that were called, and the result. */
async function delivered(answers, { slowMs = 60_000, patienceMs = 60_000 } = {}) {
  const asked = [];
  const delivery = await deliver({
    addresses: Object.keys(answers), slowMs, patienceMs,
    hand: (node) => {
      asked.push(node);
      const answer = answers[node];
      return typeof answer === "function" ? answer() : Promise.resolve(answer);
    },
    isMajority: (refusing) => Promise.resolve(refusing.length * 2 > Object.keys(answers).length),
  });
  return { asked: asked.join(" "), ...delivery };
}

test("one refusal ends nothing, and one receipt is enough", async () => {
  const { kind, asked } = await delivered({ n1: refusal("revoked-key"), n2: RECEIPT, n3: RECEIPT });
  assert.deepEqual([kind, asked], ["received", "n1 n2"]);
});

test("a majority's refusal is final, with the reason that most of them gave", async () => {
  const { kind, asked, refusal: said } = await delivered({ n1: refusal("unknown-unit"), n2: refusal("stale"), n3: refusal("stale"), n4: RECEIPT, n5: RECEIPT });
  assert.deepEqual([kind, asked, said.code], ["refused", "n1 n2 n3", "stale"]);
});

test("a busy, a retired and a broken node lead to the next one", async () => {
  const { kind, asked } = await delivered({ n1: { kind: "trouble" }, n2: () => Promise.reject(new TypeError("reset")), n3: RECEIPT });
  assert.deepEqual([kind, asked], ["received", "n1 n2 n3"]);
});

test("a silent node is not waited for", async () => {
  const { kind, asked } = await delivered({ n1: silence, n2: refusal("stale"), n3: RECEIPT }, { slowMs: 1 });
  assert.deepEqual([kind, asked], ["received", "n1 n2 n3"]);
});

test("with too few answers the report waits, and says what was refused", async () => {
  const { kind, refusal: said } = await delivered({ n1: refusal("stale"), n2: silence, n3: { kind: "trouble" } }, { slowMs: 1, patienceMs: 1 });
  assert.deepEqual([kind, said.code], ["not yet", "stale"]);
});

const report = (name, seq, sent, at = 0) => ({ leaf: name, unit: "P-1", genesis: "", note: `x\nseq ${seq}\n`, at, sent });
const received = (index) => ({ state: "received", receipt: `c2sp.org/tlog-proof@v1\nindex ${index}\n`, code: "", nodes: 2 });

test("the log says which report is the newest, whatever the phone's clock said", () => {
  const order = (...reports) => newestFirst(reports).map(({ leaf }) => leaf).join(" ");
  const tomorrow = 86_400_000;
  assert.equal(order(report("first", 1, received(7), tomorrow), report("corrected", 2, received(9))), "corrected first");
  assert.equal(order(report("first", 1, received(7), tomorrow), report("on its way", 2, { state: "waiting" })), "on its way first");
  assert.equal(order(report("refused", 2, { state: "refused", reason: "", after: 7 }, tomorrow), report("later", 2, received(9)), report("first", 1, received(7))), "later refused first");
  // Another tab has sent different figures after a correction.
  assert.equal(order(report("corrected", 2, received(9)), report("rival", 1, received(12))), "rival corrected");
});

test("what a report is worth follows from the current one and those beside it", () => {
  const current = { unit: "P-1", index: 20, leaf_hash: "aa", seq: 2, standing: "received", figures_leaf: 20, beside: [
    { leaf_index: 21, leaf_hash: "bb", standing: "differs" }, { leaf_index: 22, leaf_hash: "cc", standing: "agrees" },
    { leaf_index: 5, leaf_hash: "dd", standing: "superseded" }, { leaf_index: 6, leaf_hash: "ee", standing: "voided" },
  ] };
  const standing = (leaf, index, now = current) => standingIn(now, { unit: "P-1", leaf, index });
  assert.equal(standing("aa", 20), "counts");
  assert.equal(standing("aa", 20, { ...current, standing: "verified" }), "verified");
  assert.equal(standing("aa", 20, { ...current, standing: "held" }), "review");
  assert.equal(standing("bb", 21, { ...current, standing: "held" }), "rival");
  assert.equal(standing("bb", 21), "declined");
  assert.equal(standing("cc", 22), "same");
  assert.equal(standing("cc", 22, { ...current, standing: "held" }), "review");
  assert.equal(standing("dd", 5), "replaced");
  assert.equal(standing("ee", 6), "none");
  assert.equal(standing("ff", 10), "replaced", "its own correction is the current report");
  assert.equal(standing("ff", 30), null, "the node has not reached this leaf");
  assert.equal(standing("bb", 21, { ...current, figures_leaf: 21 }), "counts", "a review chose its figures");
  assert.equal(standing("aa", 20, null), "none");
});

test("entryStandingIn follows the comparison and the precinct's standing", () => {
  const of = (standing, differs, index = 9) => entryStandingIn({ standing, secretary_entries: [{ leaf_index: 9, differs }] }, { index });
  assert.deepEqual(["verified", "received", "held"].map((standing) => of(standing, false)), ["verified", "same", "review"]);
  assert.deepEqual(["verified", "received", "held"].map((standing) => of(standing, true)), ["declined", "declined", "rival"]);
  assert.equal(of("verified", false, 8), "replaced");
  assert.equal(of("verified", false, 10), null, "the node has not reached this leaf");
  assert.equal(entryStandingIn({ standing: "verified" }, { index: 9 }), null, "a node of an earlier release");
});

test("one node's word is enough only in a rehearsal over plain HTTP", async (context) => {
  /** The number of addresses and of needed answers. `rehearsal` is the node's claim, `isRehearsal` the manifest's. */
  const learned = async (address, rehearsal, isRehearsal) => {
    globalThis.location = new URL(address);
    const status = { rehearsal, tree_size: 1, plain_pages: [], nodes: ["n1.example", "n2.example", "n3.example"] };
    context.mock.method(globalThis, "fetch", async () => new Response(JSON.stringify(status)));
    await learnNodes();
    return [members().length, neededOf({ quorum: 2, isRehearsal })];
  };
  assert.deepEqual(await learned("http://front.example", true, true), [1, 1]);
  assert.deepEqual(await learned("http://front.example", true, false), [1, 2]);
  assert.deepEqual(await learned("http://front.example", false, false), [3, 2]);
  assert.deepEqual(await learned("https://front.example", true, true), [3, 2]);
});

test("restartBetween takes no replaced node for a reset", () => {
  const after = (genesis, directories) => restartBetween({ genesis: "g", directories: [..."abc"] }, { genesis, directories: [...directories] });
  assert.deepEqual([after("g", "abc"), after("g", "abd"), after("g", "def"), after("h", "def")], [null, null, "reset", "other"]);
});

test("inTurn calls the next node after three seconds of silence, and ends only the calls that lost", async (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const calls = new Map();
  const call = (node, signal) => new Promise((resolve) => calls.set(node, { signal, resolve }));
  const first = inTurn(["a", "b", "c", "d"], call, { patienceMs: 25_000 });
  t.mock.timers.tick(2_999);
  assert.deepEqual([...calls.keys()], ["a"]);
  t.mock.timers.tick(1);
  calls.get("b").resolve(null);
  await new Promise(setImmediate);
  calls.get("c").resolve("answer");
  assert.equal(await first, "answer");
  t.mock.timers.tick(60_000);
  assert.deepEqual([...calls].map(([node, { signal }]) => `${node} ${signal.aborted}`), ["a true", "b false", "c false"]);
  assert.equal(await inTurn(["a", "b"], () => Promise.reject(new Error("refused")), { patienceMs: 1 }), null);
});
