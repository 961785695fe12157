// Runs the browser tests: every test file that `npm run rules` does not run. Several files run at once.
//
//   npm test -- [FILE.test.mjs...] [--reverse] [--jobs=N] [options of node, such as --test-name-pattern=TEXT]
//
// `--reverse` reverses the order of the files, and of the tests in each. `TALLY_BIN` is the folder with the
// programs. `TALLY_NIGHTLY=1` adds the long tests. If `TALLY_SCREENSHOTS` is set, screenshots go to that folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { availableParallelism } from "node:os";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { Night } from "./night.mjs";
import { needs } from "./tools.mjs";

/** The files that need another kind of night than Iowa's. A night costs about as much as five tests. */
const KINDS = {
  "count.test.mjs": "count",
  "desk-publish.test.mjs": "iowa-2020 --older",
  ...(process.env.TALLY_NIGHTLY && { "desk-failover.test.mjs": "nevada-2020" }),
};

/** A job keeps one core busy. More jobs would only wait longer, while their nodes and pages go on working. */
const DEFAULT_JOBS = Math.min(availableParallelism(), 6);

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));

function exitWithUsage(message) {
  console.error(message);
  process.exit(64);
}

const words = process.argv.slice(2);
const named = words.filter((word) => !word.startsWith("-")).map((word) => basename(word));
const isReversed = words.includes("--reverse");
const jobs = Number(words.find((word) => word.startsWith("--jobs="))?.split("=")[1] ?? DEFAULT_JOBS);
const nodeOptions = words.filter((word) => word.startsWith("-") && !/^--(reverse$|jobs=)/.test(word));
if (!Number.isInteger(jobs) || jobs < 1) exitWithUsage("--jobs needs a whole number of at least 1");

const { rules } = JSON.parse(readFileSync(pathOf("../package.json"), "utf8")).scripts;
const all = readdirSync(pathOf(".")).filter((name) => name.endsWith(".test.mjs") && !rules.includes(`test/${name}`));
for (const name of named) {
  if (!all.includes(name)) exitWithUsage(`\`${name}\` is not a browser test: use one of ${all.join(" ")}`);
}

// Large files start first, so that the jobs end at about the same time.
const queue = all.filter((name) => named.length === 0 || named.includes(name));
queue.sort((one, other) => statSync(pathOf(other)).size - statSync(pathOf(one)).size);
if (isReversed) queue.reverse();

const reasonToSkip = needs("Chromium").skip;
if (reasonToSkip) for (const name of queue.splice(0)) console.log(`skipped: ${name} # ${reasonToSkip}`);

const running = new Set();
const failed = [];

/** Runs one file. Its output is printed at its end, so that the lines of several files do not mix. */
async function runFile(name, kept) {
  const env = { ...process.env, TALLY_KEPT: JSON.stringify(kept), ...(isReversed && { TALLY_REVERSE: "1" }) };
  const child = spawn(process.execPath, ["--import", pathOf("processor-time.mjs"), ...nodeOptions, pathOf(name)], {
    env,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const output = [];
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => output.push(chunk));
  running.add(child);
  const [status] = await once(child, "close");
  running.delete(child);
  process.stdout.write(`# ${name}\n${Buffer.concat(output)}`);
  if (status !== 0) failed.push(name);
}

/** Takes files from the queue until it is empty. Files of the same kind use the same saved night. */
async function runJob() {
  const nights = new Map();
  while (queue.length > 0) {
    const name = queue.shift();
    const kind = KINDS[name] ?? "iowa-2020";
    try {
      const usesNight = readFileSync(pathOf(name), "utf8").includes("./fixture.mjs");
      if (usesNight && !nights.has(kind)) nights.set(kind, await Night.run(kind));
      if (process.exitCode === undefined) await runFile(name, usesNight ? nights.get(kind).kept : {});
    } catch (error) {
      console.error(`${name} did not start: ${error.message}`);
      failed.push(name);
    }
  }
  for (const night of nights.values()) night.remove();
}

for (const signal of ["SIGINT", "SIGTERM"]) {
  process.once(signal, () => {
    process.exitCode = 130;
    queue.length = 0;
    for (const child of running) child.kill("SIGINT");
  });
}

await Promise.all(Array.from({ length: jobs }, runJob));
if (failed.length > 0) {
  console.error(`browser tests failed; to repeat them, run in client/web: npm test -- ${failed.join(" ")}`);
  process.exitCode ??= 1;
}
