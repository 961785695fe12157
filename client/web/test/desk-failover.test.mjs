// A node is killed while people work at its desks.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, WORKER } from "./browser.mjs";
import { enter, next, say, signIn } from "./desks.mjs";
import { cluster, kept, isolatedTest as test } from "./fixture.mjs";
import { begin } from "./publishers.mjs";

const [card] = kept.headquarters.operators;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

test("a desk whose node dies goes on at the others without a certificate, and so does its owner at another address", async () => {
  const follower = ((await cluster.settle()).leader + 1) % kept.pages.length;
  const at = (place) => card.replace(new URL(card).origin, kept.pages[place]);
  const page = await signIn(browser, at(follower), "desk 1", WORKER);
  await next(page, "photos");
  await page.getByRole("img").first().waitFor();
  const fields = page.locator(".grid input.count");
  await fields.nth(0).fill("41");
  await page.getByText(say.saved).waitFor();

  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await cluster.kill(follower);
  await fields.nth(1).fill("17");
  await page.getByText(say.notSaved).waitFor();
  await page.getByText(say.saved).waitFor();
  assert.equal(await page.getByText(say.signInTitle).count(), 0, "the session was lost");
  await hold(page, "desk-node-died");
  await page.reload();
  await enter(page);
  assert.equal(await fields.nth(1).inputValue(), "17");

  // On another node a card and its PIN are sufficient, and the person's signature counts.
  const other = await signIn(browser, at((follower + 1) % kept.pages.length), "desk 2");
  const again = other.locator(".grid input.count");
  await again.first().waitFor();
  assert.deepEqual([await again.nth(0).inputValue(), await again.nth(1).inputValue()], ["41", "17"]);
  assert.equal(await other.getByText(say.keyWaits).count(), 0, "the registrars must still confirm the key");
  for (const one of [page, other]) {
    assert.deepEqual(one.faults, []);
    await one.context().close();
  }
});

test("a publisher without a majority is told so, and sees that her hold has failed", async () => {
  const page = await signIn(browser, kept.headquarters.publishers[0], "desk 1", { size: { width: 1366, height: 600 } });
  await begin(page, "hold");
  await page.locator("#why").fill("a fault is checked");
  await page.locator("table.changes").waitFor();
  for (const [at, address] of kept.pages.entries()) if (address !== new URL(page.url()).origin) await cluster.kill(at);
  await page.locator("[data-signs]").click();
  await page.getByText(say.cutOff).waitFor();
  await page.waitForFunction(() => {
    const { x = 0, y = 0, height = 0 } = document.querySelector(".publish .problem")?.getBoundingClientRect() ?? {};
    return document.elementFromPoint(x + 20, y + height / 2)?.closest(".problem") != null;
  });
  assert.equal(await page.locator(".publish .wrong").count(), 0);
  await hold(page, "desk-no-majority");
});
