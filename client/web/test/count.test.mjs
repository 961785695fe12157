// A straw poll with seven candidates: the chair's page, the results and a precinct, all from the rule file.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { DESK, NARROW, hold, launch, open } from "./browser.mjs";
import { records } from "./cards.mjs";
import { next, say as atDesk, signIn, unitOf } from "./desks.mjs";
import { NIGHTLY, cluster, isolatedTest, kept, test, unit } from "./fixture.mjs";
import { affirm, figuresIn, openPaper, paper, typeSheet } from "./paper.mjs";
import { assertShowsNumbers, code } from "./receipt.mjs";
import { Thumb, beginning, check, en } from "./sheet.mjs";

const { states, ...say } = en.report;
const CANDIDATES = ["Ann Ames", "Bo Best", "Cy Cole", "Dora Diaz", "Flo Ford", "Hal Hale", "Yara Young"];
const BALLOTS = 28;
let browser;

before(async () => { browser = await launch(); });
after(() => browser?.close());

/** Fills in a question's fields and continues. */
async function answer(page, numbers) {
  const fields = page.locator("input.count");
  assert.equal(await fields.count(), numbers.length);
  for (const [at, number] of numbers.entries()) await fields.nth(at).fill(String(number));
  await page.getByRole("button", { name: say.next }).click();
  return numbers.length;
}

test("a chair reports a count, and is told what does not add up", async () => {
  const page = await open(browser, kept.chair);
  await beginning(page).click();
  await page.getByText("Ballots cast").waitFor();
  await hold(page, "count-room");
  await answer(page, [BALLOTS]);
  await page.getByRole("heading", { name: "Early votes" }).waitFor();
  await answer(page, CANDIDATES.map((_, at) => at));
  await page.getByRole("heading", { name: "Votes in the room" }).waitFor();
  const last = page.locator("input.count").nth(6);
  await last.fill("8");
  await page.getByText(`These add up to 29, but ${BALLOTS} ballots were cast.`).waitFor();
  await last.fill("7");
  await page.getByText("ballots were cast").waitFor({ state: "detached" });
  await hold(page, "count-votes");
  await page.getByRole("button", { name: say.next }).click();
  await page.getByRole("heading", { name: say.checkTitle }).waitFor();
  await hold(page, "count-check");
  await page.getByRole("button", { name: say.send }).click();
  await page.locator(".panel .code").waitFor();
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

/** The most taps from the card to the receipt. */
const MOST_TAPS = 8;

test("a chair needs few taps for a count, and more ballots than voters are questioned", async () => {
  const page = await open(browser, kept.chair, { hasTouch: true });
  const thumb = new Thumb(page);
  await thumb.tap(say.typeAgain, "link");
  const { voters } = await (await fetch(new URL(`/v1/units/${unit}/sheet`, kept.chair))).json();
  await page.locator("input.count").fill(String(voters + 1));
  await page.getByText(say.overVoters((voters + 1).toLocaleString("en"), voters.toLocaleString("en"))).waitFor();
  await page.locator("input.count").fill("");
  await thumb.type([String(BALLOTS)]);
  await thumb.tap(say.next);
  for (const votes of [["0", "1", "2", "3", "4", "5", "6"], ["", "", "", "", "", "", "7"]]) {
    await thumb.type(votes);
    await thumb.tap(say.next);
  }
  await thumb.tap(say.send);
  await page.locator(".panel .code").waitFor();
  thumb.hold("count", MOST_TAPS);
  await page.context().close();
});

test("the results are votes, and a precinct shows the columns of its sheet", async () => {
  const page = await open(browser, kept.chair, { size: DESK });
  await beginning(page).click();
  for (const [title, numbers] of [["Ballots cast", [BALLOTS]], ["Early votes", [0, 1, 2, 3, 4, 5, 6]], ["Votes in the room", [0, 0, 0, 0, 0, 0, 7]]]) {
    await (numbers.length === 1 ? page.getByText(title) : page.getByRole("heading", { name: title })).waitFor();
    await answer(page, numbers);
  }
  await page.getByRole("button", { name: say.send }).click();
  await page.locator(".panel .code").waitFor();
  await cluster.settle();
  await page.goto(kept.board);
  await page.getByText(/ leads .* by [\d,]+ votes/).waitFor();
  const tabs = await page.getByRole("tab").allTextContents();
  assert.deepEqual(tabs, ["Votes", "Early votes", "Votes in the room"]);
  await page.getByText(/^Ballots cast: [\d,]+† \([\d,]+ of them on sheets that cannot be right\)$/).waitFor();
  await hold(page, "count-board");
  await page.goto(new URL(`/#unit=${unit}`, kept.board).href);
  await page.getByText(`Ballots cast: ${BALLOTS}`).waitFor();
  const heads = await page.locator("thead th").allTextContents();
  assert.deepEqual(heads, [en.candidate, "Early votes", "Votes in the room"]);
  await hold(page, "count-unit");
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

isolatedTest("a photograph of a count is read with the keyboard and verifies the report", async () => {
  const page = await signIn(browser, kept.headquarters.operators[0], "desk 1");
  await page.getByText(atDesk.keyWaits).waitFor({ state: "detached" });
  await next(page, "photos");
  await page.getByRole("img").waitFor();
  const address = new URL(`/v1/units/${await unitOf(page)}`, kept.board);
  const { result } = await (await fetch(address)).json();
  const [room, groups] = [result.groups.at(-1), result.groups.slice(0, -1)];
  const figures = [room.numbers.ballots, ...["early", "hall"].flatMap((column) => groups.map(({ numbers }) => numbers[column]))];
  await page.locator(".grid input.count").first().focus();
  for (const [place, figure] of figures.entries()) {
    if (place > 0) await page.keyboard.press("Enter");
    await page.keyboard.type(String(figure));
  }
  await page.getByText(atDesk.saved).waitFor();
  await hold(page, "count-desk");
  // Enter on the last figure checks the sheet.
  await page.locator(".grid input.count").last().focus();
  await page.keyboard.press("Enter");
  await page.getByRole("button", { name: atDesk.signAndSend, exact: true }).click();
  await page.getByText(/your figures are saved next to/).waitFor();
  await cluster.settle();
  const { result: read, trail } = await (await fetch(address)).json();
  assert.equal(trail.at(-1).type, "attest");
  assert.notEqual(read.standing, "received");
  await page.context().close();
});

// Another test may correct the report of this receipt.
isolatedTest("the receipt of a count is checked, and the answer has every number of the report", async () => {
  const page = await open(browser, `${kept.verifier}#code=${code}`, { size: NARROW });
  await page.getByRole("heading", { name: `✓ ${check.genuine}` }).waitFor();
  await assertShowsNumbers(page);
  await page.getByText(check.steps).click();
  await page.getByText(check.election).click();
  assert.equal(await page.locator(".steps li").filter({ hasText: /^✓/ }).count(), 7);
  await hold(page, "count-receipt");
});

isolatedTest("the paper sheet of a count is typed and agrees", NIGHTLY, async () => {
  const page = await signIn(browser, kept.headquarters.operators[0], "desk 1");
  await openPaper(page);
  await typeSheet(page, unit, figuresIn(await records()));
  await affirm(page, paper.willAgree);
  await page.getByText("recorded. The paper agrees").waitFor();
  assert.equal((await records()).paper, "agrees");
});
