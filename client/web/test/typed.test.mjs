// What people type: numbers in all common formats, and the groups of a card.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

const { mostIn, readCount, readTyped, readScanned, unitOf, isCardKey, codeOf, fingerprintOf, sha256, wordsOf, bestFirst, byName, readGiven, slipIn } = await load(`
  export * from "./desk/unit-search.ts"; export * from "./check/given.ts";
  export * from "./shared/report/count.ts"; export * from "./shared/report/card.ts";
  export { codeOf, fingerprintOf } from "../../verifier/src/code.ts"; export { sha256 } from "../../verifier/src/bytes.ts";`);

test("a count takes larger figures than a caucus", () => {
  const read = (award) => readCount("25,000", mostIn({ award }));
  assert.deepEqual([read(null), read({})], [{ count: 25_000 }, { wrong: "large" }]);
});

test("a number of people is read as people write it, and nothing else is", () => {
  const cases = {
    "": 0, " 241 ": 241, "1,050": 1050, "1.050": 1050, "1 050": 1050, "1\u2019050": 1050, "\uff12\uff14": 24, "\u0664\u0661": 41, "\u096a\u0967": 41,
    "12a": "letters", "zwölf": "letters", "-3": "negative", "\u22123": "negative", "2.5": "part", "1,5": "part", "99999": "large", "1,05": "part",
  };
  for (const [typed, expected] of Object.entries(cases)) {
    const { count, wrong } = readCount(typed);
    assert.equal(count ?? wrong, expected, JSON.stringify(typed));
  }
});

test("a precinct is found as people say it, and the one that is meant stands first", () => {
  const rows = ["Polk 14", "Pella 40", "Polk 4", "Polk County Hall"].map((name) => ({ name, county: "Polk" }));
  for (const said of ["polk 4", "Polk county 4", "P4", "precinct p 4"]) {
    assert.equal(bestFirst(rows, wordsOf(said))[0].name, "Polk 4", said);
    assert.equal(bestFirst(rows, wordsOf(said)).length, rows.length, said);
  }
  // The nodes also search the ids.
  assert.deepEqual(byName(rows, wordsOf("Polk 1")), [rows[0]]);
  assert.deepEqual(byName(rows, wordsOf("c01")), rows);
  assert.deepEqual(wordsOf("Polk county"), ["polk"]);
  assert.deepEqual(wordsOf("County"), ["county"]);
});

// A test of module `files::keyfile` uses the same cards.
const SEED = Uint8Array.from({ length: 32 }, (_, at) => at);
const OLDER = "000GC 40R4Y 0M301 E209M 185G2 R38EE 1W810 24GKG 2GAH0 C5RR1 34D1A P70XT 3RFGY";
const CARD = "KT00N 0G40X R40MH 30E28 09188 5GR3X 8E1W1";
const GENESIS = new Uint8Array(32).fill(0x9e);

test("a card is read as it is typed, and says whose election it is", () => {
  const secret = [...SEED.slice(0, 16), ...new TextEncoder().encode("tally card key/1")];
  const cards = { [CARD]: { seed: Uint8Array.from(secret), election: fingerprintOf(GENESIS).slice(0, 2) }, [OLDER]: { seed: SEED, election: null } };
  for (const [card, expected] of Object.entries(cards)) {
    assert.deepEqual(readTyped(card), expected);
    assert.deepEqual(readTyped(card.replaceAll(" ", "").toLowerCase().replaceAll("0", "o").replaceAll("1", "l")), expected);
  }
  assert.ok(CARD.replaceAll(" ", "").length <= 40);
});

test("of an unfinished card it is said at once which group is wrong", () => {
  for (const [card, groups] of [[CARD, 7], [OLDER, 13]]) {
    const typed = card.replaceAll(" ", "");
    for (let at = 0; at < typed.length; at++) {
      const wrong = typed.slice(0, at) + (typed[at] === "2" ? "3" : "2") + typed.slice(at + 1);
      assert.deepEqual(readTyped(wrong), { misread: [Math.floor(at / 5) + 1] }, wrong);
    }
    assert.deepEqual(readTyped(typed.slice(0, 15)), { length: 15, groups });
    // One letter is missing in the second group.
    assert.deepEqual(readTyped(typed.slice(0, 7) + typed.slice(8)), { misread: [2] });
  }
  assert.deepEqual(readTyped(`${CARD.slice(0, 5)} 1U`), { symbol: "U", group: 2 });
});

test("a card's key is recognised before anybody sends it, and no telephone code is taken for one", () => {
  for (const card of [CARD, OLDER]) {
    const typed = card.replaceAll(" ", "");
    for (const text of [card, card.toLowerCase(), typed.slice(0, 10), typed.slice(0, 17), `${typed.slice(0, 8)}Z${typed.slice(9)}`]) assert.ok(isCardKey(text), text);
  }
  assert.ok(isCardKey("https://report.example/report#PRIVATE+KEY+caucus/P-1/a+0123abcd+AQAB"));
  const random = (seed) => sha256(new TextEncoder().encode(String(seed)));
  for (let seed = 0; seed < 20_000; seed++) {
    const code = codeOf(random(seed));
    assert.equal(isCardKey(code), false, code);
  }
  for (const text of ["", "P-0001", "Polk 2", "515-555-0100", "no code"]) assert.equal(isCardKey(text), false, text);
});

test("the code of a card opens with whatever a reader made of it", () => {
  const secret = "PRIVATE+KEY+caucus-2028-ia/P-0001/a+0123abcd+AQABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f";
  for (const text of [secret, encodeURIComponent(secret), `${secret}&election=G2HP-YXPC`]) {
    const card = readScanned(text);
    assert.deepEqual([card?.seed, card && unitOf(card)], [SEED, "P-0001"], text);
  }
  assert.equal(readScanned("https://example.org"), null);
  assert.equal(unitOf({ name: "caucus-2028-ia/P-0001/s" }), "P-0001");
  assert.equal(unitOf({ name: "caucus-2028-ia/registrar/ana" }), null);
});

test("letters, words and both are the same code", () => {
  const read = (text) => readGiven(new TextEncoder().encode(text));
  const handle = "G2HPYXPCV819BHS9FA";
  for (const text of [
    "golf two hotel papa yankee x-ray papa charlie victor eight one nine bravo hotel sierra nine foxtrot alfa",
    "Golf, dos, hotel, papa. Yankee, xray, papa, Charlie. Victor, ocho, uno, nueve. Bravo, hotel, sierra, nueve. Foxtrot, alfa.",
    "golf 2 hotel papa yankee x ray papa charlie victor 8 1 niner bravo hotel sierra 9 foxtrot alpha",
  ]) assert.deepEqual(read(text), { kind: "handle", handle }, text);
  assert.equal(read("G2HP-YXPC-V819-BHS9-FB").kind, "misread");
  assert.equal(read("").kind, "empty");
  assert.equal(read("PRACTICE").kind, "practice");
  assert.deepEqual(slipIn("G2HPXYPCV819BHS9FA", "G2HP-YXPC-V819-BHS9-FA"), { kind: "swapped", group: 2, right: "YXPC" });
  assert.deepEqual(slipIn("G2HPYXPCV19BHS9FA", "G2HP-YXPC-V819-BHS9-FA"), { kind: "missing", group: 3, right: "V819" });
});
