// The health page, as `tally top --listen` serves it, while the nodes and then its own server fail.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { after, before } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { tally } from "./cards.mjs";
import { cluster, isolatedTest, kept } from "./fixture.mjs";
import { electionFolder, PROGRAMS, reservePort } from "./night.mjs";
import { hurry, until } from "./wait.mjs";

const WATCHED = ["--pages", kept.pages[0], "--second-pages", kept.pages[2], "--readers", kept.pages[0]];
/** Late in a run, the shared night's calls and photographs have waited long enough for a warning. */
const HEALTHY = /^Chairs get receipts(, but something needs attention)?$/;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

/** It gets the address of one node only, as a canary of an earlier installation does. */
async function startTop(t) {
  const [, { localPort }] = await reservePort(0);
  const words = ["top", "--listen", `127.0.0.1:${localPort}`, "--nodes", kept.apis[2], ...WATCHED];
  const script = ['. ./tally.env && exec "$0" "$@"', `${PROGRAMS}/tally`, ...words];
  const top = spawn("sh", ["-c", ...script], { cwd: electionFolder(kept), stdio: "ignore" });
  t.after(() => top.kill("SIGKILL"));
  const address = `http://127.0.0.1:${localPort}/`;
  await until("the health page answers", () => fetch(address).catch(() => null));
  return { top, address };
}

isolatedTest("the health page names each fault, outlives the nodes, and never stays green", async (t) => {
  const { top, address } = await startTop(t);
  const page = await open(browser, address, { size: { width: 1366, height: 768 }, clock: new Date() });
  const headline = (name) => page.getByRole("heading", { name, exact: true, level: 1 }).waitFor();
  await headline(HEALTHY);
  for (const problem of await page.locator("[id^=says-]").allTextContents()) assert.match(problem, /at headquarters/);
  await hold(page, "health-good");
  const { groups } = await (await fetch(new URL("/v1/page/totals", kept.board))).json();
  const text = await page.locator("body").innerText();
  for (const { name } of groups) assert.ok(!text.includes(name), name);

  await cluster.kill(2);
  await headline("Chairs get receipts, but no further node may fail");
  await page.getByText(/^The cards' second address, \S+ does not open on n3/).waitFor();
  await hold(page, "health-node-down");
  await picture(page, "health", { fullPage: false });
  const { stdout } = await tally("top", "--looks", "1", ...WATCHED);
  const names = await page.locator("h1, h2, .rows .name").allTextContents();
  for (const name of names) assert.ok(stdout.includes(name), `${name}: ${stdout}`);
  await page.getByRole("link", { name: "What to do" }).first().click();
  await headline("A node is down");
  await hold(page, "health-runbook");
  await page.goBack();

  await cluster.stop();
  await headline("Chairs probably get no receipts: no node answers");
  await until("nothing is green", async () => (await page.locator(".good").count()) === 0);
  await hold(page, "health-no-node");

  await cluster.start();
  await headline(HEALTHY);
  top.kill("SIGKILL");
  await hurry(page, headline("It is not known whether chairs get receipts"));
  assert.equal(await page.locator(".good").count(), 0);
  await hold(page, "health-unknown");
});
