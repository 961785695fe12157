// The recount, on small nights that recount/record.sh has recorded.
import assert from "node:assert/strict";
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { test } from "node:test";
import { fileURLToPath } from "node:url";
import { fromUtf8, parseFingerprint, utf8 } from "../dist/index.js";
import { parseEntry } from "../dist/leaf.js";
import { Malformed } from "../dist/note.js";
import { entriesPath, openArchive } from "../dist/recount/archive.js";
import { Course } from "../dist/recount/course.js";
import { Differences } from "../dist/recount/differences.js";
import { compare, recount } from "../dist/recount/index.js";
import { Night } from "../dist/recount/night.js";
import { Precincts } from "../dist/recount/precincts.js";
import { readPublished } from "../dist/recount/published.js";
import { Records } from "../dist/recount/records.js";

/** @typedef {Record<string, any>} Json */

/** @type {(path: string) => string} */
const at = (path) => fileURLToPath(new URL(`recount/${path}`, import.meta.url));

/** @type {(night: string) => string} */
const fingerprint = (night) => readFileSync(at(`${night}/fingerprint.txt`), "utf8").split("\n")[0];

/** @type {(path: string) => Json} */
const json = (path) => JSON.parse(readFileSync(at(path), "utf8"));

/** @type {(name: string) => Json} */
const caucus = (name) => json(`caucus/${name}.json`);

/** @type {(name: string) => Json[]} The files of the governor and of the levy. */
const contests = (name) =>
  readdirSync(at(`contests/${name}`))
    .sort()
    .map((file) => json(`contests/${name}/${file}`));

/** @type {(file: Json, id: string) => Json} */
const unit = (file, id) => file.units.find((one) => one.unit === id);

/** @type {(file: Json, place: string) => Json} */
const area = (file, place) => file.areas.find((one) => one.place === place);

/** @type {(night: string, change?: (path: string, bytes: Uint8Array) => Uint8Array) => object} */
const folder = (night, change = (_, bytes) => bytes) => ({
  read: (path) => change(path, new Uint8Array(readFileSync(at(`${night}/archive/${path}`)))),
  list: (path) => readdirSync(at(`${night}/archive/${path}`)),
});

/** @type {(night: string, files: Json[], archive?: object) => { exit: number, text: string }} */
function run(night, files, archive = folder(night)) {
  const named = files.map((file) => ({ name: "results.json", bytes: utf8(JSON.stringify(file)) }));
  const { exit, lines } = recount(archive, named, parseFingerprint(fingerprint(night)));
  return { exit, text: lines.join("\n") };
}

/** @type {(result: { exit: number, text: string }, exit: number, ...parts: (string | RegExp)[]) => void} */
function check({ exit, text }, expected, ...parts) {
  assert.equal(exit, expected, text);
  for (const part of parts) assert.ok(part.test?.(text) ?? text.includes(part), `${part} is not in:\n${text}`);
}

/** @type {(...words: string[]) => { exit: number, text: string }} */
function command(...words) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [at("../../bin/recount.mjs"), ...words]);
  return { exit: status, text: `${stdout}${stderr}` };
}

test("recount confirms a caucus with a pool, a taken rival, a recanvass, a call, a new key and roster changes", () => {
  // Ash has 7 delegates of Alder at 3/14 and 3 of Birch at 2/9, and 2 * (12/37 * 3/4 + 25/37 * 2/5) in the pool.
  const result = run("caucus", [caucus("certified")]);
  check(result, 0, "7 of 8 precincts", "Di Aşh: 3.1937 state", "✓ The sums equal the totals that were certified");
});

test("recount divides national delegates again, and refuses a changed or missing row", () => {
  for (const [night, file, words] of [
    ["delegates", "tied/president", "Ana Ruiz 6, Jo Park 3, 1 open"],
    ["delegates", "corrected/president", "Ana Ruiz 6, Jo Park 4."],
    ["national", "published", "Di Ash 7, Al Elm 7."],
  ]) {
    const [folder, contest = ""] = file.split("/");
    const name = contest && readdirSync(at(`${night}/${folder}`)).find((one) => one.includes(contest));
    const honest = json(name ? `${night}/${folder}/${name}` : `${night}/${folder}.json`);
    check(run(night, [honest]), 0, `National delegates by these figures: ${words}`);
    for (const [basis, rows] of Object.entries(honest.national)) {
      const forged = (own) => [{ ...honest, national: { ...honest.national, [basis]: own } }];
      check(run(night, forged(rows.slice(1))), 10, `national delegates, ${basis}`, "missing");
      check(run(night, forged(rows.with(0, { ...rows[0], delegates: 9 }))), 10, "the file has 9, the recount has");
    }
    if (night === "delegates") check(run(night, [{ ...honest, national_open: 5 }]), 10, "`national_open`");
  }
});

test("recount does not let a file call open delegates final, and reads a contest without blank ballots", () => {
  const [levy, president] = readdirSync(at("delegates/tied"))
    .sort()
    .map((name) => json(`delegates/tied/${name}`));
  check(run("delegates", [levy, president]), 0, "Yes: 10", "✓ The sums equal");
  check(run("delegates", [{ ...president, outcome: { ...president.outcome, is_final: true } }]), 10, "`is_final`");
});

test("recount lists withheld precincts, and reports that do not count", () => {
  const uncounted = /says why:\n +leaf \d+ of precinct hall .*\n.* mill \(Old Mill\)\n.* shed .*\n–/;
  check(
    run("caucus", [caucus("withheld")]),
    0,
    /Not published, and in no sum:\n +precinct plant \(Plant\)\n–/,
    uncounted,
  );
});

test("recount confirms nothing if no figures are published, and still names a difference", ({ mock }) => {
  mock.method(Night.prototype, "isPublished", () => false);
  const file = caucus("early");
  check(run("caucus", [file]), 10, "NOT CONFIRMED");
  // No recorded file is of an embargo, so this one is taken to agree.
  mock.method(Differences.prototype, "add", () => {});
  const result = run("caucus", [file]);
  check(result, 0, "– No precinct's figures are published.", "no published results to confirm yet");
  assert.doesNotMatch(result.text, /CONFIRMED|✓ The figures/);
});

test("recount judges an older file by the log of its time, and names the precincts with newer records", () => {
  check(run("caucus", [caucus("early")]), 0, "Di Ash: ", /newer leaves.* fetch them again/, /newer records:\n.*barn/);
});

test("recount confirms contests after an added candidate, a renamed contest and a withdrawal", () => {
  check(run("contests", contests("certified")), 0, "Jo Park: 60", "Ana Ruiz: 90", "School levy", "✓ The sums equal");
  const [, levy] = contests("certified");
  check(run("contests", [levy]), 0, "Yes: 50", "✓ The sums equal", /no file of them was given:\n +governor/);
});

test("recount judges a precinct no more often for two contests than for one", ({ mock }) => {
  const standing = mock.method(Course.prototype, "standing").mock;
  const judgements = (files) => {
    standing.resetCalls();
    check(run("contests", files), 0);
    return standing.callCount();
  };
  assert.equal(judgements(contests("certified")), judgements(contests("certified").slice(0, 1)));
});

test("recount leaves the test line out of the total, and names a total that includes it", () => {
  const [governor, levy] = contests("test-line");
  area(governor, "").results = area(contests("certified")[0], "").results;
  governor.result_status = levy.result_status = "certified";
  check(run("contests", [governor, levy]), 0, "Jo Park: 60", "✓ The sums equal");
  area(governor, "").results.reported[0].votes += 500;
  check(run("contests", [governor, levy]), 10, "the total, Jo Park, `votes`: the file has 560, the recount has 60");
});

test("recount confirms a file without the test line, and refuses one that still counts it", () => {
  const [governor] = contests("certified");
  governor.units = governor.units.filter((one) => one.unit !== "canary");
  governor.areas = governor.areas.filter((one) => one.place !== "canary");
  check(run("contests", [governor]), 10, "the total, `units`: the file has 4, the log has 3");
  Object.assign(area(governor, ""), { units: 3, reported: 3, percent_reporting: 100 });
  check(run("contests", [governor]), 0, "Jo Park: 60");
  governor.units.push(unit(contests("certified")[0], "canary"));
  check(run("contests", [governor]), 10, "precinct canary: the file has it, the log does not");
});

/** @type {(file: Json, delegates: Record<string, number>) => Json} The keys are a part and a group. Others get 0. */
const withDelegates = (file, delegates) => {
  const reported = file.national.reported.map((row) => ({
    ...row,
    delegates: delegates[`${row.part} ${row.group}`] ?? 0,
  }));
  const open = reported.reduce((rest, row) => rest - row.delegates, 10);
  return { ...file, national: { ...file.national, reported }, national_open: open };
};

const tied = () => json("delegates/tied/caucus-desk-president-9.json");

test("recount confirms the delegates that stand beside a sheet in doubt, and none below rule level 5", ({ mock }) => {
  // The Mill's sheet has 30 and 30. If only Park's are right, at large is 50 to 70, and if only Ruiz's, 20 to 100.
  mock.method(Precincts.prototype, "errorsIn", (one) => (one.id === "mill" ? ["E_must"] : []));
  mock.method(Precincts.prototype, "standing", () => "received");
  const standing = { "1 park": 1, "1 ruiz": 2, "at-large park": 1, "at-large ruiz": 2 };
  const file = { ...withDelegates(tied(), standing), national_being_checked: { 2: 3, "at-large": 1 } };
  file.outcome.not_final = ["in_doubt"];
  check(run("delegates", [file]), 10, "national delegates, reported");
  check(run("delegates", [withDelegates(tied(), {})]), 0);
  check(run("delegates", [withDelegates(tied(), { "1 ruiz": 2 })]), 10, "1 ruiz, `delegates`: the file has 2");
  check(run("delegates", [tied()]), 10, "national delegates, reported");

  mock.method(Night.prototype, "hasLevel", () => true);
  check(run("delegates", [file]), 0, "Ana Ruiz 4, Jo Park 2, 4 being checked.");
  const checking = (parts) => run("delegates", [{ ...file, national_being_checked: parts }]);
  check(checking({ 2: 3 }), 10, "being checked, `at-large`: the file has nothing, the recount has 1");
  check(checking({ ...file.national_being_checked, 1: 1 }), 10, "being checked, `1`: the file has 1");
  const outcome = { ...file.outcome, not_final: ["party_decides"] };
  check(run("delegates", [{ ...file, outcome }]), 10, "`not_final`");
  check(run("delegates", [withDelegates(tied(), {})]), 10, "1 ruiz, `delegates`: the file has 0");
});

const RULING = "contest president\npart district 2\namong park\namong ruiz\ngive park 1\n";

/** @type {(lines: string) => { archive: object, entry: Uint8Array }} A ruling with the signatures of the certification. */
function rulingIn(lines) {
  const archive = openArchive(folder("delegates"), parseFingerprint(fingerprint("delegates")));
  const text = fromUtf8(archive.entries[7]).replace("/close/", "/ruling/");
  return { archive, entry: utf8(text.replace(/^reason .*/m, `${lines}reason a coin was tossed`)) };
}

/** @type {(lines: string, file: Json, index?: number) => { exit: number, text: string }} */
function runWithRuling(lines, file, index = 9) {
  const { archive, entry } = rulingIn(lines);
  const records = new Records(archive);
  records.all[index] = { ...records.all[index], ...parseEntry(entry).leaf };
  const bytes = utf8(JSON.stringify({ ...file, log: { size: 10 } }));
  const { exit, lines: said } = compare(records, [readPublished("results.json", bytes)]);
  return { exit, text: said.join("\n") };
}

test("recount gives a tied delegate by a ruling, and calls the certified outcome final", ({ mock }) => {
  const given = { "1 park": 1, "1 ruiz": 2, "2 park": 2, "2 ruiz": 1, "at-large park": 1, "at-large ruiz": 3 };
  const file = withDelegates(tied(), given);
  file.outcome.is_final = true;
  check(runWithRuling(RULING, file), 0, "Ana Ruiz 6, Jo Park 4.", "✓ The sums equal");
  check(runWithRuling(RULING, tied()), 10, "2 park, `delegates`: the file has 1, the recount has 2", "`is_final`");
  check(runWithRuling(RULING, { ...file, result_status: "corrected" }), 10, "`result_status`");
  const open = tied();
  open.outcome.not_final = ["party_decides"];
  check(runWithRuling(RULING.replace("district 2", "district 1"), open), 0, "1 open");

  // A reader who lacks the Hall gets no ruling, although the Mill has the same tie.
  mock.method(Night.prototype, "isPublished", ({ id }) => id === "mill");
  const add = mock.method(Differences.prototype, "add").mock;
  runWithRuling(RULING, file);
  const found = add.calls.map((call) => call.arguments.join(": "));
  assert.ok(found.includes("national delegates, reported, 2 park, `delegates`: the file has 2, the recount has 1"));
});

test("recount refuses a log with a ruling that the nodes must refuse", () => {
  const refused = { exit: 10, why: /is a ruling that the nodes must refuse/ };
  for (const [from, to] of [
    ["contest president\n", ""],
    ["president", "senate"],
    ["district 2", "district 3"],
    ["among ruiz", "among smith"],
    ["give park", "give yew"],
    [/district 2(.*)1/s, "seats$12"],
    ["district 2\namong park", "seats"],
    [/president.*/s, "levy\npart leaders\ngive yes 1\n"],
  ]) {
    assert.throws(() => runWithRuling(RULING.replace(from, to), tied()), refused, to);
  }
  check(runWithRuling(RULING.replace("district 2", "leaders"), tied()), 0);
  assert.throws(() => runWithRuling(RULING, tied(), 4), refused, "before the close");
  const { archive, entry } = rulingIn(RULING);
  const byPublishers = () => new Records({ ...archive, entries: archive.entries.with(9, entry) });
  assert.throws(byPublishers, { why: /no key that may sign leaf 9 \(ruling\)/ });
});

test("parseEntry reads a ruling of the authority, in one form only", () => {
  const parse = (lines) => parseEntry(rulingIn(lines).entry).leaf;
  assert.deepEqual(parse("part at-large\ngive ash 10000\n").signers, { who: "role", role: "authority", least: 1 });
  for (const [from, to] of [
    ["district 2", "district"],
    ["district 2", "state"],
    ["among park", "among yew"],
    ["among ruiz", "among park"],
    ["give park 1\n", ""],
    ["give park 1", "give park 0"],
    ["give park 1", "give park 10001"],
    ["give park 1", "give ruiz 1\ngive park 1"],
  ]) {
    assert.throws(() => parse(RULING.replace(from, to)), Malformed, to);
  }
});

test("recount refuses `certified` after an adopted recount or a renaming, and without a certification", () => {
  check(run("caucus", [caucus("corrected")]), 0, "– The results were corrected");
  const claim = (file) => [{ ...file, result_status: "certified" }];
  const status = (word) => `\`result_status\`: the file has certified, the log has ${word}`;
  check(run("caucus", claim(caucus("corrected"))), 10, status("corrected"), "campus (Campus) has other figures");
  check(run("contests", claim(contests("renamed")[1])), 10, status("corrected"), /leaf \d+ has changed a name/);
  check(run("caucus", claim(caucus("early"))), 10, status("unofficial"));
});

function caucusRecords() {
  return new Records(openArchive(folder("caucus"), parseFingerprint(fingerprint("caucus"))));
}

test("Precincts counts a later correction if the arithmetic kept the sheet from being confirmed", () => {
  const records = caucusRecords();
  const head = () => {
    const precincts = new Precincts(records, records.all.length);
    return precincts.head(precincts.night.roster.units.get("mill"));
  };
  const { source, seq } = head();
  assert.equal(seq, 2n);
  // One delegate too many, in the report and in the secretary's entry.
  for (const { figures } of records.all.slice(source.index, source.index + 2)) figures.cells.at(-1).count += 1n;
  assert.equal(head().seq, 3n);
});

test("recount takes the results from the archive, and only those of its whole log", () => {
  const withResults = (name) => ({
    ...folder("caucus"),
    read: (path) =>
      path === "results/results.json" ? utf8(JSON.stringify(caucus(name))) : folder("caucus").read(path),
  });
  check(run("caucus", [], withResults("corrected")), 0, "\nCONFIRMED: ");
  assert.throws(() => run("caucus", [], withResults("certified")), { exit: 11, message: /newest results/ });
});

test("Night keeps the reports of a precinct that is no longer on the roster", () => {
  const { night } = new Precincts(caucusRecords(), 20);
  const units = () => new Set(night.reportsOfRemovedUnits().map(({ unit }) => unit));
  assert.ok(!units().has("mill"));
  night.roster.units.delete("mill");
  assert.ok(units().has("mill"));
});

test("recount ignores members that it does not know", () => {
  const file = { ...caucus("certified"), summary: { leader: "elm" } };
  for (const entry of [...file.units, ...file.areas, ...file.groups]) entry.seat = 1;
  check(run("caucus", [file]), 0);
});

/** @type {(file: Json, id: string, entry: Json) => void} */
const replace = (file, id, entry) => void Object.assign(unit(file, id), entry, { name: unit(file, id).name });

const SILENT = { published: "silent", standing: "silent", head: null, figures: null };

/** @type {[string, (file: Json) => unknown, string | RegExp][]} */
const FORGERIES = [
  [
    "another day of the certification",
    (file) => Object.assign(file, { certified_at: "2026-12-01T00:00:00Z" }),
    /`certified_at`: the file has 2026-12-01T00:00:00Z, the log has /,
  ],
  ["a denied certification", (file) => Object.assign(file, { result_status: "unofficial" }), "the file has unofficial"],
  ["a false correction", (file) => Object.assign(file, { result_status: "corrected" }), "the file has corrected"],
  ["a false confirmation", (file) => replace(file, "school", { standing: "verified" }), "`standing`: the file has ver"],
  [
    "swapped names",
    ({ groups: [ash, elm] }) => ([ash.name, elm.name] = [elm.name, ash.name]),
    "candidate ash, `name`: the file has Al Elm, the log has Di Aşh",
  ],
  [
    "swapped figures",
    (file) =>
      unit(file, "barn").figures.groups.map((row, index) => Object.assign(row, { group: ["elm", "ash"][index] })),
    /barn \(Barn\), Di Aşh, `first`: the file has 18, leaf \d+ has 22/,
  ],
  ["a missing precinct", (file) => file.units.splice(1, 1), "precinct barn: it is missing from the file"],
  [
    "a precinct shown as silent",
    (file) => replace(file, "barn", SILENT),
    /barn \(Barn\): the file counts no report, but/,
  ],
  [
    "a precinct shown as withheld",
    (file) => replace(file, "barn", { published: "withheld", figures: null }),
    "barn (Barn), `published`: the file has withheld, the log has released",
  ],
  ["a repeated precinct", (file) => file.units.push(unit(file, "barn")), "precinct barn: the file has it twice"],
  [
    "a merged precinct",
    (file) => file.units.push(unit(caucus("early"), "depot")),
    "precinct depot: the file has it, the log does not",
  ],
  [
    "a version that the chair has corrected",
    (file) => replace(file, "mill", unit(caucus("early"), "mill")),
    "mill (Old Mill): the file counts leaf 2, but by the log leaf",
  ],
  [
    "a version that reviewers have replaced",
    (file) => replace(file, "hall", unit(caucus("early"), "hall")),
    "hall (Hall): the file counts leaf 3, but by the log leaf",
  ],
  [
    "a voided report",
    (file) => replace(file, "shed", unit(caucus("early"), "shed")),
    /shed .*, but by the log no report counts/,
  ],
  [
    "the report of another precinct",
    (file) => replace(file, "barn", { head: unit(file, "school").head }),
    /barn \(Barn\): the file counts leaf \d+, but by the log leaf/,
  ],
  [
    "a wrong ratio",
    (file) => Object.assign(area(file, "birch").results.reported[0], { sde: 0.6429, sde_exact: "9/14" }),
    "county birch (Birch), Di Aşh, `sde_exact`: the file has 9/14, the recount has 2/3",
  ],
  [
    "a changed digit of a precinct",
    (file) => Object.assign(unit(file, "school").figures, { attendees: 60 }),
    /school \(School\), `attendees`: the file has 60, leaf \d+ has 50/,
  ],
  [
    "a changed digit of the total",
    (file) => Object.assign(area(file, "").results.reported[0], { sde: 3.1938 }),
    "the total, Di Aşh, `sde`: the file has 3.1938, the recount has 3.1937",
  ],
  [
    "a changed sum of confirmed precincts",
    (file) => Object.assign(area(file, "2").results.verified[0], { final: 999 }),
    "district 2, verified, Di Aşh, `final`: the file has 999",
  ],
  ["a pool without sums", (file) => delete area(file, "CD1").results, /pool CD1 .*, Al Elm: it is missing/],
  ["wrong progress", (file) => Object.assign(area(file, "alder"), { reported: 4 }), "`reported`: the file has 4"],
];

for (const [name, forge, sentence] of FORGERIES) {
  test(`recount names ${name}`, () => {
    const file = caucus("certified");
    forge(file);
    check(run("caucus", [file]), 10, sentence, "NOT CONFIRMED");
  });
}

test("recount refuses a file of a larger log, and one with another root", () => {
  const file = caucus("corrected");
  const withSize = (size) => () => run("caucus", [{ ...file, log: { ...file.log, size } }]);
  assert.throws(withSize(file.log.size + 1), { exit: 11, message: /newer than the archive/, now: /tally log archive/ });
  assert.throws(withSize(file.log.size - 1), { exit: 10, why: /its root is not/ });
});

test("recount refuses an archive with a changed entry, a short file or too few cosignatures", () => {
  const damaged = (name, change) => () => {
    const archive = folder("caucus", (path, bytes) => (path.includes(name) ? change(bytes) : bytes));
    run("caucus", [caucus("certified")], archive);
  };
  const flip = (bytes) => bytes.map((byte, index) => (index === 5000 ? byte ^ 1 : byte));
  const shorten = (bytes) => bytes.slice(0, -1);
  const keepOneNode = (bytes) => utf8(fromUtf8(bytes).replace(/^— \S+\/n[23] .*\n/gm, ""));
  assert.throws(damaged("entries", flip), { exit: 10, why: /do not lead to the root/ });
  assert.throws(damaged("entries", shorten), { exit: 11, why: /is cut short/ });
  const lengthen = (bytes) => Uint8Array.from([...bytes.slice(0, 5000), 0x31, ...bytes.slice(5000)]);
  assert.throws(damaged("entries", lengthen), { exit: 10, why: /does not have \d+ entries/ });
  const grow = (bytes) => utf8(fromUtf8(bytes).replace("\n32\n", "\n33\n"));
  assert.throws(damaged("checkpoint", grow), { exit: 10, why: /invalid signature/ });
  for (const name of ["checkpoint", "manifest-1.note", "roster.txt", "roll.txt", "policy.receipt.txt"]) {
    for (const length of [0, 10]) {
      const cutShort = damaged(name, (bytes) => bytes.slice(0, length));
      assert.throws(cutShort, { exit: 11, why: /cut short/ }, name);
    }
  }
  assert.throws(damaged("checkpoint", keepOneNode), { exit: 10, why: /too few nodes/ });
});

test("recount cannot verify an archive that lacks a file, or has entries after its checkpoint", () => {
  const { read, list } = folder("caucus");
  const recountWith = (archive) => () => run("caucus", [caucus("certified")], archive);
  for (const name of ["manifest-1.note", "roster.txt", "roll.txt", "policy.receipt.txt"]) {
    const without = { read, list: (path) => list(path).filter((one) => one !== name) };
    assert.throws(recountWith(without), { exit: 11, why: /is missing/ }, name);
  }
  const overwritten = { list, read: (path) => read(path.replace(".p/40", ".p/32")) };
  assert.throws(recountWith(overwritten), { exit: 11, why: /later entries/ });
});

/** @type {(version: number) => Uint8Array} A later manifest of the caucus. No bundle has the one that it follows. */
function laterManifest(version) {
  const first = folder("caucus").read("bundle/manifest-1.note");
  const { genesisText } = openArchive(folder("caucus"), parseFingerprint(fingerprint("caucus"))).election;
  const text = fromUtf8(first)
    .replace("genesis -", `genesis ${genesisText}`)
    .replace("version 1\nprevious -", `version ${version}\nprevious ${"A".repeat(43)}=`);
  return utf8(text);
}

test("recount tells a gap among the manifests from a manifest that does not follow", () => {
  const { read, list } = folder("caucus");
  const recountWith = (version) => () => {
    const name = `manifest-${version}.note`;
    run("caucus", [caucus("certified")], {
      read: (path) => (path === `bundle/${name}` ? laterManifest(version) : read(path)),
      list: (path) => [...list(path), name],
    });
  };
  assert.throws(recountWith(3), { exit: 11, why: /is missing or cut short: manifest version 3 does not follow/ });
  assert.throws(recountWith(2), { exit: 10, why: /^its bundle: manifest version 2 does not follow/ });
});

test("Records refuses a log with a later manifest that the bundle lacks", () => {
  const archive = openArchive(folder("caucus"), parseFingerprint(fingerprint("caucus")));
  const entries = archive.entries.with(1, laterManifest(2));
  const incomplete = { exit: 11, why: /its bundle lacks the manifest of leaf 1$/ };
  assert.throws(() => new Records({ ...archive, entries }), incomplete);
});

/** @type {(bytes: Uint8Array) => Uint8Array} */
const withWindowsLineEnds = (bytes) => Uint8Array.from([...bytes].flatMap((byte) => (byte === 10 ? [13, 10] : byte)));

/** @type {(change?: (path: string, bytes: Uint8Array) => Uint8Array) => object} As git and other programs leave it. */
function copied(change = (_, bytes) => bytes) {
  const { read, list } = folder("contests", (path, bytes) => withWindowsLineEnds(change(path, bytes)));
  const added = [".DS_Store", "._manifest-1.note", "._manifest-1.receipt", "Thumbs.db", "desktop.ini"];
  const copies = ["manifest-1 (1).note", "manifest-1 (1).receipt"];
  return {
    read: (path) => (added.includes(basename(path)) ? utf8("\0Mac OS X") : read(path.replace(" (1)", ""))),
    list: (path) => [...added, ...copies, ...list(path)],
  };
}

test("recount says the same of a copy with added files and other line ends", () => {
  const expected = run("contests", contests("certified"));
  check(expected, 0);
  assert.deepEqual(run("contests", contests("certified"), copied()), expected);
});

test("recount refuses a changed byte in any file of such a copy", () => {
  const names = ["checkpoint", "tile/", ...readdirSync(at("contests/archive/bundle")).map((name) => `bundle/${name}`)];
  for (const name of names) {
    const flip = (path, bytes) => (path.startsWith(name) ? bytes.with(5, bytes[5] ^ 1) : bytes);
    assert.throws(() => run("contests", contests("certified"), copied(flip)), { exit: 10 }, name);
  }
});

test("Records refuses leaves that the listed keys have not signed, even if the nodes have", () => {
  const archive = openArchive(folder("caucus"), parseFingerprint(fingerprint("caucus")));
  const verifyWith = (pattern, text) => () => {
    const entries = archive.entries.map((entry) => utf8(fromUtf8(entry).replace(pattern, text)));
    return new Records({ ...archive, entries });
  };
  assert.throws(verifyWith("attendees 50", "attendees 51"), { why: /a signature of leaf 2 \(submission\)/ });
  assert.throws(verifyWith("unit mill\n", "unit hall\n"), { why: /mill\/a` has no key that may sign leaf 2/ });
  assert.throws(verifyWith(/^— \S+publisher-2 .*\n/m, ""), { why: /too few keys .* \(publish\)/ });
  assert.throws(verifyWith("tally/void/", "tally/annul/"), { exit: 11, why: /annul/ });
});

test("entriesPath follows tlog-tiles", () => {
  const paths = [entriesPath(6, 239), entriesPath(1234067, 256)];
  assert.deepEqual(paths, ["tile/entries/006.p/239", "tile/entries/x001/x234/067"]);
});

test("recount.mjs shows progress on standard error while it recounts a long log", { timeout: 60_000 }, async (t) => {
  const archive = mkdtempDisposableSync(join(tmpdir(), "recount-"));
  t.after(() => archive.remove());
  const checkpoint = readFileSync(at("caucus/archive/checkpoint"), "utf8");
  writeFileSync(join(archive.path, "checkpoint"), checkpoint.replace("\n32\n", "\n100\n"));
  // Reading a named pipe keeps the recount busy until the test writes to it.
  const results = join(archive.path, "results.json");
  execFileSync("mkfifo", [results]);
  const words = [archive.path, results, "--fingerprint", fingerprint("caucus")];
  const child = spawn(process.execPath, [at("../../bin/recount.mjs"), ...words]);
  t.after(() => child.kill());
  const [line] = await once(child.stderr, "data");
  assert.match(String(line), /^recounting 100 records: \d+ s so far\n/);
  writeFileSync(results, "{}");
  const [exit] = await once(child, "exit");
  assert.equal(exit, 2);
});

test("recount.mjs confirms a night, and gives a cause and a remedy for each wrong input", () => {
  const [archive, results] = [at("caucus/archive"), at("caucus/certified.json")];
  const pin = ["--fingerprint", fingerprint("caucus")];
  check(command(archive, results, ...pin), 0, "\nCONFIRMED: ", "does not check");
  const otherPin = ["--fingerprint", fingerprint("contests")];
  const wrong = [
    [[archive, results], 2, "--fingerprint is missing"],
    [[archive, ...pin], 11, /lacks `results\/results.json`.*now: the archive is probably unfinished/s],
    [pin, 2, "needs an archive"],
    [[archive, results, "--bundle", ...pin], 2, "--bundle"],
    [[archive, results, "--fingerprint", "ABCD"], 2, "mistyped"],
    [[archive, results, ...otherPin], 10, "does not have the fingerprint"],
    [[at("caucus"), results, ...pin], 11, "cannot read the archive's `checkpoint`"],
    [[at("nowhere"), results, ...pin], 2, "cannot read the archive"],
    [[archive, at("missing.json"), ...pin], 2, "cannot read"],
    [[archive, at("caucus/archive/checkpoint"), ...pin], 2, "is not a results file"],
    [[archive, at("../../package.json"), ...pin], 2, "its `schema` is not"],
  ];
  for (const [words, exit, cause] of wrong)
    check(command(...words), exit, cause, /^error: .*\n {2}why: .*\n {2}now: .*\n$/);
});
