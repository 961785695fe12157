// Takes the manual's screenshots. Runs a night, opens its pages and writes `docs/images/*.png`.
// `node test/pictures.mjs desk` only takes those of `desk`. With Python's Pillow the files are much smaller.
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const root = fileURLToPath(new URL("../../..", import.meta.url));
const programs = process.env.TALLY_BIN ?? join(root, "target/debug");
const picture = (name) => join(root, "docs/images", `${name}.png`);

/** The screens of a phone and of a small computer at headquarters. */
const PHONE = { width: 360, height: 640 };
const LAPTOP = { width: 1366, height: 768 };

/** Longer than every animation. */
const SETTLED_MS = 1_500;

const { kept } = JSON.parse(
  execFileSync(join(programs, "demo"), ["--keep", "--json"], { encoding: "utf8", maxBuffer: 1 << 26 }),
);
process.env.TALLY_KEPT = JSON.stringify(kept);
// These modules read the nodes' addresses when they are loaded.
const { launch, open } = await import("./browser.mjs");
const { beginning, en, fill } = await import("./sheet.mjs");
const { button, figuresOf, gridIsReady, next, say, signIn, unitOf } = await import("./desks.mjs");
const { publish } = await import("./publishers.mjs");
const { code, tally } = await import("./receipt.mjs");
const browser = await launch();

/** Gives a picture a palette of 256 colours. Without Pillow it stays as it is. */
function shrink(name) {
  const script =
    "import sys; from PIL import Image; file = sys.argv[1]; Image.open(file).convert('RGB').quantize(256, Image.Quantize.FASTOCTREE).save(file, optimize=True)";
  if (spawnSync("python3", ["-c", script, picture(name)]).status !== 0)
    console.warn(`${name}.png keeps its size: Pillow could not shrink it`);
}

async function take(page, name) {
  await page.waitForTimeout(SETTLED_MS);
  await page.screenshot({ path: picture(name) });
  shrink(name);
}

/** The first page of the PDF that this command of `tally` writes. */
function print(name, command) {
  const folder = mkdtempSync(join(tmpdir(), "tally-print-"));
  const pdf = join(folder, `${name}.pdf`);
  tally(`${command} --out '${pdf}'`);
  execFileSync("pdftoppm", ["-png", "-r", "90", "-singlefile", "-f", "1", pdf, picture(name).replace(/\.png$/, "")]);
  shrink(name);
  rmSync(folder, { recursive: true });
}

async function results() {
  const page = await open(browser, kept.board, { size: LAPTOP });
  await page
    .getByText(/ leads .* by /)
    .first()
    .waitFor();
  await page.locator(".map").waitFor();
  await take(page, "results");
}

/** The steps of the manual: the count, the comparison with the paper, the receipt. */
async function chair() {
  const page = await open(browser, kept.chair, { size: PHONE });
  await beginning(page).click();
  await fill(page, { look: (title) => (title === "first" ? take(page, "chair-count") : undefined) });
  // The demo's precinct has reported, so its differences stand above the comparison.
  await page
    .locator("main table")
    .first()
    .evaluate((table) => table.scrollIntoView());
  await take(page, "chair-compare");
  await page.getByRole("button", { name: en.report.send }).click();
  await page.locator(".panel .code").waitFor({ timeout: 40_000 });
  await take(page, "chair-received");
}

async function desk() {
  const page = await signIn(browser, kept.headquarters.operators[0], "desk 1");
  await page.setViewportSize(LAPTOP);
  await page.getByRole("button", { name: new RegExp(`^${say.queues.photos}`) }).click();
  await page.getByRole("button", { name: say.nextOf.photos }).click();
  await gridIsReady(page);
  await page.getByRole("img").waitFor();
  await page.locator(".grid input").first().click();
  const figures = [...(await figuresOf(await unitOf(page)))].filter(
    ([name]) => !name.endsWith(say.delegates) && !name.endsWith(say.final),
  );
  for (const [, figure] of figures.slice(0, 9)) await page.keyboard.type(`${figure}\n`);
  await take(page, "desk");
}

async function review() {
  const page = await signIn(browser, kept.headquarters.reviewers[0], "desk 3", { size: LAPTOP });
  await next(page, "review");
  await unitOf(page);
  await take(page, "review");
}

async function room() {
  const page = await signIn(browser, kept.headquarters.supervisor, "desk 5", { size: LAPTOP });
  await page
    .getByText(/precincts have reported/)
    .first()
    .waitFor();
  await take(page, "room");
}

async function check() {
  const page = await open(browser, `${kept.verifier}#code=${code}`, { size: { width: 760, height: 900 } });
  await page.getByRole("heading", { name: /Genuine/ }).waitFor();
  await take(page, "check");
}

const sheet = () => print("sheet", "election sheets --unit c01-001");

/** Signs and sends an act with the key files of both publishers. */
function asPublishers(command) {
  const [, election] = /^\. (.+)\/tally\.env$/.exec(kept.commands[0]);
  const keys = [1, 2].map((number) => `--key ${election}/keys/publisher/publisher-${number}.key`);
  tally(`${command} ${keys.join(" ")} --yes`);
}

/** The page on which a publisher shows a withheld county again. */
async function preview() {
  const { counties } = await (await fetch(new URL("/v1/results", kept.board))).json();
  const county = counties.find(({ units_released: published }) => published > 0);
  asPublishers(`hold --county ${county.id} --reason 'the county checks its sheets'`);
  const page = await signIn(browser, kept.headquarters.publishers[0], "desk 6", { size: { width: 1000, height: 960 } });
  await button(page, `${publish.release} ${publish.countyOf(county.name)}`).click();
  await page.getByLabel(publish.reason).fill("the county has checked its sheets");
  await page.locator("[data-signs]").waitFor();
  await take(page, "preview");
  asPublishers(`publish --county ${county.id} --reason 'the county has checked its sheets'`);
}

/** It certifies the night, so it comes after the pictures of an open one. */
function statement() {
  asPublishers("close --reason 'all have reported'");
  asPublishers("certify");
  print("statement", "statement");
}

/** The first card of a rehearsal, as `tally key cards` prints it. */
function card() {
  const folder = mkdtempSync(join(tmpdir(), "tally-card-"));
  const run = (program, ...words) => execFileSync(program, words, { cwd: folder, stdio: "ignore" });
  run(
    join(programs, "tally"),
    "election",
    "new",
    "--development",
    "night",
    "--units",
    "1",
    "--seed",
    "1",
    "--opens",
    "1832954400",
  );
  run(
    join(programs, "tally"),
    "key",
    "cards",
    "night/chairs",
    "--bundle",
    "night/bundle",
    "--pages",
    "https://report.example",
    "--second-pages",
    "https://report2.example",
    "--out",
    "cards.pdf",
  );
  run("pdftoppm", "-png", "-r", "60", "-singlefile", "-f", "1", "cards.pdf", picture("card").replace(/\.png$/, ""));
  rmSync(folder, { recursive: true });
}

/** It kills a node, so it comes last. */
async function health() {
  const page = await open(browser, kept.health, { size: { ...LAPTOP, height: 840 } });
  await page.locator("#leader").waitFor();
  process.kill(kept.processes[2], "SIGKILL");
  await page.getByText("does not open on n3").waitFor();
  await take(page, "health");
}

try {
  const named = process.argv.slice(2);
  for (const one of [results, check, chair, desk, review, room, sheet, card, preview, statement, health])
    if (named.length === 0 || named.includes(one.name)) await one();
} finally {
  await browser.close();
  spawnSync("sh", ["-c", kept.stop]);
}
