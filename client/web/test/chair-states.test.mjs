// Crosses each state of the chair's page with each event that can arrive meanwhile. No cluster runs.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { hold, launch, open } from "./browser.mjs";
import { chair as own } from "./chair-words.mjs";
import { en } from "./sheet.mjs";
import { StandIn } from "./stand-in.mjs";
import { hurry } from "./wait.mjs";

const { states, ...say } = en.report;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const press = (page, name) => page.getByRole("button", { name, exact: true }).click();
const sees = (page, text) => hurry(page, page.getByText(text).first().waitFor());
const ash = (page) => page.locator("input.count").first();

async function type(page, votes) {
  await page.evaluate(() => location.assign("#column-votes"));
  await ash(page).fill(votes);
  await page.locator("input.count").last().fill("20");
}

async function send(page, votes) {
  await type(page, votes);
  await press(page, say.next);
  await press(page, say.send);
}

async function choosePhotograph(page) {
  const file = { name: "sheet.png", mimeType: "image/png", buffer: await page.screenshot() };
  await page.getByLabel(say.gallery).setInputFiles(file);
  await page.locator("img.chosen").waitFor();
}

/** What her receipt says after each event. */
const RECEIPT = {
  confirmed: states.verified[0],
  "differing entry": states.review[0],
  review: states.review[0],
  void: states.none[0],
  close: own.isClosed,
  "no network": own.unchecked,
};

const showsReceipt = (page, event) => sees(page, RECEIPT[event]);

/** Each begins after a receipt. `keeps` checks what she has entered, and `says` the sentence about what counts. */
const STATES = {
  "her receipt": { begin: () => undefined, keeps: (page) => sees(page, "CODE-1"), says: showsReceipt },
  "a question of the form": {
    begin: (page) => type(page, "41"),
    keeps: async (page) => assert.equal(await ash(page).inputValue(), "41"),
    says: async (page, event) => {
      await page.evaluate(() => location.assign("#"));
      await sees(page, own.typedInstead("Ash", "30", "41").replace("Ash", ""));
      await showsReceipt(page, event);
      await page.evaluate(() => location.assign("#column-votes"));
    },
  },
  "a correction without a receipt": {
    begin: (page, node) => {
      node.losesReports = true;
      return send(page, "41");
    },
    keeps: (page) => sees(page, own.numbersWithoutReceipt).then(() => sees(page, "41")),
    says: (page, event) => {
      if (event === "void") return hurry(page, page.getByText(own.countsNow).waitFor({ state: "detached" }));
      return sees(page, event === "no network" ? own.earlierCounted : own.earlierCounts);
    },
  },
  "a chosen photograph": {
    begin: choosePhotograph,
    keeps: (page) => page.locator("img.chosen").waitFor(),
    says: async (page, event) => {
      await showsReceipt(page, event);
      await sees(page, own.photographNotSent);
      assert.equal(await page.getByText("You are done").count(), 0);
    },
  },
  "a photograph on its way": {
    begin: async (page, node) => {
      node.losesPhotographs = true;
      await choosePhotograph(page);
      await page.getByRole("button", { name: new RegExp(`${own.sendAnyway}|${own.sendPhotograph}`) }).click();
    },
    keeps: (page) => sees(page, own.photographWaits),
    says: showsReceipt,
  },
  "a question to headquarters": {
    begin: async (page) => {
      await page.getByText(say.help).click();
      await page.getByLabel(own.question).fill("Is Elm viable?");
    },
    keeps: async (page) => assert.equal(await page.getByLabel(own.question).inputValue(), "Is Elm viable?"),
    says: showsReceipt,
  },
};

test("a waiting photograph and question are sent while the secretary's card is open", (t) =>
  StandIn.during(t, async (node) => {
    const page = await open(browser, node.chair, { clock: Date.now() });
    await page.locator("a.begin").click();
    await send(page, "30");
    await STATES["a photograph on its way"].begin(page, node);
    await sees(page, own.photographWaits);
    await page.route("**/v1/headquarters/acts", (route) => route.abort());
    await STATES["a question to headquarters"].begin(page);
    await press(page, own.askQuestion);
    await sees(page, say.callNotAsked);
    await page.goto("about:blank");
    await page.goto(node.chair.replace("/a+", "/s+"));
    await sees(page, own.leftovers);
    await hold(page, "state-leftovers");

    const question = page.waitForResponse((answer) => answer.request().postData()?.includes("Is Elm viable?"));
    const photograph = page.waitForResponse("**/v1/images/**");
    node.losesPhotographs = false;
    await page.unrouteAll();
    await hurry(page, Promise.all([question, photograph]));
    await hurry(page, page.getByText(own.leftovers).waitFor({ state: "detached" }));
    await page.goto("about:blank");
    await page.goto(node.chair);
    await sees(page, say.photographDone);
  }));

test("figures that she has sent are not called unsent after a correction by telephone", (t) =>
  StandIn.during(t, async (node) => {
    const page = await open(browser, node.chair, { clock: Date.now() });
    await page.locator("a.begin").click();
    await send(page, "30");
    await sees(page, states.counts[0]);
    node.correctByTelephone();
    await page.reload();
    await sees(page, own.entered);
    await sees(page, "31");
    assert.equal(await page.getByText(own.typedNotSent).count(), 0);
    await press(page, say.corrected);
    await page.evaluate(() => location.assign("#column-votes"));
    assert.equal(await ash(page).inputValue(), "31");
  }));

test("a correction of a report without a receipt does not say that the precinct has reported", (t) =>
  StandIn.during(t, async (node) => {
    const page = await open(browser, node.chair, { clock: Date.now() });
    node.losesReports = true;
    await page.locator("a.begin").click();
    await send(page, "30");
    await press(page, say.corrected);
    await sees(page, own.replacesUnsent);
  }));

test("a chair who has only written can ask for a call, and then sees its word beside her question", (t) =>
  StandIn.during(t, async (node) => {
    node.call = { waits: true, word: "mariachi", asked: ["When?"], only_written: true };
    const page = await open(browser, node.chair, { clock: Date.now() });
    await page.getByText(say.help).click();
    await sees(page, say.callMe);
    assert.equal(await page.getByText(say.noCall).count(), 0);
    node.call.only_written = false;
    await page.reload();
    await sees(page, "mariachi");
  }));

test("every event has its sentence", () => {
  assert.deepEqual(Object.keys(RECEIPT), [...Object.keys(StandIn.EVENTS), "no network"]);
});

for (const [state, { begin, keeps, says }] of Object.entries(STATES)) {
  for (const event of Object.keys(RECEIPT)) {
    test(`${state} outlasts ${event} and a reload, and the page says what counts`, (t) =>
      StandIn.during(t, async (node) => {
        const page = await open(browser, node.chair, { clock: Date.now() });
        await page.locator("a.begin").click();
        await send(page, "30");
        await sees(page, states.counts[0]);
        await begin(page, node);
        await keeps(page);

        if (event === "no network") await page.context().setOffline(true);
        else StandIn.EVENTS[event](node);
        // She takes the phone out of her pocket.
        await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
        await says(page, event);
        await keeps(page);

        await page.context().setOffline(false);
        await page.reload();
        await keeps(page);
        if (event === "confirmed") await hold(page, `state-${state.replaceAll(" ", "-")}`);
        assert.deepEqual(page.faults, []);
      }));
  }
}
