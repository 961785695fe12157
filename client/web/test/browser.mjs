// Starts Debian's Chromium with the screen of a phone or a desk, and checks the rules for every page.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { connect, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PATIENCE_MS, installClock } from "./wait.mjs";

const require = createRequire(import.meta.url);

/** With `import`, Node would first scan megabytes of Playwright for exports, in every test file. */
export const { chromium } = require("playwright-core");

const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");
const SCREENSHOTS = process.env.TALLY_SCREENSHOTS;

export const PHONE = { width: 390, height: 844 };
export const NARROW = { width: 320, height: 640 };
export const DESK = { width: 1440, height: 900 };

/** The options of a page with its service worker. */
export const WORKER = { serviceWorkers: "allow" };

/** The path of the first of these programs that is installed. */
export function installed(...programs) {
  const { stdout } = spawnSync("sh", ["-c", programs.map((program) => `command -v ${program}`).join(" || ")], { encoding: "utf8" });
  assert.ok(stdout !== "", `${programs[0]} is not installed: run ops/dev/install.sh test`);
  return stdout.trim();
}

/** The options of the whole browser, which has a history and settings. */
export const options = () => ({
  executablePath: process.env.CHROMIUM ?? installed("chromium"),
  args: ["--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--disable-sync"],
});

/** The contexts that are open. */
const contexts = new Set();

/** Lets `closePages` close this context, and gives its pages the tests' time limit. */
export function track(context) {
  context.setDefaultTimeout(PATIENCE_MS);
  contexts.add(context);
  return context.on("close", () => contexts.delete(context));
}

/** The visible text of every open page, to explain a failure. */
export async function textOfPages() {
  const pages = [...contexts].flatMap((context) => context.pages());
  const texts = await Promise.all(pages.map((page) => page.locator("body").innerText({ timeout: 2_000 }).catch(() => "(no text)")));
  return texts.map((text, at) => `${pages[at].url().split("#")[0]} shows: ${text.replace(/\s+/g, " ").slice(0, 1_500)}`);
}

export const closePages = () => Promise.all([...contexts].map((context) => context.close()));

/** Runs the body of a test, and closes its pages. After a failure, the test's output has the text of each page. */
export async function withPages(test, body) {
  try {
    await body();
  } catch (error) {
    for (const text of await textOfPages()) test.diagnostic(text);
    throw error;
  } finally {
    await closePages();
  }
}

/** Prefers the headless shell. It has the same engine as the whole browser, and opens a page with a third of the work. */
export const launch = (args = []) => chromium.launch({ ...options(), args: [...options().args, ...args], executablePath: process.env.CHROMIUM ?? installed("chromium-headless-shell", "chromium") });

/** The addresses in the browser's history after these were opened. */
export async function historyOf(addresses) {
  const folder = mkdtempSync(join(tmpdir(), "tally-profile-"));
  const { args, ...others } = options();
  const context = await chromium.launchPersistentContext(folder, { ...others, args: [...args, "--headless=new"] });
  try {
    const [page] = track(context).pages();
    for (const address of addresses) {
      await page.goto(address);
      await page.getByRole("heading").first().waitFor();
    }
    await page.goto("chrome://history/");
    const links = page.locator("history-item a[href^=http]");
    await links.first().waitFor();
    return await links.evaluateAll((all) => all.map(({ href }) => href));
  } finally {
    await context.close();
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * Opens a page. Script errors and violations of its content security policy are collected in `page.faults`. `others`
 * are options of the browser's context. The service worker stores about 100 files in each new context, so it only runs
 * with the options `WORKER`.
 */
export async function open(browser, address, { size = PHONE, language = "en-US", dark = false, clock = null, ...others } = {}) {
  const context = track(await browser.newContext({ viewport: size, locale: language, colorScheme: dark ? "dark" : "light", bypassCSP: false, serviceWorkers: "block", ...others }));
  const page = await context.newPage();
  // A route may still wait for a node's answer when its test closes the page.
  const close = context.close.bind(context);
  context.close = async () => {
    if (!page.isClosed()) await page.unrouteAll({ behavior: "ignoreErrors" });
    await close();
  };
  page.faults = [];
  page.on("pageerror", (error) => page.faults.push(error.message));
  page.on("console", (message) => { if (message.type() === "error" && /Content Security Policy|TrustedHTML|TrustedScript/.test(message.text())) page.faults.push(message.text()); });
  if (clock !== null) await installClock(page, clock);
  if (address !== "about:blank") await page.goto(address);
  return page;
}

const IS_THOROUGH = Boolean(process.env.TALLY_NIGHTLY) || SCREENSHOTS !== undefined;

/** The widths of a small phone, a tablet and a desktop. The nightly run adds two more phones. */
const WIDTHS = IS_THOROUGH ? [320, 360, 390, 768, 1440] : [320, 768, 1440];

/** The widths at which text is also checked at double size. */
const PHONES = IS_THOROUGH ? [320, 390] : [320];

/** The rules of axe whose result depends on colours. */
const COLOUR_RULES = ["color-contrast", "link-in-text-block"];

/** The elements that extend beyond the left or right edge of the screen and are in no part that scrolls. */
function cutOff() {
  const isScrolled = (element) => element !== null && (/auto|scroll/.test(getComputedStyle(element).overflowX) || isScrolled(element.parentElement));
  const hasText = ({ childNodes }) => [...childNodes].some(({ nodeType, data }) => nodeType === Node.TEXT_NODE && data.trim() !== "");
  const shown = [...document.querySelectorAll("header *, main *")].filter((element) => (element.matches("input, select, button") || hasText(element)) && !isScrolled(element));
  return shown.flatMap((element) => {
    const range = document.createRange();
    range.selectNodeContents(element);
    const boxes = [...element.getClientRects(), ...range.getClientRects()].filter(({ width }) => width > 0);
    const out = boxes.find(({ left, right }) => left < -1 || right > document.documentElement.clientWidth + 1);
    return out === undefined ? [] : [`${element.outerHTML.slice(0, 120)} from ${Math.round(out.left)} to ${Math.round(out.right)}`];
  });
}

/** Checks that no element extends beyond the screen if the browser's text size is doubled. */
async function holdEnlarged(page, name) {
  const size = page.viewportSize();
  const browser = await page.context().newCDPSession(page);
  for (const width of PHONES) {
    await page.setViewportSize({ ...size, width });
    // Resizing the screen resets the text size, so this comes second.
    await browser.send("Page.setFontSizes", { fontSizes: { standard: 32 } });
    await page.waitForFunction(() => getComputedStyle(document.documentElement).fontSize === "36px");
    const cut = await page.evaluate(cutOff);
    // A screenshot of the whole page would also reset the text size.
    await picture(page, `${name}-${width}-enlarged`, { fullPage: false });
    assert.deepEqual(cut, [], `${name} at 200 % on ${width} px`);
  }
  await browser.send("Page.setFontSizes", { fontSizes: { standard: 16 } });
  await browser.detach();
  await page.setViewportSize(size);
}

/** The page's content security policy forbids a script element, and `page.evaluate` takes twice as long. */
async function loadAxe(page) {
  const devtools = await page.context().newCDPSession(page);
  await devtools.send("Runtime.evaluate", { expression: AXE });
  await devtools.detach();
}

/**
 * Checks a page: axe finds no fault in light or dark colours, no element extends beyond the screen at any width, and
 * there were no errors. In dark colours, only the nightly run repeats the rules that do not depend on colours.
 */
export async function hold(page, name) {
  const size = page.viewportSize();
  for (const width of WIDTHS) {
    await page.setViewportSize({ ...size, width });
    const overhang = await page.evaluate(() => document.documentElement.scrollWidth - document.documentElement.clientWidth);
    assert.ok(overhang <= 0, `${name} is ${overhang} px wider than a screen of ${width} px`);
    await picture(page, `${name}-${width}`);
  }
  await page.setViewportSize(size);
  if (!(await page.locator("html.wall").count())) await holdEnlarged(page, name);
  if (await page.evaluate(() => window.axe === undefined)) await loadAxe(page);
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    const rules = colorScheme === "light" || IS_THOROUGH ? {} : { runOnly: COLOUR_RULES };
    const violations = await page.evaluate(async (rules) => (await axe.run({ ...rules, resultTypes: ["violations"] })).violations, rules);
    assert.deepEqual(violations.map(({ id, nodes }) => `${id}: ${nodes.map(({ html }) => html).join(" ")}`), [], `${name}, ${colorScheme}`);
    if (colorScheme === "dark") await picture(page, `${name}-dark`);
  }
  await page.emulateMedia({ colorScheme: null });
  assert.deepEqual(page.faults, [], name);
}

export async function picture(page, name, { fullPage = true } = {}) {
  if (SCREENSHOTS === undefined) return;
  mkdirSync(SCREENSHOTS, { recursive: true });
  await page.screenshot({ path: `${SCREENSHOTS}/${name}.png`, fullPage });
}

/** A proxy to a node. Its connections can be cut and restored. */
export async function wire(address) {
  const { hostname, port } = new URL(address);
  const ends = new Set();
  let isCut = false;
  const server = createServer((near) => {
    if (isCut) return near.destroy();
    const far = connect(Number(port), hostname);
    for (const end of [near, far]) {
      ends.add(end);
      end.on("error", () => undefined).on("close", () => { ends.delete(end); near.destroy(); far.destroy(); });
    }
    near.pipe(far).pipe(near);
  });
  await new Promise((ready) => { server.listen(0, "127.0.0.1", ready); });
  return {
    address: `http://127.0.0.1:${server.address().port}`,
    cut() { isCut = true; for (const end of ends) end.destroy(); },
    repair() { isCut = false; },
    close() { this.cut(); server.close(); },
  };
}

/** A person with a keyboard and no mouse. Key presses are counted. */
export class Typist {
  keys = 0;

  constructor(page) { this.page = page; }

  async press(key) {
    this.keys += 1;
    await this.page.keyboard.press(key);
  }

  async type(text) { for (const key of text) await this.press(key); }

  /** The name of the focused element. */
  focused() {
    return this.page.evaluate(() => {
      const { labels, textContent } = document.activeElement;
      return (labels?.[0]?.textContent ?? textContent).trim();
    });
  }

  /** Presses Tab until the element with this name has the focus. */
  async reach(name) {
    for (let steps = 0; steps < 40; steps++) {
      if (await this.focused() === name) return;
      await this.press("Tab");
    }
    assert.fail(`the keyboard does not reach “${name}”`);
  }
}
