// The Spanish for the names that the import writes into rule files, compared with the Rust source.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { load } from "./load.mjs";

// The module chooses its language when it is loaded.
Object.assign(globalThis, { location: { search: "?lang=es" }, document: { documentElement: {} } });
const { label } = await load('export * from "./shared/words/labels.ts";');

const crate = (path) => new URL(`../../../crates/${path}`, import.meta.url);
const read = (path) => readFileSync(crate(path), "utf8").split("#[cfg(test)]")[0];
const namesIn = (text, pattern) => [...text.matchAll(pattern)].map(([, name]) => name);

test("every name that the import writes has its Spanish", () => {
  const nights = readdirSync(crate("import/src/election/nights")).map((it) => read(`import/src/election/nights/${it}`));
  const code = read("import/src/election/night.rs");
  const sources = [
    namesIn(nights.join(""), /^(?:title|(?:room|each|column) \S+) (.+)$/gm),
    namesIn(code, /(?:room|each) [a-z-]+ ([A-Z][^\\"]+)\\n/g),
    namesIn(code, /(?:group\(UNCOMMITTED, |map_or\()"([A-Z][^"]+)"/g),
  ];
  for (const names of sources) {
    assert.ok(names.length > 1);
    for (const name of names) assert.notEqual(label(name), name);
  }
});

test("columns have the same Spanish as on the paper sheet", () => {
  const [columns] = read("print/src/pdf/sheet/words.rs").match(/const COLUMNS.*?\n\];/s);
  const pairs = [...columns.matchAll(/"([^"]+)",\s*"([^"]+)"/g)];
  assert.ok(pairs.length > 10);
  for (const [, english, spanish] of pairs) assert.equal(label(english), spanish);
});

test("answers are translated, and a party's own names stay", () => {
  const names = ["Yes", "No", "Yes on 4", "votes", "constructor", ""];
  assert.deepEqual(names.map(label), ["Sí", ...names.slice(1)]);
});
