// A live election that opens in two weeks: trials from real cards, and publishers who open the night at their desks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { hold, textOfPages } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { button } from "./desks.mjs";
import { STRAW_POLL } from "./new-election.mjs";
import { confirmPoints, openProposal, publish, request, signSecond } from "./publishers.mjs";
import { en } from "./sheet.mjs";
import { night, sees, setUp, signIn, visit } from "./two-precincts.mjs";
import { hurry, until } from "./wait.mjs";

const DAY_MS = 86_400_000;
const COUNTS = "Received. Your report counts.";

setUp(
  STRAW_POLL.replace("safeguards\n", "safeguards\nlevel 5\n"),
  `--live --no-embargo --opens ${Math.floor((Date.now() + 14 * DAY_MS) / 1000)}`,
);

const scan = (card, clock) => visit(`/report#${/PRIVATE\S+/.exec(night.text(`night/chairs/${card}.key`))}`, { clock });
const fields = (phone) => phone.locator("input.count");

async function send(phone, numbers) {
  await phone.getByRole("link", { name: en.report.yes }).click();
  assert.equal(await fields(phone).first().inputValue(), "");
  for (const [at, number] of numbers.entries()) await fields(phone).nth(at).fill(String(number));
  await button(phone, en.report.next).click();
  await phone.getByRole("button", { name: en.report.send }).click();
}

async function openNight() {
  const [paula, pia] = await signIn("name,role\nPaula,publisher\nPia,publisher\n");
  await sees(paula, "in the last twelve hours: 1 (South)");
  await hold(paula, "desk-trials");
  await request(paula, "Trials do not count").getByRole("button").click();
  await sees(paula, "Precincts whose trials then count: 1 (South)");
  await confirmPoints(paula);
  await hold(paula, "desk-open-night");
  await button(paula, publish.sign).click();
  await hurry(pia, request(pia, "the night is open").waitFor());
  await openProposal(pia, "the night is open");
  await signSecond(pia);
}

test("an old trial never counts, and those of the night count once publishers open it", async (context) => {
  try {
    const north = await scan("P-1", new Date(Date.now() - 3 * DAY_MS));
    await sees(north, "is a trial: it does not count");
    await send(north, [1, 999]);
    await sees(north, chair.trialReceived);
    await hold(north, "report-trial");

    // The clock of this phone is past the opening. The nodes' time decides.
    const south = await scan("P-2", new Date(Date.now() + 20 * DAY_MS));
    await sees(south, "is a trial: it does not count");
    await send(south, [20, 30]);
    await sees(south, chair.trialReceived);
    const secretary = await scan("P-2.s", new Date());
    await send(secretary, [20, 30]);
    await sees(secretary, chair.trialReceived);
    night.send("submit", "P-2", [20, 30], undefined, 6);
    assert.match(night.tally(`publish --all --reason doors ${night.both("publisher")}`), /the night is open/);
    assert.doesNotMatch(night.tally("results"), /leads/);

    await openNight();
    await sees(secretary, "Confirmed");
    assert.doesNotMatch(night.tally("trace P-2"), /under review/);

    await north.clock.setSystemTime(new Date());
    await north.reload();
    await sees(north, "was a trial, and does not count");
    await hold(north, "report-after-trial");
    await send(north, [60, 40]);
    await sees(north, COUNTS);
    night.tally(`publish --all --reason doors ${night.both("publisher")}`);
    await until("both reports count", () => /Bo Best leads Ana Pena by 10 votes/.test(night.tally("results")));
    context.diagnostic(night.tally("trace P-2"));
    night.tally("log verify");
  } catch (error) {
    for (const text of await textOfPages()) context.diagnostic(text);
    throw error;
  }
});
