// Headquarters: reviews.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import {
  button,
  emptyQueue,
  enter,
  figuresOf,
  leave,
  next,
  read,
  say,
  signIn as sitDown,
  takeCall,
  unitOf,
  voucherOf,
} from "./desks.mjs";
import { cluster, kept, NIGHTLY, unit as own, isolatedTest as test, usePrecinct } from "./fixture.mjs";
import { Person } from "./person.mjs";
import { begin, toOverview } from "./publishers.mjs";
import { correctButton, isRight, openSheet, propose, review, seeEffect, tickAll } from "./reviews.mjs";
import { beginning, en, fill } from "./sheet.mjs";
import { until } from "./wait.mjs";
import { warning } from "./warnings.mjs";

const desks = kept.headquarters;
/** A precinct with an odd number of delegates, so that two equal groups tie. */
const TIED = "c01-006";
let browser;

const unitSeen = async (unit) => (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
const waiting = async () =>
  (await (await fetch(new URL("/v1/headquarters", kept.board))).json()).queues.find(({ queue }) => queue === "review")
    .waiting;

const reviewer = (one) =>
  sitDown(browser, desks.reviewers[one], `desk ${one + 3}`, { size: { width: 1366, height: 768 } });

/** Ticks every finding, and checks that nobody can sign before the last one. */
async function confirmAll(page, label) {
  await page.locator(".effect").waitFor();
  const boxes = await page.getByRole("checkbox").all();
  assert.ok(boxes.length > 0);
  for (const box of boxes) {
    assert.ok(await button(page, label).isDisabled(), "a finding is not confirmed yet");
    await box.check();
  }
}

/** Two operators take a chair's new number of people. Each reads `effect`, and does `beforeSigning`. */
async function callIn([ana, jo], unit, people, voucher, effect, beforeSigning = () => undefined) {
  await takeCall(ana, unit, voucher);
  for (const page of [ana, jo]) {
    await button(page, say.changesSome).click();
    await page.getByLabel(say.people, { exact: true }).fill(String(people));
    await button(page, page === ana ? say.readBack : say.compare).click();
    await page.getByText(effect).waitFor();
    await beforeSigning(page);
    await page.locator("[data-signs]").click();
    if (page === jo) break;
    await button(ana, say.endCall).click();
    await ana.getByText(say.secondCalls).waitFor();
    await next(jo, "calls");
    await button(jo, say.hasAnswered).click();
  }
  await jo.locator(".code").waitFor();
}

async function proposePeople(page, people) {
  await correctButton(page).click();
  await page.getByLabel(say.people, { exact: true }).fill(String(people));
  await seeEffect(page);
  await propose(page);
}

async function correctPeople([rita, ruth], unit, people) {
  await openSheet(rita, unit);
  await proposePeople(rita, people);
  await openSheet(ruth, unit);
  await tickAll(ruth);
  await button(ruth, say.agree).click();
  await ruth.locator(".reviewing").waitFor({ state: "detached" });
  await cluster.settle();
}

async function askChair(rita, question) {
  await button(rita, say.ask).click();
  await rita.getByLabel(say.question).fill(question);
  await button(rita, say.ask).click();
  await rita.getByText(say.chairAsked("")).waitFor();
}

async function answerQuestion(unit, question, answer, meanwhile = () => undefined) {
  const sam = await sitDown(browser, desks.supervisor, "desk 9");
  const asked = sam.getByText(question).first();
  for (let calls = 0; calls < 12; calls++) {
    await next(sam, "calls");
    await asked.or(sam.locator(".call-steps")).first().waitFor();
    if (await asked.isVisible()) break;
    await leave(sam, say.noAnswer);
  }
  assert.equal(await unitOf(sam), unit);
  await sam.getByLabel(say.herAnswer).fill(answer);
  await meanwhile();
  await button(sam, say.saveAnswer).click();
  await sam.getByText(say.answered).waitFor();
  await sam.context().close();
}

async function leaveOvertaken(page, choice, outcome) {
  await page.getByText(/got a new record at .+ cannot be signed any more/).waitFor();
  assert.equal(await page.locator("[data-signs]").count(), 0);
  assert.equal(await page.getByText(review.countsAfter).count(), 0);
  await hold(page, "desk-review-overtaken");
  await button(page, choice).click();
  await page.getByText(outcome).waitFor();
}

/** Lets the nodes say that another precinct has the same counts. */
async function showsTwin(page, unit) {
  const { name } = (await unitSeen(TIED)).result;
  const finding = { code: "E_duplicate_row", cells: [], state: "open", units: [TIED] };
  const seen = await unitSeen(unit);
  const routes = { [unit]: { ...seen, findings: [finding] }, [TIED]: seen };
  for (const [id, json] of Object.entries(routes))
    await page.route(`**/v1/units/${id}`, (route) => route.fulfill({ json }));
  await page.reload();
  await enter(page);
  await page.getByRole("heading", { name: review.sameCounts(name) }).waitFor();
  await page.getByRole("columnheader", { name }).waitFor();
  assert.equal(await page.locator(".choices button:not(.second)").textContent(), say.ask);
  await picture(page, "desk-same-counts");
  await page.unrouteAll();
  await page.reload();
  await enter(page);
}

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

test("an acceptance needs each finding confirmed, and the first reviewer reads why the second disagrees", async () => {
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  await rita.getByText(say.reviewLede).waitFor();
  assert.ok((await waiting()) > 0, "the queue's number is 0");
  await hold(rita, "desk-held");
  const first = await rita.locator(".reviews button").first().textContent();
  await next(rita, "review");
  const unit = await unitOf(rita);
  assert.equal((await unitSeen(unit)).result.name, first, "the next review is not the first of the list");
  await rita.getByRole("list", { name: say.whyInReview }).getByText(/\d/).first().waitFor();
  assert.doesNotMatch(await rita.locator(".station").innerText(), /\b[EWI]_[a-z]/, "a finding is shown by its code");
  await rita.setViewportSize({ width: 1366, height: 768 });
  const { y, height } = await button(rita, say.accept).boundingBox();
  assert.ok(y + height <= 768, `the last decision ends at ${y + height} px, below a laptop's screen`);
  await hold(rita, "desk-review");
  await showsTwin(rita, unit);
  await button(rita, say.accept).click();
  await confirmAll(rita, say.propose);
  const [table, signs] = await Promise.all(
    [".side-by-side table", "[data-signs]"].map((one) => rita.locator(one).boundingBox()),
  );
  assert.ok(table.y + table.height < signs.y, "a figure is not above the button");
  await button(rita, say.propose).click();
  await rita.getByText(say.reasonMissing).waitFor();
  for (const reason of ["called 515-555-0142", "Olivia Operator has called the chair"]) {
    await rita.getByLabel(say.reason).fill(reason);
    await button(rita, say.propose).click();
    await rita.getByText(warning("private_data")).waitFor();
    assert.equal(await rita.getByLabel(say.reason).inputValue(), reason);
    await button(rita, say.saveAsComment).waitFor();
    await picture(rita, "desk-private-reason");
    await button(rita, say.saveAsComment).click();
    await rita.getByText(say.savedAsComment).waitFor();
    await rita.getByLabel(`${reason}”`).check();
  }
  await rita.getByLabel(say.reason).fill("the chair confirms it by telephone");
  await button(rita, say.propose).click();
  await rita.getByText(say.waitsForReviewer).waitFor();

  // The second reviewer disagrees at first, and the first reviewer reads the reason.
  await next(ruth, "review");
  assert.equal(await unitOf(ruth), unit);
  await ruth.getByText(say.decisions.accept).waitFor();
  await hold(ruth, "desk-countersign");
  await button(ruth, say.disagree).click();
  await ruth.getByLabel(say.whyNot).fill("nine are elected");
  await button(ruth, say.reject).click();
  await ruth.getByText(say.disagreed).waitFor();
  await next(rita, "review");
  assert.equal(await unitOf(rita), unit, "a rejected decision has lost its place");
  await rita.getByText(/nine are elected/).waitFor();
});

test("a correction is checked on both screens, and each reviewer confirms the rules that it breaks", async () => {
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  await next(rita, "review");
  const unit = await unitOf(rita);
  const { groups, elects } = (await unitSeen(unit)).result;
  const winner = groups.find(({ delegates }) => delegates > 0);
  const loser = groups.find(({ final_alignment: people, delegates }) => people + delegates === 0);
  const [won, lost] = [winner, loser].map(({ name }) => rita.getByLabel(`${name}, ${say.delegates}`));
  const retype = async (field, figure) => {
    await field.click();
    await rita.keyboard.type(String(figure));
    assert.equal(await field.inputValue(), String(figure), "a click does not select the old figure");
  };
  await button(rita, say.correct).click();
  await retype(won, 43);
  await rita.getByText(say.tooManyDelegates(elects)).waitFor();
  assert.ok(await button(rita, review.seeEffect).isDisabled());

  await rita.keyboard.press("Control+z");
  await rita.getByText(say.correctHint).waitFor();

  await retype(won, 0);
  await retype(
    lost,
    winner.delegates - Math.max(0, groups.reduce((sum, { delegates }) => sum + delegates, 0) - elects) || 1,
  );
  assert.equal(await lost.getAttribute("aria-invalid"), "true");
  await picture(rita, "desk-correct-typing");
  await seeEffect(rita);
  await rita.getByLabel(say.reason).fill("the sheet says so");
  const isChecked = async (page, label) => {
    await page.getByLabel(`${loser.name}: This group has no people and was given a delegate.`).waitFor();
    await page.locator(".effect").getByText(`${winner.name}: `).first().waitFor();
    await page.getByRole("columnheader", { name: say.byRules }).last().waitFor();
    assert.match(await page.locator(`[data-figure="delegates ${loser.group}"]`).last().textContent(), /^! /);
    await confirmAll(page, label);
  };
  await rita.waitForFunction(() => JSON.stringify(sessionStorage).includes("the sheet says so"));
  await rita.reload();
  await enter(rita);
  await isChecked(rita, say.propose);
  await hold(rita, "desk-correct");
  await button(rita, say.propose).click();
  await rita.getByText(say.waitsForReviewer).waitFor();
  await next(ruth, "review");
  assert.equal(await unitOf(ruth), unit);
  await isChecked(ruth, say.agree);
  await hold(ruth, "desk-countersign-correction");
  await button(ruth, say.agree).click();
  await ruth.getByText(say.decisionRecorded).waitFor();
  await cluster.settle();
  const { result, trail } = await unitSeen(unit);
  assert.equal(result.groups.find(({ group }) => group === winner.group).delegates, 0);
  assert.equal(trail.at(-1).signers.length, 2);

  await ruth.goto(kept.board);
  await ruth.getByText(`${result.name} was corrected by two reviewers.`).waitFor();
});

test("a sheet with a broken rule is closed only by a decision", async () => {
  const rita = await reviewer(0);
  await openSheet(rita, own);
  await button(rita, say.accept).waitFor();
  assert.equal(await button(rita, say.nothingToCorrect).count(), 0);
});

test("no decision is signed after a report that its first reviewer has not seen", async () => {
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  const { name, attendees } = (await unitSeen(own)).result;
  await openSheet(rita, own);
  await proposePeople(rita, attendees + 1);
  await next(ruth, "review");
  await ruth.getByText(say.changed(say.people, attendees, attendees + 1)).waitFor();

  const operators = await Promise.all([0, 1].map((one) => sitDown(browser, desks.operators[one], `desk ${one + 1}`)));
  await emptyQueue(operators[0]);
  await callIn(operators, own, attendees + 2, 0, /This changes the report of/);
  await leaveOvertaken(ruth, say.nothingToCorrect, say.closed);
  await openSheet(rita, own);
  await proposePeople(rita, attendees + 1);
  await next(ruth, "review");
  await ruth.getByText(say.changed(say.people, attendees + 2, attendees + 1)).waitFor();
  await tickAll(ruth);
  await button(ruth, say.agree).click();
  await ruth.getByText(say.decisionRecorded).waitFor();
  await cluster.settle();

  await callIn(operators, own, attendees + 3, 1, /count only if reviewers take them/);
  await operators[1].getByText(say.besideReport(name)).waitFor();
  await cluster.settle();
  const phone = await open(browser, kept.chair);
  await phone.getByText(chair.othersCount).waitFor();
  await phone.getByText(chair.needsReviewers).waitFor();
  assert.equal(await phone.locator(".code").textContent(), await operators[1].locator(".code").textContent());
  await hold(phone, "report-entered-beside");
  await phone.getByRole("link", { name: chair.checkEntered }).click();
  await phone.getByRole("heading", { name: "Does not count now" }).waitFor();

  // A rival changes no figure, but an acceptance would settle it.
  await openSheet(rita, own);
  await button(rita, isRight("correction")).click();
  await propose(rita);
  await phone.goBack();
  await beginning(phone).waitFor();
  await fill(phone);
  await button(phone, en.report.send).click();
  await phone.getByText(en.report.states.rival[0]).waitFor();
  await phone.locator(".changed-numbers td:last-child", { hasText: `${attendees + 1}` }).waitFor();
  await hold(phone, "report-overruled");
  await cluster.settle();
  await next(ruth, "review");
  await leaveOvertaken(ruth, say.decideAgain, review.returned);
});

test("a question to the chair is a call, and the review waits for her answer", NIGHTLY, async () => {
  const rita = await reviewer(0);
  await next(rita, "review");
  const unit = await unitOf(rita);
  const question = "How many delegates did your precinct elect?";
  await askChair(rita, question);
  await answerQuestion(unit, question, "nine, and the tenth is a slip");
  await button(rita, (await unitSeen(unit)).result.name).click();
  await rita.getByText(/the tenth is a slip/).waitFor();
});

test("a chair answers a reviewer's question on her page", NIGHTLY, async () => {
  const [rita, sam] = await Promise.all([reviewer(0), sitDown(browser, desks.supervisor, "desk 9")]);
  await emptyQueue(sam);
  await openSheet(rita, own);
  await askChair(rita, "How many people came?");
  await cluster.settle();
  const phone = await open(browser, kept.chair);
  await phone.getByText(chair.howToAnswer).waitFor();
  await phone.locator("summary", { hasText: en.report.help }).click();
  await phone.getByLabel(chair.answer).fill("eighty");
  await button(phone, chair.sendAnswer).click();
  await phone.getByText(chair.answerComes).waitFor();
  await hold(phone, "report-answer");
  await next(sam, "calls");
  await sam.getByText(`${say.sheWrote} eighty`).waitFor();
  await hold(sam, "desk-written-answer");
  await sam.getByLabel(say.herAnswer).fill("eighty");
  await button(sam, say.saveAnswer).click();
  await sam.getByText(say.answered).waitFor();
  await phone.getByText(say.thanksForAnswer).waitFor();
  await button(rita, (await unitSeen(own)).result.name).click();
  await rita.getByText(/eighty/).waitFor();
});

/** Records a call, during which the chair sends other figures. Returns her page. */
async function overtakeCall() {
  const [ana, jo] = await Promise.all([0, 1].map((one) => sitDown(browser, desks.operators[one], `desk ${one + 1}`)));
  await cluster.settle();
  await emptyQueue(ana);
  const { attendees } = (await unitSeen(own)).result;
  const phone = await open(browser, kept.chair);
  await beginning(phone).waitFor();
  await fill(phone);
  await callIn([ana, jo], own, attendees + 1, 0, /This changes the report/, async (page) => {
    if (page === ana) return;
    await button(phone, en.report.send).click();
    await jo.getByText(say.callOvertaken).waitFor();
    assert.equal(await jo.getByText(/This changes the report/).count(), 0);
    await hold(jo, "desk-call-overtaken");
  });
  await cluster.settle();
  return phone;
}

test("operators and reviewers are told that a call has missed the chair's newer report", async () => {
  const { groups } = (await unitSeen(own)).result;
  await overtakeCall();
  const rita = await reviewer(0);
  await openSheet(rita, own);
  await rita
    .getByRole("heading", { name: /^The (chair|phone report) and the (chair|phone report) differ in \d+ rows$/ })
    .waitFor();
  const { y, height } = await button(rita, isRight("submission phone")).boundingBox();
  assert.ok(y + height <= 768, `the choice ends at ${y + height} px, below a laptop's screen`);
  await picture(rita, "desk-records");
  await button(rita, isRight("submission phone")).click();
  const undone = await rita.locator("label.tick", { hasText: say.undoesChanges("").split(":")[0] }).textContent();
  assert.ok(undone.includes(`${groups[0].name}, ${say.first}`) && !undone.includes(say.people), undone);
  await hold(rita, "desk-take-outdated");
  await confirmAll(rita, say.propose);
});

test(
  "delegates that contradict a coin toss are named to the chair, the public, operators and reviewers",
  NIGHTLY,
  async () => {
    const sheet = await (await fetch(new URL(`/v1/units/${TIED}/sheet`, kept.board))).json();
    assert.equal(sheet.delegates % 2, 1);
    const [fewer, more] = [(sheet.delegates - 1) / 2, (sheet.delegates + 1) / 2].map(String);
    usePrecinct(TIED);
    const phone = await open(browser, kept.chair);
    await beginning(phone).waitFor();
    const toss = async () => {
      await phone.locator("fieldset select").first().selectOption({ index: 2 });
      for (const [first, second] of [
        [more, fewer],
        [fewer, more],
      ]) {
        assert.equal(await phone.getByText(en.againstChance).count(), 0);
        await phone.locator("input.count").nth(0).fill(first);
        await phone.locator("input.count").nth(1).fill(second);
      }
    };
    await fill(phone, { first: "20", second: "20", look: (step) => step === "delegates" && toss() });
    assert.equal(await phone.getByText(en.againstChance).count(), 1);
    await button(phone, en.report.send).click();
    await phone.getByText(en.report.writeCode).waitFor();
    await cluster.settle();
    const reader = await open(browser, new URL(`/#unit=${TIED}`, kept.board).href);
    await reader.getByText(en.againstChance).waitFor();
    await hold(reader, "precinct-against-chance");

    const rita = await reviewer(0);
    await openSheet(rita, TIED);
    await button(rita, say.correct).click();
    await rita.getByLabel(say.people, { exact: true }).filter({ visible: true }).fill("39");
    await seeEffect(rita);
    await rita.getByLabel(`${en.againstChance} ${say.dropsChance}`).waitFor();
    await hold(rita, "desk-against-chance");
    await confirmAll(rita, say.propose);

    const operators = await Promise.all([0, 1].map((one) => sitDown(browser, desks.operators[one], `desk ${one + 1}`)));
    await emptyQueue(operators[0]);
    await callIn(operators, TIED, 39, 0, en.againstChance);
    await cluster.settle();
    assert.doesNotMatch((await unitSeen(TIED)).trail.findLast(({ type }) => type === "submission").note, /^tie /m);
  },
);

test("a chair is told whether reviewers have decided about a call that does not count", NIGHTLY, async () => {
  const phone = await overtakeCall();
  await phone.reload();
  await phone.getByText(`${chair.othersCount} ${chair.reviewOpen}`).waitFor();
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  await openSheet(rita, own);
  await button(rita, isRight("submission")).click();
  await propose(rita);
  await next(ruth, "review");
  await tickAll(ruth);
  await button(ruth, say.agree).click();
  await ruth.getByText(say.decisionRecorded).waitFor();
  await cluster.settle();
  await phone.reload();
  await phone.getByText(`${chair.othersCount} ${chair.noReviewOpen}`).waitFor();
  assert.equal(await phone.locator(".panel").count(), 1);
  await phone.getByText(en.report.writeCode, { exact: true }).waitFor();
  assert.equal(await phone.getByText(/Write this code/).count(), 1);
  await hold(phone, "report-call-set-aside");
  await phone.getByRole("link", { name: chair.seePrecinct }).click();
  await phone.getByText(/accepted these figures despite this: .*Another report/).waitFor();
  await hold(phone, "precinct-call-set-aside");
});

test("a call starts from the figures that reviewers have corrected meanwhile", async () => {
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  const { attendees } = (await unitSeen(own)).result;
  const correctTo = (people) => correctPeople([rita, ruth], own, people);
  const ana = await sitDown(browser, desks.operators[0], "desk 1");
  const peopleOffered = async () => {
    await button(ana, say.changesSome).click();
    await ana.getByText(say.changeHint).waitFor();
    return Number(await ana.getByLabel(say.people, { exact: true }).inputValue());
  };
  await takeCall(ana, own);
  await button(ana, say.changesSome).waitFor();
  await Promise.all([ana.waitForResponse(`**/v1/units/${own}`), correctTo(attendees + 1)]);
  assert.equal(await peopleOffered(), attendees + 1);

  await correctTo(attendees + 2);
  await button(ana, say.startAgain).waitFor();
  assert.equal(await ana.getByText(say.changeHint).count(), 0);
  await hold(ana, "desk-start-again");
  await button(ana, say.startAgain).click();
  assert.equal(await peopleOffered(), attendees + 2);
  const people = ana.getByLabel(say.people, { exact: true });
  await people.press("Control+z");
  await people.press("Control+z");
  assert.equal(Number(await people.inputValue()), attendees + 2);
});

test("the figures of a chair without a code reach the reviewers through a supervisor", async () => {
  const { name, attendees } = (await unitSeen(own)).result;
  const said = `${attendees + 1} people were present`;
  const ana = await sitDown(browser, desks.operators[0], "desk 1");
  await button(ana, say.takeCall).click();
  // A code that was typed too early is no note.
  const note = ana.getByLabel(say.addNote);
  await note.fill(voucherOf(own));
  await note.press("Enter");
  await until("the field is empty", async () => (await note.inputValue()) === "");
  assert.equal(await ana.getByText(voucherOf(own)).count(), 0);
  await note.fill(said);
  await button(ana, say.placeFirst).click();
  await ana.getByPlaceholder(say.findPrecinct).fill(own);
  await ana.keyboard.press("Enter");
  await button(ana, say.codeLater).click();
  await button(ana, say.changesSome).click();
  await ana.getByLabel(say.people, { exact: true }).fill(String(attendees + 1));
  await leave(ana, say.supervisor);

  const sam = await sitDown(browser, desks.supervisor, "desk 9");
  await button(sam, `${say.room.open} ${name}`).click();
  await sam.locator(".details").getByText(said).waitFor();
  const rita = await reviewer(0);
  await openSheet(rita, own);
  await button(rita, say.correct).waitFor();
  await button(sam, say.referral.send).click();
  await sam.getByText(/Your request was not passed on/).waitFor();
  await hold(sam, "desk-referral");
  await proposePeople(rita, attendees + 2);
  await button(sam, say.referral.send).click();
  await sam.getByText(say.referral.waits(name)).waitFor();

  const ruth = await reviewer(1);
  await button(ruth, name).click();
  await ruth.getByLabel(new RegExp(`${said}.*${say.changed(say.people, attendees, attendees + 1)}`)).waitFor();
  assert.equal(await ruth.locator(".wait", { hasText: said }).count(), 1);
  assert.equal(await ruth.getByText(/Also open.*call/).count(), 0);
  await hold(ruth, "desk-referred");
  await leave(ruth, say.laterPhoto);
  await ruth.getByText(say.left).waitFor();

  await next(sam, "review");
  await sam.getByLabel(say.referral.question).waitFor();
  assert.equal(await button(sam, say.agree).or(button(sam, say.nothingToCorrect)).count(), 0);
  await hold(sam, "desk-review-supervisor");
  await leave(sam, say.laterPhoto);

  await button(ruth, name).click();
  await button(ruth, say.disagree).click();
  await ruth.getByLabel(say.whyNot).fill("the chair says otherwise");
  await button(ruth, say.reject).click();
  await button(ruth, name).click();
  await ruth.getByText(said).waitFor();
  await button(ruth, say.nothingToCorrect).click();
  await ruth.getByRole("dialog").getByText(said).waitFor();
});

test("a publisher is told of a correction that waits for its second signature", async () => {
  const rita = await reviewer(0);
  await openSheet(rita, own);
  await proposePeople(rita, (await unitSeen(own)).result.attendees + 1);
  const paula = await sitDown(browser, desks.publishers[0], "desk 7");
  await begin(paula, "close");
  await paula.getByText(warning("decisions_waiting", { count: 1 })).waitFor();
  await paula
    .locator(".signing-page")
    .getByText(/can still change the outcome/)
    .waitFor();
  await hold(paula, "desk-close-waiting");
});

test("a typed photograph is not said to equal figures that were corrected meanwhile", NIGHTLY, async () => {
  const ana = await sitDown(browser, desks.operators[0], "desk 1");
  await next(ana, "photos");
  const unit = await unitOf(ana);
  await read(new Person(ana), await figuresOf(unit));
  await ana.getByText(say.agreesWithReport).waitFor();
  let release;
  const clicked = new Promise((resolve) => {
    release = resolve;
  });
  await ana.route("**/sheet", (route) => clicked.then(() => route.continue()));
  await correctPeople(await Promise.all([0, 1].map(reviewer)), unit, (await unitSeen(unit)).result.attendees + 1);
  await button(ana, say.signAndSend).click();
  release();
  await ana.getByText(say.notSignedYet).waitFor();
  await ana.getByText(say.photoOvertaken).waitFor();
  await hold(ana, "desk-photo-overtaken");
  await button(ana, say.signAndSend).click();
  await ana.getByText(/your figures are saved next to/).waitFor();
});

test("a call that rang starts at the code, also if the node answers late", async () => {
  const ana = await sitDown(browser, desks.operators[0], "desk 1");
  await ana.route("**/v1/headquarters/acts", async (route) => {
    const response = await route.fetch();
    await ana.locator(".call-steps").waitFor();
    await route.fulfill({ response });
  });
  await button(ana, say.takeCall).click();
  await ana.getByLabel(say.voucher).waitFor();
  await ana.unrouteAll({ behavior: "wait" });
});

test("a review that waited for the chair's answer is counted, and keeps its place", async () => {
  const { name, attendees } = (await unitSeen(own)).result;
  const [rita, ruth] = await Promise.all([0, 1].map(reviewer));
  const before = await waiting();
  await correctPeople([rita, ruth], own, attendees + 1);
  await openSheet(rita, own);
  await askChair(rita, "How many came?");
  const paula = await sitDown(browser, desks.publishers[0], "desk 7");
  await toOverview(paula);
  await answerQuestion(own, "How many came?", "one more", () =>
    paula.getByText(warning("under_review", { count: before + 1 })).waitFor(),
  );
  for (const page of [rita, ruth]) await button(page.locator(".reviews li").first(), name).waitFor();
});
