// Headquarters: two publishers decide what the results page shows.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open } from "./browser.mjs";
import { say as atDesk, button, figuresOf, next, read, sign, signIn, unitOf } from "./desks.mjs";
import { cluster, isolatedTest, kept, NIGHTLY, unit as own, test } from "./fixture.mjs";
import { load } from "./load.mjs";
import { Person } from "./person.mjs";
import { en, fill } from "./sheet.mjs";
import { hurry, until } from "./wait.mjs";
import { warned } from "./warnings.mjs";

const { say } = await load('export { en as say } from "./desk/publish/en.ts";');
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const counties = async () => (await (await fetch(new URL("/v1/results", kept.board))).json()).counties;

const twoPublishers = (options) =>
  Promise.all(kept.headquarters.publishers.map((card, at) => signIn(browser, card, `desk ${at + 1}`, options)));

/** The log's times are whole seconds. */
function nextSecond() {
  const second = Math.ceil(Date.now() / 1000);
  return until("the log's time has moved on", () => Date.now() > 1000 * second);
}

async function choosePrecinct(page) {
  const { name } = await (await fetch(new URL(`/v1/units/${own}/sheet`, kept.board))).json();
  await page.getByLabel(say.scopes.unit, { exact: true }).check();
  await page.getByPlaceholder(atDesk.findPrecinct).fill(own);
  await page.getByRole("button").filter({ hasText: name }).first().click();
}

/** A chair's phone on which a correction is ready to be sent. */
async function filledPhone() {
  const phone = await open(browser, kept.chair);
  await phone.getByText(en.report.isThisYours).waitFor();
  await fill(phone);
  return phone;
}

test("one publisher withholds a county, the other sees what changes and signs, and then it is shown again", async () => {
  const [paula, pedro] = await twoPublishers();
  const county = (await counties()).find(({ units_released: released }) => released > 0);
  const released = async () => (await counties()).find(({ id }) => id === county.id).units_released;
  await paula.getByRole("heading", { name: say.change }).waitFor();
  for (const [kind, left] of [
    ["hold", 0],
    ["publish", county.units_released],
  ]) {
    if (kind === "hold") {
      await paula.getByText(say.noHolds).waitFor();
      await paula.getByLabel(say.kinds[kind]).check();
      await paula.getByLabel(say.scopes.county, { exact: true }).first().check();
      await paula.getByRole("combobox", { name: say.scopes.county }).selectOption(county.id);
    } else {
      await paula
        .getByRole("heading", { name: say.does.publish(say.except(say.everything, say.countyOf(county.name))) })
        .waitFor();
      await button(paula, `${say.release} ${county.name}`).click();
    }
    await paula.getByLabel(say.reason).fill("the chair of the county checks it");
    const what = say.does[kind](say.countyOf(county.name));
    await paula.getByRole("heading", { name: what }).waitFor();
    await paula.getByRole("columnheader", { name: say.afterwards }).waitFor();
    if (kind === "hold") await hold(paula, "desk-publish-choose");
    await paula.getByLabel(say.reason).press("Enter");
    await button(paula, say.sign).press("Enter");
    await paula.getByText(atDesk.enterNeverSigns).waitFor();
    assert.equal(await paula.getByRole("article").count(), 0, "Enter has signed");
    await paula.getByRole("button", { name: say.sign }).click();
    await paula.getByText(say.waitsForSecond).waitFor();

    // Nothing has changed yet. The second publisher sees the same proposal.
    assert.equal(await released(), left === 0 ? county.units_released : 0);
    const waiting = pedro.getByRole("article").filter({ hasText: what });
    await waiting.getByRole("columnheader", { name: say.afterwards }).waitFor();
    if (kind === "hold") await warned(waiting, "hold_not_secret").waitFor();
    if (kind === "hold") await hold(pedro, "desk-publish-sign");
    assert.deepEqual(await pedro.locator("[data-signs]").allTextContents(), [say.signToo]);
    await button(pedro, say.refuse).click();
    await button(pedro, atDesk.keepIt).click();
    await waiting.getByRole("button", { name: say.signToo }).click();
    await pedro.getByText(say.isDone(what)).waitFor();
    await until(`${left} precincts are published`, async () => (await released()) === left);
    await paula.getByRole("heading", { name: say.change }).waitFor();
  }

  // The county is now published by name. One confirmation of each publisher withholds it with everything else.
  const all = async () => (await (await fetch(new URL("/v1/results", kept.board))).json()).units_released;
  const before = await all();
  for (const [kind, left] of [
    ["hold", 0],
    ["publish", before],
  ]) {
    await paula.getByLabel(say.kinds[kind], { exact: true }).check();
    await paula.getByLabel(say.scopes.all, { exact: true }).check();
    await paula.getByLabel(say.reason).fill("a fault is checked");
    if (kind === "publish") {
      await paula.getByText(/^Still withheld/).waitFor();
      await hold(paula, "desk-publish-holds");
      await paula.getByRole("checkbox").check();
    }
    await paula.getByText(/^The same is signed/).waitFor();
    await paula.getByRole("button", { name: say.sign }).click();
    await paula.getByText(say.secondSigns).waitFor();
    const waiting = pedro.getByRole("article").filter({ hasText: say.does[kind](say.everything) });
    await waiting.getByText(say.alsoByName(say.countyOf(county.name))).waitFor();
    await waiting.getByRole("columnheader", { name: say.afterwards }).waitFor();
    assert.match(
      await waiting.getByText(say.nationalAfterwards).innerText(),
      kind === "hold" ? / 0 \(now [1-9]/ : / [1-9]\d* \(now 0\)/,
    );
    if (kind === "hold") await hold(pedro, "desk-publish-hold-all");
    await waiting.getByRole("button", { name: say.signToo }).click();
    await pedro
      .getByText(`${say.isDone(say.does[kind](say.everything))} Precincts on the results page: ${left} of`)
      .waitFor();
    await until(`${left} precincts are published`, async () => (await all()) === left);
    await paula.getByRole("heading", { name: say.change }).waitFor();
  }
  await paula.getByText(say.ownRecorded).waitFor();
  await paula.getByLabel(say.kinds.hold, { exact: true }).check();
  await paula.getByLabel(say.reason).fill("another fault is checked");
  await button(paula, say.sign).click();
  await pedro.getByRole("heading", { name: say.does.hold(say.everything) }).waitFor();
  await button(pedro, say.refuse).click();
  await button(pedro, atDesk.yesDoIt).click();
  await paula.getByText(say.ownRemoved).waitFor();
  await hold(paula, "desk-publish-removed");
  for (const page of [paula, pedro]) {
    assert.deepEqual(page.faults, []);
    await page.context().close();
  }
});

test("one publisher covers the names on a photographed sheet, the other looks, and everybody sees the copy", async () => {
  const olivia = await signIn(browser, kept.headquarters.operators[0], "desk 3");
  await next(olivia, "photos");
  await olivia.getByRole("img").first().waitFor();
  const unit = await unitOf(olivia);
  const figures = await figuresOf(unit);
  await read(new Person(olivia), figures);
  await sign(new Person(olivia));
  const { name, county } = await (await fetch(new URL(`/v1/units/${unit}/sheet`, kept.board))).json();
  await olivia.getByText(/your figures are saved next to/).waitFor();
  await olivia.context().close();

  const [paula, pedro] = await twoPublishers({ clock: new Date() });
  const sheet = (page) => page.getByRole("listitem").filter({ hasText: name }).getByRole("button").first();
  const is = (page, state) =>
    hurry(
      page,
      page
        .getByRole("listitem")
        .filter({ hasText: `${name} · ${county} ${say.states[state]}` })
        .first()
        .waitFor(),
    );
  await sheet(paula).click();
  await paula.getByRole("img", { name: say.originalSheet }).waitFor();
  await paula.getByRole("button", { name: say.addCover }).click();
  const cover = paula.getByRole("button", { name: say.cover(1), exact: true });
  // Positions are measured relative to the sheet, because the page scrolls to the focused element.
  const placed = () => cover.evaluate(({ style }) => [style.top, style.width].map(parseFloat));
  const [top, width] = await placed();
  await cover.press("ArrowDown");
  await cover.press("Shift+ArrowRight");
  assert.deepEqual(await placed(), [top + 1, width + 1], "the keyboard does not move it");
  const { x, y } = await cover.boundingBox();
  // Above the first cover, which is visible because it has the focus.
  await paula.mouse.move(x, y - 50);
  await paula.mouse.down();
  await paula.mouse.move(x + 200, y - 20);
  await paula.mouse.up();
  await paula.getByRole("button", { name: say.cover(2), exact: true }).waitFor();
  await hold(paula, "desk-scan-cover");
  await paula.getByRole("button", { name: say.signCopy }).click();

  await is(pedro, "waiting");
  await sheet(pedro).click();
  await pedro.getByRole("img").waitFor();
  await hold(pedro, "desk-scan-look");
  await pedro.getByRole("button", { name: say.noNameShows }).click();
  await is(pedro, "released");
  const scans = async () => (await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json()).scans;
  await until("the copy is published", async () => (await scans()).length > 0);
  const [{ copy }] = await scans();
  const answer = await fetch(new URL(`/v1/scans/${Buffer.from(copy, "base64").toString("hex")}`, kept.board));
  const bytes = Buffer.from(await answer.arrayBuffer());
  assert.equal(bytes.readUInt16BE(0), 0xffd8);
  assert.ok(!bytes.includes("Exif"), "the copy contains metadata");

  // A name is still visible. One person is enough to withdraw the copy.
  await sheet(pedro).click();
  await pedro.getByRole("button", { name: say.takeBackScan }).click();
  await button(pedro, atDesk.yesDoIt).click();
  await is(pedro, "withdrawn");
  for (const page of [paula, pedro]) {
    assert.deepEqual(page.faults, []);
    await page.context().close();
  }
});

isolatedTest(
  "an older proposal with a fast clock lifts no emergency stop, and a certification names the withheld precincts",
  async () => {
    const [paula, pedro] = await twoPublishers({ clock: new Date(Date.now() + 120_000) });
    await paula.getByLabel(say.reason).fill("all is well");
    await button(paula, say.sign).click();
    await button(pedro, say.somethingElse).click();
    await nextSecond();
    await pedro.getByLabel(say.kinds.hold, { exact: true }).check();
    await pedro.getByLabel(say.reason).fill("a fault is checked");
    await button(pedro, say.sign).click();
    await button(paula, say.signToo).click();
    await warned(pedro, "overtaken").waitFor();
    assert.equal(await pedro.locator("[data-signs]").count(), 0);
    await hold(pedro, "desk-publish-lapsed");

    await button(pedro, say.somethingElse).click();
    await pedro.getByLabel(say.kinds.certify).check();
    await pedro.getByRole("columnheader", { name: say.official }).waitFor();
    await warned(pedro, "withheld").getByText(": 240.").waitFor();
    await hold(pedro, "desk-certify-withheld");
  },
);

isolatedTest("the release of a precinct lapses if its chair reports between the signatures", async () => {
  const [paula, pedro] = await twoPublishers();
  await choosePrecinct(paula);
  await paula.getByLabel(say.reason).fill("checked");
  await button(paula, say.sign).click();
  await pedro.getByText(say.changesNothing).and(pedro.locator("article *")).waitFor();
  const phone = await filledPhone();
  assert.ok(await button(pedro, say.signToo).isEnabled());
  await button(phone, en.report.send).click();
  for (const page of [paula, pedro]) await warned(page, "overtaken").waitFor();
  assert.equal(await pedro.locator("[data-signs]").count(), 0);
});

isolatedTest("the first signature of a release waits until the publisher has seen a new report", NIGHTLY, async () => {
  const [paula, pedro] = await twoPublishers();
  await choosePrecinct(paula);
  await paula.getByLabel(say.reason).fill("checked");
  await paula.getByText(say.changesNothing).waitFor();
  const phone = await filledPhone();
  await button(phone, en.report.send).click();
  await phone.getByText(en.report.writeCode).waitFor();
  await cluster.settle();
  await button(paula, say.sign).click();
  await paula.getByText(say.unseenRecord).or(paula.getByRole("article")).waitFor();
  assert.equal(await paula.getByRole("article").count(), 0, "the release was signed");
  await paula.getByText(say.changesNothing).or(paula.getByRole("table")).waitFor();
  await hold(paula, "desk-publish-unseen");
  await button(paula, say.sign).click();
  await button(pedro, say.signToo).click();
  await paula.getByText(say.ownRecorded).waitFor();
});

isolatedTest("a proposal that lifts holds by name lapses if one of them is renewed", NIGHTLY, async () => {
  const [paula, pedro] = await twoPublishers();
  const withhold = async (reason) => {
    await pedro.getByLabel(say.kinds.hold, { exact: true }).check();
    await choosePrecinct(pedro);
    await pedro.getByLabel(say.reason).fill(reason);
    await button(pedro, say.sign).click();
    await button(paula, say.signToo).click();
    await pedro.getByText(say.ownRecorded).waitFor();
  };
  await withhold("a first doubt");
  await paula.getByRole("checkbox").check();
  await paula.getByLabel(say.reason).fill("all is well");
  await button(paula, say.sign).click();
  await pedro.getByText(/^The same is signed/).waitFor();
  await button(pedro, say.somethingElse).click();
  await nextSecond();
  await withhold("a second doubt");
  await button(pedro, say.signToo).click();
  await warned(pedro, "overtaken").or(pedro.getByText(say.noHolds)).waitFor();
  assert.equal(await pedro.getByText(say.noHolds).count(), 0, "the newer hold was lifted");
});
