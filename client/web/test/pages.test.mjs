// Every page with three real nodes, as people use it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, readdirSync } from "node:fs";
import { after, before } from "node:test";
import { fileURLToPath } from "node:url";
import { DESK, NARROW, PHONE, Typist, WORKER, historyOf, hold, launch, open, track, wire } from "./browser.mjs";
import { NIGHTLY, cluster, isolatedTest, kept, test, unit } from "./fixture.mjs";
import { beginning, byRules, en, es, fill } from "./sheet.mjs";
import { hurry, until } from "./wait.mjs";

const here = (path) => fileURLToPath(new URL(path, import.meta.url));
let browser;

before(async () => { browser = await launch(); });
after(() => browser?.close());

test("the board says who leads, in words and in every size and language", async () => {
  for (const [name, options] of Object.entries({
    "board-phone": { size: PHONE }, "board-narrow-es-dark": { size: NARROW, language: "es-US", dark: true }, "board-desk": { size: DESK },
  })) {
    const page = await open(browser, kept.board, options);
    await page.getByText(/ leads .* by | supera a /).waitFor();
    await page.getByRole("tab").nth(1).click();
    assert.equal(await page.getByRole("tab", { selected: true }).count(), 1);
    await page.getByRole("heading", { name: /Counties|Condados/ }).waitFor();
    await hold(page, name);
    await page.context().close();
  }
});

test("five candidates are on the first screen of a small phone, and a link lists the precincts that are open", async () => {
  const [width, height] = [360, 640];
  const page = await open(browser, kept.board, { size: { width, height } });
  const candidates = page.locator(".bars tbody tr");
  await candidates.nth(4).waitFor();
  const { y, height: high } = await candidates.nth(4).boundingBox();
  assert.ok(y + high <= height, `the fifth group ends at ${y + high}`);
  // Some phones enlarge the text without a change to the queries of the style sheet.
  await page.locator(".ramps").waitFor();
  const overhang = await page.evaluate(() => {
    const root = document.documentElement;
    root.style.fontSize = "225%";
    const wider = root.scrollWidth - root.clientWidth;
    root.style.fontSize = "";
    return wider;
  });
  assert.equal(overhang, 0);
  await page.getByRole("link", { name: /under review/ }).click();
  await page.getByRole("heading", { name: /^Under review/ }).waitFor();
  await page.locator("main li a").first().waitFor();
  await hold(page, "board-open");
  await page.getByRole("link", { name: /All results/ }).click();
  await page.locator(".counties a").first().click();
  await page.getByRole("heading", { name: "Precincts" }).waitFor();
  await page.locator(".places li").getByText(/^\d+ of \d+ people/).first().waitFor();
  await hold(page, "board-county");
  await page.context().close();
});

test("a laptop has the table and the map on its first screen, and a county under the mouse has a card", async () => {
  const page = await open(browser, "about:blank", { size: { width: 1366, height: 768 } });
  // A party's own list has other ids than the Census Bureau.
  await page.route("**/v1/page/counties", async (route) => {
    const json = await (await route.fetch()).json();
    return route.fulfill({ json: { ...json, counties: json.counties.map((county) => ({ ...county, id: `own-${county.id}` })) } });
  });
  await page.goto(kept.board);
  await page.locator(".map path").first().waitFor();
  const [table, map] = await Promise.all([".bars", ".map"].map((part) => page.locator(part).boundingBox()));
  assert.ok(table.x + table.width <= map.x && table.y + table.height <= 768 && map.y + map.height <= 768);
  await page.locator(".map .shade2").first().hover();
  const name = await page.locator(".card a").textContent();
  await page.locator(".map .shade2").first().click();
  await page.getByRole("heading", { level: 1, name }).waitFor();
});

test("before the first report there is a sentence and no list of zeros", async () => {
  const page = await open(browser, "about:blank");
  await page.route("**/v1/page/events", (route) => route.fulfill({ status: 429, body: "no place" }));
  await page.route("**/v1/page/totals", async (route) => {
    const totals = await (await route.fetch()).json();
    const progress = { units: totals.whole.progress.units, confirmed: 0, reported_once: 0, under_review: 0, unpublished: 0, not_reported: totals.whole.progress.units, impossible: 0 };
    return route.fulfill({ json: { ...totals, whole: { ...totals.whole, values: [], rankings: [], headline: [], progress } } });
  });
  await page.goto(kept.board);
  await page.getByText("No precinct has reported yet").waitFor();
  await hold(page, "board-before");
  assert.equal(await page.locator(".bars, .counties").count(), 0);
  await page.context().close();
});

test("the documents of an earlier release give the figures in the order of the paper, and no leader", async () => {
  const later = ["rankings", "headline", "being_checked", "official", "question", "questions", "can_lead", "not_reported", "outline", "announcement"];
  const page = await open(browser, "about:blank", { size: DESK });
  await page.route("**/v1/page/events", (route) => route.fulfill({ status: 429, body: "no place" }));
  await page.route(/\/v1\/(page\/(totals|counties)|outlook)$/, async (route) => {
    const json = JSON.parse(await (await route.fetch()).text(), (key, value) => (later.includes(key) ? undefined : value));
    return route.fulfill({ json });
  });
  await page.goto(kept.board);
  await page.locator(".map").waitFor();
  await page.locator(".counties").getByText(en.noLeader).first().waitFor();
  const { groups } = await (await fetch(new URL("/v1/page/totals", kept.board))).json();
  assert.deepEqual(await page.locator(".bars tbody th > span").allTextContents(), groups.map(({ name }) => name));
  assert.deepEqual([await page.locator("h1").textContent(), page.faults], [en.board, []]);
});

test("every number leads to its unit, and the unit to its receipt", async () => {
  const page = await open(browser, kept.board);
  await page.getByLabel(/Find a county or precinct/).fill(unit);
  await page.locator("#found a").first().click();
  await page.getByRole("table").waitFor();
  await page.getByText("How the delegates follow").click();
  await page.getByText(/^\d+\.\d\d, rounded to \d+$/).first().waitFor();
  await hold(page, "unit");
  await page.getByRole("link", { name: "Check a receipt" }).first().click();
  await page.getByRole("heading", { name: "Genuine" }).waitFor();
  await hold(page, "check-passed");
  await page.context().close();
});

test("a chair reports from her card and holds a verified receipt", async () => {
  const page = await open(browser, kept.chair, WORKER);
  await beginning(page).waitFor();
  assert.ok(!page.url().includes("PRIVATE"), "the key is still in the address");
  await hold(page, "report-place");
  await beginning(page).click();
  await fill(page);
  await page.getByRole("button", { name: "Sign and send" }).click();
  await page.getByText(/^Received/).waitFor();
  await hold(page, "report-received");
  const code = await page.locator(".code").textContent();
  await page.context().close();

  const checker = await open(browser, `${kept.verifier}#code=${code}`);
  await checker.getByRole("heading", { name: "Genuine" }).waitFor();
  await checker.context().close();
});

test("the browser's history lists no card", async () => {
  const visited = await historyOf([kept.chair, new URL("/desk#card=ABCD-EFGH", kept.board).href]);
  assert.deepEqual([...new Set(visited.map((address) => new URL(address).pathname))].sort(), ["/desk", "/report"]);
  assert.ok(!visited.some((address) => address.includes("#")), visited.join(" "));
});

// The Spanish texts are longer. The test of practice shows the same questions in English.
for (const [language, { report: say }, options] of [["es-US", es, {}], ["en-US", en, NIGHTLY]]) {
  test(`every question of the chair's page holds on every screen, in ${language}`, options, async () => {
    const page = await open(browser, kept.chair, { language });
    await beginning(page).click();
    await fill(page, { say, look: (question) => hold(page, `report-${question}-${language}`) });
    await hold(page, `report-check-${language}`);
    await page.context().close();
  });
}

isolatedTest("the board tells of a correction with the figures before and after it", async () => {
  const page = await open(browser, kept.chair);
  await beginning(page).click();
  await fill(page);
  await page.getByRole("button", { name: "Sign and send" }).click();
  await page.getByText(/^Received/).waitFor();
  await cluster.settle();
  await until("the timeline has a correction", async () => (await (await fetch(new URL("/v1/timeline", kept.board))).json()).changes.length > 0);
  await page.goto(kept.board);
  const sentence = page.locator(".changes li").filter({ hasText: "corrected its report. people present" }).first();
  await sentence.waitFor();
  assert.match(await sentence.textContent(), /people present: \d+, not \d+\. /);
  await hold(page, "board-corrected");
  const { trail } = await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
  await page.goto(`${kept.verifier}#leaf=${trail.find(({ type }) => type === "submission").leaf_hash}`);
  await page.getByRole("heading", { level: 1, name: /A later report changed \d+ of your numbers/ }).waitFor();
  await hold(page, "check-replaced");
  await page.context().close();
});

/**
 * The time that a person needs to press a key, and to read a number from paper before typing it (Card, Moran and
 * Newell, 1980).
 */
const [KEY_SECONDS, READ_SECONDS] = [0.28, 1.35];

test("a sheet is typed from paper without a mouse, in less than three minutes at human speed", async () => {
  const page = await open(browser, kept.chair);
  const { report: say } = en;
  const typist = new Typist(page);
  const sizes = ["40", "35", "25", "20", "3"];
  let read = 1;
  await beginning(page).waitFor();
  await typist.reach(say.typeAgain);
  await typist.press("Enter");
  await page.getByRole("heading", { name: say.people }).waitFor();
  await typist.type("123");
  await typist.press("Enter");
  for (const title of [say.firstTitle, say.finalTitle]) {
    await page.getByRole("heading", { name: title }).waitFor();
    const groups = await page.locator("input.count").count();
    for (let group = 0; group < groups; group++) {
      await typist.type(sizes[group] ?? "");
      await typist.press("Enter");
      read += 1;
    }
  }
  await page.getByRole("heading", { name: say.delegatesTitle }).waitFor();
  const awarded = await page.locator("input.count").count();
  for (let group = 0; group < awarded; group++) {
    await typist.type(await byRules(page, group));
    await typist.press("Enter");
    read += 1;
  }
  await page.getByRole("heading", { name: say.checkTitle }).waitFor();
  // Each line is read aloud and compared with the paper, so every number is read a second time.
  read *= 2;
  await typist.reach(say.send);
  await typist.press("Enter");
  await page.getByText(/^Received/).waitFor();
  const seconds = Math.round(typist.keys * KEY_SECONDS + read * READ_SECONDS);
  console.log(`figures {"keys":${typist.keys},"numbers_read":${read},"seconds_at_human_speed":${seconds}}`);
  assert.ok(seconds < 180, `${seconds} seconds`);
  await page.context().close();
});

test("a wall says how old its figures are while the network is cut, and goes on by itself", async (t) => {
  const way = await wire(kept.board);
  t.after(() => way.close());
  const page = await open(browser, `${way.address}/?wall`, { size: DESK, clock: new Date() });
  const old = page.getByText(/^! These figures are \d+ \w+ old$/);
  await page.getByText(/ leads .* by /).waitFor();
  await hold(page, "wall");
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight), "the wall display is higher than the screen");
  for (let cuts = 0; cuts < 2; cuts++) {
    way.cut();
    await hurry(page, old.waitFor());
    way.repair();
    await hurry(page, old.waitFor({ state: "detached" }));
  }
  await page.context().close();
});

test("a results page that gets no stream of events asks for the figures, and says how old they are", async () => {
  const page = await open(browser, "about:blank", { size: DESK, clock: new Date() });
  let [streams, answers] = [0, 0];
  await page.route("**/v1/page/events", (route) => { streams += 1; return route.fulfill({ status: 429, body: "no place" }); });
  page.on("response", (answer) => { if (new URL(answer.url()).pathname === "/v1/page/totals") answers += 1; });
  await page.goto(kept.board);
  await page.getByText(/ leads .* by /).waitFor();
  await hurry(page, until("the page has four answers", () => answers >= 4));
  // The page tries each node once, and then pauses.
  assert.ok(streams <= 2 * (kept.apis.length + 1), `${streams} streams were asked for`);
  await page.route("**/v1/page/totals", (route) => route.abort());
  await hurry(page, page.getByText(/^! These figures are \d+ \w+ old$/).waitFor());
  await page.reload();
  await hurry(page, page.getByText(en.unreachable).waitFor());
  await page.context().close();
});

test("a wall that was on for hours shows what is true now", async () => {
  const page = await open(browser, new URL("/?wall", kept.board).href, { size: DESK, clock: new Date("2028-02-07T22:00:00-06:00") });
  await page.getByText(/ leads .* by /).waitFor();
  await page.clock.fastForward("04:00:00");
  await page.getByText(/These figures are/).waitFor({ state: "detached" });
  await page.getByText(/^Updated 2:\d\d\sAM CST/).waitFor();
  await page.context().close();
});

test("without a network the page opens, keeps what is typed, and sends it later", async () => {
  const page = await open(browser, kept.chair, WORKER);
  await beginning(page).waitFor();
  await page.evaluate(() => navigator.serviceWorker.ready);
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await page.context().setOffline(true);
  await page.reload();
  await beginning(page).click();
  await fill(page, { first: "41" });
  await page.reload();
  await page.getByRole("heading", { name: "Compare with the paper sheet" }).waitFor();
  // After a reload, Chromium's emulation blocks all requests but may tell the page that it is online.
  await page.evaluate(() => { Object.defineProperty(navigator, "onLine", { value: false, configurable: true }); });
  await page.getByRole("button", { name: "Sign and send" }).click();
  await page.getByRole("heading", { name: en.report.states.waiting[0] }).waitFor();
  await hold(page, "report-waiting");
  await page.evaluate(() => { delete navigator.onLine; });
  await page.context().setOffline(false);
  await page.getByText(/^Received/).waitFor();
  await page.context().close();
});

test("a wrong number gets a sentence beside its field and loses nothing", async () => {
  const page = await open(browser, kept.chair);
  await beginning(page).click();
  for (const [typed, said] of [["12a", "in digits"], ["-4", "less than 0"], ["2.5", "whole"], ["99999", "any caucus"]]) {
    await page.getByLabel("people here").fill(typed);
    await page.getByText(said).waitFor();
    await page.getByRole("button", { name: "Continue" }).click();
    assert.equal(await page.getByLabel("people here").inputValue(), typed);
  }
  await hold(page, "report-wrong-number");
  await page.getByLabel("people here").fill("1,050");
  await page.getByRole("button", { name: "Continue" }).click();
  await page.getByText("of 1,050 people").waitFor();
  await page.context().close();
});

/** The number of this unit's reports on record. */
async function recorded() {
  const { trail } = await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
  return trail.filter(({ type }) => type === "submission").length;
}

/**
 * The number of all records. No other report arrives meanwhile. A unit's own list would not do, because its length is
 * limited.
 */
async function leaves() {
  return (await cluster.settle()).records;
}

/** Signs the same figures again. */
async function correct(page, people) {
  await page.getByRole("button", { name: "Correct the report" }).click();
  await page.evaluate(() => { location.hash = "people"; });
  await page.getByLabel(en.report.peopleHere).fill(String(people));
  await page.evaluate(() => { location.hash = "check"; });
  await page.getByRole("button", { name: "Sign and send" }).click();
}

/** Sends `runs` corrections, and breaks the connection once for each. The four kinds of break take turns. */
async function breakConnections(runs) {
  const page = await open(browser, kept.chair, { clock: new Date() });
  await beginning(page).click();
  await fill(page, { first: "52" });
  await page.getByRole("button", { name: "Sign and send" }).click();
  await page.getByText(/^Received/).waitFor();
  const before = await leaves();
  const broken = { "before it is sent": 0, "after it was recorded": 0, "in the middle of the receipt": 0, "at the manifests": 0 };
  const ways = Object.keys(broken);
  let way = null;
  const breaks = (expected) => way === expected && (broken[expected]++, way = null, true);
  await page.route("**/v1/submissions", async (route) => {
    if (breaks("before it is sent")) return route.abort("connectionreset");
    // Only the page's own node is reachable.
    if (!route.request().url().startsWith(kept.pages[0])) return route.abort();
    const answer = await route.fetch();
    if (breaks("after it was recorded")) return route.abort("connectionreset");
    if (breaks("in the middle of the receipt")) return route.fulfill({ response: answer, body: (await answer.text()).slice(0, 400) });
    return route.fulfill({ response: answer });
  });
  await page.route("**/v1/manifests**", (route) => (breaks("at the manifests") ? route.abort("connectionreset") : route.continue()));
  for (let run = 0; run < runs; run++) {
    way = ways[run % ways.length];
    await correct(page, 60 + run);
    await until(`the connection breaks ${way}`, () => way === null);
    // The page may have sent it again before this test looks.
    await page.getByRole("heading", { name: en.report.states.unconfirmed[0] }).or(page.getByText(/^Received/)).first().waitFor();
    await hurry(page, page.getByText(/^Received/).waitFor());
  }
  assert.equal(await leaves(), before + runs);
  assert.deepEqual(Object.values(broken), ways.map(() => runs / ways.length), JSON.stringify(broken));
  console.log(`figures {"broken_connections":${runs},"recorded":${(await leaves()) - before}}`);
  await page.context().close();
}

test("wherever the connection breaks, a report is recorded once and its receipt comes", () => breakConnections(4));
test("200 broken connections record 200 reports, each with its receipt", NIGHTLY, () => breakConnections(200));

test("the feeds page shows examples, and they run", async () => {
  const page = await open(browser, new URL("/feeds", kept.board).href);
  await page.getByText("follow.py").first().waitFor();
  await hold(page, "feeds");
  await page.context().close();
  const node = new URL(kept.board).origin;
  const lines = execFileSync("python3", [here("../examples/follow.py"), node, "--once"], { encoding: "utf8", maxBuffer: 1 << 26 });
  assert.ok(lines.trim().split("\n").length >= 200);
});

test("pages are small: what is loaded before the first report", async () => {
  const most = { board: 62, report: 150 };
  for (const [name, kilobytes] of Object.entries(most)) {
    const page = await browser.newPage();
    track(page.context());
    const scripts = [];
    page.on("response", (answer) => { if (/\.js$/.test(new URL(answer.url()).pathname) && !answer.url().endsWith("worker.js")) scripts.push(answer.url()); });
    await page.goto(new URL(name === "board" ? "/" : "/report", kept.board).href, { waitUntil: "load" });
    await page.getByRole("heading").first().waitFor();
    const files = readdirSync(here("../dist/assets"));
    const bytes = [...new Set(scripts)].map((url) => url.split("/").pop()).filter((file) => files.includes(`${file}.gz`))
      .reduce((sum, file) => sum + readFileSync(here(`../dist/assets/${file}.gz`)).length, 0);
    console.log(`figures {"page":"${name}","gzip_bytes":${bytes}}`);
    assert.ok(bytes > 0 && bytes <= kilobytes * 1024, `${name}: ${bytes} bytes`);
    await page.close();
  }
});

isolatedTest("the leader is killed while a chair sends, and her receipt comes from the others", async () => {
  const { leader } = await cluster.settle();
  const own = kept.pages[(leader + 1) % kept.pages.length];
  const before = await recorded();
  const page = await open(browser, kept.chair.replace(new URL(kept.board).origin, own));
  await beginning(page).click();
  await fill(page, { first: "60" });
  await cluster.kill(leader);
  await page.getByRole("button", { name: "Sign and send" }).click();
  await page.getByText(/^Received/).waitFor();
  // Another node may have issued the receipt, and this node records the report a moment later.
  await cluster.settle();
  const { trail } = await (await fetch(`${own}/v1/units/${unit}`)).json();
  assert.equal(trail.filter(({ type }) => type === "submission").length, before + 1);
  await page.context().close();
});
