// The site that `ops/site` writes, below a path of a plain web server.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";
import { DESK, launch, open, picture } from "./browser.mjs";
import { PROGRAMS } from "./night.mjs";
import { needs } from "./tools.mjs";

const MDBOOK = needs("mdBook");
const TYPES = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css", ".svg": "image/svg+xml" };
const folder = mkdtempSync(join(tmpdir(), "tally-site-"));
const site = join(folder, "below/path");
const missing = [];
const server = createServer(({ url }, answer) => {
  const { pathname } = new URL(url, "http://localhost");
  readFile(join(folder, pathname)).then(
    (bytes) => answer.writeHead(200, { "content-type": TYPES[extname(pathname)] ?? "text/plain" }).end(bytes),
    () => {
      if (pathname !== "/favicon.ico") missing.push(pathname);
      answer.writeHead(404).end();
    },
  );
});
let browser;

before(async () => {
  if (MDBOOK.skip) return;
  execFileSync(fileURLToPath(new URL("../../../ops/site", import.meta.url)), ["--programs", PROGRAMS, "--out", site]);
  await once(server.listen(0, "127.0.0.1"), "listening");
  browser = await launch();
});
after(async () => {
  await browser?.close();
  server.close();
  rmSync(folder, { recursive: true, force: true });
});

async function follow(link, front = `http://127.0.0.1:${server.address().port}/below/path/index.html`) {
  const page = await open(browser, front, { size: DESK });
  await picture(page, "site");
  await page.getByRole("link", { name: link, exact: true }).click();
  return page;
}

test("one click verifies a receipt, and a changed vote is refused, also from a file", MDBOOK, async () => {
  for (const front of [undefined, pathToFileURL(join(site, "index.html")).href]) {
    const page = await follow("Verify a chair's receipt", front);
    await page.locator(".verdict.passed", { hasText: "RECORDED" }).waitFor();
    const genuine = await page.locator("#result pre").innerText();
    await page.getByText("Genuine:").waitFor();
    await picture(page, "site-genuine");
    await page.getByRole("button", { name: "Change one vote" }).click();
    await page.locator(".verdict.failed").waitFor();
    await page.getByText("48 votes, and not 47. Refused:").waitFor();
    assert.doesNotMatch((await page.locator("li.passed").allInnerTexts()).join(), /Votes/);
    await picture(page, "site-changed");
    await page.getByRole("button", { name: "Verify the receipt" }).click();
    await page.locator(".verdict.passed").waitFor();
    assert.equal(await page.locator("#result pre").innerText(), genuine);
    assert.deepEqual(page.faults, []);
  }
});

test("a verdict is always about the receipt that was given last", MDBOOK, async () => {
  const page = await follow("Verify a chair's receipt");
  await page.getByText("Genuine:").waitFor();
  const checkAfter = async (change, verdict) => {
    await change;
    assert.doesNotMatch(await page.locator("body").innerText(), /Genuine:|RECORDED|NOT A RECEIPT/);
    await page.getByRole("button", { name: "Make every check" }).click();
    await page.locator(".verdict", { hasText: verdict }).waitFor();
  };
  await checkAfter(page.locator("#text").fill("hello"), "NOT A RECEIPT");
  await checkAfter(page.locator("#file").setInputFiles(join(site, "sample.receipt")), "RECORDED");
  assert.equal(await page.locator("#text").inputValue(), "");
  await checkAfter(page.locator("#note").setInputFiles(join(site, "index.html")), "RECORDED");
  await page.getByText("The signed report that you chose was not checked").waitFor();
  await checkAfter(page.locator("#text").fill("2145-BDD5-5JV5-F5YK-15"), "only a code");
});

test("the results, the story and the manual open, and no request leaves the path", MDBOOK, async () => {
  for (const [link, text] of [
    ["See the results", /Certified/],
    ["Read one precinct's story.", /our captain counted other figures/],
    ["For a lawyer or a rules committee", /personal data/i],
    ["Get Tally", /docker load/],
  ]) {
    const page = await follow(link);
    await page.locator("main").getByText(text).first().waitFor();
    await picture(page, `site-${link.split(" ")[0]}`);
    assert.equal(await page.getByText("Loading the results").count(), 0);
    assert.deepEqual(page.faults, []);
  }
  assert.deepEqual(missing, []);
});

test("the results page says why it does not open from a file", MDBOOK, async () => {
  const page = await follow("See the results", pathToFileURL(join(site, "index.html")).href);
  await page.getByText("put its folder on a web server").waitFor();
  await page.goBack();
  await page.getByText("You have opened this page as a file.").waitFor();
});

test("the archive knows the statement's code, and whether it is current", MDBOOK, async () => {
  const statement = execFileSync("pdftotext", [join(site, "statement.pdf"), "-"], { encoding: "utf8" });
  const lookUp = async (answer) => {
    const page = await follow("look up its code");
    await page.locator("#code").fill(/Certification ([0-9A-Z-]+)\./.exec(statement)[1]);
    await page.keyboard.press("Enter");
    await page.getByText(answer).waitFor();
    await picture(page, "site-code");
  };
  await lookUp("This is the code of the certified results");
  const file = join(site, "night/results/totals.json");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file)), official: "corrected" }));
  await lookUp("it is not current");
});
