// Headquarters: signing in, and the room.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { DESK, hold, launch, open } from "./browser.mjs";
import { admit, confirm, enter, es, leave, next, say, signIn as sitDown } from "./desks.mjs";
import { isolatedTest, kept, NIGHTLY, test } from "./fixture.mjs";

const desks = kept.headquarters;
let browser;

const signIn = (...who) => sitDown(browser, ...who);

before(async () => { browser = await launch(); });
after(() => browser?.close());

const storedIn = (page) => page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));

const twoOperators = () => Promise.all(desks.operators.map((card, at) => signIn(card, `desk ${at + 1}`)));

test("a card and a PIN are enough, and what its holder signs counts at once", async () => {
  const stranger = await open(browser, desks.operators[0].replace(/#.*/, ""), { size: DESK });
  await stranger.getByRole("heading", { name: say.signInTitle }).waitFor();
  await hold(stranger, "desk-sign-in");
  await stranger.route("**/v1/headquarters/acts", (route) => route.fulfill({ status: 503, body: "tcp connect error" }));
  for (const label of [say.card, say.pin, say.station]) await stranger.getByLabel(label).fill(label === say.card ? desks.operators[0].split("=")[1] : "4711");
  await stranger.getByRole("button", { name: say.signIn, exact: true }).click();
  await stranger.locator(".problem .wait", { hasText: say.unanswered }).waitFor();
  await stranger.context().close();
  const [ana, jo] = await twoOperators();
  await hold(ana, "desk-free");
  for (const page of [ana, jo]) assert.ok(!(await page.getByText(say.keyWaits).isVisible()), "the registrars must still confirm a key");
  assert.match(admit(), /there are no new keys/);
});

test("the code of a card and the PIN stay in the browser, and every act is signed", async () => {
  const ana = await signIn(desks.operators[0], "desk 1");
  await next(ana, "photos");
  await ana.locator(".grid").waitFor();
  await leave(ana, say.laterPhoto);
  await ana.getByRole("button", { name: say.nextOf.photos }).waitFor();
  const [, code] = /#card=(.*)/.exec(desks.operators[0]);
  const sent = ana.sent.join("\n").toUpperCase();
  assert.match(sent, /PROVEN_SIGN_IN/);
  assert.match(sent, /PROVEN_ACT/);
  assert.doesNotMatch(sent, /"ACT":/, "an act was sent without a signature");
  for (const secret of [code, code.replaceAll("-", ""), '"4711"']) assert.ok(!sent.includes(secret), `${secret} was sent`);
});

test("a desk has a card only in its tab, and only until its holder signs out or her session is over", async () => {
  const [, code] = /#card=(.*)/.exec(desks.operators[0]);
  const ana = await signIn(desks.operators[0], "desk 1");
  assert.ok(!(await ana.evaluate(() => JSON.stringify({ ...localStorage }))).includes(code));
  await ana.getByRole("button", { name: say.signOut }).click();
  assert.equal(await ana.getByLabel(say.card).inputValue(), "");
  assert.ok(!(await storedIn(ana)).includes(code));
  await ana.getByLabel(say.card).fill(code);
  await enter(ana);
  await ana.evaluate((one) => localStorage.setItem("tally.cards", JSON.stringify({ 1: one })), code);
  await ana.reload();
  await enter(ana);
  await ana.reload();
  await ana.getByLabel(say.card).waitFor();
  await ana.evaluate(() => { const now = Date.now; Date.now = () => now() + 5 * 60_000; });
  await ana.waitForFunction((one) => !JSON.stringify([{ ...localStorage }, { ...sessionStorage }]).includes(one), code);
  await ana.context().close();
});

test("a card of the release before signs in as well, and signs when the registrars have confirmed it", async () => {
  const page = await signIn(desks.unproven, "desk 9");
  await page.getByRole("button", { name: say.nextOf.calls }).waitFor();
  await page.getByText(say.keyWaits).waitFor();
  assert.match(admit(), /1 key can sign/);
  await page.getByText(say.keyWaits).waitFor({ state: "detached" });
  await page.getByRole("button", { name: say.signOut }).click();
  await page.getByRole("heading", { name: say.signInTitle }).waitFor();
  await page.context().close();
});

test("a person with a security key signs in by touching it", async () => {
  const address = new URL(desks.reviewers[1]);
  address.hostname = "localhost";
  const page = await open(browser, address.href, { size: DESK });
  const device = await page.context().newCDPSession(page);
  await device.send("WebAuthn.enable");
  const options = { protocol: "ctap2", transport: "usb", hasResidentKey: false, hasUserVerification: true, isUserVerified: true, automaticPresenceSimulation: true };
  await device.send("WebAuthn.addVirtualAuthenticator", { options });
  await page.getByLabel(say.station).fill("desk 7");
  await enter(page);
  await page.getByRole("button", { name: say.addKey }).click();
  await confirm(page, say.addKey);
  await page.getByText(say.keyAdded).waitFor();
  await page.getByRole("button", { name: say.signOut }).click();
  await page.getByLabel(say.card).fill("4");
  await page.getByRole("button", { name: say.touch }).click();
  await page.getByRole("button", { name: say.signOut }).waitFor();

  // The security key is lost.
  await page.getByText(say.ownKeys).click();
  await page.getByRole("button", { name: say.removeKey }).click();
  await page.getByRole("dialog").getByLabel(say.card).fill(/#card=(.*)/.exec(desks.reviewers[1])[1]);
  await confirm(page, say.removesKey);
  await page.getByText(say.ownKeys).waitFor({ state: "detached" });
  await page.getByRole("button", { name: say.signOut }).click();
  await page.getByLabel(say.card).fill("4");
  await page.getByRole("button", { name: say.touch }).click();
  await page.getByRole("alert").waitFor();
  await page.context().close();
});

isolatedTest("a supervisor sees the room, moves people, and lets a desk in", async () => {
  const [ana] = await twoOperators();
  const sam = await signIn(desks.supervisor, "desk 5");
  const guest = await open(browser, new URL("/desk", kept.board).href, { size: DESK });
  await guest.getByLabel(say.station).fill("desk 6");
  await guest.getByText(say.noCard).click();
  await guest.getByLabel(say.yourName).fill("Zoë =1+1 <b>");
  await guest.getByLabel(say.guestPin).fill("1234");
  await guest.getByRole("button", { name: say.askIn }).click();
  await guest.getByText(say.trivialPin).waitFor();
  await guest.getByLabel(say.guestPin).fill("5831");
  await guest.getByRole("button", { name: say.askIn }).click();
  const code = await guest.locator(".panel strong").textContent();
  await sam.getByText("Zoë =1+1 <b>").waitFor();
  await sam.locator("tr", { hasText: "Olga" }).getByText(say.unproven).waitFor();
  assert.equal(await sam.getByText(say.unproven).count(), 1);
  await hold(sam, "desk-room");
  assert.ok(!(await sam.content()).includes(code), "the supervisor's screen shows the code");
  assert.equal(await sam.getByRole("button", { name: /as supervisor/i }).count(), 0, "a guest can be admitted as supervisor");
  const said = sam.getByLabel(say.codeOf("Zoë =1+1 <b>"));
  await said.fill(code === "1000" ? "1001" : "1000");
  await sam.getByRole("button", { name: say.letIn.operator }).click();
  await confirm(sam, say.letsIn("Zoë =1+1 <b>"));
  await sam.getByText(say.refused.noDoor).waitFor();
  await said.fill(code);
  await sam.getByRole("button", { name: say.letIn.operator }).click();
  await hold(sam, "desk-confirm");
  await confirm(sam, say.letsIn("Zoë =1+1 <b>"));
  await guest.getByRole("button", { name: say.signOut }).waitFor();
  await sam.getByRole("button", { name: "Zoë =1+1 <b>", exact: true }).click();
  await sam.getByText(/let in by Sam/).waitFor();
  const written = await guest.locator(".new-card").textContent();
  await hold(guest, "desk-new-card");
  await guest.getByRole("button", { name: say.signOut }).click();
  await guest.getByRole("dialog").getByRole("button", { name: say.writtenDown }).click();
  await guest.getByLabel(say.card).fill(written);
  await enter(guest, { pin: "5831" });
  await guest.reload();
  await enter(guest, { pin: "5831" });
  const bar = await ana.locator(".bar button").allTextContents();
  await sam.getByRole("button", { name: say.room.sends("Olivia Operator", say.queues.photos) }).click();
  await ana.getByText(say.room.sentBy("Sam Supervisor", say.queues.photos)).waitFor();
  await ana.getByRole("button", { name: say.nextOf.photos }).waitFor();
  const names = (buttons) => buttons.map((text) => text.replace(/ .*/, ""));
  assert.deepEqual(names(await ana.locator(".bar button").allTextContents()), names(bar), "the order of her buttons has changed");
  await sam.getByLabel(say.moveMany).fill("99");
  await sam.getByText(/; 1 stays assigned to Calls/).waitFor();
  await sam.getByRole("button", { name: say.move, exact: true }).click();
  await sam.getByText(say.room.staysLast(say.queues.calls)).waitFor();
  await sam.getByRole("button", { name: say.dismiss }).click();
  await guest.getByRole("button", { name: say.signOut }).waitFor();
  await confirm(sam, say.dismisses("Zoë =1+1 <b>"));
  await guest.getByRole("heading", { name: say.signInTitle }).waitFor();
  assert.ok(!(await storedIn(guest)).includes(written), "an ended session has left its card");
  await sam.getByText(say.dismissed).click();
  await sam.getByText(/Zoë.*by Sam/).waitFor();
  await hold(sam, "desk-dismissed");
  for (const page of [sam, guest]) await page.context().close();
});

isolatedTest("what one person hands over, a supervisor opens and gives to another", async () => {
  const [ana, jo] = await twoOperators();
  const sam = await signIn(desks.supervisor, "desk 5");
  await next(ana, "photos");
  await ana.getByRole("img").waitFor();
  const busy = sam.locator("tr", { hasText: "Olivia" });
  await busy.getByText(new RegExp(`${say.room.busy.photo}: .*, \\d+ min`)).waitFor();
  await leave(ana, say.supervisor);
  const item = sam.locator(".for-you li", { hasText: say.room.handedOver("Olivia Operator", "") });
  await item.getByRole("button", { name: say.room.open }).click();
  await sam.getByRole("img").waitFor();
  await leave(sam, say.laterPhoto);
  await sam.locator(".bar button", { hasText: say.room.title }).click();
  const photo = sam.locator("tr", { hasText: say.room.kinds.photo("") }).first();
  const name = (await photo.getByRole("rowheader").textContent()).trim();
  await photo.getByRole("button", { name: say.room.assign }).click();
  await hold(sam, "desk-room-assign");
  await sam.getByRole("group", { name: say.room.whoTakes(name) }).getByRole("button", { name: /Oscar/ }).click();
  await jo.getByText(/A supervisor gives you this next: photograph/).waitFor();
  await hold(jo, "desk-given");
  await jo.getByRole("button", { name: say.room.takeIt }).click();
  await jo.getByRole("img").waitFor();
  await leave(jo, say.laterPhoto);
  for (const page of [sam, ana, jo]) await page.context().close();
});

test("the room sorts its people, and says when the last report is expected", async () => {
  const sam = await signIn(desks.supervisor, "desk 5");
  let forecast = { reported: 1204, expected: 1765, last_in_seconds: 7767, free_people: 6, last_with_them_seconds: 6617 };
  let machines = { nodes: 3, answer: 3, record: true };
  await sam.route("**/v1/headquarters/room", async (route) => {
    const answer = await route.fetch();
    await route.fulfill({ response: answer, json: { ...await answer.json(), forecast, machines } });
  });
  await sam.getByText("1,204 of 1,765 precincts have reported").waitFor();
  await sam.getByText(/The last one is expected at \d+:\d\d [AP]M at this pace; with 6 more people on calls, \d+:\d\d [AP]M\./).waitFor();
  await sam.getByText("✓ 3 of 3 machines record reports.").waitFor();
  machines = { nodes: 3, answer: 2, record: true };
  forecast = { ...forecast, last_in_seconds: null, quiet_seconds: 550 };
  await sam.getByRole("alert").getByText("1 of 3 machines is not responding.").waitFor();
  await sam.getByText("No further precinct has reported for 9 minutes.").waitFor();
  await hold(sam, "desk-forecast");
  forecast = { ...forecast, quiet_seconds: undefined, last_with_them_seconds: null };
  machines = { nodes: 3, answer: 1, record: false };
  await sam.getByText(say.room.paceUnknown).waitFor();
  await sam.getByRole("heading", { name: say.room.next.notRecording }).waitFor();
  forecast = { ...forecast, reported: 1765 };
  await sam.getByText(say.room.allReported).waitFor();

  const people = sam.getByRole("region", { name: say.room.people });
  const names = async () => (await people.getByRole("rowheader").getByRole("button").allTextContents());
  await people.getByRole("button", { name: say.person }).click();
  const rising = await names();
  assert.ok(rising.length > 1, "there is nothing to sort");
  assert.deepEqual(rising, [...rising].sort((one, other) => one.localeCompare(other)));
  await people.getByRole("button", { name: say.person }).click();
  assert.deepEqual(await names(), rising.reverse());
  assert.equal(await people.locator("th[aria-sort=descending]").count(), 1);
  await sam.context().close();
});

test("everybody at headquarters finds a sheet, its history and what was said of it", async () => {
  const rita = await signIn(desks.reviewers[0], "desk 3");
  await rita.locator(".bar button", { hasText: say.sheets.title }).click();
  const all = rita.getByRole("region", { name: say.sheets.title });
  await all.getByRole("rowheader").first().waitFor();
  const number = await all.getByRole("rowheader").count();
  await rita.getByText(say.sheets.moreFilters).click();
  await rita.getByLabel(say.sheets.channel).selectOption("phone");
  await rita.waitForFunction((before) => document.querySelectorAll("table.sorted tbody tr").length < before, number);
  assert.match(rita.url(), /\?sheets&channel=phone/);
  await rita.getByRole("button", { name: say.sheets.all }).click();
  await hold(rita, "desk-sheets");
  await all.getByRole("rowheader").getByRole("button").first().click();
  await rita.getByLabel(say.sheets.comment).fill("The school is closed; they meet next door.");
  await rita.getByRole("button", { name: say.sheets.write }).click();
  await rita.locator(".sheet p", { hasText: "they meet next door" }).waitFor();
  await rita.locator(".sheet summary").first().click();
  await rita.locator(".sheet pre", { hasText: "precinct-tally/" }).first().waitFor();
  await hold(rita, "desk-sheet");
  await rita.reload();
  await enter(rita);
  await rita.locator(".sheet p", { hasText: "they meet next door" }).waitFor();
  await rita.context().close();
});

test("a person who leaves a desk finds it locked, with everything that was typed", async () => {
  const page = await signIn(desks.operators[0], "desk 1", { clock: new Date() });
  await next(page, "photos");
  await page.getByRole("img").waitFor();
  const field = page.locator(".grid input.count").first();
  await field.fill("41");
  await page.getByText(say.saved).waitFor();
  await Promise.all([page.waitForResponse("**/v1/headquarters/acts"), page.clock.fastForward("04:00")]);
  await page.clock.fastForward("02:00");
  await page.getByText(say.locked("Olivia Operator")).waitFor();
  assert.ok(!(await field.isVisible()), "the sheet is still visible");
  await hold(page, "desk-locked");
  await enter(page);
  assert.equal(await field.inputValue(), "41");
  await page.reload();
  await page.getByRole("heading", { name: say.signInTitle }).waitFor();
  assert.equal(await page.getByLabel(say.card).inputValue(), "1");
  await enter(page);
  await page.getByRole("img").waitFor();
  assert.equal(await field.inputValue(), "41");
  await leave(page, say.laterPhoto);
  await page.getByText(say.left).waitFor();
  await page.context().close();
});

test("a desk forgets everybody who has worked there", async () => {
  const page = await signIn(desks.operators[0], "desk 1");
  await page.getByRole("button", { name: say.signOut }).click();
  await page.getByRole("button", { name: say.forget }).click();
  await page.getByRole("button", { name: say.reallyForget }).click();
  await page.getByText(say.forgotten).waitFor();
  const kept = await page.evaluate(async () => {
    const keys = await new Promise((resolve) => {
      const opening = indexedDB.open("tally-desk");
      opening.onsuccess = () => { opening.result.transaction("signing").objectStore("signing").getAll().onsuccess = ({ target }) => resolve(target.result.length); };
    });
    return { keys, stored: JSON.stringify([{ ...localStorage }, { ...sessionStorage }]) };
  });
  assert.equal(kept.keys, 0);
  assert.doesNotMatch(kept.stored, /cards|station|number/);
  await page.context().close();
});

test("the desks hold on every screen in Spanish, too", NIGHTLY, async () => {
  const page = await signIn(desks.operators[0], "mesa 1", { words: es, language: "es-US" });
  await hold(page, "desk-free-es");
  const checkAndClose = async (name) => {
    await page.getByText(es.cannotFinish).waitFor();
    await hold(page, name);
    await leave(page, es.settled, es);
    await page.getByText(es.closed).waitFor();
  };
  await next(page, "photos", es);
  await checkAndClose("desk-photos-es");
  await page.locator(".bar button", { hasText: es.queues.calls }).click();
  await page.getByRole("button", { name: es.takeCall, exact: true }).click();
  await checkAndClose("desk-calls-es");
  await page.context().close();
});
