// The results page, the verifier and the desk in different browsers, and with nodes that fail. Uses three real nodes.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { after, afterEach, before } from "node:test";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { withoutStorage } from "./blocked.mjs";
import { DESK, launch, open, track } from "./browser.mjs";
import { kept, test } from "./fixture.mjs";
import { load } from "./load.mjs";
import { MockNode, SILENCE } from "./mock-node.mjs";
import { old } from "./older.mjs";
import { check, en } from "./sheet.mjs";
import { textOn, translated } from "./translator.mjs";

const desks = kept.headquarters;
const run = promisify(execFile);
const { en: say } = await load('export { en } from "./desk/en.ts";');
const { en: feeds } = await load('export { en } from "./feeds/en.ts";');
/** Browsers do not trust the certificates at the other nodes' own addresses. */
const OTHERS = { ignoreHTTPSErrors: true };
let browser, node;

before(async () => {
  browser = await launch();
  node = await MockNode.before(kept.pages[0]);
});
afterEach(() => node.honest());
after(() => { node.close(); return browser?.close(); });

const leads = (page) => page.getByText(/ leads .* by /).waitFor();
const isAtAnother = (path) => (request) => request.url().endsWith(path) && kept.apis.some((api) => request.url().includes(api));

test("a results page leaves a node that is retired, busy, draining or silent", async () => {
  for (const lie of [{ status: 410, text: "retired" }, { status: 429, text: "busy" }, { status: 503, text: "draining" }, SILENCE]) {
    node.says(/^\/v1\/page\//, lie);
    const page = await open(browser, "about:blank", { ...OTHERS, clock: new Date() });
    const load = async () => {
      await page.goto(node.address, { waitUntil: "domcontentloaded" });
      if (lie !== SILENCE) return;
      await page.waitForFunction(() => localStorage.getItem("tally.nodes") !== null);
      // The page waits 11 seconds for an event, and 12 for an answer.
      await page.clock.fastForward(12_000);
    };
    await Promise.all([page.waitForRequest(isAtAnother("/v1/page/events")), load()]);
    await leads(page);
    await page.getByText(/^These figures are/).waitFor({ state: "detached" });
    assert.deepEqual(page.faults, []);
    node.honest();
    await page.context().close();
  }
});

test("a page with an old list of nodes finds the new ones from any that answers", async () => {
  const page = await open(browser, "about:blank", OTHERS);
  const known = ["https://127.0.0.1:1", `https://${kept.apis[2]}`];
  await page.addInitScript((nodes) => { if (location.protocol === "http:") localStorage.setItem("tally.nodes", nodes); }, JSON.stringify(known));
  node.says(/^\/v1\//, { status: 503, text: "draining" });
  await page.goto(node.address);
  await leads(page);
  await page.waitForFunction((nodes) => nodes.every((one) => localStorage.getItem("tally.nodes").includes(one)), kept.apis);
  await page.context().close();
});

test("times are those of the election, and say so", async () => {
  node.says(/^\/v1\/status/, (status) => JSON.stringify({ ...JSON.parse(status), time_zone: "America/Chicago" }));
  const page = await open(browser, node.address, { timezoneId: "Europe/Berlin" });
  await page.getByText(/^Updated \d+:\d\d\s[AP]M C[SD]T/).waitFor();
  await page.context().close();
});

test("a translated results page and desk say what is true now", async () => {
  const board = await open(browser, "about:blank");
  await translated(board.context());
  await board.goto(kept.board);
  await leads(board);
  await board.getByRole("tab", { name: en.dataSet.final }).click();
  await board.waitForFunction((sentence) => document.body.innerText.includes(sentence), en.leadIn(en.dataSet.final));
  assert.ok(!(await textOn(board)).includes(en.leadIn(en.dataSet.delegates)));
  await board.goto(new URL("/desk", kept.board).href);
  await board.getByLabel(say.pin).fill("4711");
  await board.getByLabel(say.station).fill("Desk T");
  for (const [card, sentence, gone] of [["9999", say.unknownHere("9999"), say.misread], ["ABCD", say.misread, say.unknownHere("9999")]]) {
    await board.getByLabel(say.card).fill(card);
    await board.getByRole("button", { name: say.signIn }).first().click();
    await board.waitForFunction((said) => document.body.innerText.includes(said), sentence);
    assert.ok(!(await textOn(board)).includes(gone));
  }
  await board.context().close();
});

/** Functions that prepare each kind of browser before a page is opened. */
const BROWSERS = {
  "keeps nothing": withoutStorage,
  "is of 2021": async () => { const context = track(await browser.newContext()); await old(context); return context; },
};

for (const [at, [name, begin]] of Object.entries(BROWSERS).entries()) {
  test(`every page works in a browser that ${name}, and its desk can sign`, async () => {
    const context = await begin();
    const page = context.pages()[0] ?? await context.newPage();
    await page.setViewportSize(DESK);
    const faults = [];
    page.on("pageerror", (error) => faults.push(error.message));
    await page.goto(kept.board);
    await leads(page);
    await page.goto(kept.verifier);
    await page.getByText(check.opened).waitFor();
    await page.goto(new URL("/feeds", kept.board).href);
    await page.getByRole("heading", { name: feeds.title }).waitFor();

    await page.goto(desks.operators.at(-1 - at));
    await page.getByLabel(say.station).fill(`Desk ${at}`);
    await page.getByLabel(say.pin).fill("4711");
    const sign = page.getByRole("button", { name: say.signIn, exact: true });
    const [again, isIn] = [page.getByLabel(say.pinRepeated), page.getByRole("button", { name: say.signOut })];
    await sign.click();
    await again.or(isIn).first().waitFor();
    if (await again.isVisible()) {
      await again.fill("4711");
      await sign.click();
    }
    await isIn.waitFor();
    // The key is derived from the card, so it is the same in every browser.
    assert.ok(!(await page.getByText(say.keyWaits).isVisible()));
    assert.deepEqual(faults, []);
    await context.close();
  });
}

test("the published example goes on with the next node", async (t) => {
  const busy = await MockNode.before(kept.pages[1]);
  t.after(() => busy.close());
  busy.says(/^\/v1\/feed/, { status: 503, text: "draining" });
  const example = fileURLToPath(new URL("../examples/follow.py", import.meta.url));
  const { stdout, stderr } = await run("python3", [example, "http://127.0.0.1:1", busy.address, kept.pages[2], "--once"], { maxBuffer: 1 << 26 });
  assert.ok(stdout.trim().split("\n").length >= 200);
  assert.match(stderr, /503/);
});
