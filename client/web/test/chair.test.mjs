// The chair's page in different browsers: translated, old, without storage, and in two tabs. Uses three real nodes.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { withoutStorage } from "./blocked.mjs";
import { NARROW, WORKER, hold, launch, open, picture } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { NIGHTLY, kept, test, unit } from "./fixture.mjs";
import { load } from "./load.mjs";
import { old } from "./older.mjs";
import { Thumb, beginning, byRules, cardOf, en, fill } from "./sheet.mjs";
import { textOn, translated } from "./translator.mjs";
import { hurry, until } from "./wait.mjs";

const { states, ...say } = en.report;
const { origin } = new URL(kept.chair);
const { en: practice } = await load('export { en } from "./report/practice-words.ts";');
let browser;

before(async () => { browser = await launch(); });
after(() => browser?.close());

const sign = (page) => page.getByRole("button", { name: say.send }).click();
const title = (page, state) => page.getByRole("heading", { name: states[state][0] });
const code = async (page) => {
  await page.locator(".panel .code").waitFor();
  return page.locator(".panel .code").textContent();
};

/** Opens the chair's page with her card, at the first question. */
async function chairs({ prepare = () => undefined, ...options } = {}) {
  const page = await open(browser, "about:blank", options);
  await prepare(page.context());
  return begin(page);
}

async function begin(page) {
  await page.goto(kept.chair);
  await beginning(page).click();
  return page;
}

/** Signs a complete sheet while there is no network. */
async function signOffline(page) {
  await page.context().setOffline(true);
  await sign(page);
  await title(page, "waiting").waitFor();
}

test("a translated page says at each step what an untranslated one says", async () => {
  const [read, pages] = [[], []];
  for (const prepare of [() => undefined, translated]) {
    const page = await chairs({ prepare });
    const texts = {};
    await fill(page, { look: async (question) => { texts[question] = await textOn(page); } });
    await page.locator("section.next").waitFor();
    texts.check = await textOn(page);
    read.push(texts);
    pages.push(page);
  }
  // Both are read before either signs, because the last step compares with the recorded figures.
  for (const page of pages) {
    await sign(page);
    // A code that people copy to paper must not be translated.
    assert.match(await code(page), /^[0-9A-Z-]+$/);
    assert.deepEqual((await textOn(page)).match(/Sign and send|Sending …|not sent/gi), null);
    await page.context().close();
  }
  assert.deepEqual(read[1], read[0]);
});

/** The most taps from the card to the receipt. */
const MOST_TAPS = 12;

test("a chair needs few taps from her card to the receipt", async () => {
  const page = await open(browser, kept.chair, { hasTouch: true });
  const thumb = new Thumb(page);
  await thumb.tap(say.typeAgain, "link");
  await thumb.type(["100"]);
  await thumb.tap(say.next);
  await thumb.type(["40", "30", "20", "10"]);
  await thumb.tap(say.next);
  await thumb.type(["45", "32", "23"]);
  await thumb.tap(say.next);
  await page.getByRole("heading", { name: say.delegatesTitle }).waitFor();
  await thumb.type([await byRules(page, 0), await byRules(page, 1), await byRules(page, 2)]);
  await thumb.tap(say.next);
  await thumb.tap(say.send);
  await code(page);
  thumb.hold("iowa-2020", MOST_TAPS);
  await page.context().close();
});

/** The most letters and digits on a typed card, including check symbols and the precinct. */
const MOST_TYPED = 40;

test("a chair without a camera types a short card, and is told at once what is wrong with it", async () => {
  const { genesis } = await (await fetch(new URL("/v1/status", origin))).json();
  const card = cardOf(kept.chair, Buffer.from(genesis, "base64"));
  const page = await open(browser, new URL("/report", origin).href);
  const field = page.getByLabel(say.groups);
  const characters = card.replaceAll(" ", "").length;
  console.log(`figures {"kind":"card typed by hand","characters":${characters},"target":${MOST_TYPED}}`);
  assert.ok(characters <= MOST_TYPED);

  // The third group has a mistake, and the following ones are not typed yet.
  await field.pressSequentially(`${card.slice(0, 16)}${card[16] === "2" ? "3" : "2"}`);
  await page.getByText(say.misread("3")).waitFor();
  await hold(page, "report-card-misread");
  await field.fill(cardOf(kept.chair, Buffer.alloc(32)));
  await page.getByText(say.cardRight).waitFor();
  await page.keyboard.press("Enter");
  await page.getByText(say.otherElection(true)).waitFor();
  await hold(page, "report-card-elsewhere");
  await field.fill("");
  await field.pressSequentially(card.replaceAll(" ", "").toLowerCase());
  await page.getByText(say.cardRight).waitFor();
  await hold(page, "report-card-typed");
  await page.keyboard.press("Enter");
  await beginning(page).waitFor();
  const { name } = await (await fetch(`${origin}/v1/units/${unit}/sheet`)).json();
  await page.getByText(name, { exact: true }).waitFor();
  await page.context().close();
});

test("a chair whose report is not sent reads whom to call", async () => {
  const page = await chairs();
  await fill(page, { first: "36" });
  await signOffline(page);
  const [, next] = chair.correctionStates.waiting;
  await page.getByText(next.replace("☎", `${say.at} 515-555-0100`)).waitFor();
  assert.equal(await page.getByRole("link", { name: "515-555-0100" }).first().getAttribute("href"), "tel:5155550100");
  assert.match(await page.locator("main").innerText(), /Or call headquarters at 515/, "the spaces are not drawn");
  await hold(page, "report-not-sent");
  assert.equal(await page.getByText(say.offline).count(), 0, "the state says what was sent");
  await page.context().setOffline(false);
  await code(page);
  await page.context().close();
});

test("with text of 200 % on a small phone each name is seen above its field, and the sum on top", async () => {
  const page = await chairs({ size: NARROW });
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Page.setFontSizes", { fontSizes: { standard: 32 } });
  await page.getByLabel(say.peopleHere).fill("100");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: say.firstTitle }).waitFor();
  const fields = await page.locator("input.count").count();
  for (let field = 0; field < fields; field++) {
    const seen = await page.evaluate(() => {
      const { activeElement: input } = document;
      const [sum, name, box] = [document.querySelector(".sum"), input.labels[0], input].map((element) => element.getBoundingClientRect());
      return { isUnderSum: name.top >= sum.bottom - 1, isAbove: name.bottom <= box.top + 1, isWhole: box.bottom <= innerHeight && box.right <= innerWidth };
    });
    assert.deepEqual(seen, { isUnderSum: true, isAbove: true, isWhole: true }, `field ${field}`);
    if (field < fields - 1) await page.keyboard.press("Enter");
  }
  // On the whole sheet each head has a line of its own, so that no word is divided.
  await page.evaluate(() => { location.hash = "check"; });
  await page.locator("thead").evaluate((head) => head.scrollIntoView());
  const lefts = await page.locator("thead th").evaluateAll((all) => all.map((one) => one.getBoundingClientRect().left));
  assert.equal(new Set(lefts).size, 1);
  await picture(page, "report-check-enlarged", { fullPage: false });
  await page.context().close();
});

test("a number unlike the precinct's size is questioned at once, and keeps nobody from going on", async () => {
  const page = await chairs();
  const { delegates } = await (await fetch(new URL(`/v1/units/${unit}/sheet`, kept.chair))).json();
  const people = delegates * 60 + 1;
  await page.getByLabel(say.peopleHere).fill(String(people));
  await page.getByText(say.overSize(people.toLocaleString("en"), delegates)).waitFor();
  await hold(page, "report-over-size");
  await page.getByRole("button", { name: say.next }).click();
  await page.locator("input.count").first().fill(String(people + 1));
  await page.getByText(say.overPeople((people + 1).toLocaleString("en"), people.toLocaleString("en"))).waitFor();
  await page.getByRole("button", { name: say.next }).click();
  await page.getByRole("heading", { name: say.finalTitle }).waitFor();
  await page.context().close();
});

test("where the whole room elects one delegate people are asked for once", async () => {
  const page = await open(browser, "about:blank");
  const sheet = await (await fetch(new URL(`/v1/units/${unit}/sheet`, kept.chair))).json();
  await page.route("**/v1/units/*/sheet", (route) => route.fulfill({ json: { ...sheet, delegates: 1 } }));
  await begin(page);
  await page.getByLabel(say.peopleHere).fill("12");
  await page.getByRole("button", { name: say.next }).click();
  await page.getByText(say.wholeRoom).waitFor();
  await page.locator("input.count").nth(0).fill("8");
  await page.locator("input.count").nth(1).fill("4");
  await hold(page, "report-one-delegate");
  await page.getByRole("button", { name: say.next }).click();
  await page.getByText(say.oneDelegate).waitFor();
  await page.locator("input.count").nth(0).fill("1");
  await page.getByRole("button", { name: say.next }).click();
  await page.getByText(say.countedOnce).waitFor();
  assert.equal(await page.getByRole("cell", { name: "8", exact: true }).count(), 2);
  assert.equal(await page.getByText(say.paperToo).count(), 0);
  // One of the columns can still be changed, since the paper may have other numbers there.
  await page.getByRole("link", { name: say.change }).nth(2).click();
  await page.locator("input.count").nth(0).fill("7");
  await page.getByRole("button", { name: say.next }).click();
  await page.getByRole("heading", { name: say.checkTitle }).waitFor();
  assert.equal(await page.getByRole("cell", { name: "8", exact: true }).count(), 1);
  await page.context().close();
});

for (const [kind, answers, options] of [["", [["48"], ["20", "15", "9", "4"], ["20", "15", "13"], ["2", "1", "1"]], {}], ["=count", [["48"], ["20", "15", "9", "4"]], NIGHTLY]]) {
  test(`practice${kind} goes from an invented sheet to its end, and asks and keeps nothing`, options, async () => {
    const page = await open(browser, new URL("/report", origin).href, WORKER);
    const asked = [];
    const keeps = () => page.evaluate(async () => [...Object.entries(localStorage).flat(), ...(await indexedDB.databases()).map(({ name }) => name)]);
    await page.getByLabel(say.groups).waitFor();
    const kept = await keeps();
    page.on("request", (request) => { if (/\/v1\/|\/tile\//.test(request.url())) asked.push(request.url()); });
    await page.getByRole("link", { name: say.practise }).click();
    if (kind !== "") await page.getByRole("link", { name: practice.other.count }).click();
    await hold(page, `practice${kind}`);
    await page.getByRole("button", { name: practice.start }).click();
    for (const numbers of answers) {
      for (const [at, number] of numbers.entries()) await page.locator("input.count").nth(at).fill(number);
      await page.getByText(practice.banner).first().waitFor();
      await hold(page, `practice${kind}-${answers.indexOf(numbers)}`);
      await page.getByRole("button", { name: say.next }).click();
    }
    await page.getByRole("heading", { name: say.checkTitle }).waitFor();
    await page.getByRole("button", { name: say.send }).click();
    await page.getByText(practice.noReceipt).waitFor();
    await page.getByText(practice.alike).waitFor();
    assert.equal(await page.locator(".code").textContent(), "PRACTICE");
    await hold(page, `practice${kind}-end`);
    assert.deepEqual(await keeps(), kept);
    assert.deepEqual(asked, []);
    await page.context().close();
  });
}

test("before the night the page leads to the practice, and sends only after a warning", async () => {
  const sheet = await (await fetch(`${origin}/v1/units/${unit}/sheet`)).json();
  const weeks = 3 * 7 * 86_400;
  const early = { ...sheet, head: null, opens: Math.floor(Date.now() / 1000) + weeks, early_seconds: weeks };
  const page = await open(browser, "about:blank");
  await page.route("**/v1/units/*/sheet", (route) => route.fulfill({ json: early }));
  await page.goto(kept.chair);
  const warning = page.getByText(/is not practice/);
  await warning.waitFor();
  assert.equal(await page.locator("a.button").first().textContent(), say.practise);
  await hold(page, "report-early");
  await beginning(page).click();
  await fill(page, { first: "34" });
  await warning.waitFor();
  await sign(page);
  assert.equal(await page.evaluate(() => document.activeElement.type), "checkbox");
  await hold(page, "report-early-send");

  // What a node said on an earlier visit blocks nothing.
  await page.unroute("**/v1/units/*/sheet");
  await page.route("**/v1/units/*/sheet", (route) => route.abort());
  await page.reload();
  await page.getByRole("button", { name: say.send }).waitFor();
  assert.equal(await warning.count(), 0);
  await sign(page);
  await code(page);
  await page.context().close();
});

test("the page says when it is ready without a network", async () => {
  const page = await open(browser, kept.chair, WORKER);
  await page.getByText("Ready without a network").waitFor();
  await page.context().setOffline(true);
  await page.reload();
  await beginning(page).click();
  await page.context().close();
});

test("a browser of 2021 signs and sends", async () => {
  const page = await chairs({ prepare: old, ...WORKER });
  assert.equal(await page.evaluate(() => typeof structuredClone), "undefined");
  await fill(page);
  await sign(page);
  await code(page);
  await page.reload();
  await code(page);
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

/** Records each database that the page opens. */
const rememberDatabases = (context) => context.addInitScript(() => {
  const { open: real } = IDBFactory.prototype;
  window.databases = [];
  IDBFactory.prototype.open = function (...asked) {
    const opening = real.apply(this, asked);
    opening.addEventListener("success", () => window.databases.push(opening.result));
    return opening;
  };
});

test("a signed report survives that the browser closes the page's databases", async () => {
  const page = await chairs({ prepare: rememberDatabases });
  await fill(page, { first: "31" });
  await signOffline(page);
  await page.getByText(say.closing).waitFor();
  await page.evaluate(() => { for (const database of window.databases) database.close(); });
  await page.context().setOffline(false);
  const received = await code(page);
  await page.reload();
  assert.equal(await code(page), received);
  await page.context().close();
});

test("a signed report survives that the browser empties its storage", async () => {
  const page = await chairs({ clock: new Date(), ...WORKER });
  await fill(page, { first: "32" });
  await signOffline(page);
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Storage.clearDataForOrigin", { origin: new URL(kept.chair).origin, storageTypes: "indexeddb,local_storage,cache_storage" });
  // The page writes the report again.
  await hurry(page, until("the report is stored again", () => page.evaluate(() => new Promise((resolve) => {
    const opening = indexedDB.open("tally");
    // Only the page may create the database.
    opening.onupgradeneeded = () => opening.transaction.abort();
    opening.onerror = () => resolve(false);
    opening.onsuccess = () => {
      const { result: database } = opening;
      const counting = database.transaction("reports").objectStore("reports").count();
      counting.onsuccess = () => { database.close(); resolve(counting.result > 0); };
    };
  }))));
  await page.context().setOffline(false);
  await code(page);
  await page.context().close();
});

test("with site data blocked the page sends, and says what closing it would lose", async () => {
  const context = await withoutStorage();
  const page = await begin(context.pages()[0]);
  page.faults = [];
  await page.getByText(say.noStorage).waitFor();
  await fill(page, { first: "33" });
  await signOffline(page);
  await page.getByText(say.losing).waitFor();
  await hold(page, "report-not-kept");
  const asked = new Promise((resolve) => { page.once("dialog", async (dialog) => { await dialog.dismiss(); resolve(dialog.type()); }); });
  await page.evaluate(() => location.reload());
  assert.equal(await asked, "beforeunload");
  await context.setOffline(false);
  await code(page);
  await context.close();
});

test("two tabs of one card have one sheet, and the second report corrects the first", async () => {
  const one = await chairs();
  await fill(one, { first: "34" });
  const other = await begin(await one.context().newPage());
  await other.getByLabel(say.peopleHere).fill("39");
  // The older tab shows the new figure immediately. Typing there does not overwrite it.
  await one.getByText("39", { exact: true }).waitFor();
  await one.evaluate(() => { location.hash = "column-first"; });
  await one.locator("input.count").first().fill("35");
  await other.evaluate(() => { location.hash = "check"; });
  await other.getByRole("cell", { name: "! 35", exact: true }).first().waitFor();
  assert.equal(await other.getByText("39", { exact: true }).count(), 1);

  await one.evaluate(() => { location.hash = "check"; });
  await sign(one);
  const first = await code(one);
  await other.evaluate(() => { location.hash = "people"; });
  await other.getByLabel(say.peopleHere).fill("40");
  await other.evaluate(() => { location.hash = "check"; });
  await sign(other);
  // The page warns her that there is already a report before she signs, unless the other tab's report has arrived here.
  await other.getByText(say.overtaken).or(other.locator(".panel")).first().waitFor();
  if (await other.getByText(say.overtaken).isVisible()) await sign(other);
  await other.waitForFunction((known) => ![known, undefined].includes(document.querySelector(".panel .code")?.textContent), first);
  assert.equal(await title(other, "rival").count(), 0);
  await one.context().close();
});

test("a wrong sum has one cause at its cell, and a tap selects the figure", async () => {
  const page = await chairs({ hasTouch: true });
  await fill(page, { first: "30" });
  await page.evaluate(() => { location.hash = "column-final"; });
  await page.locator("input.count").first().fill("31");
  await page.evaluate(() => { location.hash = "check"; });
  await page.getByText("The final alignment has more people than signed in.").waitFor();
  assert.equal(await page.locator("p.again").count(), 1);
  assert.deepEqual(await page.locator("mark").allTextContents(), ["! 33"]);
  assert.equal(await page.getByText(/left between/).count(), 0);
  const links = await page.getByRole("link", { name: say.change }).evaluateAll((all) => all.map((one) => one.ariaLabel));
  assert.equal(new Set(links).size, 4);

  await page.getByRole("link", { name: `${say.change}: ${say.finalTitle}` }).click();
  await page.locator("input.count").nth(1).focus();
  await page.locator("input.count").first().tap();
  await page.keyboard.type("300");
  assert.equal(await page.locator("input.marked").inputValue(), "300");
  assert.equal(await page.locator("p.again").count(), 1);
  await picture(page, "report-cause-step");
  await page.getByRole("button", { name: say.next }).click();
  await page.locator("h1 + .changes").getByText(/you send 300 instead of/).waitFor();
  assert.deepEqual(await page.locator("mark").allTextContents(), ["! 300"]);
  assert.equal(await page.locator("p.again").count(), 1);
  await picture(page, "report-cause-check");
  await page.context().close();
});

test("a node's trouble is not called wrong, and the page tries again", async () => {
  const page = await open(browser, "about:blank", { clock: new Date(), timezoneId: "Asia/Tokyo" });
  await page.route("**/sheet", (route) => route.fulfill({ status: 503, body: "no leader" }));
  await page.goto(kept.chair);
  await page.getByText(en.noAnswer).waitFor();
  assert.equal(await page.locator(".wrong").count(), 0);
  await page.unroute("**/sheet");
  await hurry(page, page.getByRole("heading", { name: /\sC[SD]T$/ }).waitFor());
});

test("a card of another election is refused when it is opened", async () => {
  const { hash } = new URL(kept.chair);
  const elsewhere = [hash.replace(/(KEY\+)[^/]+/, "$1rehearsal-2027"), hash.replace(/election=.*$/, "election=AAAA-AAAA-AAAA-AAAA-AAAA-AAAA-AAAA-AAAA-AA")];
  for (const card of elsewhere) {
    const page = await open(browser, new URL(`/report${card}`, kept.chair).href);
    await page.getByText(say.otherElection(true)).waitFor();
    await page.getByRole("button", { name: /another card/ }).click();
    await page.getByLabel(say.groups).waitFor();
    await page.context().close();
  }
});

test("a wish to be called is sent when the network is back, and a photograph comes from the camera or the gallery", async () => {
  const page = await chairs({ clock: new Date() });
  await fill(page);
  await sign(page);
  await code(page);
  await page.getByLabel(say.camera, { exact: true }).waitFor();
  const captures = await page.locator("input[type=file]").evaluateAll((all) => all.map((one) => one.hasAttribute("capture")));
  assert.deepEqual(captures, [true, false]);
  await page.getByText(say.help, { exact: true }).click();
  await page.getByLabel(say.phone).fill("515 555 0100");
  await page.getByLabel(say.callerName).fill("Ann");
  await page.context().setOffline(true);
  await page.getByRole("button", { name: say.callMe }).click();
  await page.getByText(say.callNotAsked).waitFor();
  await hold(page, "report-call-not-asked");
  await page.context().setOffline(false);
  await hurry(page, page.getByRole("button", { name: say.noCall }).click());
  await page.context().close();
});

test("the whole sheet shows the game of chance that the chair signs", async () => {
  const page = await open(browser, "about:blank");
  await page.route("**/sheet", async (route) => route.fulfill({ json: { ...(await (await route.fetch()).json()), delegates: 3 } }));
  await page.goto(kept.chair);
  await beginning(page).waitFor();
  let sentence;
  const toss = async () => {
    const choice = page.locator("fieldset select").first();
    await choice.selectOption({ index: 2 });
    sentence = `${await choice.getAttribute("aria-label")} ${await choice.locator(":checked").textContent()} (${en.report.coin})`;
  };
  await fill(page, { first: "20", second: "20", look: (step) => step === "delegates" && toss() });
  assert.equal(await page.getByText(sentence).count(), 1);
  await hold(page, "report-check-tie");
  // Other figures have no tie, so the toss is neither shown nor signed.
  await fill(page, { first: "30", second: "10" });
  assert.equal(await page.getByText(sentence).count(), 0);
  const sent = page.waitForRequest("**/v1/submissions");
  await sign(page);
  assert.doesNotMatch((await sent).postData(), /^tie /m);
});
