// Actions of people at headquarters' desks.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { DESK, open } from "./browser.mjs";
import { load } from "./load.mjs";

const kept = JSON.parse(process.env.TALLY_KEPT);
export const { en: say, es } = await load('export { en } from "./desk/en.ts"; export { es } from "./desk/es.ts";');

/** Enters the PIN. The first use of a card requires it twice. */
export async function enter(page, { words = say, pin = "4711" } = {}) {
  await page.getByLabel(words.pin).fill(pin);
  const [sign, again] = [page.getByRole("button", { name: words.signIn, exact: true }), page.getByLabel(words.pinRepeated)];
  await sign.click();
  await again.or(page.getByRole("button", { name: words.signOut })).first().waitFor();
  if (await again.isVisible()) {
    await again.fill(pin);
    await sign.click();
  }
  await page.getByRole("button", { name: words.signOut }).waitFor();
}

/** Signs a person in with a card. The first use chooses the PIN. */
export async function signIn(browser, card, station, { words = say, language = "en-US", clock = null, ...others } = {}) {
  const page = await open(browser, card, { size: DESK, language, clock, ...others });
  page.sent = [];
  page.on("request", (request) => page.sent.push(`${request.url()} ${request.headers().authorization} ${request.postData()}`));
  await page.getByLabel(words.station).fill(station);
  await enter(page, { words });
  assert.ok(!page.url().includes("card="), "the card is still in the address");
  return page;
}

/** Two registrars admit everybody who has signed in, in one act. */
export const admit = () => execFileSync("sh", ["-c", `${kept.commands[0]} && ${kept.headquarters.admit}`], { encoding: "utf8" });

/** The precinct of a person's current item, once the page shows it. */
export async function unitOf(page) {
  return page.locator(".station h1[data-unit]").getAttribute("data-unit");
}

export const button = (page, name) => page.getByRole("button", { name, exact: true });

/** Chooses a way to leave the current item from its menu, and confirms it if it discards work. */
export async function leave(page, name, words = say) {
  await page.getByText(words.cannotFinish).click();
  await button(page.locator(".menu"), name).click();
  if ([words.settled, words.press, words.junk, words.junkPhoto].includes(name)) await button(page, words.yesDoIt).click();
}

/** Signs with the keyboard, from the text that has the focus. */
export async function sign(person) {
  await person.page.locator(".say:focus").waitFor();
  await person.press("Tab");
  await person.press("Space");
}

/** Enters the PIN that the page requires before a decision. */
export async function confirm(page, question) {
  const dialog = page.getByRole("dialog", { name: question });
  await dialog.getByLabel(say.pinAgain).fill("4711");
  await dialog.getByRole("button", { name: say.goOn }).click();
  await dialog.waitFor({ state: "detached" });
}

/** A unit's current figures, by the names of their fields. */
export async function figuresOf(unit) {
  const { result } = await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
  const cells = result.groups.flatMap((row) => [
    [`${row.name}, ${say.first}`, row.first_alignment], [`${row.name}, ${say.final}`, row.final_alignment], [`${row.name}, ${say.delegates}`, row.delegates],
  ]);
  return new Map([[say.people, result.attendees], ...cells]);
}

/** Waits for the grid of figures. It takes the focus one frame after it appears. */
export const gridIsReady = (page) => page.locator(".grid input:focus").waitFor();

/** Types a sheet with only the keyboard, column by column like the grid. */
export async function type(page, figures) {
  const fields = page.locator(".grid input.count");
  await fields.first().waitFor();
  const names = await fields.evaluateAll((inputs) => inputs.map((input) => input.getAttribute("aria-label")));
  const order = [0, ...[0, 1, 2].flatMap((column) => names.slice(1).flatMap((_, at) => (at % 3 === column ? [at + 1] : [])))];
  await fields.first().focus();
  for (const at of order) {
    const figure = figures.get(names[at]) ?? 0;
    if (figure > 0) await page.keyboard.type(String(figure));
    await page.keyboard.press("Enter");
  }
}

/** A code from the sealed card of a unit, from the folder of this desk's election. */
export function voucherOf(unit, number = 0) {
  const folder = /\. '?([^']*)\/tally\.env/.exec(kept.commands[0])[1];
  return execFileSync("sh", ["-c", `sed -n ${number + 1}p "${folder}/chairs/${unit}.vouchers"`], { encoding: "utf8" }).trim();
}

/** Takes a call, and enters a code of the unit. */
export async function takeCall(page, unit, number = 0) {
  await button(page, say.takeCall).click();
  await page.getByLabel(say.voucher).fill(voucherOf(unit, number));
  await page.keyboard.press("Enter");
}

/** Takes the next item of a queue. */
export async function next(page, queue, words = say) {
  await page.locator(".bar button", { hasText: words.queues[queue] }).click();
  await page.getByRole("button", { name: words.nextOf[queue] }).click();
}

/** Types one figure in each step, in the order in which Enter moves. */
export async function read(person, figures) {
  await gridIsReady(person.page);
  for (let steps = 0; steps < figures.size; steps++) {
    const figure = figures.get(await person.page.evaluate(() => document.activeElement.getAttribute("aria-label"))) ?? 0;
    if (figure !== 0) await person.type(String(figure));
    await person.press("Enter");
  }
}

/** Closes all waiting calls, so that each test knows which call comes next. */
export async function emptyQueue(page) {
  const [none, closed] = [page.getByText(say.nothing.calls), page.locator(".station")];
  const { queues } = await (await fetch(new URL("/v1/headquarters", kept.board))).json();
  const { waiting, later } = queues.find(({ queue }) => queue === "calls");
  for (let left = waiting - later; left > 0; left--) {
    await next(page, "calls");
    await closed.waitFor();
    await leave(page, say.settled);
    await page.getByText(say.closed).waitFor();
  }
  await none.waitFor();
}
