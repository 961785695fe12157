// A campaign disputes figures, reviewers answer, and the public page lists both.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, before } from "node:test";
import { DESK, hold, launch, open, picture } from "./browser.mjs";
import { signIn } from "./desks.mjs";
import { cluster, kept, isolatedTest as test } from "./fixture.mjs";
import { electionFolder, PROGRAMS } from "./night.mjs";
import { codeOfSheet, openPaper, scan } from "./paper.mjs";
import { begin } from "./publishers.mjs";

const election = electionFolder(kept);
const command = ["-c", '. ./tally.env && exec "$0" "$@"', resolve(PROGRAMS, "tally")];
const tally = (...words) => execFileSync("sh", [...command, ...words], { encoding: "utf8", cwd: election });
const key = (role, number) => ["--key", `keys/${role}/${role}-${number}.key`];
const board = (path = "/") => new URL(path, kept.board).href;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

test("the list of disputes shows each state and answer, and no figure of a withheld precinct", async () => {
  const units = (await (await fetch(board("/v1/units?standing=received"))).json()).slice(0, 4).map(({ unit }) => unit);
  writeFileSync(
    join(election, "counts.csv"),
    ["id,attendees", ...units.map((unit, place) => `${unit},${9000 + place}`)].join("\n"),
  );
  const reason = "<b>our</b> captain counted";
  const { disputes } = JSON.parse(
    tally("compare", "counts.csv", "--dispute", reason, ...key("observer", 1), "--yes", "--json"),
  );
  const leaves = units.map((id) => disputes.find(({ unit }) => unit === id).sent.leaf_index);
  tally("answer", `${leaves[0]}`, "--upheld", "yes", "--reason", "the book agrees", ...key("reviewer", 1), "--yes");
  tally("answer", `${leaves[1]}`, "--upheld", "no", "--reason", "the sheet is right", ...key("reviewer", 1), "--yes");
  tally(
    "review",
    units[2],
    "--ask",
    "--reason",
    "how many signed in?",
    ...key("reviewer", 1),
    ...key("reviewer", 2),
    "--yes",
  );
  tally(
    "hold",
    "--unit",
    units[3],
    "--reason",
    "a fault is checked",
    ...key("publisher", 1),
    ...key("publisher", 2),
    "--yes",
  );
  await cluster.settle();
  const page = await open(browser, board());
  await page.getByRole("link", { name: "Disputes and reviews" }).first().click();
  await page.getByText(/Figures and reasons appear when/).waitFor();
  const entries = page.locator(".disputes .changes li");
  const textOf = (place) => entries.filter({ hasText: `log entry ${leaves[place]}` }).textContent();
  assert.match(
    await textOf(0),
    /Upheld.*says 9,000\. The figure is unchanged\.<b>our<\/b> captain.*observer-1.*the book agrees/,
  );
  assert.match(await textOf(1), /Rejected.*the sheet is right/);
  assert.match(await textOf(2), /Awaiting an answer.*says 9,002/);
  assert.doesNotMatch(await textOf(3), /9,003|captain/);
  assert.match(await entries.filter({ hasText: "how many signed in?" }).textContent(), /Under review now/);
  await hold(page, "disputes");
  await page.getByRole("searchbox").fill("nowhere");
  await page.getByRole("heading", { name: "Disputes (0)" }).waitFor();
  const spanish = await open(browser, board("/disputes"), { size: DESK, language: "es-US", dark: true });
  await spanish.getByText("Rechazada", { exact: true }).waitFor();
  await hold(spanish, "disputes-es");

  const desk = await signIn(browser, kept.headquarters.reviewers[0], "desk");
  await openPaper(desk);
  await scan(desk, await codeOfSheet(units[2]));
  await desk.getByText(/9002.*captain counted/).waitFor();
  await picture(desk, "desk-dispute");

  const publisher = await signIn(browser, kept.headquarters.publishers[0], "desk 7");
  await begin(publisher, "close");
  await publisher.getByText("2 precincts have an unanswered dispute.").waitFor();
  await picture(publisher, "desk-close-disputes");
});
