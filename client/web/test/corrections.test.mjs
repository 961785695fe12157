// Two contests, and a county in two districts: a campaign disputes one cell while a recount is open.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, before, test } from "node:test";
import { hold, launch, open } from "./browser.mjs";
import { button, next, say, signIn } from "./desks.mjs";
import { NewElection } from "./new-election.mjs";
import { isRight, propose, tickAll } from "./reviews.mjs";

const RULES = `precinct-tally/rules/v1
title Spring vote
safeguards
level 5
column votes Votes
result votes
contest gov Governor
group park Jo Park
group ruiz Ana Ruiz
contest levy Levy
group no No
group yes Yes
`;
const ROSTER = `precinct-tally/roster/v1
county alder - - 1 Alder
county alder-2 - - 2 Alder
county birch - - 2 Birch
county canary - 0 - Test line
unit P-1 precinct alder - Library
unit P-2 precinct alder-2 - Mill
unit P-3 precinct birch - Ferry
unit canary precinct canary - Test line
`;
const TRUSTING = { ignoreHTTPSErrors: true };

const night = new NewElection();
const tally = night.tally.bind(night);
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

const sees = (page, text) => page.getByText(text).first().waitFor();
const fetchJson = (page, path) => page.evaluate(async (it) => (await fetch(it)).json(), path);

async function signAsSecond(page) {
  await next(page, "review");
  await tickAll(page);
  await button(page, say.agree).click();
  await sees(page, say.decisionRecorded);
}

test("a correction of the levy leaves the recount for governor as a task", async () => {
  night.send("submit", "P-1", [40, 60, 20, 30]);
  night.send("submit", "P-2", [45, 50, 25, 35]);
  night.send("submit", "P-3", [7, 8, 5, 9]);
  tally(`publish --county Alder --reason open ${night.both("publisher")}`);
  const board = await open(browser, night.pages, TRUSTING);
  await sees(board, "2 of 3 precincts");
  const { counties } = await fetchJson(board, "/v1/page/counties");
  assert.equal(counties.filter(({ name }) => name.startsWith("Alder")).length, 1);
  tally(`publish --all --reason open ${night.both("publisher")}`);

  night.send("recount --reason cards", "P-1", [60, 40, 20, 30], night.both("reviewer").replace(" --yes", ""));
  tally(`dispute P-1 --cell 'levy.no votes 21' --reason captain ${night.key("observer", 0)} --yes`);
  const correction = `review P-1 --correct 'levy.no votes 21' --reason paper ${night.both("reviewer")}`;
  const preview = tally(`${correction} --dry-run`);
  assert.match(preview, /settles: dispute \(entry \d+\).*stay open: recount \(entry \d+\)/s);

  const desks = [];
  for (const card of night.printCards("name,role\nRita,reviewer\nRuth,reviewer\n")) {
    desks.push(await signIn(browser, `${night.pages}/desk#card=${card}`, "table", TRUSTING));
  }
  const [rita, ruth] = desks;
  await next(rita, "review");
  await button(rita, say.upholdAndCorrect).click();
  await sees(rita, /stay open: recount/);
  await hold(rita, "correction-preview");
  await propose(rita);
  await signAsSecond(ruth);
  assert.match(tally("trace P-1"), /upheld the campaign's dispute, and corrected/);

  const entry = /recount \(entry (\d+)\)/.exec(preview)[1];
  const adoption = `--adopt --reason cards ${night.both("reviewer")} --dry-run`;
  const fromEntry = tally(`recanvass --from ${entry} ${adoption}`);
  assert.doesNotMatch(fromEntry, /undoes a correction/);
  assert.match(fromEntry, /stays 21, as reviewers have corrected it since; that entry has 20/);
  assert.match(tally(`recount sheet.toml ${adoption}`), /undoes a correction/);

  await rita.getByText(say.openCount, { exact: true }).waitFor();
  await hold(rita, "correction-recount-is-a-task");
  await next(rita, "review");
  await button(rita, isRight("recount")).waitFor();
  await hold(rita, "correction-recount");
  await button(rita, isRight("recount")).click();
  await propose(rita);
  await signAsSecond(ruth);
  assert.match(tally("results --contest gov"), /Jo Park leads/);
  assert.match(tally("results --contest levy"), /No +51\b/, "the recount has not undone the correction");

  tally(`close --reason done ${night.both("publisher")}`);
  tally(`certify ${night.both("publisher")}`);
  tally("statement --out statement.pdf");
  const printed = execFileSync("pdftotext", [night.path("statement.pdf"), "-"], { encoding: "utf8" });
  assert.doesNotMatch(printed, /\(district/);
});
