// A reader's first visit to a name with several addresses: the results, then the check of a receipt. It prints the
// milliseconds of both, or `failed`. tests/machines runs it in its own network, where this is the name server.
//
//   node public-name.mjs chromium|firefox|webkit SITE CODE ADDRESS...
import { createSocket } from "node:dgram";
import { setTimeout } from "node:timers/promises";
import puppeteer from "puppeteer-core";
import { chromium, installed, options } from "./browser.mjs";
import { openWebKit } from "./webkit.mjs";

const LIMIT_MS = 150_000;
const [engine, site, code, ...addresses] = process.argv.slice(2);

const otherNames = process.env.HOSTS.split("\n").map((line) => line.split(/\s+/));

/** Gives the site's addresses in their order, and other names as the file `hosts` in HOSTS has them. */
function answer(query) {
  const end = query.indexOf(0, 12) + 5;
  const labels = [];
  for (let at = 12; query[at] > 0; at += query[at] + 1) labels.push(query.subarray(at + 1, at + 1 + query[at]));
  const name = labels.join(".");
  const listed = otherNames.filter(([, ...names]) => names.includes(name)).map(([address]) => address);
  const found = query.readUInt16BE(end - 4) !== 1 ? [] : name === new URL(site).hostname ? addresses : listed;
  const records = found.map((it) => [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, ...it.split(".")]);
  const header = [query[0], query[1], 0x81, 0x80, 0, 1, 0, records.length, 0, 0, 0, 0];
  return Buffer.from([...header, ...query.subarray(12, end), ...records.flat()]);
}

const endings = [];

/** Each returns a function that opens an address and waits for an element. The test checks the certificates itself. */
const ENGINES = {
  async chromium() {
    const browser = await chromium.launch(options());
    endings.push(() => browser.close());
    return visitor(await browser.newPage({ ignoreHTTPSErrors: true }));
  },
  async firefox() {
    const executablePath = installed("firefox-esr", "firefox");
    const browser = await puppeteer.launch({ browser: "firefox", executablePath, acceptInsecureCerts: true });
    endings.push(() => browser.close());
    return visitor(await browser.newPage());
  },
  async webkit() {
    const page = await openWebKit({ after: (ending) => endings.push(ending) }, { acceptInsecureCerts: true });
    return (url, selector) => page.call("/url", { url }).then(() => page.find(selector));
  },
};

function visitor(page) {
  page.setDefaultTimeout(LIMIT_MS);
  page.setDefaultNavigationTimeout(LIMIT_MS);
  return (url, selector) => page.goto(url).then(() => page.waitForSelector(selector, { timeout: 20_000 }));
}

const server = createSocket("udp4", (query, { port, address }) => server.send(answer(query), port, address));
server.bind(53, "127.0.0.1");
const visit = await ENGINES[engine]();
const started = performance.now();
const walk = visit(site, "main h1")
  .then(() => visit(`${site}/check#code=${code}`, ".panel.answer:not(.wrong)"))
  .then(() => Math.round(performance.now() - started));
const elapsed = await Promise.race([walk, setTimeout(LIMIT_MS)]).catch((error) => console.error(error.message));
console.log(elapsed ?? `failed after ${Math.round(performance.now() - started)}`);
await Promise.race([Promise.allSettled(endings.map((ending) => ending())), setTimeout(5_000)]);
process.exit(0);
