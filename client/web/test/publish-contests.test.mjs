// An election with contests under embargo: what publishers and campaigns see, from the release to the certification.
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { connect } from "node:http2";
import { text as textOf } from "node:stream/consumers";
import { after, before, test } from "node:test";
import { DESK, hold, launch, open, picture } from "./browser.mjs";
import { ROSTER, RULES } from "./contests.mjs";
import { say as atDesk, enter } from "./desks.mjs";
import { NewElection } from "./new-election.mjs";
import { begin, publish as say, toOverview } from "./publishers.mjs";

const night = new NewElection();
let browser;

before(async () => {
  const rules = RULES.replace("room ", "first-results 2020-02-03T20:30-06:00\nembargo\nroom ");
  [browser] = await Promise.all([launch(), night.start(rules, ROSTER)]);
});
after(() => Promise.all([browser?.close(), night.remove()]));

function check(words, expected, exit = 0) {
  const said = night.tally(words, exit).replace(/\s+/g, " ");
  for (const text of expected) assert.ok(said.includes(text), `${text} in ${said}`);
}

async function signIn() {
  const [code] = night.printCards("name,role\nPaula,publisher\n");
  const address = `${night.pages}/desk#card=${code}`;
  const page = await open(browser, address, { ignoreHTTPSErrors: true, size: DESK });
  await page.getByLabel(atDesk.station).fill("desk 1");
  await enter(page);
  return page;
}

/** The bytes of a node's gRPC answer about an act of 128 to 16,383 bytes. */
async function effectWithoutKey(act) {
  const message = Buffer.concat([Buffer.from([10, (act.length % 128) + 128, act.length >> 7]), Buffer.from(act)]);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  const session = connect(night.pages, { ca: night.text("night/ca.crt") });
  const headers = { ":method": "POST", ":path": "/tally.v1.Effects/GetEffect", "content-type": "application/grpc" };
  return textOf(session.request(headers).end(Buffer.concat([head, message]))).finally(() => session.close());
}

const lines = (page, contest, text) => page.locator(".contest-lines", { hasText: contest }).getByText(text).waitFor();

/** A requested review of a settled precinct is open work, but changes no outlook. */
async function showsNoOutlookForRequestedReview(page) {
  const requested = { code: "under_review", weight: "confirm", count: 1, names: [], time: 0, text: "" };
  await page.route("**/v1/headquarters/effect?*", async (route) =>
    route.fulfill({ json: { ...(await (await route.fetch()).json()), warnings: [requested] } }),
  );
  const outlooks = [];
  page.on("request", (request) => request.url().includes("/v1/outlook") && outlooks.push(request.url()));
  await toOverview(page);
  await page.getByText("precinct is under review, or a review was requested").waitFor();
  await hold(page, "contests-requested-review");
  assert.deepEqual(outlooks, []);
  await page.unrouteAll({ behavior: "wait" });
}

test("publishers see every contest before they sign, and a campaign disputes two contests at once", async () => {
  night.send("submit", "P-1", [50, 30, 19, 1, 20, 28, 2, 25, 25, 0]);
  night.send("submit", "P-2", [40, 5, 35, 0, 30, 10, 0, 1, 38, 1]);
  const page = await signIn();
  await begin(page, "publish");
  await lines(page, "Governor", "Elm leads Ash by 19 votes.");
  await lines(page, "House district 1", "Fir and Oak are tied.");

  // The effect of a publish can be read without a key, and must then have no figure.
  const publish = "publish --all --reason first";
  check(`${publish} --sign-only publish.note ${night.key("publisher", 0)} --yes`, ["Governor: Elm 54 instead of 0"]);
  const effect = await effectWithoutKey(`${night.text("publish.note").split("\n\n")[0]}\n`);
  assert.ok(effect.includes("publisher") && !effect.includes("Elm"), effect);
  check(`${publish} ${night.both("publisher")}`, [
    "Governor: Elm 54 instead of 0",
    "headline House district 2: Yew leads Ash by 37 votes.",
  ]);
  await begin(page, "hold", { precinct: "South", search: "P-2" });
  await lines(page, "Governor", say.leadChanges("Elm leads Ash by 19 votes.", "Ash leads Elm by 11 votes."));
  await hold(page, "contests-hold");
  await showsNoOutlookForRequestedReview(page);

  writeFileSync(night.path("ours.csv"), "id,Governor Ash,Yes,Governor rejected,Yew\nP-1,50,28,0,\nP-2,5,11,0,37\n");
  check("compare ours.csv --contest levy", ["South, Alder (P-2): Shall", "Yes, Votes: published 10, yours 11"]);
  check("compare ours.csv --contest mayor", ["no contest `mayor`", "`house-2`"], 2);
  const dispute = `compare ours.csv --dispute copied ${night.key("observer", 0)} --yes`;
  check(dispute, [
    "Elm leads Ash by 19 votes. With your figures: Ash leads Elm by 1 vote.",
    "Recorded: 2 of 2 disputes",
  ]);
  check(dispute, ["Left out: 4 figures that this key has disputed already"]);

  check(`close --reason over ${night.both("publisher")}`, [
    "total Governor: Elm 54",
    "headline Governor: Elm leads Ash by 19 votes.",
  ]);
  // Only the number of ballots and of rejected ballots changes. The totals leaf has no row for these.
  night.send("correct", "P-2", [41, 5, 35, 1, 30, 10, 1, 1, 38, 2]);
  check(`certify ${night.both("publisher")}`, ["the results have changed"], 2);
  night.tally(`close --reason again ${night.both("publisher")}`);
  await begin(page, "certify");
  await page.getByRole("columnheader", { name: say.official }).nth(3).waitFor();
  await lines(page, "House district 2", say.included("1", "1"));
  await hold(page, "contests-certify");
  check(`certify ${night.both("publisher")}`, [
    "Governor: 2 of 2 precincts reported",
    "Elm leads Ash by 19 votes.",
    "Fir and Oak are tied",
    "Yew leads Ash by 37 votes.",
  ]);
  await toOverview(page);
  await page.getByText(say.isCertified.certified).waitFor();
  assert.equal(await page.getByRole("button", { name: /^(Certify|Close)/ }).count(), 0);
  await page.getByRole("listitem").filter({ hasText: "House district 1" }).getByText("Fir and Oak are tied.").waitFor();
  await picture(page, "contests-certified");
});
