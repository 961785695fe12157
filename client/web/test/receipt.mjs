// One receipt of the demo's night.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

const { commands } = JSON.parse(process.env.TALLY_KEPT);
const [program] = commands[1].split(" ");
const verifyCommand = commands.find((command) => command.includes("receipt verify"));

export const tally = (words) =>
  execFileSync("sh", ["-c", `${commands[0]} && ${program} ${words}`], { encoding: "utf8" });
export const file = verifyCommand.split(" ").at(-1);
export const receipt = readFileSync(file, "utf8");
export const [code, ...spoken] = tally(`receipt code ${file}`).trim().split("\n");

/** Checks that the verifier's answer has every number of the signed report except 0, and no other number. */
export async function assertShowsNumbers(page) {
  const report = Buffer.from(/^extra (.*)$/m.exec(receipt)[1], "base64").toString();
  const lines = report.matchAll(/^(?:attendees|votes \d \S+|delegates \S+|cell \S+ \S+) (\d+)$/gm);
  const signed = [...lines].map(([, number]) => Number(number));
  const texts = await page.locator(".room strong, .numbers td").allTextContents();
  const shown = texts.map((text) => Number(text.replaceAll(/\D/g, "")));
  const positive = (numbers) => numbers.filter((number) => number > 0).sort();
  assert.deepEqual(positive(shown), positive(signed));
}
