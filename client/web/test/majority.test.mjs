// One node lies, refuses or does not answer, and the chair's page and the desk must still be right. Uses three real
// nodes.
import assert from "node:assert/strict";
import { after, afterEach, before } from "node:test";
import { hold, launch, open } from "./browser.mjs";
import { NIGHTLY, cluster, kept, test, unit } from "./fixture.mjs";
import { MockNode, SILENCE, reach, refusal } from "./mock-node.mjs";
import { beginning, en, fill } from "./sheet.mjs";
import { hurry, until } from "./wait.mjs";

const { states, ...say } = en.report;
let browser, nodes;

before(async () => {
  browser = await launch();
  nodes = await Promise.all(kept.pages.map((page) => MockNode.before(page)));
});
afterEach(() => { for (const node of nodes) node.honest(); });
after(() => { for (const node of nodes) node.close(); return browser?.close(); });

/** The chair's page, served by the first node. It can reach all nodes. */
async function chairs(options) {
  const page = await open(browser, "about:blank", { clock: new Date(), ...options });
  await reach(page, nodes, kept.apis);
  await page.goto(kept.chair.replace(new URL(kept.board).origin, nodes[0].address));
  await beginning(page).click();
  return page;
}

const sign = (page) => page.getByRole("button", { name: say.send, exact: true }).click();
const title = (page, state) => page.getByRole("heading", { name: states[state][0] });

/** Waits for a receipt, whatever the heading is. */
const received = (page) => hurry(page, page.locator(".panel .code").waitFor());

/** Sends one report for each of these answers of the first node. */
async function reportDespite(answers) {
  const page = await chairs();
  let people = 30;
  for (const answer of answers) {
    nodes[0].honest();
    nodes[0].says(/^\/v1\/submissions/, answer);
    await page.evaluate(() => { location.hash = "people"; });
    people += 1;
    await fill(page, { first: String(people) });
    await sign(page);
    await received(page);
    assert.ok(nodes[0].asked.some((asked) => asked.endsWith("/v1/submissions")), "the first node was not asked");
  }
  await page.context().close();
}

test("what one node refuses, or cannot take, the next one records", () => reportDespite([refusal(403, "revoked-key"), { status: 503, text: "draining" }, SILENCE]));
test("the next node also records after the statuses 422, 410 and 429", NIGHTLY, () => reportDespite([refusal(422, "unknown-unit"), { status: 410, text: "retired" }, { status: 429, text: "busy" }]));

test("a busy node is left alone for as long as it asks, and the report goes to another", async () => {
  const page = await chairs();
  await fill(page, { first: "43" });
  const headers = { "retry-after": "3600", "access-control-expose-headers": "retry-after" };
  nodes[0].says(/^\/v1\/submissions/, { status: 429, text: "busy", headers });
  nodes[1].says(/^\/v1\/submissions/, { status: 503, text: "draining" });
  nodes[2].says(/^\/v1\/submissions/, { status: 410, text: "retired" });
  const handed = (node) => node.asked.filter((asked) => asked === "POST /v1/submissions").length;
  await sign(page);
  await title(page, "unconfirmed").waitFor();
  await hurry(page, until("the page has tried three times", () => handed(nodes[1]) >= 3));
  // Two calls are possible: one at the page's own address, and one at the node's address.
  assert.ok(handed(nodes[0]) <= 2, `${handed(nodes[0])} calls`);
  nodes[1].honest();
  await received(page);
  await page.context().close();
});

test("a report that a majority refuses is not accepted, and one that too few refuse waits", async () => {
  const page = await chairs();
  await fill(page, { first: "44" });
  for (const node of nodes) node.says(/^\/v1\/submissions/, refusal(422, "unknown-unit"));
  nodes[2].says(/^\/v1\/submissions/, SILENCE);
  nodes[1].says(/^\/v1\/submissions/, { status: 503, text: "draining" });
  await sign(page);
  await hurry(page, page.getByText(say.refusedByFew.split(" ☎")[0]).waitFor());
  await hold(page, "report-refused-by-few");
  nodes[1].says(/^\/v1\/submissions/, refusal(422, "unknown-unit"));
  await hurry(page, title(page, "refused").waitFor());
  await hold(page, "report-refused");
  await page.context().close();
});

test("a receipt that does not verify is none", async () => {
  const page = await chairs();
  await fill(page, { first: "45" });
  for (const node of nodes) node.says(/^\/v1\/submissions/, (receipt) => receipt.replace(/^index \d+$/m, "index 1"));
  await sign(page);
  await title(page, "unconfirmed").waitFor();
  await hurry(page, page.waitForRequest((request) => request.url().includes(kept.apis[2]) && request.url().endsWith("/v1/submissions")));
  assert.equal(await page.locator(".panel .code").count(), 0);
  nodes[1].honest();
  await received(page);
  await page.context().close();
});

/** The standing of the newest report according to the real nodes. */
async function standing() {
  await cluster.settle();
  const { standing: now } = await (await fetch(`${kept.pages[0]}/v1/units/${unit}/head`)).json();
  return now === "held" ? "review" : now === "verified" ? "verified" : "counts";
}

test("the page says whether a report counts as a majority does, and nothing where there is none", async () => {
  const page = await chairs();
  await fill(page, { first: "46" });
  nodes[0].says(/\/head$/, (current) => JSON.stringify({ ...JSON.parse(current), leaf_hash: "00".repeat(32), figures_leaf: 0 }));
  nodes[1].says(/\/head$/, SILENCE);
  await sign(page);
  await hurry(page, title(page, "unknown").waitFor());
  await hold(page, "report-unknown");
  nodes[1].honest();
  await hurry(page, title(page, await standing()).waitFor());
  await hold(page, "report-standing");
  await page.context().close();
});

test("a phone whose clock was a day ahead shows its newest report", async () => {
  const page = await chairs({ clock: new Date(Date.now() + 86_400_000) });
  await fill(page, { first: "47" });
  await sign(page);
  await received(page);
  const first = await page.locator(".code").textContent();
  await page.clock.setSystemTime(new Date());
  await page.getByRole("button", { name: say.corrected }).click();
  await fill(page, { first: "48" });
  await sign(page);
  await page.waitForFunction((code) => ![code, undefined].includes(document.querySelector(".panel .code")?.textContent), first);
  await page.reload();
  await received(page);
  assert.notEqual(await page.locator(".code").textContent(), first);
  await page.context().close();
});

test("of two phones that send other figures the second is told that another report counts", async () => {
  const one = await chairs();
  const other = await chairs();
  await fill(one, { first: "51" });
  await fill(other, { first: "52" });
  await sign(one);
  await received(one);
  // Only the node that records the report says so. The others do not answer until later.
  for (const node of nodes) node.says(/\/head$/, SILENCE);
  await sign(other);
  await title(other, "rival").waitFor();
  for (const node of nodes) node.honest();
  await hold(other, "report-rival");
  // Her correction replaces the report that counts, although the page has not yet learnt which one that is.
  await other.getByRole("button", { name: say.corrected }).click();
  await fill(other, { first: "53" });
  await sign(other);
  await received(other);
  await hurry(other, title(other, "counts").or(title(other, "review")).waitFor());
  await hold(other, "report-review");
  assert.equal(await title(other, "rival").count(), 0);
  await one.context().close();
  await other.context().close();
});

test("a report that a majority confirms to lack is lost, and is sent again after the one that it corrects", async () => {
  const page = await chairs();
  const notes = [];
  page.on("request", (request) => request.url().endsWith("/v1/submissions") && notes.push(request.postData()));
  for (const first of ["61", "62"]) {
    await page.evaluate(() => { location.hash = "people"; });
    await fill(page, { first });
    await sign(page);
    await received(page);
  }
  const signed = [...new Set(notes)];
  const lacks = (headers) => {
    for (const node of nodes) node.says(/^\/v1\/(receipts\/|units\/.*\/head)/, { status: 404, text: "none", headers });
  };
  lacks({});
  await hurry(page, page.getByText("could not check just now").waitFor());
  assert.equal(await title(page, "none").count(), 0);
  lacks({ "tally-confirmed": "1", "access-control-expose-headers": "tally-confirmed" });
  await hurry(page, title(page, "lost").waitFor());
  await hold(page, "report-lost");

  const receipt = await (await fetch(`${kept.pages[0]}/v1/submissions`, { method: "POST", body: signed[1] })).text();
  const check = await open(browser, "about:blank");
  await reach(check, nodes, kept.apis);
  await check.goto(`${nodes[0].address}/check#receipt=${encodeURIComponent(receipt)}`);
  await check.getByRole("heading", { name: "Genuine, but lost" }).waitFor();
  await hold(check, "check-lost");
  await check.context().close();

  notes.length = 0;
  await page.getByRole("button", { name: "Send the same numbers again" }).click();
  await page.getByText("Headquarters gave a new receipt").waitFor();
  assert.deepEqual([...new Set(notes)], signed);
  for (const node of nodes) node.honest();
  await hurry(page, title(page, "lost").waitFor({ state: "detached" }));
  await page.context().close();
});
