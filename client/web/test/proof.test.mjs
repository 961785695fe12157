// A desk and the nodes must compute the same proofs. The test vectors are those of crate `headquarters`.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { load } from "./load.mjs";

const { cardOf, sessionText, signed } = await load('export * from "./desk/proof.ts"; export { signed } from "./shared/report/note.ts";');
const vectors = JSON.parse(readFileSync(new URL("../../../crates/headquarters/tests/headquarters/vectors.json", import.meta.url), "utf8"));

for (const { code, session, text, note } of vectors) {
  test(`the card ${code.printed} has its key, and signs the text that begins a session`, async () => {
    for (const typed of [code.printed, code.printed.toLowerCase().replaceAll("-", " "), code.printed.replaceAll("0", "O").replaceAll("1", "l"), `1. ${code.printed}`, `12 ${code.printed}`, `1.${code.printed}`]) {
      const card = await cardOf(typed);
      assert.equal(card.key.vkey, code.key, typed);
      assert.equal(card.hash, code.hash);
      assert.equal(card.pin("5831"), code.pin);
      assert.equal((await card.signing(`${session.election}/person/7`)).vkey, code.signing);
    }
    const { election, genesis, ...asked } = session;
    assert.equal(sessionText({ election, genesis }, asked), text);
    assert.equal(await signed(text, (await cardOf(code.printed)).key), note);
  });
}

test("a misread code is no card", async () => {
  const [{ code }] = vectors;
  for (const typed of [`${code.printed.slice(0, -1)}${code.printed.endsWith("Z") ? "Y" : "Z"}`, code.printed.slice(1), "12", ""]) {
    assert.equal(await cardOf(typed), null, typed);
  }
});
