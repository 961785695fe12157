// A rehearsal as phones on a local network see it: plain HTTP, one forwarded port, and no secure context.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { DESK, launch, open, picture, wire } from "./browser.mjs";
import { linkOf, records, revoke, tally, voidReport } from "./cards.mjs";
import { chair as shared } from "./chair-words.mjs";
import { say as atDesk, button, figuresOf, next, signIn, type, unitOf } from "./desks.mjs";
import { cluster, isolatedTest, kept, test, unit } from "./fixture.mjs";
import { beginning, check, en, fill, send, shows } from "./sheet.mjs";
import { until } from "./wait.mjs";

const HOST = "rehearsal.test";
const { states, ...say } = en.report;
let browser, front;

cluster.configure = (text) => text.replace(/^nodes = .*\n/m, "");

before(async () => {
  browser = await launch([`--host-resolver-rules=MAP ${HOST} 127.0.0.1`, "--no-proxy-server"]);
  front = await wire(kept.board);
});
after(() => {
  front?.close();
  return browser?.close();
});

const forwarded = (address) => address.replace(new URL(kept.board).origin, front.address.replace("127.0.0.1", HOST));

/** Playwright blocks service workers with a script that needs a secure context. */
const INSECURE = { serviceWorkers: "allow" };

async function scan(slot) {
  const page = await open(browser, forwarded(linkOf(slot)), { clock: new Date(), ...INSECURE });
  await beginning(page).waitFor();
  assert.equal(await page.evaluate(() => isSecureContext), false);
  return page;
}

/** Changes the JSON that a page gets from this path. */
const alter = (page, path, change) =>
  page.route(`**${path}`, async (route) =>
    route.fulfill({ json: { ...(await (await fetch(new URL(path, kept.board))).json()), ...change } }),
  );

/** The spare card reports, and the page of the first card says at each question that it would not count. */
async function warnsOfSpare(page) {
  const spare = await scan("b");
  await fill(spare, { first: "59" });
  await spare.getByText(shared.sendsWithSpare).waitFor();
  await picture(spare, "sends-with-spare");
  await button(spare, say.send).click();
  await spare.locator(".panel .code").waitFor();
  await spare.context().close();
  await voidReport();
  await button(page, say.corrected).click();
  await page.getByText(shared.spareInUse).waitFor();
  const look = async (question) => {
    assert.equal(await page.getByText(shared.spareInUse).count(), 1, question);
    await picture(page, `spare-in-use-${question}`);
  };
  await fill(page, { look });
  await page.evaluate(() => {
    location.hash = "";
  });
}

test("a chair sends a report and a photograph, and sees a review, a void and a revoked card", async () => {
  await voidReport();
  const page = await scan("a");
  assert.equal(await page.getByText(say.weaker).count(), 0);
  await send(page, { first: "57" });
  await shows(page, states.counts);
  await page
    .getByLabel(say.gallery)
    .setInputFiles({ name: "sheet.png", mimeType: "image/png", buffer: await page.screenshot() });
  await button(page, shared.sendPhotograph).click();
  await page.getByText(say.photographDone).waitFor();

  const other = await scan("s");
  await send(other, { first: "75" });
  await shows(page, states.review);
  await other.goto(forwarded(`${kept.verifier}#code=${await page.locator(".code").textContent()}`));
  await other.getByText(check.standing.held).waitFor();
  await button(other, check.another).click();
  await other.getByText(check.lede).waitFor();
  assert.equal(await other.getByText(check.opened).count(), 0);

  await voidReport();
  await shows(page, states.none);
  await warnsOfSpare(page);
  await revoke("a");
  await page.reload();
  await page.getByText(shared.cardRefused.split(" ☎")[0]).waitFor();
  await send(page, { first: "58" });
  await shows(page, states.refused);
  await page.getByText(shared.signAgain.split(" ☎")[0]).waitFor();
  assert.deepEqual([...page.faults, ...other.faults], []);
});

test("an operator signs in, reads a photograph and signs", async () => {
  const page = await signIn(browser, forwarded(kept.headquarters.operators[0]), "desk 1", INSECURE);
  assert.equal(await page.getByText(atDesk.addKey).count(), 0);
  await next(page, "photos");
  await page.getByRole("img").waitFor();
  await type(page, await figuresOf(await unitOf(page)));
  await button(page, atDesk.signAndSend).click();
  await page.getByText(/your figures are saved next to/).waitFor();
  assert.deepEqual(page.faults, []);
});

test("a live election takes no card outside a secure context", async () => {
  const page = await open(browser, "about:blank", INSECURE);
  for (const [address, path] of [
    [kept.chair, `/v1/units/${unit}/sheet`],
    [kept.headquarters.supervisor, "/v1/headquarters"],
  ]) {
    await alter(page, path, { rehearsal: false });
    await page.goto(forwarded(address));
    await page.getByText(en.unprotected).waitFor();
  }
});

/**
 * Starts the empty log. Meanwhile no status may show a leaf without naming the rehearsal: a page would take it for a
 * live election, and stop watching for a reset.
 */
async function initialise() {
  const follow = async (node) => {
    let status;
    do status = await (await fetch(`${node}/v1/status`)).json();
    while (status.tree_size === 0);
    assert.equal(status.rehearsal, true, JSON.stringify(status));
  };
  const readers = kept.pages.flatMap((node) => [follow(node), follow(node), follow(node)]);
  await Promise.all([tally("cluster", "init", "--key", "keys/admin/admin-1.key"), ...readers]);
}

isolatedTest("after a reset, open and closed pages say so and start again", async () => {
  const [chair, secretary] = [await scan("a"), await scan("s")];
  for (const page of [chair, secretary]) {
    await send(page, { first: "64" });
    await page.locator(".panel .code").waitFor();
  }
  await secretary.goto("about:blank");
  const desk = await signIn(browser, forwarded(kept.headquarters.operators[0]), "desk 1", INSECURE);
  const results = await open(browser, forwarded(kept.board), { size: DESK, ...INSECURE });
  for (const page of [desk, results])
    await until("the page knows the log", () => page.evaluate(() => localStorage.getItem("tally.run")));

  await cluster.stop();
  await cluster.start(initialise);
  // The secretary's phone was closed, and is now opened with another card.
  await secretary.goto(forwarded(linkOf("a")), { waitUntil: "commit" });
  for (const [name, page] of Object.entries({ chair, secretary, desk, results })) {
    await page.getByText(en.restarted.reset).waitFor();
    await page.getByText({ desk: atDesk.signInLede, results: en.tag.none }[name] ?? shared.told).waitFor();
    await picture(page, `reset-${name}`);
  }
  await chair.getByRole("link", { name: say.yes, exact: true }).click();
  assert.equal(await chair.getByLabel(say.peopleHere).inputValue(), "");
  await send(chair, { first: "65" });
  await shows(chair, states.counts);
  assert.deepEqual(
    (await records()).trail.map(({ type }) => type),
    ["submission"],
  );

  const genesis = Buffer.alloc(32, 7).toString("base64");
  for (const path of [`/v1/units/${unit}/sheet`, "/v1/status"]) await alter(chair, path, { genesis });
  await chair.getByText(en.restarted.other).waitFor();
  await chair.getByText(say.otherElection(true)).waitFor();
  await picture(chair, "reset-other");
  await button(chair, shared.anotherCard).click();
  await chair.getByLabel(say.groups).waitFor();
});
