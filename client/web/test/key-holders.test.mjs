// A night as setup makes it: a chair who has lost her envelopes, a certification by key holders, and the statement.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { hold, textOfPages } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { button, say as desk, next } from "./desks.mjs";
import { STRAW_POLL } from "./new-election.mjs";
import { begin, publish, toOverview } from "./publishers.mjs";
import { correctButton, openSheet, review, seeEffect, tickAll } from "./reviews.mjs";
import { night, sees, setUp, signIn, visit } from "./two-precincts.mjs";
import { hurry } from "./wait.mjs";
import { warning } from "./warnings.mjs";

const PEOPLE = "name,role\nOlga,operator\nSam,supervisor\nRita,reviewer\nRuth,reviewer\nPaula,publisher\n";

setUp(STRAW_POLL.replace("safeguards\n", "safeguards\nlevel 5\n"), "--time-zone America/Chicago");

async function passOn(olga, sam, precinct) {
  await button(olga, desk.takeCall).click();
  await button(olga, desk.placeFirst).click();
  await olga.getByPlaceholder(desk.findPrecinct).fill(precinct);
  await olga.getByRole("button", { name: new RegExp(precinct) }).click();
  await olga.getByText(desk.noCode.open).click();
  await hold(olga, "desk-without-code");
  await button(olga, desk.noCode.pass).click();
  await sees(olga, desk.handedOver);
  await hurry(sam, next(sam, "calls"));
  await sam.getByLabel(desk.referral.withoutReport).waitFor();
  await hold(sam, "desk-without-code-supervisor");
  await button(sam, desk.referral.send).click();
  await sees(sam, desk.referral.waits(precinct));
}

async function callBack(rita, ruth, [best, pena]) {
  await hurry(rita, next(rita, "review"));
  await button(rita, review.callBack.open).click();
  await rita.getByRole("link", { name: /555-01/ }).waitFor();
  await rita.getByLabel("Bo Best, Votes").fill(best);
  await rita.getByLabel("Ana Pena, Votes").fill(pena);
  await hold(rita, "desk-call-back");
  await seeEffect(rita);
  await rita.getByLabel(review.callBack.confirm).waitFor();
  await tickAll(rita);
  await button(rita, desk.propose).click();
  await sees(rita, desk.waitsForReviewer);
  await hurry(ruth, next(ruth, "review"));
  await ruth.getByLabel(review.callBack.confirm).waitFor();
  await ruth
    .locator(".effect")
    .getByText(/Bo Best/)
    .first()
    .waitFor();
  await tickAll(ruth);
  await hold(ruth, "desk-call-back-second");
  await button(ruth, desk.agree).click();
  await sees(ruth, desk.readCode);
  await ruth.locator(".code").waitFor();
}

async function certify(paula) {
  night.tally(`close --reason done ${night.both("publisher")}`);
  await toOverview(paula);
  await hurry(paula, paula.getByText(publish.steps.closed, { exact: true }).waitFor());
  await sees(paula, publish.keyHoldersCertify);
  assert.equal(await button(paula, publish.begin.certify).count(), 0);
  await hold(paula, "desk-key-holders-certify");
  const shown = night.tally(`certify ${night.both("publisher")}`);
  assert.match(shown, /has verified all \d+ entries of the log.*\n *Ana Pena leads Bo Best by 20 votes/);
  assert.match(shown, /South \(P-2\), card 3 and card 4, by telephone, WITHOUT A CODE: Bo Best, Votes 10;/);
  assert.match(shown, /North \(P-1\), the precinct's card.*Bo Best, Votes from 99 to 30/);
}

async function saveStatement(paula) {
  await hurry(paula, button(paula, publish.statement).waitFor());
  await hold(paula, "desk-statement");
  const [saved] = await Promise.all([paula.waitForEvent("download"), button(paula, publish.statement).click()]);
  night.tally("statement --out statement.pdf");
  assert.ok(readFileSync(await saved.path()).equals(readFileSync(night.path("statement.pdf"))));
  const printed = execFileSync("pdftotext", [night.path("statement.pdf"), "-"], { encoding: "utf8" });
  assert.match(printed, /figures of South by telephone, without a code/);
  if (process.env.TALLY_SCREENSHOTS) await saved.saveAs(`${process.env.TALLY_SCREENSHOTS}/statement.pdf`);
}

test("reviewers call back chairs without a code, and no card signs a certification or after it", async (context) => {
  try {
    writeFileSync(night.path("chairs.csv"), "precinct,name,phone\nNorth,Nia,515-555-0101\nSouth,Sue,515-555-0102\n");
    night.tally(`headquarters chairs chairs.csv --yes ${night.key("registrar", 0)}`);
    night.tally(`publish --all --reason open ${night.both("publisher")}`);
    const [olga, sam, rita, ruth, paula] = await signIn(PEOPLE);
    // In North, a stranger's figures get through before the chair reports.
    for (const [precinct, figures] of Object.entries({ North: ["99", "1"], South: ["10", "40"] })) {
      await passOn(olga, sam, precinct);
      await callBack(rita, ruth, figures);
    }
    assert.match(night.tally("trace P-2"), /By telephone, without a code: two reviewers sent the report/);
    await openSheet(rita, "P-2");
    await button(rita, review.callBack.open).waitFor();
    assert.equal(await correctButton(rita).count(), 1, "the ledger keeps a corrected call unconfirmed");
    await button(rita, desk.nothingToCorrect).click();
    const card = /PRIVATE\S+/.exec(night.text("night/chairs/P-1.key"));
    const phone = await visit(`/report#${card}`);
    await sees(phone, chair.withoutCode[0]);
    await hold(phone, "report-call-without-code");
    night.send("submit", "P-1", [30, 20]);
    assert.match(night.tally("trace P-1"), /The chair changed Bo Best, Votes from 99 to 30/);
    await rita.locator(".bar button", { hasText: desk.queues.review }).click();
    await hurry(rita, button(rita, desk.lookAtCall).click());
    await rita.getByRole("heading", { name: review.callReplaced }).waitFor();
    await sees(rita, "Bo Best from 99 to 30");
    await hold(rita, "desk-call-replaced");
    await button(rita, desk.nothingToCorrect).click();
    const board = await visit("");
    await sees(board, "had figures from a call without a code, which were replaced");
    assert.match(night.tally("results"), /0 confirmed, 2 reported once.*\n.*the same on at least 2 of 3 nodes/);
    assert.match(night.tally(`results --nodes ${night.apis[0]}`), /says n1; not checked against most nodes/);
    await certify(paula);
    await saveStatement(paula);
    await begin(paula, "hold");
    await sees(paula, warning("key_files_only"));
    assert.equal(await paula.locator("[data-signs]").count(), 0);
    night.send("attest", "P-1", [1, 1], "--channel room --key night/chairs/P-1.s.key");
    await hurry(rita, next(rita, "review"));
    await sees(rita, warning("key_files_only"));
    night.tally("log verify");
  } catch (error) {
    for (const text of await textOfPages()) context.diagnostic(text);
    throw error;
  }
});
