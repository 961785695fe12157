// The words and buttons of a review.
import { button, say } from "./desks.mjs";
import { load } from "./load.mjs";

export const { en: review } = await load('export { en } from "./desk/review/en.ts";');

/** The button that starts a correction. Its words depend on whether records differ. */
export const correctButton = (page) => page.getByRole("button", { name: /^(Neither: c|C)orrect the figures$/ });

/** The button that says that a record is right, by the record's type and channel. */
export const isRight = (kind) => new RegExp(`^${review.isRight(review.sources[kind])}$`, "i");

/** Goes from a typed correction to the page of its signature. */
export const seeEffect = (page) => page.getByRole("button", { name: review.seeEffect }).click();

export async function openSheet(page, unit) {
  await page.locator(".bar button", { hasText: say.sheets.title }).click();
  const [search, opens] = [
    page.getByRole("searchbox"),
    button(page, say.sheets.correct).or(button(page, say.sheets.review)),
  ];
  await search.or(opens).first().waitFor();
  if (await search.isVisible()) {
    await search.fill(unit);
    const { result } = await page.evaluate(async (path) => (await fetch(path)).json(), `/v1/units/${unit}`);
    await button(page, result.name).click();
  }
  await opens.click();
}

export async function tickAll(page) {
  await page.locator(".effect").waitFor();
  for (const box of await page.getByRole("checkbox").all()) await box.check();
}

export async function propose(page) {
  await page.getByLabel(say.reason).fill("the sheet says so");
  await tickAll(page);
  await button(page, say.propose).click();
  await page.getByText(say.waitsForReviewer).waitFor();
}
