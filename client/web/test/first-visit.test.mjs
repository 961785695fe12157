// A chair opens her card for the first time while one machine is off, frozen, or deaf at its public port.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const reasonToSkip = () => {
  if (!process.env.TALLY_FIREFOX) return "runs with ./ops/test --only pages";
  return process.getuid() === 0 ? false : "needs root and network namespaces";
};

/** The limit is the promise of the manual. The card's own wait takes ten of these seconds. */
const MOST_SECONDS = 30;

test("a first visit brings a receipt whichever machine fails, and operations see which", {
  skip: reasonToSkip(),
}, () => {
  const script = fileURLToPath(new URL("first-visit.mjs", import.meta.url));
  const namespaces = ["--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"];
  const options = { encoding: "utf8", timeout: 20 * 60_000, killSignal: "SIGKILL" };
  const lines = execFileSync("unshare", [...namespaces, process.execPath, script], options)
    .trim()
    .split("\n");
  assert.equal(lines.length, 18);
  for (const { problems, ...visit } of lines.map((line) => JSON.parse(line))) {
    console.log(`figures ${JSON.stringify(visit)}`);
    const said = JSON.stringify({ visit, problems });
    assert.ok(visit.seconds <= MOST_SECONDS, said);
    const cause = visit.fault === "public port hangs" ? "runs and works with the other nodes" : "does not respond";
    assert.ok(problems[0].says.startsWith(`n${visit.machine} ${cause}`), said);
    assert.match(problems[1].says, new RegExp(`does not open on 10.75.0.${visit.machine}`), said);
    assert.equal(problems.length, 2, said);
  }
});
