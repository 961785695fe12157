// A vote for national delegates in two districts: a dispute moves one, and every page says the same.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { after, before, test } from "node:test";
import { fileURLToPath } from "node:url";
import { hold, launch, open } from "./browser.mjs";
import { button, next, say, signIn } from "./desks.mjs";
import { NewElection } from "./new-election.mjs";

const RULES = `precinct-tally/rules/v1
title Alder County caucuses
safeguards
level 5
column votes Votes
result votes
delegates district 1 3
delegates district 2 3
delegates at-large 4
delegates qualify at-least 15/100
delegates rounding largest-fraction
group ash Di Ash
group elm Bo Elm
group yew Cy Yew
`;
const ROSTER = `precinct-tally/roster/v1
county alder - - 1 Alder
county birch - - 2 Birch
county canary - 0 - Test line
unit P-1 precinct alder 9000 North
unit P-2 precinct birch 9000 South
unit P-3 precinct birch 900 Ferry
unit P-4 precinct birch 900 Mill
unit canary precinct canary - Test line
`;
const MOVE = "2 delegates move from Bo Elm to Di Ash";
const TRUSTING = { ignoreHTTPSErrors: true };

const night = new NewElection();
const tally = night.tally.bind(night);
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

const fromRoot = (path) => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
const sees = (page, text) => page.getByText(text).first().waitFor();
const rowsOf = (table) =>
  table
    .locator("tbody tr")
    .evaluateAll((rows) => rows.map(({ cells }) => [...cells].map((it) => it.textContent.trim())));

/** Nothing is published yet. */
async function findMergedPrecinct(board) {
  await board.getByRole("searchbox").fill("mill");
  await board.locator(".places li", { hasText: "Merged" }).getByRole("link").click();
  await sees(board, /merged this precinct into South\. Only that precinct's report counts for both\. Reason: no hall/);
  await hold(board, "precinct-merged");
  await board.getByRole("link", { name: "South" }).click();
  await sees(board, "Two registrars merged Mill into this precinct.");
  await board.getByRole("link", { name: "All results" }).click();
}

/** Ferry reports more votes than it has voters. */
async function voidImpossibleSheet(board) {
  night.send("submit", "P-3", [10, 9000, 30]);
  await sees(board.locator(".race"), "being checked. A number with +");
  const rows = await rowsOf(board.locator(".delegates details", { hasText: "At large" }));
  assert.match(rows.map((row) => row.at(-1)).join(" "), /^((\?|[1-9]\+) ?){3}$/);
  await hold(board, "delegates-being-checked");
  tally(`void P-3 --reason 'wrong sheet' ${night.both("registrar")}`);
  await board.goto(`${night.pages}/#unit=P-3`);
  await sees(board, /report out of the results.* Reason: wrong sheet/);
  await board.getByText("The figures that left the totals").click();
  await sees(board, "Bo Elm: 9,000");
  await board.context().close();
}

async function upholdAndCorrect() {
  const desks = [];
  for (const card of night.printCards("name,role\nRita,reviewer\nRuth,reviewer\nPaul,publisher\n")) {
    desks.push(await signIn(browser, `${night.pages}/desk#card=${card}`, "table", TRUSTING));
  }
  const [rita, ruth, paul] = desks;
  await next(rita, "review");
  for (const text of ["The observer “observer-1” disputes", "Agreeing with the report", MOVE]) await sees(rita, text);
  await hold(rita, "delegates-dispute");
  await button(rita, say.upholdAndCorrect).click();
  await rita.getByLabel(say.reason).fill("the paper says so");
  await sees(rita.locator(".effect"), "Di Ash");
  await hold(rita, "delegates-uphold");
  await button(rita, say.propose).click();
  await sees(rita, say.waitsForReviewer);
  await next(ruth, "review");
  await sees(ruth, "The observer “observer-1” disputes");
  await hold(ruth, "delegates-second-reviewer");
  await button(ruth, say.agree).click();
  await sees(ruth, say.decisionRecorded);
  await sees(paul, "Di Ash 7");
  await button(paul, "Withhold everything").click();
  await sees(paul, /National delegates afterwards: .*Di Ash 0 \(now 7\)/);
  await Promise.all(desks.map((page) => page.context().close()));
}

/** A recount that was not adopted would move delegates. */
function recountRefusesFalseFinal() {
  execFileSync(fromRoot("ops/dev/verifier.sh"), ["build"]);
  tally("log archive copy");
  assert.equal(JSON.parse(night.text("copy/results/precinct/P-4.json")).state, "merged");
  const file = JSON.parse(night.text("copy/results/results.json"));
  const words = [
    fromRoot("client/verifier/bin/recount.mjs"),
    "copy",
    "file.json",
    "--fingerprint",
    night.env.TALLY_FINGERPRINT,
  ];
  const exits = [{}, { is_final: true, can_change: false }].map((change) => {
    writeFileSync(night.path("file.json"), JSON.stringify({ ...file, outcome: { ...file.outcome, ...change } }));
    return spawnSync(process.execPath, words, { cwd: night.folder }).status;
  });
  assert.deepEqual(exits, [0, 10]);
}

test("a correction upholds its dispute, and page, statement and /check have one table", async () => {
  tally(`roster merge P-4 P-2 --voters 9900 --reason 'no hall' ${night.both("registrar")}`);
  const early = await open(browser, night.pages, TRUSTING);
  await findMergedPrecinct(early);
  tally(`publish --all --reason open ${night.both("publisher")}`);
  night.send("submit", "P-1", [2000, 2400, 698]);
  night.send("attest --channel paper", "P-1", [2000, 2400, 698], night.key("operator", 0));
  night.send("submit", "P-2", [3002, 1100, 800]);
  await voidImpossibleSheet(early);
  tally(`roster close P-3 --reason flooded ${night.both("registrar")}`);
  const claims = "--cell 'ash votes 2800' --cell 'elm votes 1600'";
  tally(`dispute P-1 ${claims} --reason captain ${night.key("observer", 0)} --yes`);
  await upholdAndCorrect();
  const unit = JSON.parse(tally("trace P-1 --json"));
  assert.match(JSON.stringify(unit), /"standing":"verified"/);
  assert.match(tally("outlook"), /Di Ash 7, Bo Elm 3\. No precinct is open/);

  tally(`close --reason done ${night.both("publisher")}`);
  tally(`certify ${night.both("publisher")}`);
  const board = await open(browser, night.pages, TRUSTING);
  for (const text of ["14.98%", "Birch: Ferry"]) await sees(board, text);
  const partOf = (name) => board.locator(".delegates details", { hasText: name });
  assert.deepEqual(await rowsOf(partOf("District 1 · 3 delegates")), [
    ["Di Ash", "2,800", "54.9%", "1.909", "2"],
    ["Bo Elm", "1,600", "31.4%", "1.091", "1"],
    ["Cy Yew", "698", "13.7%", "–", "0"],
  ]);
  const atLarge = partOf("At large · 4 delegates");
  assert.deepEqual((await rowsOf(atLarge))[0], ["Di Ash", "5,802", "58.0%", "2.730", "3"]);
  await sees(atLarge, /which is 1,500\. .* × 4 ÷ 8,502, .* would move a delegate\./);
  await hold(board, "delegates-board");
  await board.locator(".counties a", { hasText: "Birch" }).click();
  await board.locator(".places li", { hasText: "Closed" }).getByRole("link", { name: "Ferry" }).click();
  await sees(board, /closed this precinct.* Reason: flooded/);

  tally("statement --out statement.pdf");
  const first = execFileSync("pdftotext", ["-layout", "-l", "1", night.path("statement.pdf"), "-"], {
    encoding: "utf8",
  });
  const check = await open(browser, `${night.pages}/check#code=${/Certification (\S+)\./.exec(first)[1]}`, TRUSTING);
  await sees(check, "14.98%");
  const rows = await rowsOf(check.locator("table.numbers"));
  assert.deepEqual(rows[0], ["Di Ash", "5,802", "58.0%", "7"]);
  for (const row of rows) assert.match(first, new RegExp(row.join(" +")));
  await hold(check, "delegates-check");

  night.send("recount --reason cards", "P-1", [2000, 2400, 698], night.both("reviewer").replace(" --yes", ""));
  const preview = tally(`recount sheet.toml --reason again --dry-run ${night.both("reviewer")}`);
  assert.match(preview, /warning: the other figures would change the outcome: 2 delegates move from Di Ash/i);
  await check.reload();
  await sees(check, "could still change the outcome");
  recountRefusesFalseFinal();
});
