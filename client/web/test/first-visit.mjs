// Follows a printed card with a fresh browser while one machine fails. It prints one line of JSON for each case.
// first-visit.test.mjs starts it in new namespaces.
import { execFileSync } from "node:child_process";
import puppeteer from "puppeteer-core";
import decodeQR from "qr/decode.js";
import { installed, options, PHONE } from "./browser.mjs";
import { folder, NUMBERS, PAGES, startMachines, tally, untilHealthy, writeHosts } from "./machines.mjs";
import { report } from "./puppet.mjs";

/** The card says to wait this long for its first address. */
const WAIT_MS = 10_000;

const BROWSERS = {
  Chromium: { executablePath: installed("chromium"), args: [...options().args, "--no-sandbox"] },
  Firefox: { browser: "firefox", executablePath: installed("firefox-esr", "firefox") },
};

/** Scans both codes of a chair's card: the first in the middle of the sheet, the second at its foot. */
function scanCard(unit, fingerprint) {
  tally(`key cards night/chairs --unit ${unit} --out ${unit}.pdf --fingerprint ${fingerprint} ${PAGES}`);
  return [
    [800, 560],
    [1_650, 400],
  ].map(([top, side]) => {
    const [width, height] = [side, side];
    const words = `-f 1 -l 1 -r 200 -x 80 -y ${top} -W ${width} -H ${height} ${unit}.pdf`;
    const picture = execFileSync("pdftoppm", words.split(" "), { cwd: folder, maxBuffer: 1 << 24 });
    return decodeQR({ width, height, data: picture.subarray(-3 * width * height) });
  });
}

/** Returns which address opened. */
async function followCard(browser, [first, second]) {
  const page = await browser.newPage();
  page.goto(first, { timeout: 0 }).catch(() => undefined);
  const yes = page.locator("a.begin").wait();
  const late = new Promise((resolve) => setTimeout(resolve, WAIT_MS, false));
  const hasOpened = await Promise.race([yes.catch(() => false).then((found) => found !== false), late]);
  // A camera opens each code in a new tab.
  const other = hasOpened ? page : await browser.newPage();
  if (!hasOpened) await other.goto(second);
  await report(other);
  return hasOpened ? "first" : "second";
}

const { machines, fingerprint } = await startMachines();
let precinct = 10;
for (const [name, launch] of Object.entries(BROWSERS)) {
  for (const machine of NUMBERS) {
    for (const [fault, { begin, end }] of Object.entries(machines[machine - 1])) {
      const card = scanCard(`P-${precinct++}`, fingerprint);
      writeHosts(machine);
      await untilHealthy();
      const browser = await puppeteer.launch({ ...launch, acceptInsecureCerts: true, defaultViewport: PHONE });
      begin();
      const began = performance.now();
      const address = await followCard(browser, card);
      const seconds = Math.round((performance.now() - began) / 100) / 10;
      await browser.close();
      const { problems } = JSON.parse(tally(`top --looks 1 --json ${PAGES}`)).health;
      end();
      console.log(JSON.stringify({ browser: name, machine, fault, address, seconds, problems }));
    }
  }
}
process.exit();
