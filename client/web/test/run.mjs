// Runs files of browser tests one after another: the named ones, or all that `npm run rules` does not run. To run
// several at once, use `cargo nextest run --run-ignored all browser::`.
//
//   npm test -- [FILE.test.mjs...] [--reverse] [options of node, such as --test-name-pattern=TEXT]
//
// `--reverse` reverses the order of the files, and of the tests in each. `TALLY_BIN` is the folder with the
// programs. `TALLY_NIGHTLY=1` adds the long tests. If `TALLY_SCREENSHOTS` is set, screenshots go to that folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync, readFileSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import { Night } from "./night.mjs";

/** The files that need another kind of night than Iowa's. A night costs about as much as five tests. */
const KINDS = {
  "count.test.mjs": "count",
  "desk-publish.test.mjs": "iowa-2020 --older",
  ...(process.env.TALLY_NIGHTLY && { "desk-failover.test.mjs": "nevada-2020" }),
};

const pathOf = (name) => fileURLToPath(new URL(name, import.meta.url));

function exitWithUsage(message) {
  console.error(message);
  process.exit(64);
}

const words = process.argv.slice(2);
const named = words.filter((word) => !word.startsWith("-")).map((word) => basename(word));
const isReversed = words.includes("--reverse");
const nodeOptions = words.filter((word) => word.startsWith("-") && word !== "--reverse");

const { rules } = JSON.parse(readFileSync(pathOf("../package.json"), "utf8")).scripts;
const all = readdirSync(pathOf(".")).filter((name) => name.endsWith(".test.mjs") && !rules.includes(`test/${name}`));
for (const name of named) {
  if (!all.includes(name)) exitWithUsage(`\`${name}\` is not a browser test: use one of ${all.join(" ")}`);
}

const queue = all.filter((name) => named.length === 0 || named.includes(name));
if (isReversed) queue.reverse();

/** Files of the same kind use the same saved night. */
const nights = new Map();
const failed = [];
let child;

async function runFile(name) {
  const kind = KINDS[name] ?? "iowa-2020";
  const usesNight = readFileSync(pathOf(name), "utf8").includes("./fixture.mjs");
  if (usesNight && !nights.has(kind)) nights.set(kind, await Night.run(kind));
  if (process.exitCode !== undefined) return;
  const kept = JSON.stringify(usesNight ? nights.get(kind).kept : {});
  const env = { ...process.env, TALLY_KEPT: kept, ...(isReversed && { TALLY_REVERSE: "1" }) };
  child = spawn(process.execPath, [...nodeOptions, pathOf(name)], { env, cwd: pathOf(".."), stdio: "inherit" });
  const [status] = await once(child, "close");
  if (status !== 0) failed.push(name);
}

for (const signal of ["SIGINT", "SIGTERM"]) {
  process.once(signal, () => {
    process.exitCode = 130;
    queue.length = 0;
    child?.kill("SIGINT");
  });
}

for (const name of queue) {
  console.log(`# ${name}`);
  await runFile(name).catch((error) => {
    console.error(`${name} did not start: ${error.message}`);
    failed.push(name);
  });
}
for (const night of nights.values()) night.remove();
if (failed.length > 0) {
  console.error(`browser tests failed; to repeat them, run in client/web: npm test -- ${failed.join(" ")}`);
  process.exitCode ??= 1;
}
