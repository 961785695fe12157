// Pages that are open, or in a browser's cache, while the nodes are upgraded. Uses three real nodes.
import assert from "node:assert/strict";
import { after, afterEach, before } from "node:test";
import { WORKER, launch, open } from "./browser.mjs";
import { kept, test } from "./fixture.mjs";
import { MockNode, refusal } from "./mock-node.mjs";
import { beginning, check, en, fill } from "./sheet.mjs";
import { hurry } from "./wait.mjs";

const say = en.report;
let browser, node;

before(async () => {
  browser = await launch();
  node = await MockNode.before(kept.pages[0]);
});
afterEach(() => node.honest());
after(() => { node.close(); return browser?.close(); });

const chair = () => kept.chair.replace(new URL(kept.board).origin, node.address);
const script = (page) => page.evaluate(() => document.querySelector("script[type=module]").getAttribute("src"));

/** Waits until the page's first script differs from this one. */
const isRenewed = (page, old) => page.waitForFunction((before) => ![before, undefined].includes(document.querySelector("script[type=module]")?.getAttribute("src")), old);

/** Tells the page that a person has returned to it. */
const comeBack = (page) => page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));

/** Upgrades the node and waits until the page has the new worker. A load before that still gives the old page. */
async function upgrade(page, prompt) {
  await page.evaluate(() => navigator.serviceWorker.addEventListener("controllerchange", () => { window.hasNewWorker = true; }));
  node.isOlder = false;
  await prompt(page);
  await page.waitForFunction(() => window.hasNewWorker);
}

test("a report that was typed before an upgrade is received, also without a service worker", async () => {
  node.isOlder = true;
  const page = await open(browser, chair(), { serviceWorkers: "block" });
  const old = await script(page);
  await beginning(page).click();
  await fill(page, { first: "61" });
  node.isOlder = false;
  await comeBack(page);
  assert.equal(await script(page), old, "the page was reloaded, and the form is lost");
  await page.getByRole("button", { name: say.send, exact: true }).click();
  await page.locator(".panel .code").waitFor();
  await page.context().close();
});

test("the next load after an upgrade gives the new page, and an open form stays", async () => {
  node.isOlder = true;
  const page = await open(browser, chair(), WORKER);
  await beginning(page).click();
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  const old = await script(page);
  await page.getByLabel(say.peopleHere).fill("77");
  await upgrade(page, comeBack);
  assert.equal(await page.getByLabel(say.peopleHere).inputValue(), "77");
  assert.equal(await script(page), old);
  await page.goto(`${node.address}/report`);
  assert.notEqual(await script(page), old);
  await page.context().setOffline(true);
  await page.reload();
  await beginning(page).waitFor();
  await page.context().close();
});

test("a page that was still starting when the new worker took over loads the new version", async () => {
  node.isOlder = true;
  node.says(/\/sheet$/, refusal(503, "unavailable"));
  const page = await open(browser, chair(), { ...WORKER, clock: new Date() });
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  const old = await script(page);
  await upgrade(page, () => page.evaluate(async () => void (await navigator.serviceWorker.ready).update()));
  node.honest();
  await hurry(page, isRenewed(page, old));
  await beginning(page).waitFor();
  await page.context().close();
});

test("a results page that was left open loads the new version by itself, once", async () => {
  node.isOlder = true;
  const page = await open(browser, node.address, { clock: new Date() });
  // The map is the page's last script. If it were requested after the upgrade, the node's answer would reload the page.
  const map = page.locator("svg.map");
  await map.waitFor();
  const old = await script(page);
  node.isOlder = false;
  await page.clock.fastForward("00:20:00");
  await isRenewed(page, old);
  await map.waitFor();
  // A proxy may lead to a node that is not upgraded yet.
  node.isOlder = true;
  const now = await script(page);
  // The page decides as soon as it has read the node's HTML. It writes the time of a reload into the history.
  const [renewed, renewedLater] = await page.evaluate(() => new Promise((resolve) => {
    const [{ text }, { renewed }] = [Response.prototype, history.state];
    Response.prototype.text = async function () {
      const body = await text.call(this);
      if (this.url === location.href) setTimeout(() => resolve([renewed, history.state.renewed]));
      return body;
    };
    document.dispatchEvent(new Event("visibilitychange"));
  }));
  assert.equal(renewedLater, renewed, "the page reloads again");
  assert.equal(await script(page), now);
  await page.context().close();
});

test("the verifier keeps its election over an upgrade, and opens without a network", async () => {
  node.isOlder = true;
  const page = await open(browser, `${node.address}/check`, WORKER);
  await page.getByText(check.opened).waitFor();
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  const old = await script(page);
  node.isOlder = false;
  await page.reload();
  await isRenewed(page, old);
  await page.context().setOffline(true);
  await page.reload();
  await page.getByText(check.opened).waitFor();
  await page.context().close();
});
