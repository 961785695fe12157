// Readers who reach no node: behind ops/nginx/nginx.conf, and at an archive on a plain web server.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { after, before } from "node:test";
import { DESK, hold, launch, open } from "./browser.mjs";
import { startCache } from "./cache.mjs";
import { cluster, isolatedTest, kept, test, unit } from "./fixture.mjs";
import { electionFolder } from "./night.mjs";
import { needs } from "./tools.mjs";
import { hurry, until } from "./wait.mjs";

const NGINX = needs("nginx");
const election = electionFolder(kept);
const folder = mkdtempSync(join(tmpdir(), "tally-readers-"));
const [program] = kept.commands[1].split(" ");
const tally = (...words) =>
  execFileSync("sh", ["-c", '. "$0/tally.env" && exec "$@"', election, program, ...words], {
    encoding: "utf8",
    cwd: folder,
  });
const key = (role, number) => ["--key", join(election, "keys", role, `${role}-${number}.key`)];
const publishers = [...key("publisher", 1), ...key("publisher", 2), "--yes"];
const FOR_PROGRAMS = ["/v1/results", "/v1/outlook", "/v1/canvass", "/v1/exports/press"];
let browser;

before(async () => {
  browser = await launch();
});
after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

async function certify() {
  tally("close", "--reason", "all sites have reported", ...publishers);
  tally("certify", ...publishers);
  await cluster.settle();
}

test("only published answers may be kept by a shared cache", async () => {
  const keptFor = async (path) => (await fetch(new URL(path, kept.board))).headers.get("cache-control");
  const page = ["totals", "counties", "corrections", "precincts", `precinct/${unit}`].map((name) => `/v1/page/${name}`);
  for (const path of ["/", "/feeds", "/v1/page/disputes", "/v1/timeline", ...page]) {
    assert.equal(await keptFor(path), "public, max-age=1, stale-if-error=604800", path);
  }
  for (const path of [...FOR_PROGRAMS, "/v1/feed"]) {
    assert.equal(await keptFor(path), "public, max-age=1, stale-while-revalidate=2", path);
  }
  const unpublished = [
    "/v1/results?unreleased=true",
    "/v1/outlook?unreleased=true",
    "/v1/outlook?question=held",
    "/v1/canvass?unreleased=true",
    `/v1/units/${unit}`,
  ];
  for (const path of [
    ...unpublished,
    "/v1/status",
    "/checkpoint",
    "/v1/headquarters",
    "/v1/headquarters/page?act=publish",
  ]) {
    assert.equal(await keptFor(path), "no-cache", path);
  }
  for (const path of ["/report", "/desk", "/check"]) assert.equal(await keptFor(path), "private, no-cache", path);
});

test("the cache passes on no invented query, no header and no page that handles keys", NGINX, async (t) => {
  const cache = await startCache(t, election, folder);
  const begun = performance.now();
  for (let number = 0; number < 60; number++) {
    const headers = {
      "accept-encoding": `made-up-${number}`,
      "cache-control": "no-cache",
      authorization: `Bearer ${number}`,
    };
    const { text } = await cache.ask(`/v1/results?unreleased=true&n=${number}`, { headers });
    assert.equal(JSON.parse(text).unreleased, false);
  }
  const refused = [
    "/report",
    "/desk",
    "/worker.js",
    "/assets/../report",
    "/v1/status",
    "/v1/page/events",
    "/v1/headquarters",
    `/v1/units/${unit}`,
    "/v1/page/totals%0a",
  ];
  for (const path of refused) assert.equal((await cache.ask(path, { path })).status, 404, path);
  assert.equal((await cache.ask("/v1/submissions", { method: "POST" })).status, 405);
  assert.deepEqual([...new Set(cache.passedOn())], ["/v1/results"]);
  assert.ok(cache.passedOn().length <= 1 + (performance.now() - begun) / 1_000, `${cache.passedOn().length} requests`);
  const { status, headers } = await cache.ask("/check");
  assert.equal(status, 302);
  assert.match(headers.location, /^https:\/\/127\.0\.0\.1:\d+\/check$/);
});

isolatedTest("a hold removes figures and scans from the cache, and the page outlives the nodes", NGINX, async (t) => {
  const page = await open(browser, "about:blank", { size: DESK, clock: new Date(), ignoreHTTPSErrors: true });
  for (const [name, cover] of [
    ["photo.png", "white"],
    ["copy.png", "black"],
  ]) {
    await page.setContent(`<h1>Caucus sheet</h1><h1 style="height: 300px; background: ${cover}">Ana Núñez</h1>`);
    writeFileSync(join(folder, name), await page.screenshot());
  }
  writeFileSync(join(folder, "sheet.toml"), JSON.parse(tally("sheet", unit, "--json")).toml.replaceAll("= 0", '= "-"'));
  tally("attest", "sheet.toml", "--channel", "photo", "--evidence", "photo.png", ...key("operator", 1), "--yes");
  tally("scan", unit, "--of", "photo.png", "--copy", "copy.png", ...publishers);
  await cluster.settle();
  const cache = await startCache(t, election, folder);
  const precinct = async () => JSON.parse((await cache.ask(`/v1/page/precinct/${unit}`)).text);
  const scan = `/v1/scans/${Buffer.from((await precinct()).scans[0].copy, "base64").toString("hex")}`;
  const shown = async () => [(await precinct()).sheet !== null, (await cache.ask(scan)).status === 200];
  const times = {};
  await until("the cache has the scan", async () => (await shown()).every(Boolean));
  await until("a node confirms the scan without sending it", async () => {
    assert.equal((await cache.ask(scan)).status, 200);
    return cache.log().includes(`${scan} HTTP/1.1" 304`);
  });
  for (const act of ["hold", "publish"]) {
    tally(act, "--unit", unit, "--reason", "a name shows", ...publishers);
    const signed = performance.now();
    await until(`the cache shows the ${act}`, async () => (await shown()).every((is) => is === (act === "publish")));
    times[`${act}_of_sheet_and_scan_ms`] = Math.round(performance.now() - signed);
  }
  console.log(`figures ${JSON.stringify(times)}`);

  const hosts = new Set();
  page.on("request", (asked) => hosts.add(new URL(asked.url()).origin));
  await page.goto(cache.address);
  await page.getByText(/seconds? ago$/).waitFor();
  await page.locator(".map").waitFor();
  tally("hold", "--unit", unit, "--reason", "it is counted again", ...publishers);
  await hurry(page, page.getByText("it is counted again").first().waitFor());
  await hurry(page, page.locator(".counties a").first().waitFor());
  for (const path of FOR_PROGRAMS) assert.equal((await cache.ask(path)).status, 200, path);
  await cluster.stop();
  for (const path of [scan, ...FOR_PROGRAMS]) {
    await until(`${path} is not served without a node`, async () => (await cache.ask(path)).status >= 500);
  }
  await page.reload();
  await page.getByRole("heading", { name: / leads .* by / }).waitFor();
  await page.locator(".counties a").first().waitFor();
  assert.notEqual((await precinct()).sheet, null, "the cache has no copy from before the hold");
  await page.goto(`${cache.address}/#unit=${unit}`);
  await page.getByText("A part of this page cannot be loaded now.").waitFor();
  await page.getByRole("heading", { name: "Not available right now" }).waitFor();
  assert.equal(await page.getByRole("table").count(), 0);
  await page.route("**/v1/page/totals", (route) => route.abort());
  await hurry(page, page.getByText(/^! These figures are \d+ \w+ old$/).waitFor());
  await hold(page, "board-without-nodes");
  assert.deepEqual([[...hosts], page.faults], [[cache.address], []]);
});

isolatedTest("a page without a majority shows the figures of the last node, with their age", async () => {
  await certify();
  await Promise.all([cluster.kill(1), cluster.kill(2)]);
  const totals = new URL("/v1/page/totals", kept.pages[0]);
  const ageMs = async () => Number((await fetch(`${totals}?local=true`)).headers.get("tally-leader-heard-ms-ago"));
  await until("the figures are old", async () => (await ageMs()) > 11_000);
  assert.equal((await fetch(totals)).status, 503);
  const page = await open(browser, kept.pages[0], { size: DESK });
  await page.getByText(/^! These figures are \d+ seconds old$/).waitFor();
  await page.locator(".counties a").first().waitFor();
  assert.equal(await page.locator(".state .tag").textContent(), "Old copy");
  await hold(page, "board-without-majority");
});

isolatedTest("a page passes over its own node if that may be behind", async () => {
  const page = await open(browser, "about:blank", { size: DESK });
  const asked = [];
  page.on("request", (request) => asked.push(request.url()));
  await page.route(new URL("/v1/page/**", kept.board).href, (route) => route.fulfill({ status: 503, body: "behind" }));
  await page.goto(kept.board);
  await page.locator(".counties a").first().waitFor();
  assert.equal(await page.locator(".old").count(), 0);
  assert.ok(!asked.some((url) => url.includes("local=true")));
});

isolatedTest("the cache serves no copy of an election that another has replaced", NGINX, async (t) => {
  const cache = await startCache(t, election, folder);
  const status = async () => (await cache.ask("/v1/page/counties")).status;
  assert.equal(await status(), 200);
  await cluster.stop();
  await until("the cache serves an old copy", async () => (await cache.ask("/v1/results")).status >= 500);
  assert.equal(await status(), 200);
  const { configure } = cluster;
  t.after(() => Object.assign(cluster, { configure }));
  cluster.configure = (text) => configure(text).replace(/^fingerprint = .*/m, `fingerprint = "${"A".repeat(43)}="`);
  const withoutElection = new Error("the nodes stay empty");
  await assert.rejects(
    cluster.start(() => Promise.reject(withoutElection)),
    withoutElection,
  );
  await until("the copy is gone", async () => (await status()) >= 500);
});

/** A CDN that lets browsers keep everything for four hours. With `copies`, it also keeps what it has seen, silently. */
async function startLongCache(t, copies = null) {
  const server = createServer(async ({ url }, response) => {
    if (/^\/v1\/(status|page\/events)/.test(url)) return response.writeHead(404).end();
    const answer = copies?.get(url) ?? (await fetch(new URL(url, kept.board)));
    copies?.set(url, answer);
    const passed = [...answer.headers].filter(([name]) => /^(content-type|date|tally-.*)$/.test(name));
    response.writeHead(answer.status, { ...Object.fromEntries(passed), "cache-control": "public, max-age=14400" });
    response.end(Buffer.from(await answer.clone().arrayBuffer()));
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

isolatedTest("a hold reaches a page whose CDN raises max-age", async (t) => {
  const page = await open(browser, await startLongCache(t), { size: DESK, clock: new Date() });
  await page.locator(".map").waitFor();
  tally("hold", "--all", "--reason", "a fault is checked", ...publishers);
  await hurry(page, page.getByText("a fault is checked").first().waitFor());
});

test("a page calls figures old if its CDN repeats them, but not if only the reader's clock is wrong", async (t) => {
  const isOld = /^! These figures are \d+ \w+ old$/;
  const copies = new Map();
  const address = await startLongCache(t, copies);
  const page = await open(browser, address, { size: DESK, clock: new Date(Date.now() + 3_600_000) });
  await page.getByText(/seconds? ago$/).waitFor();
  await hurry(page, page.getByText(isOld).waitFor());

  // A later reader gets the same copy, which says nothing of its age.
  const copy = copies.get("/v1/page/totals");
  const then = Date.now() - 600_000;
  const times = { date: new Date(then).toUTCString(), "tally-as-of": Math.floor(then / 1000) };
  copies.set("/v1/page/totals", new Response(await copy.arrayBuffer(), { headers: times }));
  const later = await open(browser, address, { size: DESK });
  await later.locator(".map").waitFor();
  assert.equal(await later.getByText("These figures are 10 minutes old").count(), 1);
});

isolatedTest("a precinct's copy from before a certification is not called certified", async () => {
  const path = `/v1/page/precinct/${unit}`;
  const json = await (await fetch(new URL(path, kept.board))).json();
  await certify();
  const page = await open(browser, kept.board);
  await page.locator(".tag.certified").waitFor();
  const headers = { age: "180", "tally-as-of": String(Math.floor(Date.now() / 1000) - 180) };
  await page.route(`**${path}`, (route) => route.fulfill({ json, headers }));
  await page.goto(new URL(`/#unit=${unit}`, kept.board).href);
  await page.getByText(/^! These figures are/).waitFor();
  assert.equal(await page.locator(".state .tag").textContent(), "Old copy");
  await hold(page, "board-old-copy");
});

isolatedTest(
  "the feeds page behind the cache offers what it serves, and says when it has no files",
  NGINX,
  async (t) => {
    await cluster.settle();
    const cache = await startCache(t, election, folder);
    const page = await open(browser, `${cache.address}/feeds`, { ignoreHTTPSErrors: true, clock: new Date() });
    await page.waitForLoadState("networkidle");
    const paths = await page
      .locator('a[href^="/v1/"]')
      .evaluateAll((all) => all.map((one) => one.getAttribute("href")));
    assert.ok(paths.includes("/v1/results"));
    for (const path of paths) assert.equal((await cache.ask(path)).status, 200, path);
    await page.route("**/v1/page/totals", (route) => route.abort());
    await hurry(page, page.getByText(/No update has come since/).waitFor());
    await hold(page, "feeds-cache");
  },
);

isolatedTest("an archive has the same documents as a node, with certification, corrections and notes", async () => {
  for (const act of ["hold", "publish"]) tally(act, "--unit", unit, "--reason", "it is checked", ...publishers);
  await certify();
  tally("log", "archive", "certified");
  const archived = (name) => readFileSync(join(folder, "certified/results", name), "utf8");
  const served = async (path) => (await fetch(new URL(path, kept.board))).text();
  // The log has no time zone, and an archive has the signers' times instead of the nodes'.
  const timeless = (text) => JSON.parse(text, (name, value) => (name.startsWith("time") ? undefined : value));
  await until("the node shows the certification", async () => timeless(await served("/v1/page/totals")).certified);
  const { units } = JSON.parse(archived("precincts.json"));
  for (const name of ["totals", "counties", "precincts", ...units.slice(0, 30).map(({ id }) => `precinct/${id}`)])
    assert.deepEqual(timeless(archived(`${name}.json`)), timeless(await served(`/v1/page/${name}`)), name);
  const { changes } = timeless(archived("corrections.json"));
  assert.ok(changes.length > 0);
  assert.deepEqual(changes, timeless(await served("/v1/timeline")).changes);
  assert.equal(archived("csv-wide.csv"), await served("/v1/exports/csv-wide"));
});

const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };

isolatedTest("an archive shows the published results from a folder of any web server, without a node", async (t) => {
  tally("hold", "--unit", unit, "--reason", "it is counted again", ...publishers);
  await cluster.settle();
  const live = await open(browser, kept.board, { size: DESK });
  const headline = await live.getByRole("heading", { name: / leads .* by / }).textContent();
  tally("log", "archive", "archive");
  await cluster.stop();
  tally("log", "verify", "--from", "archive");
  const missing = [];
  const server = createServer(({ url }, response) => {
    const file = join(folder, new URL(url, "http://archive").pathname.replace(/\/$/, "/index.html"));
    if (!existsSync(file)) missing.push(url);
    response.writeHead(existsSync(file) ? 200 : 404, {
      "content-type": TYPES[extname(file)] ?? "application/octet-stream",
    });
    response.end(existsSync(file) ? readFileSync(file) : "");
  }).listen(0, "127.0.0.1");
  t.after(() => server.close().closeAllConnections());
  await once(server, "listening");
  const address = `http://127.0.0.1:${server.address().port}/archive/`;
  const page = await open(browser, address, { size: DESK });
  await page.getByRole("heading", { name: headline }).waitFor();
  await page.locator(".map").waitFor();
  await hold(page, "archive");
  const file = await fetch(
    await page
      .getByRole("link", { name: "Download CSV" })
      .first()
      .evaluate(({ href }) => href),
  );
  assert.match(await file.text(), /^Level,County,Precinct/);
  await page.locator(".counties a").first().click();
  await page.locator(".places li", { hasText: "Reported once" }).getByRole("link").first().click();
  await page.getByRole("heading", { name: "What happened" }).waitFor();
  await page.goto(`${address}#unit=${unit}`);
  await page.getByText("it is counted again").waitFor();
  assert.equal(await page.getByRole("table").count(), 0);
  assert.deepEqual([missing, page.faults], [[], []]);
});
