// The nodes' warnings about an act, as a desk shows them.
import { load } from "./load.mjs";

const { en } = await load('export { en } from "./desk/act-warnings/en.ts";');

/** The English sentence of a code. */
export const warning = (code, values = {}) => en.codes[code]({ count: "", names: "", time: "", text: "", ...values });

/** The warning with this code on a publisher's page. */
export const warned = (page, code) => page.locator(`[data-code=${code}]`);
