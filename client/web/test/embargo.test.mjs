// One election under embargo, from the first report to the release.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { DESK, hold, launch, open, picture, textOfPages } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { button, say as desk, enter, gridIsReady, next } from "./desks.mjs";
import { load } from "./load.mjs";
import { NewElection } from "./new-election.mjs";
import { begin, confirmPoints, openProposal, publish, request, signFirst } from "./publishers.mjs";
import { isRight } from "./reviews.mjs";
import { beginning, check, en } from "./sheet.mjs";
import { hurry } from "./wait.mjs";
import { warning } from "./warnings.mjs";

const { chairs } = await load('export { en as chairs } from "./desk/chairs/words.ts";');
const say = en.report;

const RULES = `precinct-tally/rules/v1
title Straw poll
first-results ${new Date(Date.now() + 60 * 60_000).toISOString().slice(0, 16)}+00:00
embargo
column votes Votes
result votes
group best Bo Best
group pena Ana Pena
`;
const ROSTER = `precinct-tally/roster/v1
county adair - - - Adair
unit P-1 precinct adair - North
unit P-2 precinct adair - South
`;
const PEOPLE = "name,role\nAna,operator\nSam,supervisor\nRita,reviewer\nPaula,publisher\nPedro,publisher\n";
const EXPECTED = /they are expected at/;
const EARLY = /too early: the release is planned for/;
const WRONG_CLOCK = new Date(Date.now() + 5 * 3_600_000);

const night = new NewElection();
const both = (role) => `--key night/keys/${role}/${role}-1.key --key night/keys/${role}/${role}-2.key --yes`;
const unexpected = [];
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

/** Only /report and /check may be refused, and only when they ask for records or a receipt without a signature. */
async function visit(path, options) {
  const page = await open(browser, "about:blank", { ignoreHTTPSErrors: true, clock: new Date(), ...options });
  page.on("pageerror", (error) => unexpected.push(error.message));
  page.on("response", (answer) => {
    const read = `${new URL(page.url()).pathname} ${new URL(answer.url()).pathname}`;
    const mayFail =
      /^\/(report|check) \/v1\/(units|receipts)\/[^/]+$/.test(read) && !answer.request().headers().authorization;
    if (answer.status() === 403 && !mayFail) unexpected.push(read);
  });
  await page.goto(night.pages + path);
  return page;
}

const scan = (card, options) => visit(`/report#${/PRIVATE\S+/.exec(night.text(`night/chairs/${card}.key`))}`, options);

/** Waits for a text. */
async function sees(page, text, screenshot) {
  await hurry(page, page.getByText(text).first().waitFor());
  if (screenshot) await picture(page, `embargo-${screenshot}`);
}

/** Types and sends a sheet. Returns the code of its receipt. */
async function send(page, votes, beforeSigning = () => undefined) {
  await beginning(page).click();
  for (const [at, number] of votes.entries()) await page.locator("input.count").nth(at).fill(number);
  await button(page, say.next).click();
  await beforeSigning();
  await page.getByRole("button", { name: say.send }).click();
  await page.getByText(chair.doNotShare).waitFor();
  return page.locator(".panel .code").textContent();
}

/** The chair reports and corrects on a second phone, and the secretary differs. Returns the first report. */
async function report() {
  const first = await scan("P-1");
  const code = await send(first, ["713", "20"]);
  await picture(first, "embargo-chair");
  await first.getByText(chair.keepReceipt).click();
  const [download] = await Promise.all([first.waitForEvent("download"), button(first, say.save).click()]);
  await download.saveAs(night.path("first.tlog-proof"));
  const second = await scan("P-1", { clock: WRONG_CLOCK });
  await send(second, ["731", "20"], () => sees(second, "you send 731 instead of 713"));
  const secretary = await scan("P-1.s");
  await send(secretary, ["731", "21"]);
  await picture(secretary, "embargo-secretary");
  await Promise.all([first, second, secretary].map((page) => page.context().close()));
  return { code, file: night.path("first.tlog-proof") };
}

async function checkReceipt({ code, file }) {
  const page = await visit(`/check#code=${code}`);
  await sees(page, /as log entry \d+\. That is only its word/, "check-code");
  await page.getByLabel(check.code).fill(code.replace(/^./, (letter) => (letter === "A" ? "B" : "A")));
  await button(page, check.check).click();
  await sees(page, check.slipTitle);
  await page.getByLabel(check.file).setInputFiles(file);
  await sees(page, check.outdated, "check-replaced");
  await button(page, check.another).click();
  await page.context().setOffline(true);
  await page.getByLabel(check.file).setInputFiles(file);
  for (const text of [check.cannotAsk, check.sent("North"), check.embargo.doNotShare]) await sees(page, text);
  await page.context().close();
}

/** Visits every public view, and follows its links to the nodes. Returns the open results page. */
async function browse() {
  const page = await visit("/feeds", { size: DESK, clock: WRONG_CLOCK });
  for (const [name, path, text] of [
    ["feeds", "/feeds", EXPECTED],
    ["wall", "/?wall&lang=es", /se esperan a las/],
    ["county", "/#county=adair", "South"],
    ["precinct", "/#unit=P-1", en.notPublishedYet],
    ["open", "/#open", en.notReported(1)],
    ["corrections", "/#corrections", /Corrected figures are listed/],
    ["disputes", "/#disputes", "Disputes (0)"],
    ["results", "/#results", "1 of 2 precincts has reported."],
  ]) {
    await page.goto(night.pages + path);
    await sees(page, text, name);
    assert.doesNotMatch(
      await page.locator("body").innerText(),
      /731|review \(0\)|No figure has|reason:|cannot be loaded/,
    );
    await page
      .locator('a[href^="/v1/"]')
      .evaluateAll((links) => Promise.all(links.map(async ({ href }) => (await fetch(href)).body.cancel())));
  }
  await sees(page, EXPECTED);
  await hold(page, "embargo-results");
  return page;
}

/** The desks of `PEOPLE`. */
function signIn() {
  return Promise.all(
    night.printCards(PEOPLE).map(async (code, at) => {
      const page = await visit(`/desk#card=${code}`, { size: DESK });
      await page.getByLabel(desk.station).fill(`desk ${at}`);
      await enter(page);
      return page;
    }),
  );
}

/** Two people take a correction by telephone. */
async function takeCall(ana, sam) {
  await button(ana, desk.takeCall).click();
  await ana.getByLabel(desk.voucher).fill(night.text("night/chairs/P-1.vouchers").split("\n")[0]);
  await ana.keyboard.press("Enter");
  const correct = async (page, label) => {
    await button(page, desk.changesSome).click();
    await gridIsReady(page);
    await page.getByLabel("Ana Pena, Votes").fill("22");
    await button(page, label).click();
    await page.locator("[data-signs]").click();
  };
  await correct(ana, desk.readBack);
  await ana.getByLabel(desk.phone).fill("515 555 0100");
  await button(ana, desk.goOn).click();
  await button(ana, desk.endCall).click();
  await hurry(sam, next(sam, "calls"));
  await button(sam, desk.hasAnswered).click();
  await correct(sam, desk.compare);
  await sam.locator(".code").waitFor();
  await ana.context().close();
}

/** A supervisor opens every view, and writes to the chairs. */
async function supervise(sam) {
  const views = sam.locator(".bar button").filter({ hasNotText: new RegExp(`${desk.signOut}|${desk.lock}`) });
  for (const view of await views.all()) await view.click();
  await sam.locator(".bar button", { hasText: chairs.title }).click();
  await sam.getByLabel(chairs.text).fill("Keep your sheets.");
  await sam.getByRole("button", { name: chairs.send }).click();
  await sees(sam, /read by 0 of/);
  await sam.context().close();
}

async function checkEntered() {
  const page = await scan("P-1", { clock: WRONG_CLOCK });
  await sees(page, "Keep your sheets.");
  await sees(page, chair.entered, "entered");
  await page.locator('a[href^="/check#receipt="]').click();
  await page.getByRole("cell", { name: "22" }).waitFor();
  await sees(page, check.standing.held, "check-current");
  await page.context().close();
}

async function review(rita) {
  await sees(rita, "North");
  await next(rita, "review");
  await button(rita, isRight("submission phone")).click();
  await rita.locator(".effect").waitFor();
  await sees(rita, "753", "review");
  for (const box of await rita.getByRole("checkbox").all()) await box.check();
  await rita.getByLabel(desk.reason).fill("the sheet says so");
  await rita.locator("[data-signs]").click();
  await sees(rita, desk.decisionRecorded);
  await rita.context().close();
}

/** Paula takes a release back while Pedro's page still offers it. */
async function takeBack(paula, pedro) {
  await begin(paula, "publish");
  await signFirst(paula, "by mistake");
  await sees(pedro, "by mistake", "overview");
  for (const page of [paula, pedro]) await openProposal(page);
  await confirmPoints(pedro);
  assert.equal(await button(paula, desk.publishing(1)).count(), 0);
  const stale = await (await pedro.waitForResponse("**/v1/headquarters")).json();
  await pedro.evaluate(() => document.addEventListener("click", () => Object.assign(window, { clicked: true }), true));
  await pedro.route("**/v1/headquarters", async (route) =>
    (await pedro.evaluate(() => window.clicked)) ? route.continue() : route.fulfill({ json: stale }),
  );
  await button(paula, publish.takeBack).click();
  await button(paula, desk.yesDoIt).click();
  await sees(paula, publish.takenBack);
  await button(pedro, publish.signToo).click();
  await sees(pedro, publish.noLongerWaits, "taken-back");
  await button(pedro, publish.signToo).waitFor({ state: "detached" });
  await pedro.unrouteAll({ behavior: "wait" });
}

async function release(paula, pedro) {
  await sees(paula, EXPECTED);
  await sees(paula, "we check 731");
  for (const kind of ["close", "hold"]) {
    await begin(paula, kind);
    await sees(paula, warning("totals_guessable"), kind);
    assert.equal(await paula.getByText(/that the results page does not show/).count(), Number(kind === "close"));
  }
  await begin(paula, "publish");
  await paula.getByLabel(publish.liftHolds("North")).check();
  assert.equal(await paula.getByLabel(publish.scopes.county).count(), 0);
  await paula.getByLabel(publish.reason).fill("all rooms have voted");
  for (const [page, label, name] of [
    [paula, publish.sign, "first"],
    [pedro, publish.signToo, "second"],
  ]) {
    if (page === pedro) {
      // The county's act is proposed first, and has the same reason.
      const widest = request(page, "all rooms have voted").getByText(publish.embargo.end(publish.everything));
      await hurry(page, widest.waitFor());
      await page.getByText(publish.noLongerWaits).waitFor({ state: "detached" });
      await openProposal(page);
    }
    await page.getByRole("heading", { name: publish.embargo.end(publish.everything) }).waitFor();
    await sees(page, warning("ends_embargo"));
    await sees(page, EARLY);
    await sees(page, warning("unreported", { count: 1 }));
    await sees(page, /^731/, `${name}-signature`);
    assert.equal(await button(page, label).isEnabled(), false);
    await confirmPoints(page);
    await button(page, label).click();
  }
  await sees(pedro, `${publish.shows(1, 1)} ${publish.allReadable}`);
  await sees(paula, publish.embargo.ended);
  await begin(pedro, "hold");
  await sees(pedro, warning("hold_not_secret"), "ended");
}

test("chairs and desks work under embargo, and the public sees figures once two publishers end it", async (context) => {
  try {
    await checkReceipt(await report());
    night.tally(`hold --unit P-1 --reason 'we check 731' ${both("publisher")}`);
    const results = await browse();
    const [ana, sam, rita, paula, pedro] = await signIn();
    await takeCall(ana, sam);
    await supervise(sam);
    await checkEntered();
    await review(rita);
    assert.deepEqual(unexpected, []);
    await takeBack(paula, pedro);
    const phone = await scan("P-1", { clock: WRONG_CLOCK });
    await sees(phone, chair.doNotShare);
    await release(paula, pedro);
    await phone.clock.fastForward("01:00");
    await phone.getByText(chair.doNotShare).first().waitFor({ state: "detached" });
    await sees(results, "Bo Best leads Ana Pena by 709 votes");
    await sees(results, "22, not 20", "released");
    await results.goto(`${night.pages}/#corrections`);
    await sees(results, en.reviewEnded, "changes");
    assert.deepEqual(unexpected, []);
  } catch (error) {
    for (const text of [...unexpected, ...(await textOfPages())]) context.diagnostic(text);
    throw error;
  }
});
