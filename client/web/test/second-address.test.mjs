// People who begin at one address of their card and continue at the other, or whose address freezes.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { DESK, hold, launch, open, picture, WORKER } from "./browser.mjs";
import { records } from "./cards.mjs";
import { chair as own } from "./chair-words.mjs";
import { confirm, enter, next, say, signIn } from "./desks.mjs";
import { cluster, isolatedTest, kept, test } from "./fixture.mjs";
import { beginning, en, fill, send, shows } from "./sheet.mjs";

const at = (link, origin) => link.replace(new URL(link).origin, origin);
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

async function openCard(place, options = {}) {
  const page = await open(browser, at(kept.chair, kept.pages[place]), options);
  await beginning(page).waitFor();
  return page;
}

const codeOn = (page) => page.locator(".code").first().textContent();

test("a chair sees her report at the second address, and the same figures record nothing new", async () => {
  const first = await openCard(0);
  await send(first, {});
  const code = await codeOn(first);
  const { trail } = await records();

  const second = await openCard(2);
  assert.equal(await codeOn(second), code);
  await second.getByRole("cell", { name: "30", exact: true }).first().waitFor();
  await hold(second, "chair-recorded");
  await beginning(second).click();
  await fill(second);
  await second.getByText(/are the same as these/).waitFor();
  await second.getByRole("button", { name: en.report.send }).click();
  await second.getByRole("heading", { name: en.report.yourNumbers }).waitFor();
  assert.equal(await codeOn(second), code);
  assert.equal((await records()).trail.length, trail.length);
});

test("a chair who gives up her call and sends from the page reads one state", async () => {
  const page = await open(browser, "about:blank");
  const change = { signatures: 1, waits: true, word: "pizza" };
  await page.route("**/call", async (route) =>
    route.fulfill({ json: { ...(await (await route.fetch()).json()), ...change } }),
  );
  await page.goto(kept.chair);
  await page.getByText(own.callUnfinished).waitFor();
  await send(page, { first: "47" });
  await page.getByText(own.sentSinceCall).waitFor();
  assert.match(await page.locator(".panel h1").textContent(), /Received/);
  assert.equal(await page.getByText(/not recorded/).count(), 0);
  await picture(page, "chair-after-call");
});

test("a report that was stuck at the first address brings no review when it arrives later", async () => {
  const first = await openCard(0, { clock: new Date() });
  await first.route("**/v1/submissions", (route) => route.abort());
  await send(first, {});
  const second = await openCard(2);
  await send(second, {});
  await codeOn(second);
  const { result } = await records();
  await first.unrouteAll();
  await shows(first, en.report.states[result.standing === "held" ? "review" : "same"]);
  const later = await records();
  assert.equal(later.result.standing, result.standing);
  assert.equal(later.beside.at(-1).standing, "repeated");
});

isolatedTest("stored pages start while their node is frozen, and use another node", async () => {
  const frozen = ((await cluster.settle()).leader + 1) % kept.pages.length;
  const chair = await openCard(frozen, WORKER);
  const desk = await signIn(browser, at(kept.headquarters.operators[0], kept.pages[frozen]), "desk 1", WORKER);
  for (const page of [chair, desk]) await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  cluster.nodes[frozen].child.kill("SIGSTOP");
  await next(desk, "photos");
  await desk.locator(".grid input.count").first().waitFor();
  await desk.reload();
  await enter(desk);
  await desk.locator(".grid input.count").first().waitFor();
  await chair.reload();
  await beginning(chair).click();
  await send(chair, {});
  await codeOn(chair);
});

isolatedTest("the desk offers to add a security key at the other address, where it then signs in", async (t) => {
  const [here, there] = ["report", "report2"].map((name) => kept.pages[0].replace("127.0.0.1", `${name}.localhost`));
  const { configure } = cluster;
  t.after(() => Object.assign(cluster, { configure }));
  cluster.configure = (text) => text.replace("[api]\n", `[api]\npages = ${JSON.stringify([here, there])}\n`);
  await cluster.stop();
  await cluster.start();
  const [card] = kept.headquarters.reviewers;
  const page = await open(browser, "about:blank", { size: DESK });
  const addKey = async () => {
    // A virtual key does not follow a page to another site.
    const device = await page.context().newCDPSession(page);
    await device.send("WebAuthn.enable");
    const options = { protocol: "ctap2", transport: "usb", hasUserVerification: true, isUserVerified: true };
    await device.send("WebAuthn.addVirtualAuthenticator", { options });
    await page.getByRole("button", { name: say.addKey }).click();
    await confirm(page, say.addKey);
    await page.getByText(say.keyAdded).waitFor();
  };
  await page.goto(at(card, here));
  await page.getByLabel(say.station).fill("desk 7");
  await enter(page);
  await addKey();
  await page.getByText(say.addKeyThere).waitFor();
  await hold(page, "desk-second-address");
  await page.getByRole("link", { name: "report2.localhost/desk" }).click();
  await page.waitForURL(`${there}/desk`);
  await page.getByLabel(say.card).fill(card.split("=")[1]);
  await page.getByLabel(say.station).fill("desk 7");
  await enter(page);
  await page.getByText(say.noKeyHere).waitFor();
  await addKey();
  await page.getByText(say.noKeyHere).waitFor({ state: "detached" });
  assert.equal(await page.getByText(say.addKeyThere).count(), 0);
  await page.getByRole("button", { name: say.signOut }).click();
  await page.getByLabel(say.card).fill("3");
  await page.getByRole("button", { name: say.touch }).click();
  await page.getByRole("button", { name: say.signOut }).waitFor();
});
