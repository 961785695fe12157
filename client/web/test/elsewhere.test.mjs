// The pages that `tally pages export` writes, on a simple web server that is no node.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { fileURLToPath } from "node:url";
import { WORKER, launch, open } from "./browser.mjs";
import { kept, test } from "./fixture.mjs";
import { beginning, fill } from "./sheet.mjs";
import { until } from "./wait.mjs";

const programs = process.env.TALLY_BIN ?? fileURLToPath(new URL("../../../target/debug", import.meta.url));
const KINDS = { html: "text/html", js: "text/javascript", css: "text/css", svg: "image/svg+xml", webmanifest: "application/manifest+json" };
/** No program listens at the first address. A page must continue with the next node. */
const nodes = ["127.0.0.1:1", ...kept.apis.map((api) => api.replace("https://", ""))];

let [browser, folder, server, site] = [];
const asked = [];

before(async () => {
  folder = join(mkdtempSync(join(tmpdir(), "tally-pages-")), "pages");
  execFileSync(join(programs, "tally"), ["pages", "export", folder, "--nodes", nodes.join(",")]);
  server = createServer(({ url }, answer) => {
    const path = new URL(url, "http://localhost").pathname;
    asked.push(path);
    const found = [path, `${path}.html`, `${path}index.html`].map((name) => join(folder, name)).find((file) => /\.\w+$/.test(file) && existsSync(file));
    answer.writeHead(found === undefined ? 404 : 200, { "content-type": KINDS[found?.split(".").pop()] ?? "text/plain" });
    answer.end(found === undefined ? "nothing here" : readFileSync(found));
  });
  await new Promise((listens) => { server.listen(0, "127.0.0.1", listens); });
  site = `http://127.0.0.1:${server.address().port}`;
  browser = await launch();
});
after(async () => {
  await browser?.close();
  server?.close();
  if (folder !== undefined) rmSync(join(folder, ".."), { recursive: true, force: true });
});

/** Checks that the web server was asked for this page, and for nothing but files. */
function assertOnlyFiles(page) {
  const paths = asked.splice(0);
  assert.ok(paths.includes(page));
  assert.deepEqual(paths.filter((path) => path.startsWith("/v1/")), []);
}

test("a chair reports on a page that no node has served", async () => {
  const card = new URL(kept.chair).hash;
  const page = await open(browser, `${site}/report${card}`, { ignoreHTTPSErrors: true, ...WORKER });
  await beginning(page).waitFor();
  assert.ok(!page.url().includes("PRIVATE"), "the key is still in the address");
  await beginning(page).click();
  await fill(page);
  await page.getByRole("button", { name: "Sign and send" }).click();
  await page.getByText(/^Received/).waitFor();
  assert.deepEqual(page.faults, []);
  // The page's own worker stores it, so it opens without a network.
  await until("the worker is active", () => page.evaluate(async () => (await navigator.serviceWorker.ready).active?.state === "activated"));
  await page.context().setOffline(true);
  await page.goto(`${site}/report`);
  await page.getByText(/^Received/).waitFor();
  await page.context().close();
  assertOnlyFiles("/report");
});

test("the results page follows the nodes from elsewhere", async () => {
  const page = await open(browser, `${site}/`, { ignoreHTTPSErrors: true });
  await page.getByText(/ leads .* by | supera a /).waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
  assertOnlyFiles("/");
});
