// How pages read under embargo and what they say about it, tested without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

// Modules with texts read these values when they are loaded.
globalThis.location ??= new URL("http://127.0.0.1/?lang=en");
globalThis.document ??= { documentElement: {}, querySelector: () => null };
const pages = await load(`
  export * from "./shared/embargo.ts"; export * from "./report/reader.ts"; export { keyOf } from "./shared/report/note.ts";
  export * from "./shared/words/embargo.ts"; export * from "./shared/words/language.ts"; export * from "./shared/results/headline.ts";
  export * from "./check/now.ts"; export * from "./shared/caucus/rules.ts";`);

const EXPECTED = "2028-01-31T21:00-06:00";
const key = await pages.keyOf("poll/P-1/a", new Uint8Array(32));
const openCard = () => pages.readAs(pages.readerOf(key, { election: "poll", genesis: "own" }));

function refusalAt(seconds, more = {}) {
  const headers = { "tally-embargo": EXPECTED, "tally-time": seconds, "tally-genesis": "other", ...more };
  return new Response("embargoed", { status: 403, headers });
}

/** The authorizations that a node receives if it first gives these answers, and then succeeds. */
async function sent(answers, request = {}) {
  const seen = [];
  await pages.sendAsReader(async ({ headers }) => {
    seen.push(new Headers(headers).get("authorization"));
    return answers.shift() ?? new Response("");
  }, request);
  return seen;
}

const noteIn = (authorization) => Buffer.from(authorization.replace(/^Note /, ""), "base64").toString();

test("sendAsReader signs nothing without an embargo", async () => {
  openCard();
  assert.deepEqual(await sent([]), [null]);
  assert.deepEqual(await sent([new Response("", { status: 403 })]), [null]);
});

test("sendAsReader signs with the node's time, and keeps the request until it expires", async () => {
  openCard();
  const [, signed] = await sent([refusalAt(1000)]);
  assert.match(
    noteIn(signed),
    /^precinct-tally\/read\/v1\nelection poll\ngenesis own\nid [0-9a-f]{32}\ntime 1000\nuntil 1600\n\n— \S+ \S+\n$/,
  );
  assert.deepEqual(await sent([]), [signed]);
  assert.deepEqual(await sent([refusalAt(1599)]), [signed]);
  for (const seconds of [1600, 900]) {
    const [, renewed, third] = await sent([refusalAt(seconds), refusalAt(9000)]);
    assert.ok(noteIn(renewed).includes(`\ntime ${seconds}\n`));
    assert.equal(third, undefined);
  }
});

test("sendAsReader changes neither writes nor requests with their own authorization", async () => {
  pages.readAs({ authorization: () => "Bearer session" });
  assert.deepEqual(await sent([refusalAt(1)]), ["Bearer session"]);
  assert.deepEqual(await sent([], { method: "POST" }), [null]);
  assert.deepEqual(await sent([], { headers: { authorization: "Note call" } }), ["Note call"]);
});

test("embargoIn tells the first entry from none", () => {
  assert.equal(pages.embargoIn(refusalAt(1)).leafIndex, null);
  assert.equal(pages.embargoIn(refusalAt(1, { "tally-leaf-index": 0 })).leafIndex, 0);
});

test("embargoStatus gives the expected time, and then the delay", () => {
  pages.showTimesIn("America/Chicago");
  for (const [minutes, sentence] of [
    [-1440, /are expected at 9:00\sPM CST, Jan 31\.$/],
    [0.9, /^Figures are under embargo; they are expected at 9:00\sPM CST\.$/],
    [1, /The release is 1 minute late\.$/],
    [14, /were expected at 9:00\sPM CST\. The release is 14 minutes late\.$/],
    [150, /The release is 2 hours late\.$/],
  ]) {
    assert.match(pages.embargoStatus(EXPECTED, new Date(Date.parse(EXPECTED) + 60_000 * minutes)), sentence);
  }
});

test("waitingHeadline counts the reports under embargo, also during a hold", () => {
  const totals = {
    embargoed: true,
    withheld: [{ scope: "all" }],
    whole: { progress: { units: 1765, unpublished: 1204 } },
  };
  assert.equal(pages.waitingHeadline(totals, new Date()), "1,204 of 1,765 precincts have reported.");
});

test("whichCounts follows the figures that a review took, by the numbers of today's log", () => {
  const [current, receipt] = [{ index: 4, figures_leaf: 7 }, { index: 7 }];
  assert.equal(pages.whichCounts({ current, index: 7 }, receipt), "this");
  assert.equal(pages.whichCounts({ current, index: 4 }, receipt), "other");
  assert.equal(pages.whichCounts({ current, index: null }, receipt), "other");
  assert.equal(pages.whichCounts({ current: null, index: 4 }, receipt), "none");
});

test("parseRules reads the line `embargo`", () => {
  assert.equal(pages.parseRules(`first-results ${EXPECTED}\nembargo\n`).hasEmbargo, true);
  assert.equal(pages.parseRules("title embargo\n").hasEmbargo, false);
});
