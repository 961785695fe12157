// The rule line `embargo` and the role `reader`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { Malformed, parseEntry, utf8 } from "../dist/index.js";
import { parseRules } from "../dist/rules.js";

const text = (name) => readFileSync(new URL(`count/bundle/${name}`, import.meta.url), "utf8");
const MANIFEST = text("manifest-1.note");
const [SPARE_LINE, SPARE_KEY] = /^key registrar (\S+registrar-3\S+)\n/m.exec(MANIFEST);

test("parseRules accepts `embargo` once, and only below `first-results`", () => {
  const parse = (lines) => parseRules(text("rules.txt").replace(/^title .*$/m, ["title Poll", ...lines].join("\n")));
  const time = "first-results 2028-01-31T21:00-06:00";
  assert.ok(parse([time, "embargo"]));
  assert.ok(parse(["embargo"]));
  for (const lines of [
    ["embargo", time],
    [time, "embargo yes"],
    [time, "embargo", "embargo"],
  ]) {
    assert.throws(() => parse(lines), Malformed, lines.join());
  }
});

test("parseEntry accepts a manifest's reader only between publishers and registrars", () => {
  const withReaderBefore = (role) =>
    parseEntry(utf8(MANIFEST.replace(SPARE_LINE, "").replace(`key ${role}`, `key reader ${SPARE_KEY}\nkey ${role}`)));
  assert.ok(withReaderBefore("registrar").leaf.manifest.keys.some(({ role }) => role === "reader"));
  for (const role of ["publisher", "reviewer"]) assert.throws(() => withReaderBefore(role), Malformed);
});

test("parseEntry accepts the enrolment of a reader", () => {
  const header = `election tally-2020\ngenesis ${"A".repeat(43)}=\nid ${"0".repeat(32)}\ntime 1`;
  const [, signatures] = MANIFEST.split("\n\n");
  const note = `precinct-tally/enrol/v1\n${header}\nrole reader\nvkey ${SPARE_KEY}\nreason backups\n\n${signatures}`;
  assert.equal(parseEntry(utf8(note)).leaf.signers.role, "registrar");
});
