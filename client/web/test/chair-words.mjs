// The English texts about headquarters on the chair's page.
import { load } from "./load.mjs";

// The module chooses its language when it is loaded.
Object.assign(globalThis, { location: { search: "?lang=en" }, document: { documentElement: {} } });
export const { chair } = await load('export { en as chair } from "./report/headquarters-words.ts";');
