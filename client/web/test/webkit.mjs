// Drives WebKit, the engine of Safari. Playwright needs a WebKit of its own making, so plain WebDriver calls drive
// Debian's.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { installed } from "./browser.mjs";
import { reservePort } from "./night.mjs";
import { PATIENCE_MS, until } from "./wait.mjs";

/** Starts WebKit on a virtual screen, because it has no headless mode. The end of the test stops both. */
export async function openWebKit(t, options = {}) {
  const children = [];
  let session;
  t.after(async () => {
    try {
      if (session !== undefined) await send("DELETE", session);
    } finally {
      for (const child of children) child.kill();
    }
  });

  const screen = spawn(installed("Xvfb"), ["-displayfd", "1"], { stdio: ["ignore", "pipe", "ignore"] });
  children.push(screen);
  const [display] = await once(screen.stdout, "data", { signal: AbortSignal.timeout(PATIENCE_MS) });
  const env = { ...process.env, DISPLAY: `:${Number(display)}`, GDK_BACKEND: "x11" };
  const [, { localPort: port }] = await reservePort(0);
  children.push(spawn(installed("WebKitWebDriver"), ["--host=127.0.0.1", `--port=${port}`], { env, stdio: "ignore" }));
  const driver = `http://127.0.0.1:${port}`;
  await until("WebKit's driver answers", () => send("GET", `${driver}/status`).catch(() => null));

  const capabilities = { alwaysMatch: { ...options, timeouts: { implicit: PATIENCE_MS } } };
  const { sessionId } = await send("POST", `${driver}/session`, { capabilities });
  session = `${driver}/session/${sessionId}`;
  return new Page(session);
}

/** The page of a WebDriver session. A selector is XPath if it starts with a slash, and CSS otherwise. */
class Page {
  constructor(session) {
    this.session = session;
  }

  call(path, body) {
    return send(body === undefined ? "GET" : "POST", `${this.session}${path}`, body);
  }

  /** Waits for at least one element. Returns the path of each, for `call`. */
  async findAll(selector) {
    const using = selector.startsWith("/") ? "xpath" : "css selector";
    const search = () => this.call("/elements", { using, value: selector });
    // A search fails if the page is left meanwhile.
    const found = await search().catch(search);
    if (found.length === 0) assert.fail(`the page has no \`${selector}\`; it shows: ${await this.text("body")}`);
    return found.map((element) => `/element/${Object.values(element)[0]}`);
  }

  async find(selector) {
    return (await this.findAll(selector))[0];
  }

  async click(selector) {
    await this.call(`${await this.find(selector)}/click`, {});
  }

  async text(selector) {
    return this.call(`${await this.find(selector)}/property/innerText`);
  }
}

/** Sends one WebDriver command and returns its value. */
async function send(method, address, body) {
  const response = await fetch(address, { method, body: JSON.stringify(body) });
  const { value } = await response.json();
  assert.ok(response.ok, `${method} ${address} failed: ${JSON.stringify(value)}`);
  return value;
}
