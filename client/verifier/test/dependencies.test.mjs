// Checks the packages in the lock files of this folder and of the pages. Their licences must be among those that
// .deny.toml allows for the Rust crates.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

const read = (file) => readFileSync(new URL(file, import.meta.url), "utf8");
const LOCKS = ["../package-lock.json", "../../web/package-lock.json"];
const packages = LOCKS.map((lock) => Object.entries(JSON.parse(read(lock)).packages).filter(([path]) => path !== ""));
const locked = packages.flat();
const allowed = read("../../../.deny.toml").match(/^allow = \[([^\]]*)\]/m)[1].match(/[^"]+(?=",)/g);

/** Additional licences for tools that only build and test, and are not distributed. */
const OF_TOOLS = ["0BSD", "MPL-2.0", "Python-2.0"];

test("every package has a licence that may come in", () => {
  for (const [path, { license = "none", dev = false }] of locked) {
    const choices = license.replace(/^\(|\)$/g, "").split(" OR ");
    const fits = (choice) => allowed.includes(choice) || (dev && OF_TOOLS.includes(choice));
    assert.ok(choices.some(fits), `${path}: ${license}`);
  }
});

test("every package is the one of the registry, by its hash", () => {
  for (const [path, { integrity = "", resolved, link }] of locked) {
    assert.match(integrity, /^sha512-/, path);
    assert.ok(!link && !resolved, `${path} comes from ${resolved ?? "a folder"}`);
  }
});

test("no shipped package comes in two versions", () => {
  for (const [path] of locked.filter(([, { dev }]) => !dev)) {
    assert.equal(path.split("node_modules/").length, 2, `${path} is a second one`);
  }
});
