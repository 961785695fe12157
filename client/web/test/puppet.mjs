// Fills in a chair's sheet through Puppeteer, which also drives Debian's Firefox.
import { en } from "./sheet.mjs";

/** The first element of this kind that contains the text. */
export const withText = (page, tag, text) => page.locator(`xpath/.//${tag}[contains(., "${text}")]`);

/** Waits for a question, types figures into its first fields, and goes on. */
async function answer(page, title, figures) {
  await withText(page, "main", title).wait();
  const fields = await page.$$("input.count");
  for (const [place, figure] of figures.entries()) await fields[place].type(figure);
  await withText(page, "button", en.report.next).click();
}

/** Goes from the first screen to the verified receipt. */
export async function report(page, people = 30) {
  await page.locator("a.begin").click();
  await page.evaluate(() => location.assign("#people"));
  await answer(page, en.report.peopleHere, [`${people + 2}`]);
  await answer(page, en.report.firstTitle, [`${people}`, "2"]);
  await answer(page, en.report.finalTitle, [`${people}`, "2"]);
  await withText(page, "h1", en.report.delegatesTitle).wait();
  const byRules = await page.$eval(".groups .says", ({ textContent }) => textContent.replace(/\D/g, ""));
  await answer(page, en.report.delegatesTitle, [byRules]);
  // Differences from a recorded report may still move the button.
  await withText(page, "button", en.report.send)
    .map((button) => button.click())
    .wait();
  await withText(page, "h1", "Received").wait();
}
