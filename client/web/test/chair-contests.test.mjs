// A chair and a secretary report a sheet with several contests, and a reader checks the receipts.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { ROSTER, RULES } from "./contests.mjs";
import { load } from "./load.mjs";
import { NewElection } from "./new-election.mjs";
import { check, en, es } from "./sheet.mjs";

const { own, ...verifier } = await load(
  'export * from "../../verifier/src/index.ts"; export { en as own } from "./report/secretary-words.ts";',
);
const say = en.report;
const LEVY = "Shall the <b>library</b> levy be renewed?";

const night = new NewElection();
const tally = night.tally.bind(night);
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

/** The nodes' certificates are those that this test has made. */
const visit = (path, options) => open(browser, night.pages + path, { ignoreHTTPSErrors: true, ...options });
const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const codeOn = async (page) => (await page.locator(".panel .code").textContent()).replaceAll(/\W/g, "");
const textOf = async (page) => (await page.locator("main").innerText()).replaceAll(/\s+/g, " ");

/** Enrols a key for this card, and returns its file. */
function newKey(unit, slot) {
  const file = `${unit}-${slot}.key`;
  tally(`key replace --unit ${unit} --slot ${slot} --out ${file} --plain --reason missing ${night.both("registrar")}`);
  return file;
}

/** Opens the first question with the key in this file. */
async function begin(file, options, words = say) {
  const page = await visit(`/report#${/PRIVATE\S+/.exec(night.text(file))}`, options);
  await page.getByRole("link", { name: words.yes, exact: true }).click();
  return page;
}

async function type(page, heading, numbers) {
  await page.getByRole("heading", { name: heading, level: 1 }).waitFor();
  const fields = page.locator("input.count");
  assert.equal(await fields.count(), numbers.length, heading);
  for (const [at, number] of numbers.entries()) await fields.nth(at).fill(String(number));
}

async function answer(page, questions, words = say) {
  for (const [heading, ...numbers] of questions) {
    await type(page, heading, numbers);
    await press(page, words.next);
  }
}

/** A candidate is added while she types. She sends one vote too many in the last contest. */
async function reportWithMistake() {
  const page = await begin("night/chairs/P-1.key");
  await answer(page, [[say.roomTitle, 50]]);
  await type(page, "Governor", [20, 25, 1]);
  await page.getByText("These add up to 46, but 50 ballots were cast.").waitFor();
  assert.equal(await page.locator(".sum[data-contest=Governor]").textContent(), "46 of 50");
  await hold(page, "contests-step");
  tally(`election amend --contest governor --add-candidate 'Zoë Box' --reason late ${night.both("authority")}`);
  await page.reload();
  await page.getByText(chair.addedSinceBegun("Governor: Zoë Box")).waitFor();
  assert.equal(await page.getByRole("textbox", { name: "Elm" }).inputValue(), "25");
  await page.getByRole("textbox", { name: "Zoë Box" }).fill("4");
  await page.getByText("✓ 50 of 50").waitFor();
  await press(page, say.next);
  await answer(page, [
    [LEVY, 8, 40, 2],
    ["House district 1", 22, 26, 3],
  ]);
  await page.getByText("House district 1: These add up to 51, but 50 ballots were cast.").waitFor();
  assert.equal(await page.getByText("ballots were cast").count(), 1);
  await hold(page, "contests-check");
  await press(page, say.send);
  await page.getByText(say.states.review[0]).waitFor();
  await page.getByText("House district 1: These add up to 51").waitFor();
  await page.getByText(chair.reviewOfOwn).waitFor();
  assert.deepEqual(await page.locator("mark").allTextContents(), ["! 48"]);
  await picture(page, "contests-review");
  return page;
}

async function correct(page) {
  await page.reload();
  await press(page, say.corrected);
  await page.getByRole("link", { name: `${say.change}: House district 1` }).click();
  await answer(page, [["House district 1", 22, 25, 3]]);
  await page.getByText(chair.changed("House district 1: Oak, Votes", "26", "25")).waitFor();
  assert.equal(await page.getByText("instead of").count(), 1);
  await press(page, say.send);
  await page.getByText(say.states.counts[1]).waitFor();
  return codeOn(page);
}

async function enterAsSecretary() {
  const page = await begin(newKey("P-1", "s"));
  await answer(page, [
    [say.roomTitle, 50],
    ["Governor", 20, 4, 25, 1],
    [LEVY, 40, 8, 2],
    ["House district 1", 22, 25, 3],
  ]);
  await press(page, say.send);
  await page.getByText(own.differsIn(LEVY)).waitFor();
  assert.equal(await page.getByText("The numbers differ in").count(), 1);
  await picture(page, "contests-secretary-differs");
  await press(page, own.correct);
  await page.getByRole("link", { name: `${say.change}: ${LEVY}` }).click();
  await answer(page, [[LEVY, 8, 40, 2]]);
  await press(page, say.send);
  await page.getByText(own.states.verified[1]).waitFor();
  await picture(page, "contests-secretary");
}

/** Its chair reads Spanish, and leaves one contest empty. */
async function reportAddedPrecinct() {
  tally(`roster add P-9 --name East --county alder --sheet s2 --reason split ${night.both("registrar")}`);
  const page = await begin(newKey("P-9", "a"), { language: "es" }, es.report);
  const questions = [
    [es.report.roomTitle, 9],
    ["Governor", 9, "", "", ""],
    [LEVY, "", "", 9],
    ["House district 2", 2, 7, ""],
  ];
  await answer(page, questions, es.report);
  await page.getByText(`${LEVY} Nadie recibió votos.`).waitFor();
  assert.match(await textOf(page), /Boletas emitidas: 9 .* Votos .* Sí 0 Total ! 0 En blanco o nulas: 9/);
  await picture(page, "contests-spanish");
  await press(page, es.report.send);
  await page.getByText(es.report.states.counts[1]).waitFor();
}

async function checkReceipts(code) {
  tally(`election amend --rename-contest 'Governor=Governor of Iowa' --reason proofread ${night.both("authority")}`);
  const page = await visit(`/check#code=${code}`);
  await page.getByRole("heading", { name: check.genuine }).waitFor();
  const report = await textOf(page);
  assert.match(report, /Ballots cast 50 Governor of Iowa .*Ash 20 Zoë Box 4 Elm 25 Blank or rejected 1 Shall the <b>/);
  assert.doesNotMatch(report, /House district 2/);
  assert.match(
    await page.locator(".steps").textContent(),
    /Ballots cast 50; Governor of Iowa \(Blank or rejected 1, Votes 49\);/,
  );
  await hold(page, "contests-receipt");

  for (const act of ["publish --all --reason first", "close --reason done"]) tally(`${act} ${night.both("publisher")}`);
  const { code: certification } = JSON.parse(tally(`certify --json ${night.both("publisher")} 2>/dev/null`));
  await page.goto(`${night.pages}/check#code=${certification.replaceAll(/\W/g, "")}`);
  await page.getByRole("heading", { name: "House district 2" }).waitFor();
  for (const share of ["50.0%", "83.3%", "53.2%", "77.8%"]) await page.getByText(share).waitFor();
  const totals = await page
    .locator("section:has(h3)")
    .evaluateAll((all) =>
      all.map((one) => [...one.querySelectorAll("tbody :is(th, td)")].map((cell) => cell.textContent).join(" ")),
    );
  assert.deepEqual(totals, [
    "Ash 29 50.0% Elm 25 43.1% Zoë Box 4 6.9%",
    "Yes 40 83.3% No 8 16.7%",
    "Oak 25 53.2% Fir 22 46.8%",
    "Yew 7 77.8% Ash 2 22.2%",
  ]);
  await hold(page, "contests-certified");
}

/** The second verifier accepts what the commands have recorded: amendments, the added precinct and the totals. */
function verifyOffline() {
  const files = (folder, end = "") => {
    const names = readdirSync(night.path(folder)).filter((name) => name.endsWith(end));
    return names.map((name) => new Uint8Array(readFileSync(night.path(`${folder}/${name}`))));
  };
  const election = verifier.openBundle(files("night/bundle"), null);
  const found = files("outbox", ".receipt").map((file) => verifier.verify(verifier.parseReceipt(file), election));
  assert.deepEqual([...new Set(found.map(({ verdict }) => verdict.kind))], ["recorded"]);
  assert.ok(found.some(({ leaf }) => leaf.text.includes("precinct alder/s2")));
}

test("a chair and a secretary report each contest of their sheet, and the receipts show them apart", async () => {
  const code = await correct(await reportWithMistake());
  await enterAsSecretary();
  await reportAddedPrecinct();
  await checkReceipts(code);
  verifyOffline();
});

test("the practice page asks for an invented sheet with contests", async () => {
  const page = await visit("/report?practice=contests");
  await press(page, "Start practising");
  await answer(page, [[say.roomTitle, 48]]);
  await page.getByText("Ash 20, Birch 15, Cedar 8, Elm 4, Blank or rejected 1").waitFor();
  await picture(page, "contests-practice");
  await answer(page, [
    ["Mayor", 20, 15, 8, 4, 1],
    ["A new library", 17, 26, 5],
  ]);
  await press(page, say.send);
  await page.getByText("Your numbers are those of the practice sheet.").waitFor();
});
