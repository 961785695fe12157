// Headquarters: two publishers decide what the results page shows. The election is one of version 1.2.0, in which
// they also certify. `key-holders.test.mjs` has a new one.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { say as atDesk, button, figuresOf, next, read, sign, signIn, takeCall, unitOf } from "./desks.mjs";
import { cluster, isolatedTest, kept, NIGHTLY, unit as own, test } from "./fixture.mjs";
import { Person } from "./person.mjs";
import {
  begin,
  confirmPoints,
  openProposal,
  request,
  publish as say,
  signFirst,
  signSecond,
  toOverview,
} from "./publishers.mjs";
import { correctButton, openSheet, propose, review, seeEffect, tickAll } from "./reviews.mjs";
import { beginning, en, fill } from "./sheet.mjs";
import { hurry, until } from "./wait.mjs";
import { warned, warning } from "./warnings.mjs";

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

async function beginForPrecinct(page, kind) {
  const { name } = await (await fetch(new URL(`/v1/units/${own}/sheet`, kept.board))).json();
  await begin(page, kind, { precinct: name, search: own });
}

/** The page has only this signature: no earlier outcome, every row above the button, and nothing that could cover one. */
async function assertOwnPage(page) {
  const { y: top } = await page.locator("[data-signs]").boundingBox();
  const { y, height } = await page.getByRole("row").last().boundingBox();
  assert.ok(y + height < top, "a row is not above the button");
  assert.equal(await page.locator(".publish p.done").count(), 0);
  const sticking = (all) => all.filter((one) => /sticky|fixed/.test(getComputedStyle(one).position)).length;
  assert.equal(await page.locator("main *:visible").evaluateAll(sticking), 0);
}

/** A chair's phone on which a correction is ready to be sent. */
async function filledPhone() {
  const phone = await open(browser, kept.chair);
  await beginning(phone).waitFor();
  await fill(phone);
  return phone;
}

test("one publisher withholds a county, the other sees what changes and signs, and then it is shown again", async () => {
  const [paula, pedro] = await twoPublishers();
  const county = (await counties()).find(({ units_released: released }) => released > 0);
  const released = async () => (await counties()).find(({ id }) => id === county.id).units_released;
  const afterwards = (page) => page.getByRole("columnheader", { name: say.afterwards }).first().waitFor();
  await paula.getByText(say.noHolds).waitFor();
  await paula.getByRole("button", { name: /^List: .* under review/ }).click();
  await paula.locator(".unit-list", { hasText: " · " }).waitFor();
  for (const [kind, left] of [
    ["hold", 0],
    ["publish", county.units_released],
  ]) {
    if (kind === "hold") await begin(paula, kind, { county: county.id });
    else {
      await begin(paula, kind);
      await paula
        .getByRole("heading", { name: say.does.publish(say.except(say.everything, say.countyOf(county.name))) })
        .waitFor();
      await toOverview(paula);
      await button(paula, `${say.release} ${say.countyOf(county.name)}`).click();
    }
    await paula.getByLabel(say.reason).fill("the chair of the county checks it");
    const what = say.does[kind === "hold" ? "leaveOut" : kind](say.countyOf(county.name));
    await paula.getByRole("heading", { name: what }).waitFor();
    await afterwards(paula);
    await assertOwnPage(paula);
    if (kind === "hold") await hold(paula, "desk-publish-choose");
    await paula.getByLabel(say.reason).press("Enter");
    await button(paula, say.sign).press("Enter");
    await paula.getByText(atDesk.enterNeverSigns).waitFor();
    assert.equal(await request(paula).count(), 0, "Enter has signed");
    await signFirst(paula);

    // Nothing has changed yet. The second publisher sees the same proposal.
    assert.equal(await released(), left === 0 ? county.units_released : 0);
    await request(pedro, what).waitFor();
    assert.equal(await pedro.locator("[data-signs]").count(), 0);
    if (kind === "publish") {
      await pedro.getByText(say.waitsForYou).waitFor();
      await pedro.locator(".publish p.done").waitFor({ state: "detached" });
      await hold(pedro, "desk-publish-overview");
    }
    await openProposal(pedro, what);
    await afterwards(pedro);
    await assertOwnPage(pedro);
    if (kind === "hold") await warned(pedro, "hold_not_secret").waitFor();
    if (kind === "hold") await hold(pedro, "desk-publish-sign");
    assert.deepEqual(await pedro.locator("[data-signs]").allTextContents(), [say.signToo]);
    await button(pedro, say.refuse).click();
    await button(pedro, atDesk.keepIt).click();
    await signSecond(pedro);
    await pedro.getByText(say.isDone(what)).waitFor();
    assert.equal(await request(pedro).count(), 0, "the recorded proposal still waits");
    await until(`${left} precincts are published`, async () => (await released()) === left);
    await paula.getByText(say.ownRecorded).waitFor();
  }

  // The county is now published by name. One confirmation of each publisher withholds it with everything else.
  const all = async () => (await (await fetch(new URL("/v1/results", kept.board))).json()).units_released;
  const before = await all();
  for (const [kind, left] of [
    ["hold", 0],
    ["publish", before],
  ]) {
    await begin(paula, kind);
    if (kind === "publish") {
      await paula.getByText(/^Still left out/).waitFor();
      await hold(paula, "desk-publish-holds");
      await paula.getByRole("checkbox").check();
    }
    await paula.getByText(/^The same is signed/).waitFor();
    await signFirst(paula, "a fault is checked");
    await openProposal(pedro, say.does[kind](say.everything));
    await pedro.getByText(say.alsoByName(say.countyOf(county.name))).waitFor();
    await afterwards(pedro);
    assert.equal(await pedro.getByText(say.nationalAfterwards).count(), 1);
    if (kind === "hold") await hold(pedro, "desk-publish-hold-all");
    await signSecond(pedro);
    await pedro
      .getByText(`${say.isDone(say.does[kind](say.everything))} Precincts on the results page now: ${left} of`)
      .waitFor();
    await until(`${left} precincts are published`, async () => (await all()) === left);
    if (kind === "hold") {
      const board = await open(browser, kept.board);
      await board.locator(".hold").first().waitFor();
      assert.equal(await board.locator(".hold").count(), 1);
      await picture(board, "board-stopped");
      await board.context().close();
    }
    await paula.getByText(say.ownRecorded).waitFor();
  }
  await begin(paula, "hold");
  await signFirst(paula, "another fault is checked");
  await openProposal(pedro, say.does.hold(say.everything));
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
  for (const page of [paula, pedro]) await button(page, say.scans).click();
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
    await begin(paula, "publish");
    await signFirst(paula, "all is well");
    await nextSecond();
    await begin(pedro, "hold");
    await signFirst(pedro, "a fault is checked");
    await openProposal(paula, "a fault is checked");
    await signSecond(paula);
    await openProposal(pedro, "all is well");
    await warned(pedro, "overtaken").waitFor();
    assert.equal(await pedro.locator("[data-signs]").count(), 0);
    await hold(pedro, "desk-publish-lapsed");

    await begin(pedro, "certify");
    await pedro.getByRole("columnheader", { name: say.official }).waitFor();
    await warned(pedro, "withheld").getByText(": 240.").waitFor();
    await warned(pedro, "no_paper").waitFor();
    await assertOwnPage(pedro);
    await hold(pedro, "desk-certify-withheld");
    await confirmPoints(pedro);
    await pedro.getByRole("checkbox").last().uncheck();
    assert.ok(await button(pedro, say.sign).isDisabled(), "a point needs no tick of its own");
  },
);

isolatedTest("a sheet that is not under review can be opened, and its correction names the certification", async () => {
  const reviewer = (one) => signIn(browser, kept.headquarters.reviewers[one], `desk ${one + 3}`);
  const [paula, rita] = await Promise.all([signIn(browser, kept.headquarters.publishers[0], "desk 7"), reviewer(0)]);
  const pedro = await signIn(browser, kept.headquarters.publishers[1], "desk 8");
  const ana = await signIn(browser, kept.headquarters.operators[0], "desk 1");
  await takeCall(ana, own);
  await button(ana, atDesk.changesSome).waitFor();
  for (const [kind, reason] of [
    ["close", "the night is over"],
    ["certify", null],
  ]) {
    await begin(paula, kind);
    await warned(paula, "photographs_open").waitFor();
    await warned(paula, "calls_open").waitFor();
    if (kind === "certify") await hold(paula, "desk-certify");
    await signFirst(paula, reason);
    await openProposal(pedro);
    await warned(pedro, "photographs_open").waitFor();
    await confirmPoints(pedro);
    if (kind === "certify") await hold(pedro, "desk-certify-second");
    await signSecond(pedro);
  }
  await pedro.getByText(say.isCertified.certified).first().waitFor();
  await begin(pedro, "hold");
  await pedro.getByText(say.isCertified.withheld).waitFor();
  await ana.getByText(atDesk.afterCertification).waitFor();

  const { units } = await (await fetch(new URL("/v1/results?units=true", kept.board))).json();
  const { name, unit, attendees, groups } = units.find((one) => one.standing === "received" && one.attendees > 0);
  const people = rita.getByLabel(atDesk.people, { exact: true }).filter({ visible: true });
  await rita.locator(".bar button", { hasText: atDesk.sheets.title }).click();
  await rita.getByRole("searchbox").fill(unit);
  await button(rita, name).click();
  assert.equal(await people.inputValue(), String(attendees));
  await hold(rita, "desk-sheet-figures");
  await button(rita, atDesk.sheets.correct).click();
  await button(rita, atDesk.correct).click();
  await people.fill(String(attendees + 1));
  await seeEffect(rita);
  const winner = groups.find(({ delegates }) => delegates > 0);
  // This figure is in no total that ranks the candidates, but it was certified too.
  await rita.getByText(warning("changes_certified")).waitFor();
  await hold(rita, "desk-correct-certified");
  await button(rita, review.back).click();
  assert.equal(await people.inputValue(), String(attendees + 1));
  await button(rita, atDesk.cancel).click();
  await button(rita, atDesk.nothingToCorrect).click();
  await rita.getByText(atDesk.closed).waitFor();

  await begin(paula, "hold");
  await signFirst(paula, "a fault is checked");
  await openProposal(pedro);
  await signSecond(pedro);
  const outcome = pedro.locator("p.done");
  await outcome.getByText(say.isCertified.withheld).waitFor();
  await openSheet(rita, unit);
  await button(rita, atDesk.correct).click();
  await rita.getByLabel(`${winner.name}, ${atDesk.first}`).fill(String(winner.first_alignment + 1));
  await seeEffect(rita);
  await propose(rita);
  const ruth = await reviewer(1);
  await next(ruth, "review");
  await tickAll(ruth);
  await button(ruth, atDesk.agree).click();
  await outcome.getByText(say.isCertified.corrected).waitFor();
  await hold(pedro, "desk-certify-again");
  const changes = await pedro.getByRole("link", { name: say.whatChanged }).getAttribute("href");
  const reader = await open(browser, new URL(changes, kept.board).href);
  await reader.getByText(/after their certification on .+ \(\d+:\d\d/).waitFor();
  await reader.getByText(en.afterCertifying).waitFor();
  await hold(reader, "corrections-after-certification");
  await ruth.getByText(atDesk.decisionRecorded).waitFor();
  await openSheet(ruth, unit);
  await correctButton(ruth).click();
  await ruth.getByLabel(`${winner.name}, ${atDesk.first}`).fill(String(winner.first_alignment));
  await seeEffect(ruth);
  await ruth.getByText(atDesk.restoresCertified).waitFor();
  await hold(ruth, "desk-restore-certified");
});

isolatedTest("the release of a precinct lapses if its chair reports between the signatures", async () => {
  const [paula, pedro] = await twoPublishers();
  await beginForPrecinct(paula, "publish");
  await signFirst(paula, "checked");
  for (const page of [paula, pedro]) await openProposal(page);
  await pedro.getByText(say.changesNothing).waitFor();
  const phone = await filledPhone();
  assert.ok(await button(pedro, say.signToo).isEnabled());
  await button(phone, en.report.send).click();
  for (const page of [paula, pedro]) await warned(page, "overtaken").waitFor();
  assert.equal(await pedro.locator("[data-signs]").count(), 0);
});

isolatedTest("the first signature of a release waits until the publisher has seen a new report", NIGHTLY, async () => {
  const [paula, pedro] = await twoPublishers();
  await beginForPrecinct(paula, "publish");
  await paula.getByLabel(say.reason).fill("checked");
  await paula.getByText(say.changesNothing).waitFor();
  const phone = await filledPhone();
  await button(phone, en.report.send).click();
  await phone.getByText(en.report.writeCode).waitFor();
  await cluster.settle();
  await button(paula, say.sign).click();
  await paula.getByText(say.unseenRecord).or(request(paula)).waitFor();
  assert.equal(await request(paula).count(), 0, "the release was signed");
  await paula.getByRole("table").waitFor();
  await hold(paula, "desk-publish-unseen");
  await signFirst(paula);
  await openProposal(pedro);
  await signSecond(pedro);
  await paula.getByText(say.ownRecorded).waitFor();
});

isolatedTest("a proposal that lifts holds by name lapses if one of them is renewed", NIGHTLY, async () => {
  const [paula, pedro] = await twoPublishers();
  const withhold = async (reason) => {
    await beginForPrecinct(pedro, "hold");
    await signFirst(pedro, reason);
    await openProposal(paula, reason);
    await signSecond(paula);
    await pedro.getByText(say.ownRecorded).waitFor();
  };
  await withhold("a first doubt");
  await begin(paula, "publish");
  await paula.getByRole("checkbox").check();
  await paula.getByText(/^The same is signed/).waitFor();
  await signFirst(paula, "all is well");
  await openProposal(pedro);
  await pedro.getByText(/^The same is signed/).waitFor();
  await nextSecond();
  await withhold("a second doubt");
  await openProposal(pedro, "all is well");
  await warned(pedro, "overtaken").waitFor();
  assert.equal(await pedro.locator("[data-signs]").count(), 0, "the newer hold can be lifted");
});
