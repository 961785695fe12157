// Headquarters: calls, from the first ring to the code that the chair is told.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open } from "./browser.mjs";
import { figuresOf, gridIsReady, next, say, signIn as sitDown, type, unitOf, voucherOf } from "./desks.mjs";
import { NIGHTLY, cluster, kept, test } from "./fixture.mjs";
import { Person, holdTo } from "./person.mjs";
import { en } from "./sheet.mjs";

const desks = kept.headquarters;
/** The screens of headquarters' laptops, and of a 10-inch tablet in both orientations. */
const LAPTOP = { width: 1366, height: 768 };
const TABLETS = [{ width: 1280, height: 800 }, { width: 800, height: 1280 }];
let browser;

const signIn = (...who) => sitDown(browser, ...who);
const button = (page, name) => page.getByRole("button", { name, exact: true });
const units = async () => (await (await fetch(new URL("/v1/units", kept.board))).json()).map(({ unit }) => unit);

/** A call comes in, and the caller reads a code of this precinct. */
async function ring(page, unit) {
  await button(page, say.takeCall).click();
  await page.getByLabel(say.voucher).fill(voucherOf(unit));
  await page.keyboard.press("Enter");
  await page.locator(".grid").waitFor();
}

/** A reported precinct's figures with one more person. A report without changes would need no signature. */
async function correctedOf(unit) {
  const figures = await figuresOf(unit);
  return figures.set(say.people, figures.get(say.people) + 1);
}

/** Enters a call from the first figure to the signature. */
async function takeDown(page, figures) {
  await type(page, figures);
  await button(page, say.signChange).or(button(page, say.signAndSend)).click();
}

/** The number of items that the person has finished tonight, from the bar. */
const doneBy = async (page) => Number(/(\d+) done by you/.exec(await page.locator(".bar .end").textContent())[1]);

/** Closes all waiting calls, so that each test knows which call comes next. */
async function emptyQueue(page) {
  const [none, closed] = [page.getByText(say.nothing), page.locator(".station")];
  for (;;) {
    await next(page, "calls");
    await none.or(closed).first().waitFor();
    if (await none.isVisible()) return;
    await button(page, say.settled).click();
    await page.getByText(say.closed).waitFor();
  }
}

const operatorAt = (desk) => signIn(desks.operators[desk - 1], `desk ${desk}`, { size: LAPTOP });

/** Two operators, with no call waiting. */
async function twoOperators() {
  const [ana, jo] = await Promise.all([1, 2].map(operatorAt));
  await emptyQueue(ana);
  return [ana, jo];
}

before(async () => { browser = await launch(); });
after(() => browser?.close());

test("one call takes an operator at most 150 seconds, and nobody has to listen", async () => {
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
  await gridIsReady(ana);
  for (let steps = 0; steps < figures.size; steps++) {
    const name = await ana.evaluate(() => document.activeElement.getAttribute("aria-label"));
    const figure = figures.get(name) ?? 0;
    if (figure > 0) await operator.hears(String(figure));
    else operator.says("0");
    await operator.press("Enter");
  }
  await ana.getByText(say.readThis).waitFor();
  await hold(ana, "desk-read-back");
  operator.says([...figures.values()].filter((figure) => figure > 0).join(" "));
  await operator.press("Enter");
  // The chair's number is on the telephone list, so the operator does not ask for it.
  await ana.getByText(say.sayCallBack).waitFor();
  const call = operator.spent();
  holdTo("one call, phone to signed", { ...call, codes: codes.seconds }, { seconds: 150, codes: 15, keys: 110, clicks: 1 });
  await hold(ana, "desk-signed");
  await operator.press("Enter");

  // The second person sees the number, calls back, and types what the chair says.
  await next(jo, "calls");
  await jo.getByText(say.secondCall).waitFor();
  await jo.locator(".about a[href^='tel:']").first().waitFor();
  assert.equal(await unitOf(jo), unit);
  assert.deepEqual(await jo.locator(".grid input.count").evaluateAll((fields) => fields.filter(({ value }) => value !== "")), []);
  await hold(jo, "desk-second");
  await type(jo, figures);
  await jo.getByText(/ is reported\. Read this code/).waitFor();
  await hold(jo, "desk-received");
  await cluster.settle();
  const { trail } = await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
  assert.equal(trail.at(-1).signers.length, 2);
  await ana.getByText(say.myCount(done[0] + 1)).waitFor();
  await jo.getByText(say.myCount(done[1] + 1)).waitFor();
});

test("a difference is settled before anything is recorded, by showing both figures", async () => {
  const [ana, jo] = await twoOperators();
  const [, unit] = await units();
  const figures = await figuresOf(unit);
  const people = figures.get(say.people);
  await ring(ana, unit);
  await takeDown(ana, new Map([...figures, [say.people, people + 1]]));
  await button(ana, say.nextOf.calls).click();
  await button(ana, say.takeCall).waitFor();
  await ring(jo, unit);
  await jo.getByText(say.secondCall).waitFor();
  await type(jo, figures);
  await jo.getByText(say.askAgain(say.people, String(people), String(people + 1))).waitFor();
  await hold(jo, "desk-difference");
  await button(jo, say.ownFigure(String(people))).click();
  await jo.getByText(say.sayOtherConfirms).waitFor();
  await button(jo, say.nextOf.calls).click();
  await next(ana, "calls");
  await ana.getByRole("button", { name: new RegExp(`^${people} \\(`) }).click();
  await ana.getByText(/ is reported\. Read this code/).waitFor();
});

test("a free volunteer listens, and both sign at once", async () => {
  const [ana, jo] = await twoOperators();
  const [, , unit] = await units();
  const figures = await correctedOf(unit);
  await ring(ana, unit);
  await type(ana, figures);
  await ana.getByText(say.readThis).waitFor();
  await next(jo, "calls");
  await jo.getByText(say.listenTo("desk 1")).waitFor();
  await hold(jo, "desk-listen");
  await ana.getByText(/listens and writes/).waitFor();
  await button(ana, say.signChange).click();
  await ana.getByText(/is finishing the same sheet/).waitFor();
  await type(jo, figures);
  for (const page of [jo, ana]) await page.getByText(/ is reported\. Read this code/).waitFor();
  const codes = await Promise.all([jo, ana].map((page) => page.locator(".panel .code").textContent()));
  assert.equal(codes[0], codes[1]);
});

/** Types `runs` texts during a call, with no field focused. */
async function typeWithoutFocus(runs) {
  const ana = await operatorAt(1);
  const all = await units();
  const unit = all[3];
  await ring(ana, unit);
  const code = voucherOf(unit);
  const texts = ["Polk 2", "press", "hang up", "supervisor please", "junk call", "later", code, code.toLowerCase().replaceAll("-", " "), "515 555 0144", "Zoë?"];
  let lost = 0;
  for (let run = 0; run < runs; run++) {
    await ana.evaluate(() => document.activeElement.blur());
    await ana.keyboard.type(texts[run % texts.length]);
    lost += (await ana.locator(".station").isVisible()) ? 0 : 1;
  }
  holdTo("calls lost to a key", { runs, lost }, { lost: 0 });
  assert.equal(await unitOf(ana), unit);
  for (const name of [say.settled, say.junk, say.later, say.supervisor]) {
    await button(ana, name).click();
    await button(ana, say.reopen).click();
    await ana.locator(".station").waitFor();
    assert.equal(await unitOf(ana), unit);
  }
  await button(ana, say.settled).click();
  await ana.getByText(say.closed).waitFor();
}

test("a call that is left right after a keystroke keeps that figure", async () => {
  const ana = await operatorAt(1);
  await ring(ana, (await units())[3]);
  const people = ana.getByLabel(say.people, { exact: true });
  for (const [name, figure] of [[say.later, "71"], [say.supervisor, "72"], [say.settled, "73"]]) {
    // Both happen within the pause after which the page saves a draft by itself.
    await people.evaluate(async (field, [value, leave]) => {
      field.value = value;
      field.dispatchEvent(new Event("input", { bubbles: true }));
      await new Promise((rendered) => setTimeout(rendered));
      leave.click();
    }, [figure, await button(ana, name).elementHandle()]);
    await button(ana, say.reopen).click();
    assert.equal(await people.inputValue(), figure);
  }
  await button(ana, say.settled).click();
  await ana.getByText(say.closed).waitFor();
});

test("no key loses a call: words and codes that are typed with no field focused change nothing", () => typeWithoutFocus(10));
test("no key loses a call in 200 attempts", NIGHTLY, () => typeWithoutFocus(200));

test("a call fits on a laptop and on a tablet, with 12 groups and with 30", async () => {
  const jo = await operatorAt(2);
  for (const groups of [12, 30]) {
    await jo.route("**/v1/units/*/sheet", async (route) => {
      const answer = await route.fetch();
      const sheet = await answer.json();
      const own = sheet.rules.match(/^group /gm).length;
      const more = Array.from({ length: groups - own }, (_, at) => `group more-${at} Candidate Number${at}\n`).join("");
      await route.fulfill({ response: answer, json: { ...sheet, rules: sheet.rules.replace(/^group /m, `${more}group `) } });
    });
    await ring(jo, (await units())[4]);
    assert.equal(await jo.locator(".grid tbody tr").count(), groups);
    for (const size of [LAPTOP, ...TABLETS]) {
      await jo.setViewportSize(size);
      const out = await jo.evaluate(() => {
        const parts = [...document.querySelectorAll(".grid input, .grid tfoot td, .source .say")];
        return parts.filter((part) => { const { bottom, right } = part.getBoundingClientRect(); return bottom > innerHeight || right > innerWidth; }).length;
      });
      assert.equal(out, 0, `${out} parts are off a screen of ${size.width}×${size.height} with ${groups} groups`);
    }
    await jo.setViewportSize(LAPTOP);
    await hold(jo, `desk-call-${groups}`);
    await button(jo, say.settled).click();
    await jo.getByText(say.closed).waitFor();
    await jo.unroute("**/v1/units/*/sheet");
  }
});

test("a chair asks to be called and learns her place", async () => {
  const page = await open(browser, kept.chair);
  await page.getByText(en.report.help, { exact: true }).click();
  await page.getByLabel(en.report.phone).fill("515 555 0199");
  await page.getByLabel(en.report.callerName).fill("Ana Núñez");
  await page.getByRole("button", { name: en.report.callMe }).click();
  await page.getByText(/You are number \d+ in the queue|Headquarters is calling/).waitFor();
  await hold(page, "report-call");
  await page.context().close();
});

test("a queue that nobody looks after is marked on every desk", async () => {
  const page = await signIn(desks.operators[0], "desk 1");
  await page.route("**/v1/headquarters", async (route) => {
    const answer = await route.fetch();
    const desk = await answer.json();
    await route.fulfill({ response: answer, json: { ...desk, queues: desk.queues.map((queue) => ({ ...queue, oldest_seconds: queue.queue === "calls" ? 901 : 599 })) } });
  });
  await page.locator(".bar button", { hasText: say.queues.calls }).locator(".late").waitFor();
  assert.equal(await page.locator(".bar .late").count(), 1);
  await hold(page, "desk-late");
  await page.context().close();
});
