// One precinct from its report to the day after the certification, on every page that tells its story.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { createServer } from "node:http";
import { extname } from "node:path";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { hold, launch, open, picture } from "./browser.mjs";
import { ROSTER } from "./contests.mjs";
import { button, next, say, signIn } from "./desks.mjs";
import { NewElection } from "./new-election.mjs";
import { en } from "./sheet.mjs";
import { hurry } from "./wait.mjs";

const RULES = `precinct-tally/rules/v1
title Alder County caucuses
room ballots Ballots cast
column votes Votes
result votes
must votes = ballots
group ash Di Ash
group yew Cy Yew
`;
const REASON = "Two <b>rows</b> were exchanged";
const CHANGE = `Two reviewers changed Di Ash from 52 to 62; Cy Yew from 62 to 52. Reason: ${REASON}`;
const CHANGED = "! Reviewers changed 2 of your numbers";

const night = new NewElection();
const tally = night.tally.bind(night);
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER.replace(/\/s\d/g, ""))]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

const TRUSTING = { ignoreHTTPSErrors: true };
const visit = (path, options) => open(browser, night.pages + path, { ...TRUSTING, ...options });
const openCard = (unit) => visit(`/report#${/PRIVATE\S+/.exec(night.text(`night/chairs/${unit}.key`))}`);
const sees = (page, text) => page.getByText(text).first().waitFor();
const heading = (page, name) => page.getByRole("heading", { name }).waitFor();

async function report(unit, ballots, votes) {
  const page = await openCard(unit);
  await page.getByRole("link", { name: en.report.yes, exact: true }).click();
  for (const [title, numbers] of [
    [en.report.roomTitle, [ballots]],
    ["Votes", votes],
  ]) {
    await heading(page, title);
    for (const [at, number] of numbers.entries()) await page.locator("input.count").nth(at).fill(`${number}`);
    await button(page, en.report.next).click();
  }
  await button(page, en.report.send).click();
  return { page, code: await page.locator(".panel .code").textContent() };
}

/** Signs in a reviewer and a publisher, and lets their keys count. */
async function staff() {
  const cards = night.printCards("name,role\nRita,reviewer\nPaul,publisher\n");
  const desks = [];
  for (const card of cards) {
    desks.push(await signIn(browser, `${night.pages}/desk#card=${card}`, "table", { ...TRUSTING, clock: new Date() }));
  }
  return desks;
}

async function correctionEndsQuestion(rita) {
  const { page } = await report("P-2", 100, [60, 30]);
  await next(rita, "review");
  await button(rita, say.ask).click();
  await rita.getByLabel(say.question).fill("Read Yew again");
  await button(rita, say.ask).click();
  await sees(rita, say.chairAsked(""));
  await page.reload();
  await sees(page, "Read Yew again");
  night.send("correct", "P-2", [100, 60, 40]);
  await page.getByText("Read Yew again").waitFor({ state: "detached" });
  await heading(page, "A later report changed 1 of your numbers");
  await sees(rita, say.nothingHeld);
  await page.context().close();
}

async function disputeIsTask(rita) {
  tally(`dispute P-2 --cell 'ash votes 70' --reason captain ${night.key("observer", 0)} --yes`);
  await button(rita, "South").click();
  await picture(rita, "story-dispute");
  await button(rita, say.rejectDispute).click();
  await rita.getByLabel(say.verdicts.reject.question).fill("the paper has 60");
  await picture(rita, "story-answer");
  await button(rita, say.verdicts.reject.button).click();
  await sees(rita, say.disputeRejected);
  assert.match(tally("trace P-2"), /A reviewer rejected the dispute: "the paper has 60"/);
}

/** The requests of a desk in one minute of its clock. */
async function requestsWhileIdle(page) {
  const minute = async (seconds) => {
    const end = (await page.evaluate(() => Date.now())) + 1000 * seconds;
    await hurry(
      page,
      page.waitForFunction((end) => Date.now() >= end, end),
    );
  };
  await minute(15);
  const others = [];
  page.on("request", (request) => request.url().endsWith("/v1/headquarters") || others.push(request.url()));
  await minute(60);
  return others;
}

async function changeIsTold({ page, code }) {
  night.send(
    "recanvass --adopt --reason 'Two <b>rows</b> were exchanged'",
    "P-1",
    [114, 62, 52],
    night.both("reviewer").replace(" --yes", ""),
  );
  await sees(page, CHANGE);
  await hold(page, "story-own-phone");
  const check = await visit(`/check#code=${code}`);
  const other = await openCard("P-1");
  for (const [name, one] of Object.entries({ check, other })) {
    await heading(one, CHANGED);
    for (const text of [CHANGE, "The current numbers are not the certified ones."]) await sees(one, text);
    assert.deepEqual(await one.locator(".changed-numbers td").allTextContents(), ["52", "62", "62", "52"]);
    await hold(one, `story-changed-${name}`);
  }
  assert.equal(await other.locator(".panel .code").count(), 0);
  await check.getByRole("link", { name: "Check the report that counts now" }).click();
  await sees(check, "Headquarters checked North again");
  assert.equal(await check.getByText(/Your numbers|Nothing was changed/).count(), 0);
  const precinct = await visit("/#unit=P-1");
  for (const text of [CHANGE, "was 52"]) await sees(precinct, text);
  await hold(precinct, "story-precinct");
  assert.ok(tally("trace P-1").includes(`Di Ash, Votes from 52 to 62; Cy Yew, Votes from 62 to 52: "${REASON}"`));
}

async function sheetLeadsToStory() {
  tally("election sheets --unit P-1 --pages https://report.example --out sheet.pdf");
  assert.match(
    execFileSync("pdftotext", [night.path("sheet.pdf"), "-"], { encoding: "utf8" }),
    /report\.example\/check/,
  );
  execFileSync("pdftoppm", ["-png", "-r", "100", "-singlefile", night.path("sheet.pdf"), night.path("sheet")]);
  const page = await visit("/check");
  await page.getByLabel("Photograph the square code").setInputFiles(night.path("sheet.png"));
  await heading(page, "The sheet of North");
  await sees(page, CHANGE);
}

async function archiveAnswers(code, t) {
  tally("log archive archive");
  await night.stop();
  const types = { ".html": "text/html", ".js": "text/javascript", ".css": "text/css" };
  const server = createServer(async ({ url }, answer) => {
    const file = url.replace(/\/$/, "/index.html");
    const bytes = await readFile(night.path(`archive${file}`)).catch(() => null);
    answer.writeHead(bytes === null ? 404 : 200, { "content-type": types[extname(file)] ?? "text/plain" }).end(bytes);
  }).listen(0, "127.0.0.1");
  t.after(() => server.close());
  await once(server, "listening");
  const page = await open(browser, `http://127.0.0.1:${server.address().port}/check/`);
  for (const [typed, text] of [
    [`${code.slice(0, -1)}!`, "no such code"],
    [code.toLowerCase(), CHANGED],
  ]) {
    await page.getByLabel("The receipt's code").fill(typed);
    await page.keyboard.press("Enter");
    await sees(page, text);
  }
  await hold(page, "story-archive");
  // A phone that was used on the night has stored the nodes' page.
  await page.route("**/check", (route) =>
    route.fulfill({ path: fileURLToPath(new URL("../dist/check.html", import.meta.url)) }),
  );
  await page.goto(`http://127.0.0.1:${server.address().port}/check#code=${code}`);
  await page.waitForURL(/index\.html/);
  await button(page, "Check a receipt").click();
  await sees(page, CHANGED);
  await typedCodeReachesArchive(page, code);
  await page.context().close();
}

/** A code that is typed before the stored page has found the archive is not lost. */
async function typedCodeReachesArchive(page, code) {
  const typeFirst = async (route) => {
    await page.getByLabel("Code or link from the receipt").fill(code);
    await route.continue();
  };
  await page.route("**/results/totals.json", typeFirst, { times: 1 });
  await page.goto(new URL("/check", page.url()).href);
  await page.waitForURL(/index\.html/);
  assert.equal(await page.getByLabel("The receipt's code").inputValue(), code);
}

/** What the phone knew when it was closed is not shown as true, until a majority has said it again. */
async function storedStandingIsNotGreen(page) {
  await page.route("**/head", (route) => route.abort());
  await page.reload();
  await heading(page, "✓ Received");
  await page.unroute("**/head");
  await page.reload();
  await heading(page, "✓ Received in the rehearsal.");
}

/** The phone's page gets the answers of an archive's web server. */
async function usedPhoneLeadsToArchive({ page, code }) {
  await page.route("**/v1/**", (route) => route.fulfill({ status: 404, body: "" }));
  await page.route("**/results/totals.json", (route) => route.fulfill({ body: "{}" }));
  await page.goto(`${night.pages}/report`);
  await page.reload();
  await page.locator(`a[href="/index.html#check=${code}"]`).waitFor();
  assert.equal(await page.locator("main button").count(), 0);
  await hold(page, "story-archived-phone");
}

test("every page tells what became of a chair's numbers, and the desks' tasks follow the log", async (t) => {
  const [rita, paul] = await staff();
  tally(`publish --all --reason open ${night.both("publisher")}`);
  await heading(paul, "Published. Waiting for the first report");
  const north = await report("P-1", 114, [52, 62]);
  await storedStandingIsNotGreen(north.page);
  await correctionEndsQuestion(rita);
  await disputeIsTask(rita);
  for (const others of await Promise.all([rita, paul].map(requestsWhileIdle))) {
    // The desk itself asks 24 times a minute.
    assert.ok(others.length <= 16, others.join("\n"));
  }
  await Promise.all([rita, paul].map((page) => page.context().close()));

  tally(`close --reason done ${night.both("publisher")}`);
  tally(`certify ${night.both("publisher")}`);
  await north.page.getByRole("link", { name: /whether your numbers count/ }).click();
  await heading(north.page, "✓ Your numbers are in the certified result");
  await hold(north.page, "story-certified");
  await north.page.goBack();
  await sees(north.page, "Two publishers certified the result.");
  await changeIsTold(north);
  await sheetLeadsToStory();
  await usedPhoneLeadsToArchive(north);
  await archiveAnswers(north.code, t);
});
