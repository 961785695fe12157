// Publishers' work after the night: they certify the results, and release the paper sheet of a precinct.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { DESK, hold, launch, open, PHONE } from "./browser.mjs";
import { cluster, kept, isolatedTest as test } from "./fixture.mjs";

const [, election] = /^\. (.+)\/tally\.env$/.exec(kept.commands[0]);
const [program] = kept.commands[1].split(" ");
const folder = mkdtempSync(join(tmpdir(), "tally-results-"));
const tally = (...words) =>
  execFileSync("sh", ["-c", '. "$0/tally.env" && exec "$@"', election, program, ...words], {
    encoding: "utf8",
    cwd: folder,
  });
const key = (role, number) => ["--key", join(election, "keys", role, `${role}-${number}.key`)];
const publishers = [...key("publisher", 1), ...key("publisher", 2)];
let browser;

before(async () => {
  browser = await launch();
});
after(async () => {
  await browser?.close();
  rmSync(folder, { recursive: true });
});

const board = (path = "/") => new URL(path, kept.board).href;

/** A picture of a text, drawn by the browser. */
async function picture(name, text) {
  const page = await browser.newPage({ viewport: { width: 800, height: 1000 } });
  await page.setContent(`<h1>Ashbrook 6</h1><p style="font-size:3rem">${text}</p>`);
  writeFileSync(join(folder, name), await page.screenshot());
  await page.close();
  return name;
}

/** The code on the statement shows the statement's keys and totals, unless a node sends another entry as the totals. */
async function checkStatement() {
  tally("statement", "--out", "statement.pdf");
  const printed = execFileSync("pdftotext", ["-layout", join(folder, "statement.pdf"), "-"], {
    encoding: "utf8",
  }).replace(/ +/g, " ");
  const [, code] = /Certification ([\w-]{22})/.exec(printed);
  const page = await open(browser, board(`/check#code=${code}`), { size: DESK });
  await page.getByRole("table").waitFor();
  assert.match(await page.locator("main").innerText(), /This is a certification.*publisher-1.*publisher-2/s);
  const rows = (await page.locator("tbody tr").allInnerTexts()).map((row) => row.split("\t"));
  assert.ok(rows.length > 1);
  // The statement has both alignments between a name and its result.
  for (const [name, result] of rows) assert.match(printed, new RegExp(`^ ?${name} [\\d,]+ [\\d,]+ ${result}\\s`, "m"));
  assert.match(printed.split("\f")[0], /We certify this result/, "twelve groups leave room for the signatures");
  await hold(page, "check-certification");
  const body = await (await fetch(board(`/v1/receipts/${code}`))).text();
  await page.route(/receipts\/[0-9a-f]{64}$/, (route) => route.fulfill({ body }));
  await page.reload();
  await page.getByText("The totals could not be verified").waitFor();
}

test("results are certified when two publishers have signed the totals", async () => {
  tally("close", "--reason", "all sites have reported", ...publishers, "--yes");
  for (const [name, options] of Object.entries({
    "board-final": { size: PHONE },
    "board-final-es": { size: DESK, language: "es-US", dark: true },
  })) {
    const page = await open(browser, board(), options);
    await page.getByText(/not certified|no están certificados/).waitFor();
    await hold(page, name);
    await page.context().close();
  }
  tally("certify", ...publishers, "--yes");
  await checkStatement();
  for (const [name, options] of Object.entries({
    "board-certified": { size: PHONE },
    "board-certified-es": { size: DESK, language: "es-US", dark: true },
  })) {
    const page = await open(browser, board(), options);
    await page
      .getByText(
        /(under review could still change this|en revisión)\. (Certified as of|Resultados certificados al) .+ \d{4} \(.+\)\./,
      )
      .waitFor();
    await page.getByRole("heading", { name: /^(Bernie Sanders wins|Gana Bernie Sanders)$/ }).waitFor();
    assert.doesNotMatch(await page.locator("body").innerText(), /not certified|no están certificados/);
    await hold(page, name);
    await page.context().close();
  }
  const [{ unit }] = await (await fetch(board("/v1/units?standing=received"))).json();
  const precinct = await open(browser, board(`/#unit=${unit}`));
  await precinct.getByText("Everything on record").click();
  for (const kind of [/: night closed$/, /: results certified$/]) await precinct.getByText(kind).waitFor();
  const [, entry] = /entry (\d+)/.exec(await precinct.getByText(/: results certified$/).textContent());
  const feeds = await open(browser, board("/feeds"));
  await feeds.getByText(`The latest certification is log entry ${entry}.`).waitFor();
  await hold(feeds, "feeds-certified");
  assert.match(tally("results"), /^Certified; certification of \w+day, .* [AP]M \(.+\);/m);
  const table = await (await fetch(board("/v1/exports/csv-wide"))).text();
  assert.match(table.split("\r\n")[1], /,certified,\d{4}-\d\d-\d\dT[\d:]+Z,.*,Bernie Sanders,,false$/);
  tally("hold", "--all", "--reason", "a fault is checked", ...publishers, "--yes");
  await precinct.getByText(/The full results were certified/).waitFor();
});

test("a paper sheet is shown once two people have released a copy, and vanishes when one takes it back", async () => {
  tally("close", "--reason", "all sites have reported", ...publishers, "--yes");
  tally("certify", ...publishers, "--yes");
  const units = await (await fetch(board("/v1/units?standing=received"))).json();
  const [{ unit }] = units;
  const [photograph, copy] = [
    await picture("photo.png", "Ana Lopez, chair"),
    await picture("covered.png", "██████████, chair"),
  ];
  const blank = JSON.parse(tally("sheet", unit, "--json")).toml;
  // This person could read none of the figures, but has seen the photograph.
  writeFileSync(join(folder, "sheet.toml"), blank.replaceAll("= 0", '= "-"'));
  tally("attest", "sheet.toml", "--channel", "photo", "--evidence", photograph, ...key("operator", 1), "--yes");
  const about = [unit, "--of", photograph];
  tally("scan", ...about, "--copy", copy, ...key("publisher", 1), "--sign-only", "scan.note", "--yes");
  tally("scan", "--note", "scan.note", "--copy", copy, ...key("publisher", 2), "--yes");
  await cluster.settle();
  const { scans } = await (await fetch(board(`/v1/units/${unit}`))).json();
  const hex = (hash) => Buffer.from(hash, "base64").toString("hex");
  const shown = await fetch(board(`/v1/scans/${hex(scans[0].copy)}`));
  assert.deepEqual(
    [shown.status, shown.headers.get("content-type"), shown.headers.get("cache-control")],
    [200, "image/jpeg", "public, max-age=1, must-revalidate, stale-if-error=0"],
  );
  assert.equal(
    (await fetch(board(`/v1/scans/${hex(scans[0].original)}`))).status,
    404,
    "the photograph must not be public",
  );
  for (const [name, options] of Object.entries({
    "unit-scan": { size: PHONE },
    "unit-scan-es": { size: DESK, language: "es-US", dark: true },
  })) {
    const page = await open(browser, board(`/#unit=${unit}`), options);
    await page.getByRole("img", { name: /Paper sheet|Hoja de papel/ }).waitFor();
    await page.waitForFunction(() => document.querySelector(".scan img").naturalWidth > 0);
    await hold(page, name);
    await page.context().close();
  }
  tally("scan", ...about, "--take-back", ...key("reviewer", 1), "--yes");
  await cluster.settle();
  assert.equal((await fetch(board(`/v1/scans/${hex(scans[0].copy)}`))).status, 404);
});
