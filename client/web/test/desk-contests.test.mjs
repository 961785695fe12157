// Headquarters in an election with contests: a call, its review, and a photograph that changes its precinct.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { hold, launch, open, picture, textOfPages } from "./browser.mjs";
import { CAREFUL, jpegOf, photograph, printed } from "./camera.mjs";
import { chair } from "./chair-words.mjs";
import { button, enter, gridIsReady, next, say } from "./desks.mjs";
import { load } from "./load.mjs";
import { NewElection } from "./new-election.mjs";
import { seeEffect } from "./reviews.mjs";
import { en } from "./sheet.mjs";

const { onPaper, paper } = await load(
  'export { en as onPaper } from "./desk/printed/words.ts"; export { en as paper } from "./desk/paper/en.ts";',
);

// The contests are not in the order of their ids, and North does not have the first one.
const RULES = `precinct-tally/rules/v1
title Straw polls
room ballots Ballots cast
each rejected Rejected
column votes Votes
result votes
must votes + rejected = ballots
contest west West ward
group yew Yew
contest mayor Mayor
group ash Ash
group elm Elm
contest east East ward
group fir Fir
group oak Oak
sheet e mayor east
sheet w west mayor
`;
const ROSTER = `precinct-tally/roster/v1
county adair - - - Adair
unit P-1 precinct adair/e - North
unit P-2 precinct adair/w - South
`;
const PEOPLE = "name,role\nAna,operator\nJo,operator\nRita,reviewer\nRuth,reviewer\n";
const MAYOR = { "Mayor: Ash, Votes": 30, "Mayor: Elm, Votes": 19, "Mayor: Rejected": 1 };
/** East ward has one vote too many. */
const NORTH = {
  "Ballots cast": 50,
  ...MAYOR,
  "East ward: Fir, Votes": 27,
  "East ward: Oak, Votes": 22,
  "East ward: Rejected": 2,
};
const SOUTH = { "Ballots cast": 50, "West ward: Yew, Votes": 46, "West ward: Rejected": 4, ...MAYOR };

const night = new NewElection();
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

const visit = (path) =>
  open(browser, night.pages + path, { ignoreHTTPSErrors: true, size: { width: 1366, height: 768 } });
const unitSeen = (page, unit) => page.evaluate(async (id) => (await fetch(`/v1/units/${id}`)).json(), unit);

function signIn() {
  return Promise.all(
    night.printCards(PEOPLE).map(async (code, at) => {
      const page = await visit(`/desk#card=${code}`);
      await page.getByLabel(say.station).fill(`desk ${at}`);
      await enter(page);
      return page;
    }),
  );
}

/** Types a sheet, and checks that Enter moves in the order of `figures`. */
async function type(page, figures, afterEach = () => undefined) {
  await gridIsReady(page);
  assert.equal(await page.locator(".grid input").count(), Object.keys(figures).length);
  await page.locator(".grid input").first().focus();
  for (const [label, figure] of Object.entries(figures)) {
    assert.equal(await page.locator(":focus").getAttribute("aria-label"), label);
    await page.keyboard.type(String(figure));
    await afterEach(label);
    await page.keyboard.press("Enter");
  }
}

async function call(ana, jo) {
  await button(ana, say.takeCall).click();
  await ana.getByLabel(say.voucher).fill(night.text("night/chairs/P-1.vouchers").split("\n")[0]);
  await ana.keyboard.press("Enter");
  await type(ana, NORTH, async (label) => {
    // A contest that is not typed yet causes no warning.
    if (label === "East ward: Oak, Votes") assert.equal(await ana.locator(".talk .again").count(), 0);
  });
  await ana.getByText(say.readThis).waitFor();
  assert.equal(
    (await ana.locator(".say").innerText()).replace(/\s+/g, " "),
    "Ballots cast: 50 Mayor Votes: Ash 30, Elm 19. Rejected: 1 East ward Votes: Fir 27, Oak 22. Rejected: 2",
  );
  await ana.locator(".again", { hasText: /East ward: .*51/ }).waitFor();
  await hold(ana, "contests-read-back");
  await ana.locator("[data-signs]").click();
  await ana.getByLabel(say.phone).fill("515 555 0100");
  await button(ana, say.goOn).click();
  await button(ana, say.endCall).click();
  await ana.getByText(say.secondCalls).waitFor();
  await next(jo, "calls");
  await button(jo, say.hasAnswered).click();
  await type(jo, { ...NORTH, "Mayor: Rejected": 7 });
  await jo.getByText(say.askAgain("Mayor: Rejected", "7", "1")).waitFor();
  await button(jo, say.figureOf("1", "Ana")).click();
  await jo.getByText(say.agreed).waitFor();
  await jo.locator("[data-signs]").click();
  await jo.locator(".code").waitFor();
}

async function review(rita, ruth) {
  night.tally(
    "dispute P-1 --cell 'east.oak votes 21' --cell 'east rejected 1' --reason copy --yes --key night/keys/observer/observer-1.key",
  );
  await button(rita, "North").click();
  await rita.getByText(say.openDispute("observer-1", "East ward: Rejected 1; East ward: Oak, Votes 21")).waitFor();
  await rita.locator(".again li", { hasText: /^East ward: / }).waitFor();
  const reportAndClaim = ["! 22", "! 21", "! 2", "! 1", "! 51 of 50", "! 49 of 50"];
  assert.deepEqual(await rita.locator(".side-by-side .marked").allTextContents(), reportAndClaim);
  await picture(rita, "contests-review");
  await button(rita, say.correct).click();
  await rita.getByLabel("East ward: Rejected").fill("1");
  await picture(rita, "contests-correction");
  await seeEffect(rita);
  await rita.getByLabel(say.reason).fill("the sheet says so");
  await rita.getByText(say.leavesReview).waitFor();
  await button(rita, say.propose).click();
  await rita.getByText(say.waitsForReviewer).waitFor();
  await next(ruth, "review");
  await ruth.getByText(say.changed("East ward: Rejected", 2, 1)).waitFor();
  await picture(ruth, "contests-second");
  await button(ruth, say.agree).click();
  await ruth.getByText(say.hasLeftReview("North")).waitFor();
}

/** North's chair sends a photograph of South's sheet. */
async function sendPhotograph() {
  night.tally("election sheets --unit P-2 --paper letter --out sheet.pdf");
  const page = await visit(`/report#${/PRIVATE\S+/.exec(night.text("night/chairs/P-1.key"))}`);
  const shot = photograph(printed(night.path("sheet.pdf")), { ...CAREFUL, side: 1000 });
  await page.locator("details.photograph").evaluate((one) => one.setAttribute("open", ""));
  await page.getByLabel(en.report.gallery).setInputFiles(await jpegOf(page, shot));
  await button(page, chair.sendAnyway).click();
  await page.getByText(chair.sentOtherSheet).waitFor();
  await page.context().close();
}

async function readPhotograph(ana, jo) {
  await next(ana, "photos");
  await ana.getByLabel("East ward: Fir, Votes").fill("46");
  await ana.getByText(/The code on the paper names another precinct/).waitFor();
  await button(ana, say.elsewhere).click();
  await button(ana, "South · Adair").click();
  await ana.locator('h1[data-unit="P-2"]').waitFor();
  await type(ana, SOUTH, async (label) => {
    await ana.locator(".typed").waitFor();
    if (label === "West ward: Rejected") await picture(ana, "contests-photograph");
  });
  assert.equal(await ana.getByText(onPaper.otherContests).count(), 0);
  await ana.locator("[data-signs]").click();
  await ana.getByText(say.secondReads).waitFor();
  await next(jo, "photos");
  await type(jo, SOUTH);
  await jo.locator("[data-signs]").click();
  await jo.getByText(say.photoReported("South")).waitFor();
  const { trail } = await unitSeen(jo, "P-2");
  assert.deepEqual(trail.at(-1).note.match(/^(channel|cell) .*/gm), [
    "channel photo",
    "cell ballots - 50",
    "cell rejected mayor 1",
    "cell rejected west 4",
    "cell votes mayor.ash 30",
    "cell votes mayor.elm 19",
    "cell votes west.yew 46",
  ]);
}

async function reviewPhotograph(rita) {
  await button(rita.locator(".bar"), say.sheets.title).click();
  await button(rita, "South").click();
  await button(rita, say.sheets.correct).click();
  await rita.locator(".reviewing .paper").waitFor();
  await button(rita, say.correct).waitFor();
  await picture(rita, "contests-review-photograph");
  assert.ok((await rita.locator(".reviewing .pictures").boundingBox()).width >= 550, "the photograph is too narrow");
}

async function typePaper(ana) {
  await button(ana.locator(".bar"), paper.tab).click();
  await ana.getByLabel(paper.find).fill("North");
  await ana.getByRole("button", { name: /^North/ }).click();
  await ana.locator(".say:focus", { hasText: paper.areSigned }).waitFor();
  for (const key of ["Tab", "Space"]) await ana.keyboard.press(key);
  await type(ana, { ...NORTH, "East ward: Rejected": 1 });
  await ana.locator("[data-signs]:visible").click();
  await ana.locator(".grid").waitFor({ state: "detached" });
  assert.match((await unitSeen(ana, "P-1")).trail.at(-1).note, /^channel paper$/m);
}

test("reports with contests go by telephone and by photograph, through review and the paper desk", async (context) => {
  try {
    const [ana, jo, rita, ruth] = await signIn();
    await call(ana, jo);
    await review(rita, ruth);
    await sendPhotograph();
    await readPhotograph(ana, jo);
    await reviewPhotograph(rita);
    await typePaper(ana);
    assert.deepEqual(
      [ana, jo, rita, ruth].flatMap(({ faults }) => faults),
      [],
    );
  } catch (error) {
    for (const text of await textOfPages()) context.diagnostic(text);
    throw error;
  }
});
