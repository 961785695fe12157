// Starts a rehearsal in a terminal, and reports as its chair in a browser. It then opens all that the terminal offers.
//
//   node first-receipt.mjs NAME COMMAND
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { launch } from "../../client/web/test/browser.mjs";

const PROMISED_SECONDS = 60;
const [name, command] = process.argv.slice(2);
const browser = await launch(["--no-proxy-server"]);
const page = await browser.newPage();
const began = Date.now();
const terminal = spawn("script", ["--quiet", "--return", "--command", command, "/dev/null"], {
  env: { ...process.env, SHELL: "/bin/bash" },
});
const ended = once(terminal, "exit");
let printed = "";
terminal.stdout.on("data", (text) => {
  printed += text;
});
const addressAfter = (words) => new RegExp(`${words}[^]*?(http://\\S+)`).exec(printed)[1];

async function report() {
  await page.goto(addressAfter("as its chair"));
  await page.locator("a, button").filter({ hasText: /^Yes/ }).first().click();
  const send = page.getByRole("button", { name: "Sign and send" });
  const next = page.getByRole("button", { name: "Continue" });
  for (let screen = 0; screen < 10; screen++) {
    await send.or(next).first().waitFor();
    if (await send.isVisible()) break;
    const heading = await page.locator("main").textContent();
    // There are 100 ballots, all for the first candidate.
    const fields = await page.locator("input[inputmode=numeric]:visible").all();
    for (const [index, field] of fields.entries()) await field.fill(index === 0 ? "100" : "0");
    await next.click();
    await page.waitForFunction((old) => document.querySelector("main").textContent !== old, heading);
  }
  await send.click();
  await page.getByRole("heading", { name: /Received/ }).waitFor();
}

async function openTheRest() {
  await page.goto(addressAfter("Manual"));
  await page.getByRole("link", { name: "Get Tally" }).first().waitFor();
  await page.goto(addressAfter("Health"));
  await page.getByRole("heading", { name: "Chairs get receipts" }).waitFor();
  await page.goto(addressAfter("See the results"));
  await page.getByText("Straw poll").first().waitFor();
  await page.goto(addressAfter("To print"));
  const files = await page.evaluate(() => [...document.links].map((link) => link.href));
  assert.ok(files.length > 0);
  for (const file of files) assert.match(await (await fetch(file)).text(), /^%PDF/, file);
  assert.equal((await fetch(new URL("../print/cards-chairs.pdf", page.url()))).status, 404);
}

try {
  while (!printed.includes("Ctrl-C stops")) {
    assert.ok(terminal.exitCode === null && Date.now() - began < 300_000, "the rehearsal has not started");
    await sleep(100);
  }
  await report();
  const seconds = (Date.now() - began) / 1000;
  await openTheRest();
  console.log(`${name}: a receipt in the browser after ${seconds.toFixed(1)} s; ${PROMISED_SECONDS} s are promised`);
  assert.ok(seconds <= PROMISED_SECONDS);
} catch (error) {
  console.error(printed, await page.locator("body").innerText());
  throw error;
} finally {
  await browser.close();
  if (terminal.exitCode === null) terminal.stdin.write("\x03");
  await ended;
}
assert.match(printed, /the nodes have stopped; the rehearsal is deleted with its container/);
assert.doesNotMatch(printed, /are kept/);
