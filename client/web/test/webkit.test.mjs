// The way from a chair's card to her receipt in WebKit, the engine of Safari.
import assert from "node:assert/strict";
import { kept, test } from "./fixture.mjs";
import { loseEachRequest } from "./lost-requests.mjs";
import { en } from "./sheet.mjs";
import { needs } from "./tools.mjs";
import { until } from "./wait.mjs";
import { openWebKit } from "./webkit.mjs";

const ONLY_PAGES = process.env.TALLY_WEBKIT ? needs("WebKit") : { skip: "runs with ./ops/test --only pages" };

async function report(page, card, people) {
  await page.call("/url", { url: card });
  const script = "return getComputedStyle(document.body).marginLeft === '0px'";
  await until("the page has its style", () => page.call("/execute/sync", { script, args: [] }));
  await page.click("a.begin");
  await page.call("/execute/sync", { script: "location.assign('#people')", args: [] });
  await answer(page, en.report.peopleHere, [`${people + 2}`]);
  await answer(page, en.report.firstTitle, [`${people}`, "2"]);
  await answer(page, en.report.finalTitle, [`${people}`, "2"]);
  await page.find(withText("h1", en.report.delegatesTitle));
  const byRules = (await page.text(".groups .says")).replace(/\D/g, "");
  await answer(page, en.report.delegatesTitle, [byRules]);
  // The differences from the recorded report move the button.
  await page.find("section.changes");
  await page.click(withText("button", en.report.send));
  await page.find(withText("h1", "Received"));
}

test("a first visit ends with a receipt, whichever request is lost", ONLY_PAGES, async (t) => {
  const page = await openWebKit(t);
  await loseEachRequest(t, (card, people) => report(page, card, people));
});

test("WebKit sends a report, gets its receipt, and checks it", ONLY_PAGES, async (t) => {
  const page = await openWebKit(t);
  await report(page, kept.chair, 137);

  // The menu also has a link to `/check`, without a receipt.
  await page.click("a[href*='/check#']");
  await page.find(".panel.answer.done");
  assert.match(await page.text("table.numbers"), /\b137\b/);
});

/** Selects the elements of this kind that contain the text. */
const withText = (tag, text) => `//${tag}[contains(., "${text}")]`;

/** Waits for a question, types figures into its first fields, and goes on. */
async function answer(page, title, figures) {
  await page.find(withText("main", title));
  const fields = await page.findAll("input.count");
  for (const [place, text] of figures.entries()) await page.call(`${fields[place]}/value`, { text });
  await page.click(withText("button", en.report.next));
}
