// The nodes choose a map by the names of counties, and the page draws it. Both must have the same counties.
// `UPDATE_GEN=1` writes the nodes' list.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import test from "node:test";

const LIST = new URL("../../../crates/results/src/gen/counties.json", import.meta.url);

/** In these states the Census Bureau's codes from 510 on are cities. Six of them have the name of a county. */
const isCity = (code) => ["24", "29", "51"].includes(code.slice(0, 2)) && code.slice(2) >= "510";

const byId = (one, other) => (one.id < other.id ? -1 : 1);

test("the nodes know the counties whose outlines the page has", () => {
  const { states, counties } = createRequire(import.meta.url)("us-atlas/counties-10m.json").objects;
  const lines = states.geometries.sort(byId).map((state) => {
    const own = counties.geometries.filter(({ id }) => id.startsWith(state.id)).sort(byId);
    const named = own.map(({ id, properties: { name } }) => [id, isCity(id) ? `${name} city` : name]);
    return JSON.stringify([state.properties.name, named]);
  });
  const text = `[\n${lines.join(",\n")}\n]\n`;
  if (process.env.UPDATE_GEN) writeFileSync(LIST, text);
  assert.ok(readFileSync(LIST, "utf8") === text, "run this test with UPDATE_GEN=1");
});
