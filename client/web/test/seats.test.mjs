// Several seats, a threshold and a split contest, from the chair's page to the results page.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { DESK, hold, launch, open } from "./browser.mjs";
import { NewElection } from "./new-election.mjs";
import { en } from "./sheet.mjs";

const RULES = `precinct-tally/rules/v1
title Annual meeting
room ballots Ballots cast
each rejected Blank or rejected
column votes Votes
result votes
must votes + rejected = ballots
contest board Party board
seats 2
group ash Di Ash
group elm Al Elm
group yew Cy Yew
contest bylaw Amend the bylaws
needs at-least 2/3 of votes
group 1-yes Yes
group 2-no No
group 3-abstain Abstain
contest house House district 12
group best Bo Best
group wu Li Wu
contest north House district 13
group oak Ed Oak
sheet east board bylaw house
sheet mill board bylaw (house north)
`;
const ROSTER = `precinct-tally/roster/v1
county alder - - - Alder
unit P-1 precinct alder/mill 120 Mill
unit P-2 precinct alder/east 40 East
`;

const night = new NewElection();
let browser;

before(async () => {
  [browser] = await Promise.all([launch(), night.start(RULES, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

const visit = (path, options) => open(browser, night.pages + path, { ignoreHTTPSErrors: true, ...options });

test("a chair reads how each contest is won, and only impossible sums are questioned", async () => {
  const page = await visit(`/report#${/PRIVATE\S+/.exec(night.text("night/chairs/P-1.key"))}`);
  await page.getByRole("link", { name: en.report.yes, exact: true }).click();
  const type = async (sentence, numbers) => {
    await page.getByText(sentence).waitFor();
    for (const [at, number] of numbers.entries()) await page.locator("input.count").nth(at).fill(String(number));
  };
  const next = async () => {
    assert.equal(await page.getByText("do not fit").count(), 0);
    await page.getByRole("button", { name: en.report.next, exact: true }).click();
  };
  await type("Ballots cast", [100]);
  await next();
  await type("2 seats, vote for up to 2.", [51, 80, 70]);
  await page.getByText("These need at least 101 ballots, but 100 ballots were cast.").waitFor();
  await hold(page, "seats-chair");
  await type("2 seats", [45]);
  await next();
  await type("Needed: at least two thirds of votes.", [55, 35, 10]);
  await next();
  await type("Only some voters here have this contest.", [40, 30]);
  await next();
  await type("Ed Oak", [31]);
  const together = page.getByText("House district 12 and House district 13 together");
  await together.waitFor();
  await page.locator("input.count").first().fill("30");
  await together.waitFor({ state: "hidden" });
  await next();
});

test("the results page shows the last seat and the threshold, and what can still change", async () => {
  night.send("submit", "P-1", [100, 45, 80, 70, 0, 55, 35, 10, 0, 40, 30, 0, 30, 0]);
  night.tally(`publish --all --reason first ${night.both("publisher")}`);
  const page = await visit("/?contest=board", { size: DESK });
  await page.getByRole("heading", { name: "Leading for 2 seats: Al Elm and Cy Yew" }).waitFor();
  await page.getByText("Last seat: Cy Yew leads Di Ash by 25 votes.").waitFor();
  await page.getByText(/missing precincts? can change this\./).waitFor();
  assert.match(await page.locator(".last-seat").innerText(), /Cy Yew/);
  await hold(page, "seats-board");

  night.send("submit", "P-2", [30, 27, 10, 2, 0, 15, 15, 0, 0, 20, 10, 0]);
  await page.getByText("Di Ash and Cy Yew are tied for 1 seat.").waitFor();
  assert.equal(await page.locator(".last-seat").count(), 0);
  await page.goto(`${night.pages}/?contest=bylaw`);
  const failed = "70 of 120 votes are “Yes” (58.3%). It needs at least two thirds, which is 80.";
  await page.getByRole("heading", { name: "Failing so far" }).waitFor();
  await page.getByText(failed).waitFor();
  assert.match(await page.locator(".bars tbody tr", { has: page.locator(".needed") }).innerText(), /Yes.*58\.3/s);
  await page.locator(".counties").getByText("Yes 58.3%: below").waitFor();
  await hold(page, "seats-question");
  await page.goto(night.pages);
  await page.getByText(failed).waitFor();
  await hold(page, "seats-overview");
  const { contests } = JSON.parse(night.tally("outlook --contest board --json"));
  assert.deepEqual([contests[0].decided, contests[0].outcome_decided], [true, false]);
});
