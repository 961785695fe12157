// The page that checks receipts, with one night's receipt in every form that people may have.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { after, before } from "node:test";
import { encode } from "uqr";
import { NARROW, WORKER, hold, launch, open } from "./browser.mjs";
import { kept, test } from "./fixture.mjs";
import { load } from "./load.mjs";
import { MockNode } from "./mock-node.mjs";
import { assertShowsNumbers, code, file, receipt, spoken, tally } from "./receipt.mjs";

globalThis.navigator ??= { language: "en" };
globalThis.location ??= new URL("http://127.0.0.1/");
globalThis.document ??= { documentElement: {}, querySelector: () => null };
const { en, es } = await load('export { en } from "./check/en.ts"; export { es } from "./check/es.ts";');

const words = spoken.map((line) => line.replace(/^\S+ +/, "")).join(" ");
const symbols = code.replaceAll("-", "");
const other = (symbol) => (symbol === "7" ? "8" : "7");
let browser;

before(async () => { browser = await launch(); });
after(() => browser?.close());

const genuine = (page, say = en) => page.getByRole("heading", { name: `✓ ${say.genuine}` }).waitFor();
const told = async (page, [title, sentence]) => {
  await page.getByRole("heading", { name: title }).waitFor();
  await page.getByText(sentence).waitFor();
};
async function type(page, text) {
  await page.getByLabel(en.code).fill(text);
  await page.getByRole("button", { name: en.check, exact: true }).click();
}

/** A picture of the square code, taken at an angle. */
async function photograph(text) {
  const { data, size } = encode(text, { border: 4 });
  const dark = data.flatMap((row, y) => row.flatMap((isDark, x) => (isDark ? [`M${x} ${y}h1v1h-1z`] : []))).join("");
  const page = await browser.newPage({ viewport: { width: 1500, height: 1100 } });
  await page.setContent(`<body style="background:#987"><svg style="width:800px;margin:120px 300px;background:#fff;transform:rotate(11deg)" viewBox="0 0 ${size} ${size}"><path d="${dark}"/></svg>`);
  const buffer = await page.screenshot({ type: "jpeg", quality: 60 });
  await page.close();
  return { name: "code.jpg", mimeType: "image/jpeg", buffer };
}

test("a link is checked at once, and the answer has every number of the report", async () => {
  for (const [options, say] of [[{}, en], [{ size: NARROW, language: "es-US", dark: true }, es]]) {
    const page = await open(browser, `${kept.verifier}#code=${code}`, options);
    await genuine(page, say);
    assert.ok((await page.locator(".answer").boundingBox()).y < 200);
    await assertShowsNumbers(page);
    await page.getByRole("link", { name: /in the results|en los resultados/ }).waitFor();
    await page.getByText(say.steps).click();
    await page.getByText(say.election).click();
    assert.equal(await page.locator(".steps li").filter({ hasText: /^✓/ }).count(), 7);
    await hold(page, `check-answer-${say === es ? "es" : "en"}`);
    await page.context().close();
  }
});

test("a receipt is read as a file, as text, as its code, as words and from a photograph", async () => {
  const page = await open(browser, kept.verifier);
  await page.getByText(en.opened).waitFor();
  await hold(page, "check-start");
  const again = async () => { await genuine(page); await page.getByRole("button", { name: en.another }).click(); };
  for (const text of [receipt, code.toLowerCase(), words, `Her code is ${code}, she says`, `${kept.verifier}#code=${code}`]) {
    await type(page, text);
    await again();
  }
  await page.getByLabel(en.file).setInputFiles(file);
  await again();
  for (const text of [`${kept.verifier}#code=${code}`, tally(`receipt convert ${file} --to qr`).trim()]) {
    await page.getByLabel(en.photograph).setInputFiles(await photograph(text));
    await again();
  }
  assert.deepEqual(page.faults, []);
  await page.context().close();
});

test("what is wrong is said in one sentence", async () => {
  const page = await open(browser, kept.verifier);
  const wrong = symbols.slice(0, 5) + other(symbols[5]) + symbols.slice(6);
  await type(page, wrong);
  await page.getByText(en.slip.letter(other(symbols[5]), 2, 2, symbols[5])).waitFor();
  await hold(page, "check-slip");
  await page.getByRole("button", { name: en.checkRight }).click();
  await genuine(page);
  await page.goBack();
  await type(page, words.replace(/\S+$/, "gulf"));
  await told(page, en.wrongWord("gulf", 18));
  // Without a digit it would be taken for a word.
  await type(page, `${symbols.slice(0, 11)}7`);
  await told(page, en.wrongLength(12));
  await type(page, "Is this thing on?");
  await told(page, en.problems.other);
  await type(page, kept.chair);
  await told(page, en.problems.card);
  await page.getByLabel(en.photograph).setInputFiles({ name: "x.png", mimeType: "image/png", buffer: await page.screenshot() });
  await told(page, en.problems.blurred);
  const at = receipt.indexOf("extra ") + 300;
  await type(page, receipt.slice(0, at) + (receipt[at] === "A" ? "B" : "A") + receipt.slice(at + 1));
  await told(page, en.invalid.not_included);
  await page.context().close();
});

test("a node that sends another genuine receipt is not believed", async (t) => {
  const node = await MockNode.before(kept.pages[0]);
  t.after(() => node.close());
  // Manifest version 1 is the first leaf of every log.
  const manifest = await (await fetch(`${kept.pages[0]}/v1/manifests/1`)).text();
  const leaf = createHash("sha256").update("\0").update(manifest).digest("hex");
  const text = await (await fetch(`${kept.pages[0]}/v1/receipts/${leaf}`)).text();
  assert.match(text, /^c2sp/);
  node.says(/^\/v1\/receipts/, { status: 200, text });
  const page = await open(browser, `${node.address}/check#code=${code}`);
  await told(page, en.problems.untrue);
  await page.context().close();
});

test("a page that was opened once checks without a network, and says what it cannot know", async () => {
  const page = await open(browser, kept.verifier, WORKER);
  await page.getByText(en.opened).waitFor();
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null);
  await page.context().setOffline(true);
  await page.reload();
  await page.getByText(en.opened).waitFor();
  await page.getByLabel(en.file).setInputFiles(file);
  await page.getByRole("heading", { name: en.notKnown }).waitFor();
  await page.getByText(en.cannotAsk).waitFor();
  await page.getByRole("button", { name: en.another }).click();
  await type(page, code);
  await told(page, en.problems.offline);
  await page.context().close();
});
