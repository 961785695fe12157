// An election with safeguards: a chair's first report after the certification, and the same warnings in command and desk.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hold, textOfPages } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { button, say as desk, next } from "./desks.mjs";
import { STRAW_POLL } from "./new-election.mjs";
import { begin, confirmPoints, publish } from "./publishers.mjs";
import { en } from "./sheet.mjs";
import { night, sees, setUp, signIn, visit } from "./two-precincts.mjs";
import { hurry, until } from "./wait.mjs";
import { warned, warning } from "./warnings.mjs";

const PEOPLE = "name,role\nRita,reviewer\nRuth,reviewer\nPaula,publisher\n";

setUp(STRAW_POLL);

/** A chair who has typed her sheet, but not sent it. */
async function typeLate() {
  const phone = await visit(`/report#${/PRIVATE\S+/.exec(night.text("night/chairs/P-2.key"))}`);
  await phone.getByRole("link", { name: en.report.yes }).click();
  for (const [at, number] of ["1", "90"].entries()) await phone.locator("input.count").nth(at).fill(number);
  await button(phone, en.report.next).click();
  await sees(phone, chair.afterClose);
  return phone;
}

async function reportLate(phone) {
  await sees(phone, chair.afterCertification);
  await hold(phone, "report-after-certification");
  await phone.getByRole("button", { name: en.report.send }).click();
  await sees(phone, "Two reviewers decide whether it counts.");
  await hold(phone, "report-waits-for-reviewers");
}

async function countLateReport(rita, ruth) {
  await sees(rita, "South");
  await next(rita, "review");
  await sees(rita, desk.lateHint);
  await button(rita, desk.countLate).waitFor();
  night.send("submit", "P-2", [70, 2], "--key night/chairs/P-2.b.key", 6);
  await hurry(rita, button(rita, desk.take).first().waitFor());
  assert.equal(await button(rita, desk.countLate).count(), 0);
  assert.match(night.tally("trace P-2"), /a report that does not count/);
  await hold(rita, "desk-late-report");
  await button(rita, desk.take).first().click();
  await sign(rita, () => rita.getByLabel(desk.reason).fill("the paper says the same"));
  await hurry(ruth, next(ruth, "review"));
  await sign(ruth, () => hold(ruth, "desk-late-report-second"));
  await sees(ruth, desk.decisionRecorded);
}

async function sign(reviewer, beforeSigning) {
  await sees(reviewer, warning("changes_certified"));
  for (const box of await reviewer.getByRole("checkbox").all()) await box.check();
  await beforeSigning();
  await reviewer.locator("[data-signs]").click();
}

/** Paula prepares the emergency stop, and so does the command. */
async function compareWithCommand(paula) {
  const said = night.tally(`hold --all --reason stop --dry-run --json ${night.both("publisher")}`);
  const plan = JSON.parse(said.trim().split("\n").at(-1));
  const answer = paula.waitForResponse((sent) => /hold/.test(sent.url()) && /new=true/.test(sent.url()));
  await begin(paula, "hold");
  await hurry(paula, warned(paula, "hides_certified").waitFor());
  const codes = await paula.locator("[data-code]").evaluateAll((all) => all.map(({ dataset }) => dataset.code));
  assert.deepEqual(
    codes,
    plan.warnings.map(({ code }) => code),
  );
  await paula.getByLabel(publish.reason).fill("stop");
  await confirmPoints(paula);
  await hold(paula, "desk-hold-certified");
  const scopes = ({ acts }) => acts.map((act) => act.scope);
  assert.deepEqual(scopes(await (await answer).json()), ["all", "unit P-1"]);
  assert.deepEqual(scopes(plan), ["all", "unit P-1"]);
}

test("a first report after the certification counts only when two reviewers sign", async (context) => {
  try {
    night.send("submit", "P-1", [30, 20]);
    for (const act of ["publish --all --reason open", "publish --unit P-1 --reason checked", "close --reason done"])
      night.tally(`${act} ${night.both("publisher")}`);
    const phone = await typeLate();
    night.tally(`certify ${night.both("publisher")}`);
    const [rita, ruth, paula] = await signIn(PEOPLE);
    await compareWithCommand(paula);
    await reportLate(phone);
    assert.match(night.tally("results"), /Bo Best wins\. Bo Best has the most votes, 10 more than Ana Pena/);
    await countLateReport(rita, ruth);
    await until("the report counts", () => /Ana Pena leads Bo Best by 79 votes/.test(night.tally("results")));
    assert.match(night.tally("results"), /Corrected since certification/);
  } catch (error) {
    for (const text of await textOfPages()) context.diagnostic(text);
    throw error;
  }
});
