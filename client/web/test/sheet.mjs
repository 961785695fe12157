// Fills in a chair's sheet.
import assert from "node:assert/strict";
import { load } from "./load.mjs";
import { hurry } from "./wait.mjs";

export const { en, es, check } = await load('export { en } from "./shared/words/en.ts"; export { es } from "./shared/words/es.ts"; export { en as check } from "./check/en.ts";');
// Nearly all tests run in rehearsals.
for (const { report } of [en, es]) Object.assign(report.states, report.rehearsed);

/** The link to the first question: "Yes", or in a precinct that has reported the one for typing it all again. */
export const beginning = (page) => page.locator("a.begin");

/** Fills in a sheet with one viable group and one that is not viable. `look` is called at each question. */
export async function fill(page, { first = "30", second = "2", say = en.report, look = () => undefined } = {}) {
  const next = async (title) => {
    await look(title);
    await page.getByRole("button", { name: say.next }).click();
  };
  const at = (title) => page.getByRole("heading", { name: title }).waitFor();
  // A correction begins with the whole sheet, so this returns to the first question.
  await page.evaluate(() => { location.hash = "people"; });
  await page.getByRole("textbox", { name: say.peopleHere }).fill(String(Number(first) + Number(second)));
  await next("people");
  await at(say.firstTitle);
  const fields = page.locator("input.count");
  await fields.nth(0).fill(first);
  await fields.nth(1).fill(second);
  await next("first");
  await at(say.finalTitle);
  await fields.nth(0).fill(first);
  await fields.nth(1).fill(second);
  await next("final");
  await at(say.delegatesTitle);
  await fields.nth(0).fill(await byRules(page, 0, say));
  await next("delegates");
  await at(say.checkTitle);
}

/** Fills in a sheet as `fill` does, and signs it. */
export async function send(page, { say = en.report, ...others }) {
  await fill(page, { say, ...others });
  await page.getByRole("button", { name: say.send }).click();
  await page.getByRole("heading", { name: say.yourNumbers }).waitFor();
}

/** Waits until a page with a clock shows this state of its report. */
export const shows = (page, [title]) => hurry(page, page.getByRole("heading", { name: title }).waitFor());

/** The number of delegates by the rules, from the text next to this field. */
export async function byRules(page, field, say = en.report) {
  const said = await page.locator(".groups .says").nth(field).textContent();
  return said.startsWith(say.byRulesGets("")) ? said.replace(/\D/g, "") : "1";
}

/** A chair with a phone. Counts her taps on the page, and separately the keys on the phone's keyboard. */
export class Thumb {
  taps = 0;
  keys = 0;
  /**
   * The taps if the phone's keyboard has no key for the next field. Then she taps each field that she fills, except the
   * first, which has the focus.
   */
  withoutKey = 0;

  constructor(page) { this.page = page; }

  async tap(name, role = "button") {
    this.taps += 1;
    this.withoutKey += 1;
    await this.page.getByRole(role, { name, exact: true }).tap();
  }

  /** Types into the focused field, and moves to the next one with the keyboard's own key. */
  async type(numbers) {
    // The first field must have the focus after a tap. Otherwise the phone closes its keyboard.
    assert.equal(await this.page.evaluate(() => document.activeElement === document.querySelector("input.count")), true, "the first field has no focus");
    for (const [at, number] of numbers.entries()) {
      for (const key of number) await this.page.keyboard.press(key);
      this.keys += number.length;
      if (number !== "" && at > 0) this.withoutKey += 1;
      if (at === numbers.length - 1) return;
      await this.page.keyboard.press("Enter");
      this.keys += 1;
    }
  }

  /** Prints the figures. Fails if they are above the target. */
  hold(kind, target) {
    const { taps, keys, withoutKey } = this;
    console.log(`figures {"kind":"${kind}","taps_from_card_to_receipt":${taps},"target":${target},"keys":${keys},"taps_if_each_field_is_tapped":${withoutKey}}`);
    assert.ok(taps <= target, `${taps} taps`);
  }
}

const SYMBOLS = "0123456789ABCDEFGHJKMNPQRSTVWXYZ";

/**
 * The groups on the card whose square code opens this address. The head of `card.rs` in module `files::keyfile` defines the
 * format.
 */
export function cardOf(address, genesis) {
  const [, seed] = /PRIVATE\+KEY\+[^+]+\+[0-9a-f]{8}\+([A-Za-z0-9+/]+=*)/.exec(decodeURIComponent(address));
  const bits = (bytes) => [...bytes].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  const all = `${bits(genesis).slice(0, 10)}${bits(Buffer.from(seed, "base64").subarray(1, 17))}00`;
  const data = all.match(/.{5}/g).map((five) => parseInt(five, 2));
  const double = (value) => (value & 16 ? (value << 1) ^ 0b100101 : value << 1);
  const groups = Array.from({ length: 7 }, (_, at) => {
    const group = data.slice(4 * at, 4 * at + 4);
    const check = group.reduceRight((sum, symbol) => double(sum ^ symbol), 0) ^ (at + 17);
    return [...group, check].map((symbol) => SYMBOLS[symbol]).join("");
  });
  return groups.join(" ");
}
