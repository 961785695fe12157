// Actions of publishers at their desks.
import assert from "node:assert/strict";
import { say as atDesk, button } from "./desks.mjs";
import { load } from "./load.mjs";

export const { publish } = await load('export { en as publish } from "./desk/publish/en.ts";');

/** Returns to the overview, if the page of a signature is open. */
export async function toOverview(page) {
  await page.locator(".publish").waitFor();
  // That page may close by itself at any moment.
  await page.evaluate(() => document.querySelector(".signing-page > button")?.click());
  await page.locator(".night-steps").waitFor();
}

/** Opens the page of a new act: for everything, for the `county` with this id, or for a `precinct` with this name. */
export async function begin(page, kind, { county, precinct, search = precinct } = {}) {
  await toOverview(page);
  const isPart = county !== undefined || precinct !== undefined;
  const label = kind === "hold" && !isPart ? publish.withholdAll : publish.begin[kind];
  const more = page.locator(".rare-acts:not([open]) summary");
  if (kind === "publish" && (await more.isVisible())) await more.click();
  await button(page, label).click();
  if (county !== undefined) {
    await page.getByLabel(publish.scopes.county, { exact: true }).check();
    await page.getByRole("combobox").selectOption(county);
  }
  if (precinct !== undefined) {
    await page.getByLabel(publish.scopes.unit, { exact: true }).check();
    await page.getByPlaceholder(atDesk.findPrecinct).fill(search);
    await page.getByRole("button").filter({ hasText: precinct }).first().click();
  }
}

/** The overview's entry for a waiting proposal with this text. */
export const request = (page, text = "") => page.locator(".signature-request", { hasText: text }).first();

/** Opens the page of a waiting proposal. */
export async function openProposal(page, text = "") {
  await toOverview(page);
  await request(page, text).getByRole("button").click();
}

/** Ticks every point. They appear together with the button. */
export async function confirmPoints(page) {
  await page.locator("[data-signs]").waitFor();
  for (const box of await page.locator(".signing-points input").all()) await box.check();
}

/** Gives the first signature on the open page. A certification has no reason. */
export async function signFirst(page, reason = null) {
  if (reason !== null) await page.getByLabel(publish.reason).fill(reason);
  await confirmPoints(page);
  await button(page, publish.sign).click();
  await request(page, publish.youSigned("")).waitFor();
}

/** Gives the second signature on the open page, and waits until the act is recorded. */
export async function signSecond(page) {
  await confirmPoints(page);
  await button(page, publish.signToo).click();
  await page.locator(".publisher-overview p.done").waitFor();
  const [counted, listed] = await page.evaluate(() => [
    Number(/· (\d+) to sign/.exec(document.body.textContent)?.[1] ?? 0),
    document.querySelectorAll(".signature-request").length,
  ]);
  assert.ok(counted <= listed, `the bar counts ${counted} signatures, the page lists ${listed}`);
}
