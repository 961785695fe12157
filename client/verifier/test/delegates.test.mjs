// The recount's own division of national delegates, on the cases that the nodes' code must pass too.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { divide, holders, openSeats } from "../dist/recount/delegates.js";
import { parseRules } from "../dist/rules.js";

const FILE = new URL("../../../crates/caucus/tests/delegates.txt", import.meta.url);
const FORM = "precinct-tally/rules/v1\ntitle Vote\ncolumn votes Votes\nresult votes\n";

const pairs = (words) => words.flatMap((word, at) => (at % 2 === 0 ? [[word, BigInt(words[at + 1])]] : []));

for (const text of readFileSync(FILE, "utf8").split("\n\n").slice(1)) {
  const lines = text.split("\n").map((line) => line.split(" "));
  const after = (keyword) => lines.flatMap(([first, ...words]) => (first === keyword ? [words] : []));
  test(`divide: ${after("case")[0].join(" ")}`, () => {
    const rule = after("delegates").map((words) => words.join(" "));
    parseRules(`${FORM}${rule.map((line) => `delegates ${line}\n`).join("")}group ash Ash\n`);
    const votesIn = (district) => {
      const sums = new Map();
      for (const [area, ...words] of after("votes")) {
        if (![null, "state", area].includes(district)) continue;
        for (const [id, votes] of pairs(words)) sums.set(id, (sums.get(id) ?? 0n) + votes);
      }
      return sums;
    };
    const parts = divide(rule, votesIn);
    assert.deepEqual(new Map(holders(parts)), new Map(pairs(after("gives")[0])));
    assert.equal(openSeats(parts), BigInt(after("open")[0][0]));
  });
}
