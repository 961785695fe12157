// The grammar of amendments, with the cases of the Rust verifier.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { readEdits } from "../dist/edits.js";
import { Lines } from "../dist/lines.js";
import { Malformed } from "../dist/note.js";

const CASES = new URL("../../../crates/receipt/tests/offline/edits.txt", import.meta.url);

test("readEdits accepts one form of each edit", () => {
  for (const line of readFileSync(CASES, "utf8").trimEnd().split("\n")) {
    const [verdict, edits] = line.split(":");
    const read = () => readEdits(new Lines(`${edits.replaceAll("|", "\n")}reason misspelt\n`));
    if (verdict === "valid") assert.equal(read().length, edits.split("|").length - 1, line);
    else assert.throws(read, Malformed, line);
  }
});
