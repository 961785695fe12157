// One walk through the chair's page and the results page in Firefox. All other tests use Chromium. Playwright needs a
// Firefox of its own making, so Puppeteer drives Debian's.
import assert from "node:assert/strict";
import puppeteer from "puppeteer-core";
import { installed, PHONE, picture } from "./browser.mjs";
import { kept, test } from "./fixture.mjs";
import { loseEachRequest } from "./lost-requests.mjs";
import { report, withText } from "./puppet.mjs";
import { en } from "./sheet.mjs";

const ONLY_PAGES = { skip: process.env.TALLY_FIREFOX ? false : "runs with ./ops/test --only pages" };

async function openFirefox(t) {
  const executablePath = installed("firefox-esr", "firefox");
  const browser = await puppeteer.launch({ browser: "firefox", executablePath, defaultViewport: PHONE });
  t.after(() => browser.close());
  return browser.newPage();
}

// Firefox remembers for good that a script has failed.
test("a first visit in Firefox ends with a receipt, whichever request is lost", ONLY_PAGES, async (t) => {
  const page = await openFirefox(t);
  await loseEachRequest(t, async (card, people) => {
    await page.goto(card);
    await report(page, people);
  });
});

test("Firefox sends a report, gets its receipt, and shows the results", ONLY_PAGES, async (t) => {
  const page = await openFirefox(t);
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.message));
  await page.goto(kept.chair);
  await report(page);

  await page.goto(kept.board);
  await withText(page, "h1", " leads ").wait();
  await page.locator(".map path").wait();
  await picture(page, "firefox-results");
  await page.locator(".counties a").click();
  await page.locator(".places a").click();
  await withText(page, "summary", en.record).wait();
  assert.deepEqual(faults, []);
});
