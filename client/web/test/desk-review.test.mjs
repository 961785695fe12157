// Headquarters: reviews.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch } from "./browser.mjs";
import { next, say, signIn as sitDown, unitOf } from "./desks.mjs";
import { cluster, kept, isolatedTest as test } from "./fixture.mjs";

const desks = kept.headquarters;
let browser;

const button = (page, name) => page.getByRole("button", { name, exact: true });
const unitSeen = async (unit) => (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
const waiting = async () => (await (await fetch(new URL("/v1/headquarters", kept.board))).json()).queues.find(({ queue }) => queue === "review").waiting;

const reviewer = (one) => sitDown(browser, desks.reviewers[one], `desk ${one + 3}`, { size: { width: 1366, height: 768 } });

before(async () => { browser = await launch(); });
after(() => browser?.close());

test("an acceptance names what is accepted; after the second reviewer disagrees, both sign corrected figures", async () => {
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  await rita.getByText(say.reviewLede).waitFor();
  assert.ok((await waiting()) > 0, "the queue's number is 0");
  await hold(rita, "desk-held");
  await next(rita, "review");
  const unit = await unitOf(rita);
  await button(rita, say.accept).waitFor();
  await rita.getByText(say.accepts).waitFor();
  assert.doesNotMatch(await rita.locator(".station").innerText(), /\b[EWI]_[a-z]/, "a finding is shown by its code");
  await rita.setViewportSize({ width: 1366, height: 768 });
  const { y, height } = await button(rita, say.accept).boundingBox();
  assert.ok(y + height <= 768, `the last decision ends at ${y + height} px, below a laptop's screen`);
  await hold(rita, "desk-review");
  await button(rita, say.accept).click();
  await rita.getByText(say.reasonMissing).waitFor();
  await rita.getByLabel(say.reason).fill("the chair confirms it by telephone");
  await button(rita, say.accept).click();
  await rita.getByText(say.waitsForReviewer).waitFor();

  // The second reviewer disagrees at first, and the first reviewer reads the reason.
  await next(ruth, "review");
  assert.equal(await unitOf(ruth), unit);
  await ruth.getByText(say.decisions.accept).waitFor();
  await hold(ruth, "desk-countersign");
  await ruth.getByLabel(say.whyNot).fill("nine are elected");
  await button(ruth, say.disagree).click();
  await ruth.getByText(say.disagreed).waitFor();
  await next(rita, "review");
  assert.equal(await unitOf(rita), unit);
  await rita.getByText(/nine are elected/).waitFor();

  await button(rita, say.correct).click();
  const people = rita.locator(".grid input.count").first();
  const figure = Number(await people.inputValue()) + 1;
  await people.fill(String(figure));
  await rita.getByLabel(say.reason).fill("the sheet says so");
  await hold(rita, "desk-correct");
  await button(rita, say.propose).click();
  await rita.getByText(say.waitsForReviewer).waitFor();
  await next(ruth, "review");
  assert.equal(await unitOf(ruth), unit);
  await ruth.getByText(say.changed(say.people, figure - 1, figure)).waitFor();
  await button(ruth, say.agree).click();
  await ruth.getByText(say.decisionRecorded).waitFor();
  await cluster.settle();
  const { result, trail } = await unitSeen(unit);
  assert.equal(result.attendees, figure);
  assert.equal(trail.at(-1).signers.length, 2);
});

test("a question to the chair is a call, and the review waits for her answer", async () => {
  const rita = await reviewer(0);
  await next(rita, "review");
  const unit = await unitOf(rita);
  await button(rita, say.ask).click();
  await rita.getByLabel(say.question).fill("How many delegates did your precinct elect?");
  await button(rita, say.ask).click();
  await rita.getByText(say.chairAsked("")).waitFor();
  const sam = await sitDown(browser, desks.supervisor, "desk 9");
  const asked = sam.getByText("How many delegates did your precinct elect?").first();
  for (let calls = 0; calls < 12; calls++) {
    await next(sam, "calls");
    await asked.or(sam.locator(".steps")).first().waitFor();
    if (await asked.isVisible()) break;
    await button(sam, say.later).click();
  }
  assert.equal(await unitOf(sam), unit);
  await sam.getByLabel(say.herAnswer).fill("nine, and the tenth is a slip");
  await button(sam, say.saveAnswer).click();
  await sam.getByText(say.answered).waitFor();
  await sam.context().close();
  await rita.locator("ol button", { hasText: unit }).click();
  await rita.getByText(/the tenth is a slip/).waitFor();
});
