#!/usr/bin/env node
// Verifies receipts offline and prints every check.
//
//   verify.mjs FILE... --bundle DIR [--fingerprint CODE] [--note FILE] [--quiet]
//
// FILE is a `.tlog-proof` file, its JSON form, or the text of a QR code; `-` reads standard input. A QR code has only
// the hash of its report. With --note, the report is checked as well. The exit codes are those of
// `tally receipt verify`: 0 if all receipts are valid, 10 if a receipt or the bundle is not valid, 11 if a receipt
// cannot be judged or was changed during transfer, 2 for a wrong command.
import { readFileSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import * as tally from "../dist/index.js";

const [DONE, USAGE, INVALID, CANNOT_VERIFY] = [0, 2, 10, 11];
const MARKS = { passed: "\u2713", failed: "\u2717", not_checked: "\u2013" };
const say = (text) => process.stdout.write(`${tally.printable(text)}\n`);

const AGAIN = "Ask for the file again, in a ZIP archive if by mail, or fetch it from the log by its code.";

function usage(what) {
  process.stderr.write(`error: ${what}\n  now: verify.mjs FILE... --bundle DIR [--fingerprint CODE] [--note FILE] [--quiet]\n`);
  process.exit(USAGE);
}

function parseArguments(words) {
  const given = { files: [], bundle: null, fingerprint: null, note: null, quiet: false };
  for (let at = 0; at < words.length; at += 1) {
    const word = words[at];
    const value = () => words[(at += 1)] ?? usage(`\`${word}\` needs a value`);
    if (word === "--bundle") given.bundle = value();
    else if (word === "--fingerprint") given.fingerprint = value();
    else if (word === "--note") given.note = value();
    else if (word === "--quiet") given.quiet = true;
    else if (word.startsWith("--")) usage(`there is no \`${word}\``);
    else given.files.push(word);
  }
  if (given.files.length === 0) usage("no receipt was named");
  if (given.bundle === null) usage("no election bundle: give --bundle DIR");
  return given;
}

function read(file) {
  try {
    return new Uint8Array(readFileSync(file === "-" ? 0 : file));
  } catch (error) {
    return usage(`cannot read \`${file}\`: ${error.message}`);
  }
}

function readBundle(folder) {
  let names = [];
  try {
    names = readdirSync(folder).filter((name) => !name.startsWith(".")).map((name) => join(folder, name));
  } catch (error) {
    usage(`cannot read the bundle: ${error.message}`);
  }
  return names.filter((name) => statSync(name).isFile()).map(read).map(tally.asWritten);
}

function judge(file, election, note, quiet) {
  const lines = [];
  const bytes = tally.asWritten(read(file));
  let exit = INVALID;
  let summary;
  try {
    const text = tally.fromUtf8(bytes);
    const isQr = text?.trimStart().startsWith("PT1:") ?? false;
    const receipt = isQr ? tally.parseQr(text, election, note) : tally.parseReceipt(bytes);
    const result = tally.verify(receipt, election);
    lines.push(...result.checks.map((check) => `  ${MARKS[check.result]} ${check.sentence}`));
    lines.push(...result.ignored.map((line) => `  \u2013 ${line}`));
    summary = result.summary;
    const kind = result.verdict.kind;
    exit = kind === "invalid" ? INVALID : kind.startsWith("recorded") ? DONE : CANNOT_VERIFY;
  } catch (error) {
    if (!(error instanceof tally.Malformed)) throw error;
    const changed = tally.wasReceipt(bytes);
    summary = changed ? `CHANGED IN TRANSIT: ${error.message}. ${AGAIN}` : `NOT A RECEIPT: ${error.message}.`;
    exit = changed ? CANNOT_VERIFY : INVALID;
  }
  say(quiet ? `${file}: ${summary}` : ["", file, ...lines, summary].join("\n"));
  return exit;
}

const given = parseArguments(process.argv.slice(2));
const pinned = given.fingerprint === null ? null
  : tally.parseFingerprint(given.fingerprint) ?? usage("the fingerprint was misread: its check letters do not fit");
let election;
try {
  election = tally.openBundle(readBundle(given.bundle), pinned);
} catch (error) {
  if (!(error instanceof tally.BadBundle)) throw error;
  process.stderr.write(`error: the bundle in \`${given.bundle}\` is not valid\n  why: ${tally.printable(error.message)}\n`);
  process.exit(INVALID);
}
const code = tally.fingerprintOf(election.genesis);
if (!given.quiet) {
  if (tally.latest(election).manifest.kind === "rehearsal") say("REHEARSAL: this receipt does not count for the live election.\n");
  say(pinned === null
    ? `\u2013 No fingerprint was given, so the bundle itself was not checked: ${code}.\n  Compare this code with the published one.`
    : `\u2713 The bundle has the fingerprint that you gave: ${code}.`);
  if (pinned !== null && tally.isShort(pinned)) say(`\u2013 ${tally.SHORT_WARNING}`);
}
const note = given.note === null ? null : read(given.note);
const exits = given.files.map((file) => judge(file, election, note, given.quiet));
process.exitCode = [INVALID, CANNOT_VERIFY].find((exit) => exits.includes(exit)) ?? DONE;
