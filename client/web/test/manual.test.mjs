// The manual that `ops/manual` builds, opened from the disk as the package has it.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { DESK, launch, track } from "./browser.mjs";
import { needs } from "./tools.mjs";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const folder = mkdtempSync(join(tmpdir(), "tally-manual-"));
const MDBOOK = needs("mdBook");
const FOR_CONTRIBUTORS = [
  "CONTRIBUTING.md",
  "architecture.md",
  "decisions.md",
  "releases.md",
  "testing.md",
  "vocabulary.md",
];
const faults = [];
let [browser, page] = [];

before(async () => {
  if (MDBOOK.skip) return;
  execFileSync(join(root, "ops/manual"), [folder]);
  browser = await launch();
  page = await track(await browser.newContext({ viewport: DESK })).newPage();
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("request", (request) => /^https?:/.test(request.url()) && faults.push(request.url()));
});
after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true, force: true });
});

const open = (name) => page.goto(pathToFileURL(join(folder, name)).href);

test("the sidebar has every page for a party, and the search finds a finding's code", MDBOOK, async () => {
  await open("index.html");
  const links = await page.locator("mdbook-sidebar-scrollbox a[href]").evaluateAll((all) => all.map((it) => it.href));
  const pages = readdirSync(join(root, "docs")).filter((name) => name.endsWith(".md") && name !== "SUMMARY.md");
  const missing = pages.filter((name) => !links.some((link) => link.endsWith(`/docs/${name.replace(/md$/, "html")}`)));
  assert.deepEqual(missing.sort(), FOR_CONTRIBUTORS);

  await page.getByRole("button", { name: "Toggle Searchbar" }).click();
  await page.getByRole("searchbox").pressSequentially("E_rival_differs");
  await page.locator('#mdbook-searchresults a[href*="findings.html"]').first().waitFor();
  assert.deepEqual(faults, []);
});

test("printing waits until every diagram is drawn", MDBOOK, async () => {
  await page.addInitScript(() => {
    const count = (selector) => document.querySelectorAll(selector).length;
    window.print = () => {
      window.printed = { drawn: count(".diagram svg"), left: count("code.language-mermaid") };
    };
  });
  await open("print.html");
  const printed = await (await page.waitForFunction(() => window.printed)).jsonValue();
  assert.equal(printed.left, 0);
  assert.ok(printed.drawn > 0);
  assert.deepEqual(faults, []);
});
