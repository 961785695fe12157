// The recount's seats and delegates with withdrawals, rulings and sheets in doubt. The records here are not signed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isProvenFinal } from "../dist/recount/bounds.js";
import { holders, openSeats } from "../dist/recount/delegates.js";
import { decidedDelegates, soundAmong, winnersOf } from "../dist/recount/outcome.js";
import { Precincts } from "../dist/recount/precincts.js";
import { rowsOf } from "../dist/recount/sums.js";
import { parseRules } from "../dist/rules.js";

const FORM = "room ballots Ballots\ncolumn votes Votes\nresult votes\nmust votes = ballots";
const [QUALIFY, LOWERED] = ["delegates qualify at-least 15/100", "delegates otherwise half-of-leader"];
const [PASSED_ON, ROUNDING] = ["delegates withdrawn passed-on", "delegates rounding largest-fraction"];
const DEMOCRATIC = [QUALIFY, LOWERED, PASSED_ON, ROUNDING];

const rulesOf = (method, groups, level = 5) =>
  ["precinct-tally/rules/v1", "title Vote", "safeguards", `level ${level}`, FORM, ...method]
    .concat(groups.map((id) => `group ${id} ${id.toUpperCase()}`))
    .map((line) => `${line}\n`)
    .join("");

/** A sheet has the `votes` of each group, and may have its `district`, its `ballots` and the `size` of its precinct. */
function count(method, sheets, { level, withdrawn = [], rulings = [] } = {}) {
  const districts = [...new Set(sheets.map(({ district = 1 }) => district))].sort();
  const roster = [
    "precinct-tally/roster/v1\n",
    ...districts.map((id) => `county c${id} - - ${id} County ${id}\n`),
    ...sheets.map(({ district = 1, size = "-" }, at) => `unit u${at} precinct c${district} ${size} Unit ${at}\n`),
  ];
  const files = { rules: rulesOf(method, Object.keys(sheets[0].votes).sort(), level), roster: roster.join("") };
  const reports = sheets.flatMap(({ votes, ballots }, at) => {
    if (votes === undefined) return [];
    const cells = Object.entries(votes).map(([group, own]) => ({ column: "votes", group, count: BigInt(own) }));
    const cast = cells.reduce((sum, cell) => sum + cell.count, 0n);
    cells.unshift({ column: "ballots", group: "-", count: BigInt(ballots ?? cast) });
    const figures = { cells, totals: new Map() };
    return { type: "submission", unit: `u${at}`, report: { seq: 1n, supersedes: "" }, figures };
  });
  const acts = [
    ...withdrawn.map((id) => ({ type: "roster", text: `\nwithdraw ${id}\n` })),
    { type: "close" },
    ...rulings.map(([part, among, given]) => {
      const shares = new Map(Object.entries(given).map(([id, own]) => [id, BigInt(own)]));
      return { type: "ruling", ruling: { contest: null, part, among, shares } };
    }),
  ];
  const all = [...reports, ...acts].map((one, index) => ({ text: "", edits: [], signedBy: [], index, ...one }));
  const election = { versions: [{ manifest: { rules: "rules", roster: { hash: "roster" } } }] };
  const precincts = new Precincts(
    { archive: { election, file: (name) => files[name] }, all, withHash() {} },
    all.length,
  );
  const { night } = precincts;
  const [part] = night.parts;
  const units = [...precincts.sheets()].map(([id, sheet]) => ({
    unit: night.roster.units.get(id),
    rows: rowsOf(night.rules, part, sheet, { above: 1n, below: 1n }),
  }));
  const parts = decidedDelegates(night, part, units, soundAmong(precincts, part, units), night.decisionsIn(part));
  const delegates = [...holders(parts), ["open", openSeats(parts)]].map((it) => it.join(" ")).join(", ");
  const checked = parts.flatMap(({ name, open, waitsFor }) => (waitsFor === "review" ? `${name}: ${open}` : []));
  return { ...winnersOf(precincts, part), delegates, checked, isProvenFinal: isProvenFinal(precincts, part) };
}

test("parseRules reads the Democratic clauses in their order, and lowers only a threshold that exists", () => {
  const parse = (...lines) => parseRules(rulesOf(["delegates at-large 4", ...lines, ROUNDING], ["a"]));
  parse(QUALIFY, "delegates all more-than 1/2", LOWERED, PASSED_ON);
  parse(PASSED_ON);
  for (const lines of [[LOWERED], [QUALIFY, PASSED_ON, LOWERED], [QUALIFY, "delegates otherwise half"]]) {
    assert.throws(() => parse(...lines), lines.join());
  }
});

/** 100 votes. Only `a` to `f` have half of the leader's 14. */
const CROWD = { a: 14, b: 14, c: 14, d: 14, e: 7, f: 7, g: 6, h: 6, i: 6, j: 6, k: 6 };

test("divide lowers the threshold to half of the leader's votes, but only if no line has 15%", () => {
  const delegates = (rule, votes) => count(["delegates at-large 10", ...rule], [{ votes }]).delegates;
  assert.equal(delegates(DEMOCRATIC, CROWD), "a 2, b 2, c 2, d 2, e 1, f 1, open 0");
  assert.equal(delegates([QUALIFY, ROUNDING], CROWD), "open 10");
  assert.equal(delegates(DEMOCRATIC, { ...CROWD, a: 15, k: 5 }), "a 10, open 0");
});

test("divide passes on a withdrawn line's delegates at large and for party leaders, and counts its votes", () => {
  const parts = ["delegates district 1 9", "delegates at-large 6", "delegates leaders 3"];
  // 4.66, 2.30 and 2.04 of nine. Without `c`, 4.02 and 1.98 of six, and `d` still lacks 15% of all votes.
  const delegates = (rule) =>
    count([...parts, ...rule], [{ votes: { a: 445, b: 220, c: 195, d: 140 } }], { withdrawn: ["c"] }).delegates;
  assert.equal(delegates(DEMOCRATIC), "a 11, b 5, c 2, open 0");
  assert.equal(delegates([QUALIFY, ROUNDING]), "a 9, b 5, c 4, open 0");
});

test("isProvenFinal knows the lowered threshold and the withdrawals", () => {
  const isFinal = (votes, size, withdrawn) =>
    count(["delegates at-large 10", ...DEMOCRATIC], [{ votes }, { size }], { withdrawn }).isProvenFinal;
  const crowd = { a: 1440, b: 1400, c: 1400, d: 1400, e: 730, f: 730, g: 580, h: 580, i: 580, j: 580, k: 580 };
  // With 21 more votes for `a`, 730 are less than half.
  assert.deepEqual([isFinal(crowd, 20), isFinal(crowd, 21)], [true, false]);
  // `b` and `c` have 2.52 and 2.48 of ten, or without `c` it is 6.65 to 3.35.
  const close = { a: 500, b: 252, c: 248 };
  assert.deepEqual([isFinal(close, 5), isFinal(close, 5, ["c"])], [false, true]);
});

test("winnersOf takes the first ruling that repeats the question about tied delegates, for each rounding", () => {
  for (const [rounding, among, given, before, after] of [
    // 2.0, 1.5 and 1.5 of five.
    ["largest-fraction", ["b", "c"], { c: 1 }, "a 2, b 1, c 1, open 1", "a 2, c 2, b 1, open 0"],
    ["up-from-top", ["b", "c"], { b: 1 }, "a 2, b 1, c 1, open 1", "a 2, b 2, c 1, open 0"],
    ["most-votes", ["b", "c"], { b: 2, c: 3 }, "open 5", "c 3, b 2, open 0"],
  ]) {
    const method = ["delegates at-large 5", `delegates rounding ${rounding}`];
    const sheets = [{ votes: { a: rounding === "most-votes" ? 20 : 40, b: 30, c: 30 } }];
    const others = [
      ["leaders", among, given],
      ["at-large", ["a", "b", "c"], given],
      ["at-large", among, { b: 4 }],
    ];
    const open = count(method, sheets, { rulings: others });
    assert.deepEqual([open.delegates, open.isLeftToParty], [before, true], rounding);
    const rulings = [...others, ["at-large", among, given], ["at-large", among, { b: 1 }]];
    const ruled = count(method, sheets, { rulings });
    assert.deepEqual([ruled.delegates, ruled.isLeftToParty], [after, false], rounding);
  }
});

test("winnersOf takes rulings on the delegates of a line for several people, and where no line qualifies", () => {
  const method = ["delegates at-large 4", QUALIFY, ROUNDING];
  const sheets = [{ votes: { a: 50, b: 0, other: 50 } }];
  assert.equal(count(method, sheets).isLeftToParty, true);
  const named = count(method, sheets, { rulings: [["at-large", ["other"], { b: 1, other: 1 }]] });
  assert.deepEqual([named.delegates, named.isLeftToParty], ["a 2, other 1, b 1, open 0", false]);
  const given = count(method, [{ votes: CROWD }], { rulings: [["at-large", [], { a: 3, k: 1 }]] });
  assert.deepEqual([given.delegates, given.isLeftToParty], ["a 3, k 1, open 0", false]);
});

test("winnersOf elects by a ruling on tied seats, unless the line has withdrawn or write-ins can beat it", () => {
  const outcome = (votes, options) => {
    const { elected, isLeftToParty } = count(["seats 2"], [{ votes: { a: 50, b: 30, c: 30, ...votes } }], options);
    return [elected.join(), isLeftToParty];
  };
  const rulings = [["seats", ["b", "c"], { c: 1 }]];
  assert.deepEqual(outcome({}), ["a", true]);
  assert.deepEqual(outcome({}, { rulings }), ["a,c", false]);
  assert.deepEqual(outcome({}, { rulings: [["seats", ["b", "c"], { b: 1, c: 1 }]] }), ["a", true]);
  assert.deepEqual(outcome({ d: 30 }, { rulings }), ["a", true]);
  assert.deepEqual(outcome({}, { rulings, withdrawn: ["c"] }), ["a", true]);
  assert.deepEqual(outcome({ "write-ins": 29 }, { rulings }), ["a,c", false]);
  assert.deepEqual(outcome({ "write-ins": 30 }, { rulings }), ["a", true]);
});

/** Minnesota's DFL caucuses of 2016 without SD 52, by district: the delegates, Clinton, Sanders, and all other lines. */
const MINNESOTA = [
  [5, 6420, 12775, 107],
  [6, 6347, 8618, 99],
  [7, 11186, 12641, 158],
  [7, 14039, 20258, 262],
  [9, 21823, 40584, 401],
  [5, 6560, 10291, 156],
  [5, 4196, 7196, 104],
  [6, 6349, 12304, 181],
];

test("decidedDelegates gives Minnesota's 46 and 31, and holds back only those that a typing error could move", () => {
  const method = MINNESOTA.map(([seats], at) => `delegates district ${at + 1} ${seats}`);
  method.push("delegates at-large 17", "delegates leaders 10", ...DEMOCRATIC);
  const sheets = MINNESOTA.map(([, clinton, sanders, other], at) => ({
    district: at + 1,
    votes: { clinton, sanders, other },
  }));
  const withSd52 = (sanders) =>
    count(method, [...sheets, { district: 2, ballots: 3023, votes: { clinton: 1461, sanders, other: 0 } }]);
  const [right, wrong] = [withSd52(1562), withSd52(2562)];
  assert.deepEqual([right.delegates, right.isInDoubt], ["sanders 46, clinton 31, open 0", false]);
  // Clinton's quota falls from 2.60 to 2.47 of six in district 2, and from 6.51 to 6.48 of 17 at large.
  assert.equal(wrong.delegates, "sanders 46, clinton 29, open 2");
  assert.deepEqual(wrong.checked, ["district 2: 1", "at-large: 1"]);
  assert.deepEqual([wrong.isInDoubt, wrong.isLeftToParty], [true, false]);
});

test("decidedDelegates lets ballots without a vote go to any line, up to the roster's size and from level 5", () => {
  // `b` has the second of four delegates with more than 3/8 of the votes: 61 against 100.
  const checked = (sheet, level) => {
    const sheets = [{ votes: { a: 100, b: 40 } }, { votes: { a: 0, b: 1 }, ...sheet }];
    return count(["delegates at-large 4", ROUNDING], sheets, { level }).checked;
  };
  assert.deepEqual(checked({ ballots: 19 }), []);
  assert.deepEqual(checked({ ballots: 21 }), ["at-large: 1"]);
  assert.deepEqual(checked({ ballots: 21, size: 19 }), []);
  assert.deepEqual(checked({ ballots: 21 }, 4), []);
});
