// Records what a chair's phone stores, and opens the storage of a release with today's page. `tests/released` runs it.
//
//   node stored-phone.mjs record PAGES ELECTION_FOLDER FILE
//   node stored-phone.mjs check PAGES FILE OLD_PORT=NEW_PORT...
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { launch, open } from "./browser.mjs";
import { beginning, en, fill } from "./sheet.mjs";
import { until } from "./wait.mjs";

/** An Ed25519 seed in PKCS #8 begins with these bytes. */
const PKCS8_HEAD = "302e020100300506032b657004220420";

/** Runs in the page. A key cannot be read out, so the file gets the card's seed in its place. */
async function readStorage(pkcs8) {
  const finished = (request) =>
    new Promise((resolve) => request.addEventListener("success", () => resolve(request.result)));
  const databases = {};
  for (const { name, version } of await indexedDB.databases()) {
    const database = await finished(indexedDB.open(name));
    databases[name] = { version, stores: {} };
    for (const storeName of database.objectStoreNames) {
      const store = database.transaction(storeName).objectStore(storeName);
      databases[name].stores[storeName] = { keyPath: store.keyPath, rows: await finished(store.getAll()) };
    }
  }
  const tagged = (_, value) => {
    if (value instanceof CryptoKey) return { $key: pkcs8 };
    return value instanceof Uint8Array ? { $bytes: [...value] } : value;
  };
  return JSON.parse(JSON.stringify({ local: { ...localStorage }, databases }, tagged));
}

/** Runs in a page of the same origin that has no script. */
async function writeStorage({ local, databases }) {
  const untagged = async (value) => {
    if (value?.$bytes) return Uint8Array.from(value.$bytes);
    if (!value?.$key) return value;
    const bytes = Uint8Array.from(value.$key.match(/../g), (digits) => Number.parseInt(digits, 16));
    return crypto.subtle.importKey("pkcs8", bytes, "Ed25519", false, ["sign"]);
  };
  Object.assign(localStorage, local);
  for (const [name, { version, stores }] of Object.entries(databases)) {
    for (const row of Object.values(stores).flatMap(({ rows }) => rows)) {
      for (const field of Object.keys(row)) row[field] = await untagged(row[field]);
    }
    const opening = indexedDB.open(name, version);
    opening.onupgradeneeded = () => {
      for (const [storeName, { keyPath, rows }] of Object.entries(stores)) {
        const store = opening.result.createObjectStore(storeName, { keyPath });
        for (const row of rows) store.put(row);
      }
    };
    await new Promise((resolve) => opening.addEventListener("success", resolve));
    opening.result.close();
  }
}

const reportsOf = (storage) => storage.databases.tally.stores.reports.rows;

/** Waits until the phone has this many reports, and this many receipts. */
const untilStored = (page, reports, receipts) =>
  until(`the phone has ${reports} reports with ${receipts} receipts`, async () => {
    const stored = reportsOf(await page.evaluate(readStorage, ""));
    return stored.length === reports && stored.filter(({ sent }) => sent.receipt).length === receipts && stored;
  });

async function sign(page, first) {
  await fill(page, { first });
  await page.getByRole("button", { name: en.report.send, exact: true }).click();
}

/** The phone then has the card's key, a report with its receipt, and a correction that it could not send. */
async function record(browser, pages, folder, file) {
  const roster = readFileSync(join(folder, "bundle/roster.txt"), "utf8");
  const [, unit] = /^unit (c02\S+) precinct \S+ [2-9] /m.exec(roster);
  const [secret] = /PRIVATE\S+/.exec(readFileSync(join(folder, `chairs/${unit}.key`), "utf8"));
  const seed = Buffer.from(secret.split("+").slice(4).join("+"), "base64").subarray(1);
  const page = await open(browser, `${pages}/report#${secret}`);
  await beginning(page).waitFor();
  await sign(page, "61");
  await untilStored(page, 1, 1);
  await page.route("**/v1/submissions*", (route) => route.abort());
  await sign(page, "62");
  await untilStored(page, 2, 1);
  const storage = await page.evaluate(readStorage, PKCS8_HEAD + seed.toString("hex"));
  writeFileSync(file, `${JSON.stringify(storage, null, 1)}\n`);
}

/** Without the card, the page keeps the receipt, sends the waiting correction, and signs another one. */
async function check(browser, pages, file) {
  const storage = JSON.parse(readFileSync(file, "utf8"));
  const page = await open(browser, `${pages}/livez`);
  await page.evaluate(writeStorage, storage);
  await page.goto(`${pages}/report`);
  const sent = await untilStored(page, 2, 2);
  for (const old of reportsOf(storage)) {
    const { note, sent: now } = sent.find(({ leaf }) => leaf === old.leaf);
    assert.deepEqual([note, now.code], [old.note, old.sent.code ?? now.code]);
  }
  await page.locator(".panel .code").waitFor();
  await sign(page, "63");
  await untilStored(page, 3, 3);
  assert.deepEqual(page.faults, []);
}

const [mode, ...words] = process.argv.slice(2);
// The stored nodes listen on other ports now, and the page must keep its origin.
const ports = words.filter((word) => /^\d+=\d+$/.test(word)).map((pair) => pair.split("="));
const rules = ports.map(([stored, free]) => `MAP 127.0.0.1:${stored} 127.0.0.1:${free}`);
const browser = await launch(["--no-proxy-server", `--host-resolver-rules=${rules}`]);
try {
  await { record, check }[mode](browser, ...words);
} finally {
  await browser.close();
}
