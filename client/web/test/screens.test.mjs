// Pages, commands and files agree on order, leader, margin, totals, progress and official status on awkward nights.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { launch } from "./browser.mjs";
import { NewElection } from "./new-election.mjs";
import { Screens } from "./screens.mjs";

const ROSTER = `precinct-tally/roster/v1
county alder - - - Alder
county canary - 0 - Test line
unit P-1 precinct alder 900 North
unit P-2 precinct alder 900 South
unit P-3 precinct alder 900 Millpond
unit P-4 precinct alder 900 West
unit canary precinct canary - Test line
`;

const ONE_RACE = `precinct-tally/rules/v1
title Straw poll
room ballots Ballots cast
column votes Votes
result votes
must votes = ballots
group 01-park Jo Park
group 02-ruiz Ana Ruiz
group write-ins Write-ins
`;

const CONTESTS = `precinct-tally/rules/v1
title Straw polls
room ballots Ballots cast
each rejected Blank or rejected
column votes Votes
result votes
must votes + rejected = ballots
contest governor Governor
group 01-park Jo Park
group 02-ruiz Ana Ruiz
group write-ins Write-ins
contest levy Renew the levy?
group 01-no No
group 02-yes Yes
group 03-abstain Abstain
contest mayor Mayor
group ash Di Ash
group elm Al Elm
contest sheriff Sheriff
group fir Bo Fir
group oak Ed Oak
group yew Cy Yew
`;

/** Write-ins have the most votes, and the test line has 500 more for Park. */
const RACE = {
  lines: [
    ["02-ruiz", "Ana Ruiz", 90],
    ["01-park", "Jo Park", 60],
    ["write-ins", "Write-ins", 95],
  ],
  headline: ["Ana Ruiz leads Jo Park by 30 votes", "Write-ins have more votes than Ana Ruiz"],
  final: ["Nobody is elected", "Write-ins have 95 votes, and could take a seat from Ana Ruiz"],
  leaders: ["02-ruiz"],
  margin: 30,
};

const RACE_WITHOUT_SOUTH = {
  lines: [
    ["01-park", "Jo Park", 40],
    ["02-ruiz", "Ana Ruiz", 20],
    ["write-ins", "Write-ins", 30],
  ],
  headline: ["Jo Park leads Ana Ruiz by 20 votes"],
  leaders: ["01-park"],
  margin: 20,
};

const RACE_RENAMED = {
  ...RACE,
  lines: RACE.lines.with(1, ["01-park", "Joy Parks", 60]),
  headline: RACE.headline.with(0, "Ana Ruiz leads Joy Parks by 30 votes"),
};

/** The leader has withdrawn. */
const GOVERNOR = {
  ...RACE,
  id: "governor",
  headline: ["Ana Ruiz (withdrawn) leads Jo Park by 30 votes", "Write-ins have more votes than Ana Ruiz (withdrawn)"],
  final: ["Nobody is elected", "could take a seat from Ana Ruiz (withdrawn)"],
};

/** Abstentions are the largest line. */
const LEVY = {
  id: "levy",
  lines: [
    ["02-yes", "Yes", 105],
    ["01-no", "No", 75],
    ["03-abstain", "Abstain", 120],
  ],
  headline: ["“Yes” leads by 30 votes"],
  final: ["Most votes: “Yes”"],
  leaders: ["02-yes"],
  margin: 30,
};

/** Millpond reports 500 votes for Elm on 20 ballots. Without that sheet Ash leads. */
const MAYOR = {
  id: "mayor",
  lines: [
    ["elm", "Al Elm", 620],
    ["ash", "Di Ash", 160],
  ],
  headline: ["No leader yet: 1 precinct is being checked"],
  leaders: ["elm"],
  margin: 460,
  beingChecked: { "P-3": "Millpond" },
};

const SHERIFF = {
  id: "sheriff",
  lines: [
    ["oak", "Ed Oak", 130],
    ["yew", "Cy Yew", 130],
    ["fir", "Bo Fir", 40],
  ],
  headline: ["Ed Oak and Cy Yew are tied"],
  final: ["Nobody is elected", "Ed Oak and Cy Yew are tied. The party must break the tie"],
  leaders: ["oak", "yew"],
  margin: 0,
};

let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

/** Starts an election. A `step` is a subtest that fails with all of its disagreements; later steps still run. */
async function start(t, rules, options) {
  const night = new NewElection();
  const screens = new Screens(night, browser);
  t.after(async () => {
    await screens.desk?.context().close();
    await night.remove();
  });
  await night.start(rules, ROSTER, options);
  const step = (name, work) =>
    t.test(name, async () => {
      await work();
      const found = screens.disagreements.splice(0);
      assert.ok(found.length === 0, `screens disagree:\n${found.join("\n")}`);
    });
  return { night, screens, step };
}

const confirm = (night, unit, numbers) => night.send("attest --channel paper", unit, numbers, night.key("operator", 0));
const voidTestLine = (night) => night.tally(`void canary --reason votes ${night.both("registrar")}`);

// This election is live, because the press file of a rehearsal has no official status.
test("every screen agrees on one race, from its publication to a renaming after the certification", async (t) => {
  const { night, screens, step } = await start(t, ONE_RACE, "--live --no-embargo --no-safeguards");
  night.send("submit", "P-1", [90, 40, 20, 30]);
  confirm(night, "P-1", [90, 40, 20, 30]);
  night.send("submit", "P-2", [155, 20, 70, 65]);
  night.send("submit", "canary", [500, 500, 0, 0]);
  await screens.signIn();
  const progress = { confirmed: 1, "reported once": 1, "not reported": 2 };
  const unofficial = { contests: [RACE], progress, official: "unofficial" };
  const certified = { ...unofficial, official: "certified" };

  await step("published", async () => {
    await screens.deskPreview(unofficial, "publish");
    await screens.act(unofficial, "publish --all --reason first");
    await screens.published(unofficial);
    await screens.recorded(unofficial);
  });
  await step("certified", async () => {
    night.tally(`close --reason over ${night.both("publisher")}`);
    assert.match(night.tally(`certify ${night.both("publisher")}`, 2), /include votes of the test line/);
    voidTestLine(night);
    await screens.act(unofficial, "close --reason over");
    await screens.deskPreview(certified, "certify");
    await screens.act(certified, "certify");
    assert.match(screens.preview, /^Precincts without a report: \S/m);
    await screens.published(certified);
    await screens.certified(certified);
  });
  await step("one precinct withheld", async () => {
    const withheld = {
      contests: [RACE_WITHOUT_SOUTH],
      progress: { confirmed: 1, "not published": 1, "not reported": 2 },
      official: "withheld",
      changesLeader: true,
    };
    await screens.deskPreview(withheld, "hold", "South");
    await screens.act(withheld, "hold --unit P-2 --reason checking");
    await screens.published(withheld);
    await screens.recorded(certified);
    assert.match(night.tally("outlook"), /all recorded figures, published or not/);
    await screens.certified(certified, 0, "Unofficial while the totals are incomplete");
  });
  await step("published again", async () => {
    await screens.act({ ...certified, changesLeader: true }, "publish --unit P-2 --reason checked");
    await screens.published(certified);
  });
  await step("a candidate renamed", async () => {
    night.tally(`election amend --rename-candidate 'Jo Park=Joy Parks' --reason misspelt ${night.both("authority")}`);
    const corrected = { contests: [RACE_RENAMED], progress, official: "corrected" };
    await screens.published(corrected);
    await screens.recorded(corrected);
    await screens.certified(certified, 1);
  });
  await step("certified again", async () => {
    night.tally(`certify ${night.both("publisher")}`);
    const page = await screens.checkStatement();
    await page.getByText("That certification replaces this one").waitFor();
    await page.context().close();
  });
});

test("every screen agrees on a withdrawn leader, abstentions, an impossible sheet and a tie", async (t) => {
  const { night, screens, step } = await start(t, CONTESTS);
  // The ballots, then each contest's lines and its blank ballots.
  const sheets = {
    "P-1": [200, [40, 50, 60, 50], [50, 70, 80, 0], [120, 80, 0], [20, 100, 80, 0]].flat(),
    "P-2": [80, [15, 30, 30, 5], [20, 30, 30, 0], [40, 40, 0], [10, 25, 45, 0]].flat(),
    "P-3": [20, [5, 10, 5, 0], [5, 5, 10, 0], [0, 500, 0], [10, 5, 5, 0]].flat(),
  };
  screens.runDrill(sheets);
  confirm(night, "P-1", sheets["P-1"]);
  night.send("submit", "canary", [500, [500, 0, 0, 0], [500, 0, 0, 0], [500, 0, 0], [500, 0, 0, 0]].flat());
  night.tally(`roster withdraw governor.02-ruiz --reason retired ${night.both("registrar")}`);
  await screens.signIn();
  const progress = { confirmed: 1, "reported once": 1, "under review": 1, "not reported": 1 };
  const unofficial = { contests: [GOVERNOR, LEVY, MAYOR, SHERIFF], progress, official: "unofficial" };

  await step("published", async () => {
    await screens.deskPreview(unofficial, "publish");
    await screens.act(unofficial, "publish --all --reason first");
    await screens.published(unofficial);
    await screens.recorded(unofficial);
    await screens.drillScore(unofficial);
  });
  await step("certified, then another withdrawal", async () => {
    const certified = { ...unofficial, official: "certified" };
    voidTestLine(night);
    await screens.deskPreview(unofficial, "close");
    await screens.act(unofficial, "close --reason over");
    await screens.deskPreview(certified, "certify");
    await screens.act(certified, "certify");
    assert.match(
      screens.preview,
      /warning: the statement will name no leader of `Mayor`, because the figures of Millpond /,
    );
    const preview = night.tally(`roster withdraw sheriff.yew --reason moved ${night.both("registrar")}`);
    assert.match(preview, /headline +Sheriff: Nobody is elected\. Ed Oak and Cy Yew \(withdrawn\) are tied/);
    const tied = ["Ed Oak and Cy Yew (withdrawn) are tied"];
    const sheriff = { ...SHERIFF, headline: tied, final: ["Nobody is elected", ...tied] };
    await screens.published({ contests: [sheriff], progress, official: "corrected" });
    await screens.certified(certified, 1);
  });
});

const SEATS = `${CONTESTS.slice(0, CONTESTS.indexOf("contest "))}contest board Party board
seats 2
group ash Di Ash
group elm Al Elm
group yew Cy Yew
contest bylaws Amend the bylaws?
needs at-least 2/3 of votes
group no No
group yes Yes
`;

const BOARD = {
  id: "board",
  lines: [
    ["ash", "Di Ash", 150],
    ["elm", "Al Elm", 130],
    ["yew", "Cy Yew", 120],
  ],
  headline: ["Leading for 2 seats: Di Ash and Al Elm", "Last seat: Al Elm leads Cy Yew by 10 votes"],
  final: ["Elected: Di Ash and Al Elm", "Al Elm won the last seat by 10 votes over Cy Yew"],
  won: "Di Ash; Al Elm",
  leaders: ["ash"],
  margin: 20,
};

const BYLAWS = {
  id: "bylaws",
  lines: [
    ["yes", "Yes", 133],
    ["no", "No", 67],
  ],
  headline: ["Not enough to pass"],
  soFar: ["Failing so far", "It needs at least two thirds, which is 134"],
  final: ["Failed", "133 of 200 votes were “Yes” (66.5%)"],
  won: "false",
  leaders: ["yes"],
  margin: 66,
};

test("every screen agrees on seats and a threshold while counting, once certified, and after a correction", async (t) => {
  const { night, screens, step } = await start(t, SEATS);
  night.send("submit", "P-1", [200, 150, 130, 120, 0, 67, 133, 0]);
  night.tally(`publish --all --reason first ${night.both("publisher")}`);
  const progress = { "reported once": 1, "not reported": 3 };
  const counting = { contests: [BOARD, BYLAWS], progress, official: "unofficial" };
  const certified = { ...counting, official: "certified" };
  const everywhere = async (outcome) => {
    await screens.published(outcome);
    await screens.recorded(outcome);
  };

  await step("counting", async () => {
    await everywhere(counting);
    await screens.act(counting, "close --reason over");
    assert.match(screens.preview, /can still change the outcome of: Party board, Amend the bylaws\?/);
  });
  await step("certified", async () => {
    await screens.act(certified, "certify");
    await everywhere(certified);
    await screens.certified(certified);
  });
  await step("corrected", async () => {
    const reviewers = `${night.key("reviewer", 0)} ${night.key("reviewer", 1)}`;
    night.send("recanvass --adopt --reason exchanged", "P-1", [200, 150, 120, 130, 0, 67, 133, 0], reviewers);
    const board = {
      ...BOARD,
      lines: [BOARD.lines[0], ["yew", "Cy Yew", 130], ["elm", "Al Elm", 120]],
      headline: ["Leading for 2 seats: Di Ash and Cy Yew", "Last seat: Cy Yew leads Al Elm by 10 votes"],
      corrected: ["Certified: Di Ash and Al Elm elected", "A correction in North", "Cy Yew leads Al Elm by 10 votes"],
    };
    await everywhere({ contests: [board, BYLAWS], progress, official: "corrected" });
  });
});
