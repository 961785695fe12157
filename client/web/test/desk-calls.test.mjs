// Headquarters: calls, from the first ring to the code that the chair is told.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import {
  button,
  emptyQueue,
  enter,
  figuresOf,
  gridIsReady,
  leave,
  next,
  say,
  sign,
  signIn as sitDown,
  takeCall,
  type,
  unitOf,
  voucherOf,
} from "./desks.mjs";
import { cluster, kept, NIGHTLY, unit as own, test } from "./fixture.mjs";
import { holdTo, Person } from "./person.mjs";
import { en, send } from "./sheet.mjs";

const desks = kept.headquarters;
/** The screens of headquarters' laptops, and of a 10-inch tablet in both orientations. */
const LAPTOP = { width: 1366, height: 768 };
const TABLETS = [
  { width: 1280, height: 800 },
  { width: 800, height: 1280 },
];
let browser;

const signIn = (...who) => sitDown(browser, ...who);
const units = async () => (await (await fetch(new URL("/v1/units", kept.board))).json()).map(({ unit }) => unit);

/** A call comes in, and the caller reads a code of this precinct. */
async function ring(page, unit, purpose = say.dictatesAll) {
  await takeCall(page, unit);
  await button(page, purpose).click();
  await gridIsReady(page);
}

/** A reported precinct's figures with one more person. A report without changes would need no signature. */
async function correctedOf(unit) {
  const figures = await figuresOf(unit);
  return figures.set(say.people, figures.get(say.people) + 1);
}

/** The number of items that the person has finished tonight, from the bar. */
const doneBy = async (page) => Number(/(\d+) done/.exec(await page.locator(".bar .end").textContent())[1]);

const trailOf = async (unit) => (await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json()).trail;

/** Clicks into the field for the people present, and types another figure. */
async function retype(page, people) {
  await page.getByLabel(say.people, { exact: true }).click();
  await page.keyboard.type(String(people));
}

const operatorAt = (desk) => signIn(desks.operators[desk - 1], `desk ${desk}`, { size: LAPTOP });

/** Two operators, with no call waiting. */
async function twoOperators() {
  const [ana, jo] = await Promise.all([1, 2].map(operatorAt));
  await cluster.settle();
  await emptyQueue(ana);
  return [ana, jo];
}

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

test("one call takes an operator at most 150 seconds, and the second call records it", async () => {
  const [ana, jo] = await twoOperators();
  const [unit] = await units();
  const figures = await correctedOf(unit);
  const done = [await doneBy(ana), await doneBy(jo)];
  const operator = new Person(ana);
  await operator.click(button(ana, say.takeCall));
  await ana.getByText(say.askCode).waitFor();
  await hold(ana, "desk-code");
  const before = operator.spent();
  // The caller stops once the page names her precinct, after 15 of 18 symbols. They are typed in lower case and without
  // hyphens.
  await operator.hears(voucherOf(unit).replaceAll("-", "").slice(0, 15).toLowerCase());
  await ana.getByText(/The code is right/).waitFor();
  // The key press that leads to the figures belongs to the call.
  const codes = operator.spent(before);
  await operator.press("Enter");
  await button(ana, say.changesSome).and(ana.locator(":focus")).waitFor();
  await operator.press("Tab");
  await operator.press("Enter");
  await gridIsReady(ana);
  for (let steps = 0; steps < figures.size; steps++) {
    const name = await ana.evaluate(() => document.activeElement.getAttribute("aria-label"));
    const figure = figures.get(name) ?? 0;
    if (figure > 0) await operator.hears(String(figure));
    else operator.says("0");
    await operator.press("Enter");
  }
  await ana.getByText(say.readThis).waitFor();
  await ana.locator(".talk kbd", { hasText: say.spaceBar }).waitFor();
  await hold(ana, "desk-read-back");
  operator.says([...figures.values()].filter((figure) => figure > 0).join(" "));
  // Enter signs neither from the text nor on the button.
  await ana.locator(".say").focus();
  for (const key of ["Enter", "Tab", "Enter"]) await ana.keyboard.press(key);
  await ana.getByText(say.enterNeverSigns).waitFor();
  await ana.locator(".say").focus();
  await sign(operator);
  // The chair's number is on the telephone list, so the operator does not ask for it.
  await ana.getByText(say.sayCallBack).waitFor();
  const call = operator.spent();
  holdTo(
    "one call, phone to signed",
    { ...call, codes: codes.seconds },
    { seconds: 150, codes: 15, keys: 110, clicks: 1 },
  );
  await hold(ana, "desk-signed");
  await operator.click(button(ana, say.endCall));
  await ana.getByText(say.secondCalls).waitFor();

  // The second person sees the number, calls back, and types what the chair says.
  await next(jo, "calls");
  await jo.locator(".dial a[href^='tel:']").first().waitFor();
  await jo.getByText(say.secondReason).waitFor();
  await jo.getByText(say.cannotFinish).click();
  assert.deepEqual(
    await jo.locator(".menu button").allTextContents(),
    [say.noAnswer, say.supervisor],
    "signed figures can be discarded",
  );
  await jo.keyboard.press("Escape");
  assert.equal(await unitOf(jo), unit);
  assert.deepEqual(
    await jo.locator(".grid input.count").evaluateAll((fields) => fields.filter(({ value }) => value !== "")),
    [],
  );
  await hold(jo, "desk-second");
  await button(jo, say.hasAnswered).click();
  await button(jo, say.dictatesAll).click();
  await gridIsReady(jo);
  const recorded = (await trailOf(unit)).length;
  await type(jo, figures);
  await jo.getByText(say.agreed).waitFor();
  assert.equal((await trailOf(unit)).length, recorded, "Enter has signed");
  await sign(new Person(jo));
  await jo.getByText(/ is reported\. Read this code/).waitFor();
  await hold(jo, "desk-received");
  await cluster.settle();
  const { trail } = await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
  assert.equal(trail.at(-1).signers.length, 2);
  await ana.getByText(say.myCount(done[0] + 1)).waitFor();
  await jo.getByText(say.myCount(done[1] + 1)).waitFor();
});

/**
 * A chair changes one figure, and says another number in the second call. Returns when the first operator has it back.
 * `between` runs between the two calls.
 */
async function settleDifference(unit, between = () => undefined) {
  const [ana, jo] = await twoOperators();
  const people = (await figuresOf(unit)).get(say.people);
  await ring(ana, unit, say.changesSome);
  await retype(ana, people + 1);
  await button(ana, say.readBack).click();
  await ana.getByText(say.restUnchanged).waitFor();
  await button(ana, say.signChange).click();
  await button(ana, say.endCall).click();
  await ana.getByText(say.secondCalls).waitFor();
  await between();
  await next(jo, "calls");
  await button(jo, say.hasAnswered).click();
  await button(jo, say.changesSome).click();
  await retype(jo, people + 2);
  await button(jo, say.compare).click();
  await jo
    .locator(".say:focus", { hasText: say.askAgain(say.people, String(people + 2), String(people + 1)) })
    .waitFor();
  await jo.keyboard.press("Enter");
  await hold(jo, "desk-difference");
  await button(jo, say.ownFigure(String(people + 2))).click();
  await button(jo, say.signChange).click();
  await jo.getByText(say.saySettled).waitFor();
  await button(jo, say.endCall).click();
  await jo.getByText(say.otherSigns).waitFor();
  await next(ana, "calls");
  await ana.getByText(say.chairConfirmed(say.people, String(people + 2), String(people + 1))).waitFor();
  return ana;
}

test("a chair changes one figure, and the operator who has her on the line settles a difference", async () => {
  const figures = await figuresOf(own);
  figures.set(say.people, figures.get(say.people) + 2);
  const phone = await open(browser, kept.chair);
  await phone.getByText(en.report.help, { exact: true }).click();
  const ana = await settleDifference(own, () => phone.getByText(chair.secondCall).waitFor());
  assert.equal(await ana.getByLabel(say.people, { exact: true }).inputValue(), String(figures.get(say.people)));
  await phone.getByText(chair.beingSigned).waitFor();
  await hold(ana, "desk-settled");
  await button(ana, say.signAndRecord).click();
  await ana.getByText(/ is reported\. Call the chair at .*\d/).waitFor();
  await phone.getByText(chair.entered).waitFor();
  assert.equal(await phone.locator(".code").textContent(), await ana.locator(".code").textContent());
  await hold(phone, "report-entered");
  await cluster.settle();
  assert.deepEqual(await figuresOf(own), figures);

  await button(phone, en.report.corrected).click();
  await phone.getByText(/are the same as these/).waitFor();
  await phone.context().setOffline(true);
  await button(phone, en.report.send).click();
  await phone.getByText(en.report.states.waiting[0]).waitFor();
  assert.equal(await phone.locator(".code").count(), 0, "an unsent correction appears with the earlier code");
});

test(
  "a chair's correction starts from the recorded figures, and undoes no telephone change unseen",
  NIGHTLY,
  async () => {
    const figures = await figuresOf(own);
    const people = figures.get(say.people);
    const phone = await open(browser, kept.chair);
    await button(phone, en.report.corrected).click();
    await phone.getByText(/are the same as these/).waitFor();
    const ana = await settleDifference(own);
    await button(ana, say.signAndRecord).click();
    await ana.locator(".code").waitFor();
    await cluster.settle();
    await phone.getByText(chair.changed(en.report.peopleHere, people + 2, people)).waitFor();
    await hold(phone, "report-changes");
    await button(phone, chair.keepFigure(people + 2)).click();
    await button(phone, en.report.send).click();
    await phone.getByText(en.report.yourNumbers, { exact: true }).waitFor();
    await phone.getByText(en.report.writeCode, { exact: true }).waitFor();
    await cluster.settle();
    assert.deepEqual(await figuresOf(own), figures.set(say.people, people + 2));
  },
);

test(
  "a settled figure that the first operator doubts goes to a supervisor, who is asked before it is discarded",
  NIGHTLY,
  async () => {
    const ana = await settleDifference(own);
    await button(ana, say.doubtIt).click();
    const sam = await signIn(desks.supervisor, "desk 9");
    await sam
      .locator(".for-you li", { hasText: say.stillDiffers })
      .getByRole("button", { name: say.room.open })
      .click();
    await sam.getByText(say.cannotFinish).click();
    await button(sam, say.settled).click();
    await sam.getByRole("dialog", { name: say.discardsSigned }).waitFor();
    await button(sam, say.yesDoIt).click();
    await sam.getByText(say.closed).waitFor();
  },
);

test(
  "a second call outlasts a sign-out, and ends in one step once the chair has sent her report",
  NIGHTLY,
  async () => {
    const [ana, jo] = await twoOperators();
    await ring(ana, own, say.changesSome);
    await retype(ana, (await figuresOf(own)).get(say.people) + 1);
    for (const name of [say.readBack, say.signChange, say.endCall]) await button(ana, name).click();
    await ana.getByText(say.secondCalls).waitFor();
    await next(jo, "calls");
    await jo.getByText(say.secondReason).waitFor();
    assert.equal(await button(jo, say.ownReport.end).count(), 0, "a report from before the call ends it");
    await button(jo, say.signOut).click();
    await picture(jo, "desk-sign-out");
    await button(jo.getByRole("dialog", { name: say.leaving.question.calls }), say.leaving.passOn).click();
    await jo.getByLabel(say.card).fill("2");

    const phone = await open(browser, kept.chair);
    await button(phone, en.report.corrected).click();
    await send(phone, {});
    await phone.locator(".panel.done .code").waitFor();
    await cluster.settle();
    await enter(jo);
    await next(jo, "calls");
    await jo.getByText(say.ownReport.ask).waitFor();
    await picture(jo, "desk-own-report");
    await button(jo, say.ownReport.end).click();
    await jo.getByText(say.closed).waitFor();
  },
);

test("a report that was signed before the call and arrives after it needs no review", NIGHTLY, async () => {
  const [ana, jo] = await twoOperators();
  const phone = await open(browser, kept.chair);
  const correct = async (first) => {
    await button(phone, en.report.corrected).click();
    await send(phone, { first });
  };
  const recorded = async () => {
    await phone.locator(".panel .code").waitFor();
    await cluster.settle();
    return figuresOf(own);
  };
  await correct("57");
  const figures = await recorded();
  await correct("58");
  await recorded();
  await phone.context().setOffline(true);
  await correct("57");
  await ring(ana, own);
  await type(ana, figures);
  for (const name of [say.signChange, say.endCall]) await button(ana, name).click();
  await ana.getByText(say.secondCalls).waitFor();
  await phone.context().setOffline(false);
  await recorded();

  await next(jo, "calls");
  await button(jo, say.ownReport.end).waitFor();
  for (const name of [say.hasFigures, say.dictatesAll]) await button(jo, name).click();
  await gridIsReady(jo);
  await type(jo, figures);
  await button(jo, say.signAndRecord).click();
  await jo.getByText(say.countsAlready("")).waitFor();
});

test("a call cannot be left for later without a number", async () => {
  const ana = await operatorAt(1);
  await button(ana, say.takeCall).click();
  await leave(ana, say.later);
  await button(ana.getByRole("dialog"), say.goOn).click();
  await ana.getByText(say.numberMissing).waitFor();
  await ana.getByLabel(say.phone).fill("515 555 0123");
  await ana.keyboard.press("Enter");
  await ana.getByText(say.left).waitFor();
});

/** Types `runs` texts during a call, with no field focused. */
async function typeWithoutFocus(runs) {
  const ana = await operatorAt(1);
  const all = await units();
  const unit = all[3];
  await ring(ana, unit);
  const code = voucherOf(unit);
  const texts = [
    "Polk 2",
    "press",
    "hang up",
    "supervisor please",
    "junk call",
    "later",
    code,
    code.toLowerCase().replaceAll("-", " "),
    "515 555 0144",
    "Zoë?",
  ];
  let lost = 0;
  for (let run = 0; run < runs; run++) {
    await ana.evaluate(() => document.activeElement.blur());
    await ana.keyboard.type(texts[run % texts.length]);
    lost += (await ana.locator(".station").isVisible()) ? 0 : 1;
  }
  holdTo("calls lost to a key", { runs, lost }, { lost: 0 });
  assert.equal(await unitOf(ana), unit);
  for (const name of [say.settled, say.junk, say.noAnswer, say.supervisor]) {
    await leave(ana, name);
    await button(ana, say.reopen).click();
    await ana.locator(".station").waitFor();
    assert.equal(await unitOf(ana), unit);
  }
  await leave(ana, say.settled);
  await ana.getByText(say.closed).waitFor();
}

test("a call that is left right after a keystroke keeps that figure", async () => {
  const ana = await operatorAt(1);
  await ring(ana, (await units())[3]);
  const people = ana.getByLabel(say.people, { exact: true });
  for (const [name, figure] of [
    [say.noAnswer, "71"],
    [say.supervisor, "72"],
  ]) {
    await ana.getByText(say.cannotFinish).click();
    // Both happen within the pause after which the page saves a draft by itself.
    await people.evaluate(
      async (field, [value, leave]) => {
        field.value = value;
        field.dispatchEvent(new Event("input", { bubbles: true }));
        await new Promise((rendered) => setTimeout(rendered));
        leave.click();
      },
      [figure, await button(ana, name).elementHandle()],
    );
    await button(ana, say.reopen).click();
    assert.equal(await people.inputValue(), figure);
    await button(ana, say.hasFigures).click();
  }
  await leave(ana, say.settled);
  await ana.getByText(say.closed).waitFor();
});

test("no key loses a call: words and codes that are typed with no field focused change nothing", () =>
  typeWithoutFocus(10));
test("no key loses a call in 200 attempts", NIGHTLY, () => typeWithoutFocus(200));

test("a call fits on a laptop and on a tablet, with 12 groups and with 30", NIGHTLY, async () => {
  const jo = await operatorAt(2);
  for (const groups of [12, 30]) {
    await jo.route("**/v1/units/*/sheet", async (route) => {
      const answer = await route.fetch();
      const sheet = await answer.json();
      const own = sheet.rules.match(/^group /gm).length;
      const more = Array.from({ length: groups - own }, (_, at) => `group more-${at} Candidate Number${at}\n`).join("");
      await route.fulfill({
        response: answer,
        json: { ...sheet, rules: sheet.rules.replace(/^group /m, `${more}group `) },
      });
    });
    await ring(jo, (await units())[4]);
    assert.equal(await jo.locator(".grid tbody tr").count(), groups);
    for (const size of [LAPTOP, ...TABLETS]) {
      await jo.setViewportSize(size);
      const out = await jo.evaluate(() => {
        const parts = [...document.querySelectorAll(".grid input, .grid tfoot td, .source .say")];
        return parts.filter((part) => {
          const { bottom, right } = part.getBoundingClientRect();
          return bottom > innerHeight || right > innerWidth;
        }).length;
      });
      assert.equal(out, 0, `${out} parts are off a screen of ${size.width}×${size.height} with ${groups} groups`);
    }
    await jo.setViewportSize(LAPTOP);
    await hold(jo, `desk-call-${groups}`);
    await leave(jo, say.settled);
    await jo.getByText(say.closed).waitFor();
    await jo.unroute("**/v1/units/*/sheet");
  }
});

test("a chair asks to be called, and the operator sees her number and the word on her page", async () => {
  const ana = await operatorAt(1);
  await cluster.settle();
  await emptyQueue(ana);
  const page = await open(browser, kept.chair);
  await page.getByText(en.report.help, { exact: true }).click();
  await page.getByLabel(en.report.phone).fill("515 555 0199");
  await page.getByLabel(en.report.callerName).fill("Ana Núñez");
  await page.getByRole("button", { name: en.report.callMe }).click();
  await page.getByText(/You are number \d+ in the queue|Headquarters is calling/).waitFor();
  await hold(page, "report-call");
  await next(ana, "calls");
  await ana.getByRole("link", { name: "515 555 0199" }).waitFor();
  assert.equal(await ana.locator(".dial .word").textContent(), await page.locator(".spoken").first().textContent());
  await hold(ana, "desk-dial");
  await leave(ana, say.settled);
  await ana.getByText(say.closed).waitFor();
  await page.context().close();
});

test("a queue that nobody looks after is marked on every desk", async () => {
  const page = await signIn(desks.operators[0], "desk 1");
  await page.route("**/v1/headquarters", async (route) => {
    const answer = await route.fetch();
    const desk = await answer.json();
    await route.fulfill({
      response: answer,
      json: {
        ...desk,
        queues: desk.queues.map((queue) => ({ ...queue, oldest_seconds: queue.queue === "calls" ? 901 : 599 })),
      },
    });
  });
  await page.locator(".bar button", { hasText: say.queues.calls }).locator(".late").waitFor();
  assert.equal(await page.locator(".bar .late").count(), 1);
  await hold(page, "desk-late");
  await page.context().close();
});

test("a call gets its sheet although the first answer breaks off", async () => {
  const ana = await operatorAt(1);
  await button(ana, say.takeCall).click();
  await ana.route("**/v1/headquarters/acts", (route) =>
    route.request().postData()?.includes("find_code")
      ? route.fulfill({ status: 503, body: "no leader" })
      : route.fallback(),
  );
  await ana.getByLabel(say.voucher).fill(voucherOf(own));
  await ana.locator(".problem .wait", { hasText: say.unanswered }).waitFor();
  assert.equal(await ana.getByText(say.codeWrong).count(), 0, "a code that no node has checked is called wrong");
  await ana.unroute("**/v1/headquarters/acts");
  await ana.getByLabel(say.voucher).fill(voucherOf(own).toLowerCase());
  await ana.getByText(/The code is right/).waitFor();
  await ana.route(`**/v1/units/${own}/sheet`, (route) => route.fulfill({ body: "{" }), { times: 1 });
  await ana.keyboard.press("Enter");
  await button(ana, say.changesSome).waitFor();
  await leave(ana, say.settled);
  await ana.getByText(say.closed).waitFor();
});

test("a chair who has a receipt is told that her later call is not recorded yet", NIGHTLY, async () => {
  const phone = await open(browser, kept.chair);
  await button(phone, en.report.corrected).click();
  await button(phone, en.report.send).click();
  await phone.locator(".code").waitFor();
  await cluster.settle();
  const ana = await settleDifference(own, async () => {
    await cluster.settle();
    await phone.reload();
    await phone.getByText(chair.callUnfinished).waitFor();
    assert.deepEqual(await phone.locator("h1").allTextContents(), [`! ${chair.callNotRecorded}`]);
    for (const state of ["counts", "verified", "same"]) {
      assert.equal(await phone.getByText(en.report.states[state][1]).count(), 0, state);
    }
    await hold(phone, "report-call-unfinished");
  });
  await button(ana, say.signAndRecord).click();
  await ana.locator(".code").waitFor();
  await cluster.settle();
  await phone.reload();
  await phone.getByText(chair.checkEntered).waitFor();
  assert.equal(await phone.getByText(chair.callUnfinished).count(), 0);
});

test("a call that a newer report overtakes is read back in full", NIGHTLY, async () => {
  const ana = await operatorAt(1);
  await ring(ana, own, say.changesSome);
  await retype(ana, (await figuresOf(own)).get(say.people) + 1);
  await button(ana, say.readBack).click();
  await ana.getByText(say.restUnchanged).waitFor();
  const phone = await open(browser, kept.chair);
  await button(phone, en.report.corrected).click();
  await send(phone, {});
  await ana.getByText(say.callOvertaken).waitFor();
  assert.equal(await ana.getByText(say.restUnchanged).count(), 0);
  await ana.locator(".talk p", { hasText: `${say.first}:` }).waitFor();
  await button(ana, say.signAndSend).waitFor();
  await hold(ana, "desk-read-back-overtaken");
  await button(ana, say.startAgain).click();
  await leave(ana, say.settled);
  await ana.getByText(say.closed).waitFor();
});

test("an operator has a way out when the caller has no code", async () => {
  const ana = await operatorAt(1);
  await button(ana, say.takeCall).click();
  await button(ana, say.placeFirst).click();
  await ana.getByPlaceholder(say.findPrecinct).fill(own);
  await ana.keyboard.press("Enter");
  await button(ana, say.codeLater).click();
  await button(ana, say.changesSome).click();
  await button(ana, say.readBack).click();
  await ana.getByLabel(say.voucher).waitFor();
  assert.equal(await button(ana, say.codeLater).count(), 0, "the code cannot wait any longer");
  await ana.getByText(say.noCode.open).click();
  await button(ana, say.noCode.pass).waitFor();
  await hold(ana, "desk-no-code");
  await button(ana, say.changeFigure).click();
  await gridIsReady(ana);
});
