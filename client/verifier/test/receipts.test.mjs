// Verifies the stored receipts, which the tests of the Rust verifier use as well, and changed copies of them.
import assert from "node:assert/strict";
import { execFile, spawnSync } from "node:child_process";
import { mkdtempDisposableSync, readFileSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { test } from "node:test";
import { ed25519 } from "@noble/curves/ed25519.js";
import * as tally from "../dist/index.js";
import { english } from "../dist/sentences.js";

const KEPT = fileURLToPath(new URL("../../tests/cmd/receipt.in/", import.meta.url));
const COMMAND = fileURLToPath(new URL("../bin/verify.mjs", import.meta.url));
const PINNED = "FAPA-QM7F-ERB2-6SK6-T6";
const kept = (name) => new Uint8Array(readFileSync(KEPT + name));
const files = () => readdirSync(`${KEPT}bundle`).map((name) => kept(`bundle/${name}`));
const open = (from = files(), code = PINNED) => tally.openBundle(from, tally.parseFingerprint(code));
const edit = (bytes, from, to) => {
  const text = tally.fromUtf8(bytes);
  assert.ok(text.includes(from), from);
  return tally.utf8(text.replace(from, to));
};

for (const [name, verdict, results] of [
  ["good", { kind: "recorded" }, "ppppppp"],
  ["lonely", { kind: "not_yet_witnessed", need: 2, got: 1 }, "pppfppp"],
  ["moved", { kind: "invalid", reason: "not_included" }, "ppppfpp"],
  ["figures", { kind: "invalid", reason: "not_included" }, "ppppfpf"],
]) {
  test(`the kept receipt \`${name}\` is ${verdict.kind}`, () => {
    const result = tally.verify(tally.parseReceipt(kept(`${name}.receipt`)), open());
    assert.deepEqual({ ...result.verdict, ...verdict }, result.verdict);
    assert.equal(result.checks.map((check) => check.result[0]).join(""), results);
    assert.ok(result.checks.every(({ sentence }) => sentence.endsWith(".")));
  });
}

test("a code with one error is among those that are near, and few others are", () => {
  const code = tally.codeOf(tally.parseReceipt(kept("good.receipt")).leaf);
  const symbols = code.replaceAll("-", "");
  const other = symbols[6] === "7" ? "8" : "7";
  for (const typed of [
    symbols.slice(0, 6) + other + symbols.slice(7), symbols.slice(0, 6) + symbols.slice(7), symbols.slice(0, 6) + other + symbols.slice(6),
    symbols.slice(0, -1), symbols.slice(1), `${symbols}${other}`,
  ]) {
    const near = tally.nearCodes(typed);
    assert.ok(near.includes(code), typed);
    assert.ok(near.length < 10, `${near}`);
  }
});

test("the numbers of a sheet are in the answer, and its sentences in the language that was asked for", () => {
  const receipt = tally.parseReceipt(kept("good.receipt"));
  const { leaf, checks } = tally.verify(receipt, open(), { ...english, noReport: "", signedBy: (people) => `Firmado por ${people.length}.` });
  assert.ok(leaf.figures.cells.some(({ column, group, count }) => column === "attendees" && group === "-" && count > 0n));
  assert.equal(checks.at(-1).sentence, "Firmado por 1.");
});

test("a receipt says the same as a file and as JSON", () => {
  const receipt = tally.parseReceipt(kept("good.receipt"));
  const checkpoint = tally.fromUtf8(kept("good.receipt")).split("\n\n").slice(1).join("\n\n");
  const json = JSON.stringify({
    format: "precinct-tally/receipt/v1", entry: tally.base64(receipt.entry), index: Number(receipt.index),
    inclusion: receipt.path.map(tally.base64), checkpoint, level: "receipt",
  });
  assert.deepEqual(tally.parseReceipt(tally.utf8(json)), receipt);
});

const BASE45 = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZ $%*+-./:";

/** Creates the text of a QR code without the verifier's code. */
function qrOf(receipt, election, change = (bytes) => bytes) {
  const { nodes } = tally.latest(election).manifest;
  const u32 = (value) => Uint8Array.of(0, 0, 0, Number(value));
  const lines = receipt.signed.lines.map((line) => {
    const log = nodes.find((node) => node.log.id === line.id);
    const node = nodes.find((one) => one.cosigner.id === line.id);
    return { ref: log ? Number(log.ordinal) : 0x40 + Number(node.ordinal), body: line.body };
  }).sort((a, b) => a.ref - b.ref);
  const bytes = change(tally.concat(
    Uint8Array.of(1), election.genesis.slice(0, 8), receipt.leaf, u32(receipt.index), u32(receipt.signed.checkpoint.size),
    Uint8Array.of(receipt.path.length), ...receipt.path, Uint8Array.of(lines.length),
    ...lines.map(({ ref, body }) => tally.concat(Uint8Array.of(ref), body)),
  ));
  let text = "PT1:";
  for (let at = 0; at < bytes.length; at += 2) {
    const isPair = at + 1 < bytes.length;
    let value = isPair ? bytes[at] * 256 + bytes[at + 1] : bytes[at];
    for (let symbol = 0; symbol < (isPair ? 3 : 2); symbol += 1, value = Math.floor(value / 45)) text += BASE45[value % 45];
  }
  return text;
}

test("a QR code is worth its receipt, with the note and without it", () => {
  const election = open();
  const receipt = tally.parseReceipt(kept("good.receipt"));
  const text = qrOf(receipt, election);
  const withNote = tally.verify(tally.parseQr(text, election, receipt.entry), election);
  assert.equal(withNote.verdict.kind, "recorded");
  const without = tally.verify(tally.parseQr(text, election, null), election);
  assert.equal(without.verdict.kind, "recorded_unread");
  assert.deepEqual(without.checks.slice(-2).map((check) => check.result), ["not_checked", "not_checked"]);
  const other = edit(receipt.entry, "seq 1", "seq 2");
  assert.throws(() => tally.parseQr(text, election, other), /not the report/);
  for (const [place, what] of [[1, /another election/], [0, /changed/]]) {
    const changed = qrOf(receipt, election, (bytes) => bytes.map((byte, at) => (at === place ? byte ^ 1 : byte)));
    assert.throws(() => tally.parseQr(changed, election, null), what);
  }
  const changedLeaf = qrOf(receipt, election, (bytes) => bytes.map((byte, at) => (at === 20 ? byte ^ 1 : byte)));
  assert.equal(tally.verify(tally.parseQr(changedLeaf, election, null), election).verdict.kind, "invalid");
});

test("a bundle that is not the pinned one, or was changed in any file, is refused", () => {
  assert.throws(() => open(files(), "26NZ-4N9Y-A1B3-CSC1-KJ"), /not the fingerprint/);
  assert.ok(open(files(), tally.base64(open().genesis)));
  for (const [at, file] of files().entries()) {
    const middle = file.length >> 1;
    const changed = files().with?.(at, file) ?? files();
    changed[at] = file.map((byte, place) => (place === middle ? byte ^ 1 : byte));
    assert.throws(() => open(changed), tally.BadBundle, `file ${at}`);
    assert.throws(() => open(files().filter((_, other) => other !== at)), tally.BadBundle, `file ${at}`);
  }
});

test("a bundle is taken from a node, and believed no more than files", async () => {
  const served = new Map();
  let versions = 0;
  for (const file of files()) {
    const isManifest = tally.fromUtf8(file).startsWith("precinct-tally/manifest/");
    if (isManifest) versions += 1;
    const path = isManifest ? `manifests/${versions}` : `files/${tally.hex(tally.sha256(file))}`;
    served.set(`https://node/v1/${path}`, file);
  }
  assert.equal(versions, 1);
  const list = (text) => served.set("https://node/v1/manifests", tally.utf8(text));
  const get = async (address) => served.get(address) ?? null;
  list('[{"version":1,"leaf":0}]');
  const taken = await tally.bundleFrom("https://node", get);
  assert.deepEqual(open(taken).genesis, open().genesis);
  assert.equal(tally.verify(tally.parseReceipt(kept("good.receipt")), open(taken)).verdict.kind, "recorded");
  served.delete([...served].find(([address, file]) => address.includes("/files/") && taken.includes(file))[0]);
  await assert.rejects(tally.bundleFrom("https://node", get), /the node has no `\/v1\/files\//);
  for (const wrong of ["", "{}", "[{}]", "[null]"]) {
    list(wrong);
    await assert.rejects(tally.bundleFrom("https://node", get), /list of manifests/, wrong);
  }
});

test("a code is read as people type it, and a misread letter is noticed", () => {
  const prefix = tally.parseCode(PINNED);
  assert.deepEqual(tally.parseCode("fapa qm7f erb2 6sk6 t6"), prefix);
  assert.equal(tally.codeOf(prefix), PINNED);
  for (const wrong of ["FAPA-QM7F-ERB2-6SK6-T7", "FAPA-QM7F-ERB2-6SK6-T", "FAPA-QM7F-ERB2-6SK6-U6"]) {
    assert.equal(tally.parseCode(wrong), null, wrong);
  }
});

test("base64 and numbers have one text", () => {
  assert.deepEqual(tally.fromBase64("+/8="), Uint8Array.of(0xfb, 0xff));
  for (const other of ["+/9=", "+/8", "-_8=", "+/8= ", " +/8=", "+/8==", "=+/8", "+=/8"]) {
    assert.equal(tally.fromBase64(other), null, other);
  }
  assert.equal(tally.decimal("18446744073709551615"), 2n ** 64n - 1n);
  for (const other of ["", "00", "007", "+7", " 7", "7 ", "18446744073709551616"]) assert.equal(tally.decimal(other), null);
});

test("a receipt is read in one form only", () => {
  const good = kept("good.receipt");
  for (const [from, to] of [["index 2", "index 02"], ["\n\n", "\r\n\r\n"], ["extra ", "extra"], ["index 2", "index -2"], ["@v1", "@v2"]]) {
    assert.throws(() => tally.parseReceipt(edit(good, from, to)), tally.Malformed, to);
  }
  assert.throws(() => tally.parseReceipt(good.slice(0, -1)), tally.Malformed);
  assert.throws(() => tally.parseReceipt(new Uint8Array(135_169)), /135168 bytes/);
});

const append = (bytes, ...lines) => tally.concat(bytes, ...lines.map((line) => tally.utf8(`${line}\n`)));
const judge = (bytes) => tally.verify(tally.parseReceipt(bytes), open());

test("lines of unknown keys are ignored, whatever they are called, and sixteen may be post-quantum", () => {
  const good = kept("good.receipt");
  const body = tally.base64(new Uint8Array(76).fill(7));
  for (const name of ["t\u00e9moin.example/\u6771\u4eac", "w".repeat(1_000), "stranger.example"]) {
    const line = `\u2014 ${name} ${body}`;
    const result = judge(append(good, line, line));
    assert.equal(result.verdict.kind, "recorded", name);
    assert.equal(result.ignored.length, 2);
    assert.ok(name === "stranger.example" || !result.ignored.join().includes(name));
  }
  const large = tally.base64(new Uint8Array(4 + 8 + 2_420).fill(7));
  const many = Array.from({ length: 16 }, (_, at) => `\u2014 ${String(at).padStart(128, "w")} ${large}`);
  assert.equal(judge(append(good, ...many)).verdict.kind, "recorded");
  for (const broken of ["a\u00a0b", "a\u0085b", "a\u0007b", "a+b", ""]) {
    assert.throws(() => tally.parseReceipt(append(good, `\u2014 ${broken} ${body}`)), tally.Malformed, broken);
  }
});

test("a second line of a known key refuses the receipt", () => {
  const good = kept("good.receipt");
  const lines = tally.fromUtf8(good).trimEnd().split("\n").filter((line) => line.startsWith("\u2014"));
  assert.equal(lines.length, 3);
  for (const line of lines) {
    const { kind, reason } = judge(append(good, line)).verdict;
    assert.deepEqual([kind, reason], ["invalid", "bad_line"]);
  }
});

test("what editors and mail programs change about a text file is undone", () => {
  const good = kept("good.receipt");
  const text = tally.fromUtf8(good);
  const windows = text.replaceAll("\n", "\r\n");
  const wide = Uint8Array.from(Buffer.from(`\ufeff${windows}`, "utf16le"));
  for (const changed of [windows, `\ufeff${text}`, `${text}\n`, `\r\n${windows}\r\n`, text.trimEnd()].map(tally.utf8).concat([wide])) {
    assert.deepEqual(tally.asWritten(changed), good);
  }
  for (const changed of [text.replace("extra ", "extra=20\n"), text.replaceAll("\n", "\n> "), text.slice(0, 200)].map(tally.utf8)) {
    assert.throws(() => tally.parseReceipt(tally.asWritten(changed)), tally.Malformed);
    assert.ok(tally.wasReceipt(changed));
  }
  assert.ok(!tally.wasReceipt(tally.utf8("unit = 1\n")));
});

const run = (...words) => new Promise((resolve) => {
  execFile(process.execPath, [COMMAND, ...words], (error, out) => resolve({ exit: error === null ? 0 : error.code, out }));
});

test("the command ends as `tally receipt verify` does", async () => {
  const bundle = ["--bundle", `${KEPT}bundle`, "--fingerprint", PINNED];
  const good = await run(`${KEPT}good.receipt`, ...bundle);
  assert.equal(good.exit, 0);
  assert.equal(good.out.match(/^ {2}\u2713 /gm).length, 7);
  assert.match(good.out, /^REHEARSAL/);
  for (const [words, exit] of [
    [[`${KEPT}lonely.receipt`, ...bundle], 11],
    [[`${KEPT}torn.receipt`, ...bundle], 11],
    [[`${KEPT}bundle/roster.txt`, ...bundle], 10],
    [[`${KEPT}lonely.receipt`, `${KEPT}moved.receipt`, `${KEPT}good.receipt`, ...bundle], 10],
    [[`${KEPT}good.receipt`, "--bundle", `${KEPT}bundle`, "--fingerprint", "26NZ-4N9Y-A1B3-CSC1-KJ"], 10],
    [[`${KEPT}good.receipt`, "--bundle", `${KEPT}bundle`, "--fingerprint", "misread"], 2],
    [[`${KEPT}good.receipt`], 2],
    [[...bundle], 2],
  ]) {
    assert.equal((await run(...words)).exit, exit, words.join(" "));
  }
});

test("a cosignature of a time above 2^63 - 1 is none", () => {
  const secret = new Uint8Array(32).fill(7);
  const typed = tally.concat(Uint8Array.of(4), ed25519.getPublicKey(secret));
  const id = tally.hex(tally.sha256(tally.concat(tally.utf8("witness.example\n"), typed)).slice(0, 4));
  const key = tally.parseKey(`witness.example+${id}+${tally.base64(typed)}`);
  const checkpoint = { origin: "log.example", size: 7n, root: new Uint8Array(32) };
  const cosigned = (time) => {
    const message = tally.utf8(`cosignature/v1\ntime ${time}\n${tally.checkpointText(checkpoint)}`);
    const stated = Uint8Array.from({ length: 8 }, (_, at) => Number((time >> BigInt(56 - 8 * at)) & 255n));
    const body = tally.concat(stated, ed25519.sign(message, secret));
    return tally.cosignedAt(key, checkpoint, { name: "witness.example", id, body });
  };
  assert.equal(cosigned(2n ** 63n - 1n), 2n ** 63n - 1n);
  for (const beyond of [2n ** 63n, 2n ** 64n - 1n]) assert.equal(cosigned(beyond), null);
});

test("verify.mjs reads a bundle with added files and other line ends", () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "tally-bundle-"));
  for (const name of readdirSync(`${KEPT}bundle`)) {
    writeFileSync(join(folder.path, name), tally.fromUtf8(kept(`bundle/${name}`)).replaceAll("\n", "\r\n"));
  }
  writeFileSync(join(folder.path, "._manifest-1.note"), "\0Mac OS X");
  symlinkSync("missing", join(folder.path, ".#roster.txt"));
  const words = [COMMAND, `${KEPT}good.receipt`, "--bundle", folder.path, "--fingerprint", PINNED];
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  assert.equal(status, 0, stderr);
});
