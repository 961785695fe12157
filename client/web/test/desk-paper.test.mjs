// Headquarters: the paper desk, the reviewers' pile, and what publishers and the public read about paper.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { renderSVG } from "uqr";
import { DESK, hold, launch, open, picture } from "./browser.mjs";
import { records, tally, voidReport } from "./cards.mjs";
import { button, enter, es, next, say, signIn } from "./desks.mjs";
import { cluster, isolatedTest, kept, NIGHTLY, test, unit, usePrecinct } from "./fixture.mjs";
import { affirm, codeOfSheet, figuresIn, openPaper, paper, paperInSpanish, scan, typeSheet } from "./paper.mjs";
import { isRight } from "./reviews.mjs";

const { operators, reviewers, publishers } = kept.headquarters;
const SPANISH = { words: es, language: "es" };
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const shows = (page, text) => page.getByText(text).waitFor();

async function atPaperDesk(card) {
  const page = await signIn(browser, card, "desk", { size: { width: 1366, height: 768 } });
  await openPaper(page);
  return page;
}

/** Moves on to a precinct that has only its chair's report, and returns the figures. */
async function useUnverified() {
  await cluster.settle();
  const rows = await (await fetch(new URL("/v1/units?standing=received", kept.board))).json();
  usePrecinct(rows.at(-1).unit);
  return figuresIn(await records());
}

/** Waits until the page asks for the number of people again. */
const asksAgain = (page) =>
  page.waitForFunction(
    () => document.activeElement.matches("[name=attendees].marked") && !document.activeElement.value,
  );

async function retype(page, people) {
  await asksAgain(page);
  await page.keyboard.type(`${people}\n`);
}

async function signDecision(page, label) {
  await page.locator(".effect").waitFor();
  for (const box of await page.getByRole("checkbox").all()) await box.check();
  await button(page, label).click();
}

/** One reviewer scans the sheet and chooses; the other signs too. */
async function decide([first, second], choice, reason) {
  if (!(await first.getByLabel(paper.find).isVisible())) await openPaper(first);
  await scan(first, await codeOfSheet(unit));
  await button(first, choice).waitFor();
  await picture(first, `paper-review-${String(choice).match(/\w+/g).slice(0, 2).join("-")}`);
  await button(first, choice).click();
  if (reason !== undefined) await first.getByLabel(say.reason).fill(reason);
  await signDecision(first, say.propose);
  await shows(first, say.waitsForReviewer);
  await first.locator(".bar [aria-current]").getByText(paper.tab).waitFor();
  await next(second, "review");
  await signDecision(second, say.agree);
  await shows(second, say.decisionRecorded);
}

const twoReviewers = () => Promise.all(reviewers.slice(0, 2).map((card) => signIn(browser, card, "desk")));

async function asTwo(role, ...words) {
  await tally(...words, ...[1, 2].flatMap((number) => ["--key", `keys/${role}/${role}-${number}.key`]), "--yes");
  await cluster.settle();
}

test("with the keyboard alone, a retyped slip causes no review, a difference does, and the report stays hidden", async () => {
  const page = await atPaperDesk(operators[0]);
  let figures = await useUnverified();
  await typeSheet(page, unit, { ...figures, attendees: figures.attendees + 1 });
  await retype(page, "");
  await shows(page, say.typeFirst(say.people));
  await retype(page, figures.attendees + 2);
  await retype(page, figures.attendees);
  await affirm(page, paper.willAgree);
  await shows(page, paper.piles.checked);
  await picture(page, "paper-agrees");
  const agreed = await records();
  assert.deepEqual([agreed.result.standing, agreed.paper], ["verified", "agrees"]);

  // The page gets a number of people that no sum of the typed figures can equal.
  const HIDDEN = "987";
  figures = await useUnverified();
  await page.route(`**/v1/units/${unit}`, async (route) => {
    const text = await (await route.fetch()).text();
    await route.fulfill({ body: text.replace(`attendees ${figures.attendees}`, `attendees ${HIDDEN}`) });
  });
  await page.evaluate(() => {
    const values = () => [...document.querySelectorAll(".grid input")].map(({ value }) => value);
    window.shown = new Set();
    const watcher = new MutationObserver(() => window.shown.add(`${document.body.textContent} ${values()}`));
    watcher.observe(document.body, { subtree: true, childList: true, characterData: true, attributes: true });
  });
  await page.keyboard.press("Enter");
  await typeSheet(page, unit, { ...figures, attendees: figures.attendees + 1 });
  await asksAgain(page);
  await picture(page, "paper-again");
  await retype(page, figures.attendees + 1);
  await affirm(page, paper.willDiffer);
  await shows(page, paper.piles.reviewers);
  const shown = await page.evaluate(() => [...window.shown].join());
  assert.ok(shown.includes(paper.stillDiffer) && !shown.includes(HIDDEN));
  const differing = await records();
  assert.deepEqual([differing.result.standing, differing.paper], ["held", "differs"]);

  await scan(page, (await codeOfSheet(unit)).replace(/ \w{8} /, " 00000000 "));
  await shows(page, paper.otherElection);
  await scan(page, await codeOfSheet(unit));
  await shows(page, "typed already");
  await picture(page, "paper-signatures");

  await page.goto(kept.board);
  await shows(page, /^\d+ of \d+ precincts (was|were) checked against paper\.$/);
  await picture(page, "paper-results");
  await page.goto(new URL(`/#unit=${unit}`, kept.board).href);
  await shows(page, "The paper sheet differs from these figures. Reviewers have not decided yet.");
  assert.deepEqual(page.faults, []);
});

test("two reviewers adopt the paper of a precinct that has no report", async () => {
  const figures = await useUnverified();
  await voidReport();
  const page = await atPaperDesk(operators[0]);
  await typeSheet(page, unit, figures);
  await affirm(page, paper.willWait);
  await shows(page, paper.onlyPaper(""));
  const both = await twoReviewers();
  await openPaper(both[0]);
  await shows(both[0], paper.states["only-paper"]);
  await picture(both[0], "paper-pile");
  await button(both[0], say.sheets.title).click();
  await both[0].getByText(say.sheets.moreFilters).click();
  await both[0].getByRole("combobox", { name: paper.tab }).selectOption("only-paper");
  await both[0].locator("tbody tr").nth(1).waitFor({ state: "detached" });
  await button(both[0], (await records()).result.name).click();
  await shows(both[0], paper.adoptHint);
  await picture(both[0], "paper-sheets");
  await decide(both, paper.adopt, "the signed sheet");
  const adopted = await records();
  assert.deepEqual([figuresIn(adopted), adopted.paper], [figures, "agrees"]);
});

isolatedTest("reviewers hold an unsigned sheet, overrule its paper, and take it after all", NIGHTLY, async () => {
  const figures = await useUnverified();
  const [page, both] = [await atPaperDesk(operators[0]), await twoReviewers()];
  await scan(page, await codeOfSheet(unit));
  await button(page, paper.notSigned).click();
  await shows(page, paper.piles.reviewers);
  await decide(both, paper.holdUnsigned);
  const held = await records();
  assert.equal(held.result.standing, "held");
  assert.ok(held.trail.at(-1).note.includes(`reason ${paper.unsignedComment}`));

  await typeSheet(page, unit, { ...figures, attendees: figures.attendees + 1 });
  await asksAgain(page);
  await page.reload();
  await enter(page);
  await retype(page, figures.attendees + 1);
  await shows(page, paper.willDiffer);
  await hold(page, "paper-differs");
  await button(page, say.signAndSend).click();
  await shows(page, paper.differs(""));
  await decide(both, isRight("submission"), "a guest was counted");
  const reader = await open(browser, new URL(`/#unit=${unit}`, kept.board).href, { size: DESK });
  await shows(reader, "A review has kept them: a guest was counted");
  await picture(reader, "paper-precinct");

  await decide(both, isRight("attest paper"), "she was no guest");
  assert.equal((await records()).paper, "agrees");
  await scan(page, await codeOfSheet(unit));
  await shows(page, paper.ownReport);
  assert.equal(await button(page, paper.bothSigned).count(), 0);
});

isolatedTest("a withheld precinct is typed after the close, and publishers read the canvass", NIGHTLY, async () => {
  const figures = await useUnverified();
  await asTwo("publisher", "hold", "--unit", unit, "--reason", "a test");
  await asTwo("publisher", "close", "--reason", "a test");
  const page = await signIn(browser, operators[0], "mesa", SPANISH);
  await openPaper(page, paperInSpanish);
  await typeSheet(page, unit, figures, paperInSpanish);
  await affirm(page, paperInSpanish.willAgree);
  await shows(page, paperInSpanish.piles.checked);
  await hold(page, "paper-spanish");
  await asTwo("publisher", "close", "--reason", "after the paper");
  const canvass = await (await fetch(new URL("/v1/canvass?unreleased=true", kept.board))).json();
  const english = await signIn(browser, publishers[0], "desk");
  await shows(english, `of ${canvass.counts.units} sheets checked`);
});

isolatedTest("nothing is signed if the report changes after the comparison", NIGHTLY, async () => {
  const figures = await useUnverified();
  const page = await atPaperDesk(operators[0]);
  await typeSheet(page, unit, figures);
  await shows(page, paper.willAgree);
  await voidReport();
  await affirm(page, paper.willAgree);
  for (const sentence of [paper.overtaken, paper.willWait]) await shows(page, sentence);
  assert.equal((await records()).trail.at(-1).type, "void");
});

test("a picture or a camera opens a sheet, and other codes are explained", NIGHTLY, async () => {
  const page = await atPaperDesk(operators[0]);
  for (const [code, sentence] of [
    [`polk${await codeOfSheet()}`, paper.spare],
    [await codeOfSheet("gone"), paper.unknownPrecinct("gone")],
    [kept.chair, paper.noSheetCode],
  ]) {
    await scan(page, code);
    await shows(page, sentence);
  }
  assert.ok(!page.sent.some((request) => /private/i.test(request)));

  const drawn = await open(browser, "about:blank");
  await drawn.setContent(renderSVG(await codeOfSheet(unit), { border: 8 }));
  const buffer = await drawn.screenshot();
  await page.getByLabel(paper.usePicture).setInputFiles({ name: "sheet.png", mimeType: "image/png", buffer });
  await page.locator(`h1[data-unit="${unit}"]`).waitFor();
  await button(page, paper.another).click();

  await page.evaluate(
    async (bytes) => {
      const image = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
      const canvas = Object.assign(document.createElement("canvas"), { width: image.width, height: image.height });
      setInterval(() => canvas.getContext("2d").drawImage(image, 0, 0), 100);
      window.camera = canvas.captureStream();
      navigator.mediaDevices.getUserMedia = async () => window.camera;
    },
    [...buffer],
  );
  await button(page, paper.useCamera).click();
  await page.locator(`h1[data-unit="${unit}"]`).waitFor();
  await page.waitForFunction(() => !window.camera.active);
  assert.deepEqual(page.faults, []);
});
