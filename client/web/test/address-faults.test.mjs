// Combines each fault of the node behind the cards' first address with each state of a phone and of a desk.
// With TALLY_ALL_FAULTS=1 it has every fault and a time limit. Otherwise it has the empty disk and one drawn fault.
import assert from "node:assert/strict";
import { once } from "node:events";
import { appendFileSync } from "node:fs";
import { connect, constants } from "node:http2";
import { after, before, test as nodeTest } from "node:test";
import { CardElection, FAULTS, remount } from "./address-faults.mjs";
import { DESK, hold, launch, open, WORKER, withPages } from "./browser.mjs";
import { button, say as desk, enter, gridIsReady, next, sign } from "./desks.mjs";
import { Person } from "./person.mjs";
import { en } from "./sheet.mjs";
import { hurry, until } from "./wait.mjs";

const IS_WHOLE = Boolean(process.env.TALLY_ALL_FAULTS);

/** From "Sign and send" to the receipt. */
const MAX_SECONDS = 15;

const STATES = ["first visit", "stored page", "open page", "report waiting"];
const OPERATORS = "name,role\nAna,operator\nBen,operator\nCai,operator\nDee,operator\n";

let browser;

before(async () => {
  browser = await launch(["--ignore-certificate-errors"]);
});
after(() => browser?.close());

function test(name, { skip, programs = {} }, body) {
  nodeTest(name, { skip }, async (context) => {
    const night = Object.assign(new CardElection(), { programs });
    await withPages(context, () => night.start().then(() => body(night))).finally(() => night.remove());
  });
}

/** A new phone or desk. `page.errors` collects every error that it ever shows. */
async function newDevice(options = {}) {
  const page = await open(browser, "about:blank", { ...WORKER, ...options });
  page.errors = new Set();
  await page.exposeFunction("noteError", (text) => page.errors.add(text));
  await page.addInitScript(() => {
    const look = () => {
      for (const { textContent } of document.querySelectorAll(".wrong")) window.noteError(textContent);
    };
    new MutationObserver(look).observe(document, { childList: true, subtree: true, characterData: true });
  });
  return page;
}

/** A page may try the nodes that another election's node names. Its policy then refuses that. */
const errorsOf = (page) => [...page.errors, ...page.faults.filter((text) => !text.includes("/v1/status"))];

async function visit(page, address) {
  await page.goto("about:blank");
  return page.goto(address);
}

const isStored = (page) => page.waitForFunction(() => navigator.serviceWorker.controller !== null);
const cardOf = (night, unit, address = 0) =>
  `${night.cardAddresses[address]}/report#${/PRIVATE\S+/.exec(night.text(`night/chairs/${unit}.key`))}`;
const yes = (phone) => phone.getByRole("link", { name: en.report.yes });

async function typeSheet(phone) {
  await yes(phone).click();
  for (const [at, number] of ["12", "30"].entries()) await phone.locator("input.count").nth(at).fill(number);
  await button(phone, en.report.next).click();
  await button(phone, en.report.send).waitFor();
}

/** The seconds from `begin` until the page shows a code, which it does only for a verified receipt. */
async function secondsToReceipt(page, begin = () => button(page, en.report.send).click()) {
  const began = performance.now();
  await begin();
  await page.locator(".code").first().waitFor();
  return Math.round((performance.now() - began) / 100) / 10;
}

/** Opens a card for the first time. If the first address gives no working page, it opens the second one. */
async function visitFirst(page, firstVisit, addressOf) {
  await visit(page, addressOf([undefined, "redirect"].includes(firstVisit) ? 0 : 1));
}

/** Brings a phone into its state. Returns what its chair does after the fault, which resolves to her wait. */
async function preparePhone(night, state, unit, { firstVisit }) {
  const phone = await newDevice();
  if (state !== "first visit") {
    await visit(phone, cardOf(night, unit));
    await Promise.all([yes(phone).waitFor(), isStored(phone)]);
  }
  if (state === "stored page") await phone.goto("about:blank");
  if (state === "open page" || state === "report waiting") await typeSheet(phone);
  if (state === "report waiting") {
    await phone.context().setOffline(true);
    await button(phone, en.report.send).click();
    await phone.getByText(en.report.closing).waitFor();
  }
  return async () => {
    if (state === "first visit") await visitFirst(phone, firstVisit, (address) => cardOf(night, unit, address));
    if (state === "stored page") await visit(phone, cardOf(night, unit));
    if (state === "first visit" || state === "stored page") await typeSheet(phone);
    const reconnect = () => phone.context().setOffline(false);
    const seconds = await secondsToReceipt(phone, state === "report waiting" ? reconnect : undefined);
    assert.deepEqual(errorsOf(phone), state === "report waiting" ? ["✕ NOT SENT"] : [], state);
    if (state === "stored page") {
      await visit(phone, `${night.cardAddresses[0]}/check`);
      await phone.getByRole("heading", { name: en.checkReceipt }).waitFor();
    }
    return seconds;
  };
}

async function typeFigures(page) {
  await gridIsReady(page);
  for (const figure of ["12", "30"]) await page.keyboard.type(`${figure}\n`);
}

async function beginCall(page, night, unit) {
  await button(page, desk.takeCall).click();
  await page.getByLabel(desk.voucher).fill(night.text(`night/chairs/${unit}.vouchers`).split("\n")[0]);
  await page.keyboard.press("Enter");
  await typeFigures(page);
}

/** Brings a desk into its state, in which a waiting report is one that is typed and not yet signed. */
async function prepareDesk(night, state, { code, unit }, { firstVisit }) {
  const page = await newDevice({ size: DESK });
  const addressOf = (address) => `${night.cardAddresses[address]}/desk#card=${code}`;
  const signIn = async () => {
    await page.getByLabel(desk.station).fill(state);
    await enter(page);
  };
  if (state !== "first visit") {
    await visit(page, addressOf(0));
    await Promise.all([signIn(), isStored(page)]);
  }
  if (state === "report waiting") await beginCall(page, night, unit);
  const resume = async () => {
    if (state === "first visit") await visitFirst(page, firstVisit, addressOf).then(signIn);
    if (state === "stored page") await page.reload().then(() => enter(page));
  };
  return { page, state, unit, resume };
}

/** One operator signs the call that she has typed. The other calls back, and gets the receipt. */
async function finishCall(first, second) {
  await first.getByText(desk.readThis).waitFor();
  await sign(new Person(first));
  await first.getByLabel(desk.phone).fill("515-555-0199");
  await button(first, desk.goOn).click();
  await button(first, desk.endCall).click();
  await next(second, "calls");
  await button(second, desk.hasAnswered).click();
  await typeFigures(second);
  await second.getByText(desk.agreed).waitFor();
  return secondsToReceipt(second, () => sign(new Person(second)));
}

function holdLimit(fault, device, waits) {
  console.log(`figures ${JSON.stringify({ n1: fault, device, seconds_to_receipt: waits, target: MAX_SECONDS })}`);
  if (IS_WHOLE) assert.ok(Math.max(...Object.values(waits)) <= MAX_SECONDS);
}

const names = Object.keys(FAULTS);
const drawn = ["has an empty disk", names[Number(process.env.TALLY_SEED ?? 0) % names.length]];

for (const name of IS_WHOLE ? names : new Set(drawn)) {
  const fault = FAULTS[name];

  test(`n1 ${name}, and a phone in each state gets its receipt`, fault, async (night) => {
    await fault.prepare?.(night);
    // A restored node lacks this report, so its forms are older than the phones' own.
    night.send("submit", "P-9", [1, 2]);
    const chairs = await Promise.all(STATES.map((state, at) => preparePhone(night, state, `P-${at + 1}`, fault)));
    await fault.cause(night);
    const waits = await Promise.all(chairs.map(async (report, at) => [STATES[at], await report()]));
    holdLimit(name, "phone", Object.fromEntries(waits));
  });

  test(`n1 ${name}, and a desk in each state records a call`, fault, async (night) => {
    await fault.prepare?.(night);
    const people = night.printCards(OPERATORS).map((code, at) => ({ code, unit: `P-${at + 1}` }));
    const desks = await Promise.all(STATES.map((state, at) => prepareDesk(night, state, people[at], fault)));
    await fault.cause(night);
    await Promise.all(desks.map(({ resume }) => resume()));
    const waits = {};
    for (const [at, { page, state }] of desks.entries()) {
      const first = desks.at(at - 1);
      if (first.state !== "report waiting") await beginCall(first.page, night, first.unit);
      waits[state] = await finishCall(first.page, page);
      assert.deepEqual(errorsOf(page), [], state);
    }
    holdLimit(name, "desk", waits);
  });
}

test("a phone that has lost its list of nodes finds them again while its address is dead", {}, async (night) => {
  const phone = await newDevice();
  await visit(phone, cardOf(night, "P-1"));
  await Promise.all([yes(phone).waitFor(), isStored(phone)]);
  await night.killFirst();
  await phone.evaluate(() => localStorage.setItem("tally.nodes", "[]"));
  await visit(phone, cardOf(night, "P-1"));
  await typeSheet(phone);
  await secondsToReceipt(phone);
});

test("a phone that has stored an empty node's page names the other ways, and recovers with n1", {}, async (night) => {
  const phone = await newDevice({ clock: new Date() });
  await visit(phone, cardOf(night, "P-1"));
  await Promise.all([yes(phone).waitFor(), isStored(phone)]);
  await FAULTS["has an empty disk"].cause(night);
  // This is what an empty node of an earlier release has left on phones.
  await phone.evaluate(async () => {
    localStorage.setItem("tally.nodes", "[]");
    const cache = await caches.open((await caches.keys()).find((name) => /^tally-\w{12}$/.test(name)));
    const page = await cache.match("/report", { ignoreVary: true });
    const headers = new Headers(page.headers);
    const policy = headers.get("content-security-policy");
    headers.set("content-security-policy", policy.replace(/connect-src [^;]*/, "connect-src 'self'"));
    await cache.put("/report", new Response(await page.blob(), { headers }));
  });
  await visit(phone, cardOf(night, "P-1"));
  await typeSheet(phone);
  await button(phone, en.report.send).click();
  await hurry(phone, phone.getByText(/second square code.*515/).waitFor());
  await hold(phone, "chair-other-ways");
  await remount(night);
  await hurry(phone, phone.locator(".code").first().waitFor());
  await phone.reload();
  await until("the stored page may call every node", async () => {
    const policy = await phone.evaluate(async () => (await fetch("/report")).headers.get("content-security-policy"));
    return night.apis.every((api) => policy.includes(api));
  });
});

test("a first visit that meets an empty node goes on, another election names the second code, and the status the cause", {}, async (night) => {
  const phone = await newDevice();
  await FAULTS["has an empty disk"].cause(night);
  await visit(phone, cardOf(night, "P-1"));
  await yes(phone).waitFor();
  assert.notEqual(new URL(phone.url()).port, new URL(night.cardAddresses[0]).port);
  assert.match(night.tally("status", 5), /n1 is uninitialized, although it is a member: put its own data directory/);
  await FAULTS["belongs to another election"].cause(night);
  await visit(phone, cardOf(night, "P-1"));
  await phone.getByText(/second square code/).waitFor();
  await hold(phone, "chair-other-election");
  // With public certificates, `tally` trusts both clusters.
  appendFileSync(night.path("night/ca.crt"), night.other.text("night/ca.crt"));
  assert.match(night.tally("status", 5), /n1 does not respond: it serves another election/);
});

test("a first visit that meets an empty node goes on once another node is ready", {}, async (night) => {
  const phone = await newDevice();
  await FAULTS["has an empty disk"].cause(night);
  const signal = (name) => night.nodes.slice(1).map(({ child }) => child.kill(name));
  signal("SIGSTOP");
  const answer = await visit(phone, cardOf(night, "P-1")).finally(() => signal("SIGCONT"));
  assert.equal(answer.status(), 503);
  await yes(phone).waitFor();
});

// A page that is loaded again cancels the requests for its scripts.
test("a busy node keeps a connection on which a browser has cancelled 40 requests", {}, async (night) => {
  const session = connect(`https://${night.apis[0]}`, { rejectUnauthorized: false });
  night.undo.push(() => session.destroy());
  const ask = () => session.request({ ":path": "/report" }).resume();
  await once(ask(), "response");
  night.nodes[0].child.kill("SIGSTOP");
  const cancelled = Array.from({ length: 40 }, ask);
  await new Promise(setImmediate);
  await Promise.all(cancelled.map((it) => new Promise((closed) => it.close(constants.NGHTTP2_CANCEL, closed))));
  const answer = once(ask(), "response");
  night.nodes[0].child.kill("SIGCONT");
  assert.equal((await answer)[0][":status"], 200);
});
