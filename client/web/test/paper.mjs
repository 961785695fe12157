// Actions of people at the paper desk.
import { button } from "./desks.mjs";
import { kept } from "./fixture.mjs";
import { load } from "./load.mjs";

const { en, es, codeOf, plain } = await load(`
  export { en } from "./desk/paper/en.ts";
  export { es } from "./desk/paper/es.ts";
  export { codeOf, plain } from "../../verifier/src/code.ts";`);

export { en as paper, es as paperInSpanish };

/** The text in the square code of a unit's sheet. A spare sheet has no unit. */
export async function codeOfSheet(unit = "") {
  const { genesis } = await (await fetch(new URL("/v1/headquarters", kept.board))).json();
  return `TALLY1 ${plain(codeOf(Buffer.from(genesis, "base64"))).slice(0, 8)} 010114207001419621100 ${unit}`.trim();
}

export const openPaper = (page, words = en) => button(page.locator(".bar"), words.tab).press("Enter");

/** Types into the field that has the focus, as a hand scanner does. */
export async function scan(page, text, words = en) {
  await page.getByLabel(words.find).and(page.locator(":focus")).waitFor();
  await page.keyboard.type(`${text}\n`);
}

/** Presses the first button after this sentence, once the sentence has the focus. */
export async function affirm(page, sentence) {
  await page.locator(".say:focus", { hasText: sentence }).waitFor();
  await page.keyboard.press("Tab");
  await page.keyboard.press("Space");
}

/** Scans a signed sheet and types its figures, which have their names in notes: `votes 1 biden`. */
export async function typeSheet(page, unit, figures, words = en) {
  await scan(page, await codeOfSheet(unit), words);
  await affirm(page, words.areSigned);
  await page.locator(".grid input:focus").waitFor();
  for (const _ of Object.keys(figures)) {
    const figure = figures[await page.evaluate(() => document.activeElement.name)];
    await page.keyboard.type(`${figure === 0 ? "" : figure}\n`);
  }
}

/** The figures that count, from a unit's records. */
export function figuresIn({ trail, figures_leaf: leaf }) {
  const { note } = trail.find(({ leaf_index: index }) => index === leaf);
  const lines = [...note.matchAll(/^(attendees|(?:votes|delegates|cell) .*) (\d+)$/gm)];
  return Object.fromEntries(lines.map(([, name, figure]) => [name, Number(figure)]));
}
