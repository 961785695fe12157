#!/usr/bin/env node
// Recounts published results from an archive of the log. This file only reads the command line and the files.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { asWritten, attempt, printable } from "../dist/bytes.js";
import { parseFingerprint } from "../dist/code.js";
import { useEquation, useLadder } from "../dist/ed25519.js";
import { parseCheckpoint } from "../dist/note.js";
import { causeOf, EXIT, Problem, recount } from "../dist/recount/index.js";
import { nativeEd25519Verify, nativeX25519 } from "./equation.mjs";
import { withProgress } from "./progress.mjs";

const USAGE = "recount.mjs ARCHIVE [RESULTS.json...] --fingerprint CODE";
const HELP = `Derive the results from the signed records of the log, and compare the published ones with them

Usage: ${USAGE}

  ARCHIVE             The folder that \`tally log archive\` wrote
  RESULTS.json        The file of \`tally export --format json\`, one for each contest. Without
                      any, the results of every contest in the archive are recounted
  --fingerprint CODE  The election's fingerprint, as published before the night

It does not check a caucus's arithmetic or award delegates.

Exit codes:
  0   confirmed
  1   failed; the message says why
  2   the command line is wrong, or a file cannot be read
  10  the results differ from the log, or the archive is not valid
  11  the recount cannot decide or cannot prove a final outcome, a file of the archive is
      missing or cut short, the archive has later entries than its checkpoint covers, or this
      program is too old`;

/** @type {(why: string) => Problem} */
const wrongCommand = (why) => new Problem(EXIT.usage, "the command line is wrong", why, `run ${USAGE}`);

/** @returns {{ values: { fingerprint?: string, help?: boolean }, positionals: string[] }} */
function readArguments() {
  try {
    const options = { fingerprint: { type: "string" }, help: { type: "boolean", short: "h" } };
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    throw wrongCommand(causeOf(error).split(". ")[0]);
  }
}

/** @type {(name: string) => { name: string, bytes: Uint8Array }} */
function readResults(name) {
  try {
    return { name, bytes: readFileSync(name) };
  } catch (error) {
    const now = "name the archive first, then the files of results; for a folder of them write FOLDER/*.json";
    throw new Problem(EXIT.usage, `cannot read \`${name}\``, causeOf(error), now);
  }
}

/** @returns {import("../dist/recount/index.js").Report} */
function run() {
  const { values, positionals } = readArguments();
  if (values.help) return { lines: [HELP], exit: EXIT.done };
  const [archive, ...results] = positionals;
  if (archive === undefined) throw wrongCommand("it needs an archive");
  if (values.fingerprint === undefined) throw wrongCommand("--fingerprint is missing");
  const pinned = parseFingerprint(values.fingerprint);
  if (pinned === null) {
    const why = "it has the wrong length, or its check letters do not fit";
    throw new Problem(EXIT.usage, "the fingerprint is mistyped", why, "copy it again from where it was published");
  }
  /** @type {import("../dist/recount/archive.js").Folder} */
  const folder = {
    // The verifier expects `slice` to copy, and that of a Buffer does not.
    read: (path) => new Uint8Array(readFileSync(join(archive, path))),
    list: (path) =>
      readdirSync(join(archive, path), { withFileTypes: true }).flatMap((one) => (one.isDirectory() ? [] : one.name)),
  };
  useEquation(nativeEd25519Verify);
  useLadder(nativeX25519);
  // This size is only shown. The recount verifies the checkpoint, and says what is wrong with it.
  const size = attempt(() => Number(parseCheckpoint(asWritten(folder.read("checkpoint"))).checkpoint.size)) ?? 0;
  return withProgress("recounting", size, "records", () => recount(folder, results.map(readResults), pinned));
}

try {
  const { lines, exit } = run();
  console.log(printable(lines.join("\n")));
  process.exitCode = exit;
} catch (error) {
  const again = "fetch the files again; if it still fails, report this as a fault of the recount";
  const { message, why, now, exit } =
    error instanceof Problem ? error : new Problem(EXIT.failed, "the recount failed", causeOf(error), again);
  console.error(printable(`error: ${message}\n  why: ${why}\n  now: ${now}`));
  process.exitCode = exit;
}
