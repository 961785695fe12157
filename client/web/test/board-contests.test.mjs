// The results page of an election with contests: from a node, behind the cache, and from an archive.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname } from "node:path";
import { after, before, test } from "node:test";
import { DESK, hold, launch, open, picture } from "./browser.mjs";
import { startCache } from "./cache.mjs";
import { ROSTER, RULES } from "./contests.mjs";
import { NewElection } from "./new-election.mjs";
import { needs } from "./tools.mjs";

const LEVY = "Shall the <b>library</b> levy be renewed?";
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };

const night = new NewElection();
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

const heading = (page, name) => page.getByRole("heading", { name, exact: true }).waitFor();
const follow = (page, name) => page.getByRole("link", { name, exact: true }).first().click();
const card = (page, name) => page.locator(".contests > li", { hasText: name });

async function overviewFollowsReports(page) {
  await heading(page, "No precinct has reported yet");
  await card(page, "House district 1").getByText("0 of 1 precinct is in").waitFor();
  night.send("submit", "P-1", [50, 30, 19, 1, 20, 28, 2, 25, 25, 0]);
  await heading(page, "Precincts are reporting. No results are published yet");
  assert.equal(await page.locator(".candidate").count(), 0);
  night.tally(`publish --all --reason first ${night.both("publisher")}`);
  await card(page, "Governor").getByText("Ash leads Elm by 11 votes").waitFor();
  await card(page, LEVY).getByText("“Yes” leads by 8 votes").waitFor();
  await card(page, "House district 1").getByText("Fir and Oak are tied").waitFor();
  await card(page, "House district 2").getByText("No published results").waitFor();
  night.send("submit", "P-2", [40, 5, 35, 0, 30, 10, 0, 1, 38, 1]);
  night.send("correct", "P-2", [40, 5, 35, 0, 30, 10, 0, 2, 38, 0]);
  await card(page, "Governor").getByText("Elm leads Ash by 19 votes").waitFor();
  night.tally(`election amend --rename-contest house-2=Southside --reason proofread ${night.both("authority")}`);
  await card(page, "Southside").waitFor();
  await page.reload();
  await page.getByText("House district 2", { exact: true }).waitFor();
  await page.getByText("Southside: Ash, Votes: 2, not 1. Southside, Blank or rejected: 0, not 1.").waitFor();
  await heading(page, "Governor Elm leads Ash by 19 votes");
  await hold(page, "overview");
  await page.setViewportSize({ width: 360, height: 640 });
  const { y, height } = await card(page, "Governor").boundingBox();
  assert.ok(y + height <= 640, `the first contest ends at ${y + height}`);
  await page.setViewportSize(DESK);
}

async function linksKeepTheContest(page) {
  await follow(page, "Southside");
  await heading(page, "Yew leads Ash by 36 votes");
  await page.getByText("1 of 1 precinct is in", { exact: true }).waitFor();
  await page.getByText("Ash, Votes: 2, not 1. Blank or rejected: 0, not 1.").waitFor();
  const [bars, counties] = await Promise.all([".bars", ".counties"].map((part) => page.locator(part).boundingBox()));
  assert.ok(
    bars.x + bars.width <= counties.x && counties.y < bars.y + bars.height,
    "no map, and no table in its place",
  );
  await picture(page, "contest");
  await follow(page, "Alder");
  await page.getByText("Yew leads Ash by 36 votes.").waitFor();
  assert.match(await page.locator(".places li", { hasText: "South" }).innerText(), /Yew\s+38 of 40 votes/);
  assert.equal(await page.getByText("North").count(), 0);
  await follow(page, "South");
  await heading(page, "What happened");
  assert.deepEqual(await page.locator("main h2 a").allTextContents(), ["Governor", LEVY, "Southside"]);
  await picture(page, "precinct-with-contests");
  await follow(page, LEVY);
  await heading(page, "“No” leads by 12 votes");
  await page.getByText("No figure has been corrected.").waitFor();
  await page.getByRole("columnheader", { name: "Answer" }).waitFor();
}

async function cacheKeepsContestsApart(t) {
  const ca = night.path(night.env.TALLY_CA);
  writeFileSync(night.path("night/tally.env"), `TALLY_NODES=${night.env.TALLY_NODES}\nTALLY_CA=${ca}\n`);
  const cache = await startCache(t, night.path("night"), night.folder);
  const json = async (path) => JSON.parse((await cache.ask(path)).text);
  for (const id of ["governor", "levy"]) {
    for (const path of ["page/totals?", "outlook?", "timeline?", "results?unreleased=true&", "results?units=true&"]) {
      assert.equal((await json(`/v1/${path}contest=${id}`)).contest, id, path);
    }
  }
  assert.equal((await json("/v1/results?contest=house&units=true")).units.length, 1);
  assert.match((await cache.ask("/v1/exports/press?contest=house-2")).text, /Yew/);
  const { contests } = await json("/v1/contests");
  assert.deepEqual(
    contests.map(({ leader }) => leader),
    ["elm", "no", null, "yew"],
  );
  for (const id of ["mayor", "Levy", "le%76y"])
    assert.equal((await cache.ask(`/v1/results?contest=${id}`)).status, 404);
  assert.ok(!cache.passedOn().some((path) => path.includes("unreleased")));
}

async function archiveHasEveryContest(t, page) {
  night.tally("log archive archive");
  const server = createServer(({ url }, response) => {
    const file = night.path(new URL(url, "http://archive").pathname.replace(/\/$/, "/index.html"));
    response.writeHead(existsSync(file) ? 200 : 404, { "content-type": TYPES[extname(file)] ?? "text/plain" });
    response.end(existsSync(file) ? readFileSync(file) : "");
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  await page.goto(`http://127.0.0.1:${server.address().port}/archive/`);
  await linksKeepTheContest(page);
  const link = page.getByRole("link", { name: "Download CSV" }).first();
  assert.match(await (await fetch(await link.evaluate(({ href }) => href))).text(), /Yes, Votes/);
  await follow(page, "← All contests");
  await heading(page, "Governor Elm leads Ash by 19 votes");
}

test("the results page has an overview, and a page for each contest", async (t) => {
  const page = await open(browser, night.pages, { size: DESK, ignoreHTTPSErrors: true });
  await overviewFollowsReports(page);
  await linksKeepTheContest(page);
  await hold(page, "question");
  await page.locator('footer a[href="/feeds?contest=levy"]').click();
  await page.locator('a[href="/v1/exports/csv-wide?contest=levy"]').waitFor();
  await page.getByLabel("Contest").selectOption("house");
  await page.locator('a[href="/v1/exports/press?contest=house"]').waitFor();
  await page.locator('a[href="/v1/exports/nist"]').waitFor();
  await picture(page, "feeds-with-contests");
  await page.goto(`${night.pages}/?wall`);
  await heading(page, "Elm leads Ash by 19 votes");
  await page.goto(`${night.pages}/?contest=mayor`);
  await heading(page, "This address names no results of this election");
  await t.test("the cache keeps the contests apart", needs("nginx"), cacheKeepsContestsApart);
  await archiveHasEveryContest(t, page);
  assert.deepEqual(page.faults, []);
});

test("the overview has the first contest's map, and a wall with long names fits the screen", async (t) => {
  const iowa = new NewElection();
  t.after(() => iowa.remove());
  const rules = RULES.replace(" Ash\n", ` ${"Ash ".repeat(14)}Ash\n`).replace(" Elm\n", ` ${"Elm ".repeat(14)}Elm\n`);
  await iowa.start(rules, ROSTER.replaceAll("alder", "19153"));
  iowa.send("submit", "P-1", [50, 30, 19, 1, 20, 28, 2, 25, 25, 0]);
  iowa.tally(`publish --all --reason first ${iowa.both("publisher")}`);
  const page = await open(browser, iowa.pages, { size: DESK, ignoreHTTPSErrors: true });
  await page.locator(".column", { hasText: "Governor" }).locator(".atlas .map").waitFor();
  await hold(page, "overview-map");
  await page.setViewportSize({ width: 1920, height: 1080 });
  await page.goto(`${iowa.pages}/?wall`);
  await page.locator(".atlas .map").waitFor();
  await picture(page, "wall-long-names");
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight));
});
