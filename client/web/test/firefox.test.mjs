// One walk through the chair's page and the results page in Firefox. All other tests use Chromium. Playwright needs a
// Firefox of its own making, so Puppeteer drives Debian's.
import assert from "node:assert/strict";
import puppeteer from "puppeteer-core";
import { installed, PHONE, picture } from "./browser.mjs";
import { kept, test } from "./fixture.mjs";
import { en } from "./sheet.mjs";

const ONLY_PAGES = { skip: process.env.TALLY_FIREFOX ? false : "runs with ./ops/test --only pages" };

/** The first element of this kind that contains the text. */
const withText = (page, tag, text) => page.locator(`xpath/.//${tag}[contains(., "${text}")]`);

/** Waits for a question, types figures into its first fields, and goes on. */
async function answer(page, title, figures) {
  await withText(page, "main", title).wait();
  const fields = await page.$$("input.count");
  for (const [place, figure] of figures.entries()) await fields[place].type(figure);
  await withText(page, "button", en.report.next).click();
}

test("Firefox sends a report, gets its receipt, and shows the results", ONLY_PAGES, async (t) => {
  const executablePath = installed("firefox-esr", "firefox");
  const browser = await puppeteer.launch({ browser: "firefox", executablePath, defaultViewport: PHONE });
  t.after(() => browser.close());
  const page = await browser.newPage();
  const faults = [];
  page.on("pageerror", (error) => faults.push(error.message));
  await page.goto(kept.chair);
  await withText(page, "a", en.report.yes).click();
  await page.evaluate(() => location.assign("#people"));
  await answer(page, en.report.peopleHere, ["32"]);
  await answer(page, en.report.firstTitle, ["30", "2"]);
  await answer(page, en.report.finalTitle, ["30", "2"]);
  await withText(page, "h1", en.report.delegatesTitle).wait();
  const byRules = await page.$eval(".groups .says", ({ textContent }) => textContent.replace(/\D/g, ""));
  await answer(page, en.report.delegatesTitle, [byRules]);
  await withText(page, "button", en.report.send).click();
  await withText(page, "main", "Received").wait();

  await page.goto(kept.board);
  await withText(page, "h1", " leads ").wait();
  await page.locator(".map path").wait();
  await picture(page, "firefox-results");
  await page.locator(".counties a").click();
  await page.locator(".places a").click();
  await withText(page, "h2", en.record).wait();
  assert.deepEqual(faults, []);
});
