// The secretary's second entry on a phone, with three real nodes.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open, picture, WORKER } from "./browser.mjs";
import { linkOf, records, revoke, voidReport } from "./cards.mjs";
import { chair as shared } from "./chair-words.mjs";
import { button } from "./desks.mjs";
import { cluster, kept, test, unit } from "./fixture.mjs";
import { load } from "./load.mjs";
import { beginning, cardOf, check, en, es, fill, send, shows } from "./sheet.mjs";

const { en: own, es: spanish } = await load('export { en, es } from "./report/secretary-words.ts";');
const say = en.report;
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

async function scan(slot, options = {}) {
  const page = await open(browser, linkOf(slot), { clock: new Date(), ...options });
  await beginning(page).waitFor();
  return page;
}

test("a secretary is first, mistypes and corrects, and her page follows the chair's reports", async () => {
  await voidReport();
  const secretary = await scan("s");
  const asked = [];
  secretary.on("request", (request) => asked.push(new URL(request.url()).pathname));
  await picture(secretary, "secretary-start");
  await fill(secretary, { first: "71" });
  await secretary.getByText(own.effect).waitFor();
  await picture(secretary, "secretary-check");
  await secretary.route("**/head", (route) => route.abort());
  await button(secretary, say.send).click();
  await shows(secretary, own.states.unknown);
  await secretary.unroute("**/head");
  await shows(secretary, own.states.none);
  await picture(secretary, "secretary-first");

  const chair = await scan("a");
  await send(chair, { first: "77" });
  await shows(chair, say.states.review);
  await chair.getByText(shared.reviewFor.E_attest_differs).waitFor();
  assert.equal(await chair.getByText(shared.reviewOfOwn).count(), 0);
  await shows(secretary, own.states.rival);
  await hold(secretary, "secretary-differs");

  await button(secretary, own.correct).click();
  await secretary.getByText(own.replaces).waitFor();
  await send(secretary, { first: "77" });
  await shows(secretary, own.states.verified);
  await picture(secretary, "secretary-verified");
  await shows(chair, say.states.verified);
  assert.equal((await records()).result.standing, "verified");
  const other = await scan("a");
  await other.getByRole("heading", { name: shared.recorded.verified }).waitFor();
  assert.equal(await other.locator(".code").textContent(), await chair.locator(".code").textContent());
  for (const text of [say.isThisYours, say.photograph, unit])
    assert.equal(await other.getByText(text).count(), 0, text);
  await picture(other, "chair-other-phone");
  const ofUnit = asked.filter((path) => /units|headquarters/.test(path)).map((path) => path.split("/").at(-1));
  assert.deepEqual([...new Set(ofUnit)].sort(), ["head", "sheet"], "only these answers have no figures");

  await secretary.goto(`${kept.verifier}#code=${await secretary.locator(".code").textContent()}`);
  await secretary.getByText(check.standing.verified).waitFor();
});

test("chair and secretary share a phone without a network, and her correction arrives last", async () => {
  await voidReport();
  const page = await scan("a", WORKER);
  await page.getByText(shared.readyOffline).waitFor();
  await page.context().setOffline(true);
  await send(page, { first: "83" });
  await shows(page, say.states.waiting);
  await button(page, shared.anotherCard).click();
  await page.getByText(shared.stillSending).waitFor();

  await page.goto(linkOf("s"), { waitUntil: "commit" });
  await page.getByText(own.chairWaits).waitFor();
  await page.getByRole("link", { name: say.yes, exact: true }).click();
  assert.equal(await page.getByLabel(say.peopleHere).inputValue(), "");
  for (const first of ["38", "83"]) await send(page, { first });

  // The mistaken entry is lost on its way to every node, once.
  let losses = kept.pages.length;
  await page
    .context()
    .route("**/v1/submissions", (route) =>
      route.request().postData().includes("\nattendees 40\n") && losses-- > 0 ? route.abort() : route.continue(),
    );
  await page.context().setOffline(false);
  await shows(page, own.states.verified);
  const entries = (await records()).trail.slice(-2).map(({ note }) => /^attendees (\d+)$/m.exec(note)[1]);
  assert.deepEqual([losses < 0, entries], [true, ["40", "85"]]);

  await page.goto(linkOf("a"), { waitUntil: "commit" });
  await page.getByText(say.states.verified[1]).waitFor();
  assert.deepEqual(page.faults, []);
});

test("a tap in the moment that the page appears opens the first question", async () => {
  const page = await open(browser, "about:blank");
  await page.addInitScript(() => {
    const tap = () => document.querySelector("a.begin")?.click();
    new MutationObserver(tap).observe(document, { childList: true, subtree: true });
  });
  await page.goto(linkOf("s"));
  await page.getByRole("textbox", { name: say.peopleHere }).waitFor();
});

test("a typed card works in Spanish, the chair's correction verifies, and a revoked card is refused", async () => {
  await voidReport();
  const chair = await scan("a");
  await send(chair, { first: "19" });
  await shows(chair, say.states.counts);
  const page = await open(browser, new URL("/report", kept.board).href, { clock: new Date(), language: "es" });
  const [{ genesis }] = await cluster.statuses();
  await page.getByLabel(es.report.groups).fill(cardOf(linkOf("s"), Buffer.from(genesis, "base64")));
  await button(page, es.report.openIt).click();
  await page.getByText(spanish.lede).waitFor();
  await send(page, { first: "91", say: es.report });
  await shows(page, spanish.states.rival);
  await picture(page, "secretary-spanish");
  await send(chair, { first: "91" });
  await shows(page, spanish.states.verified);

  await revoke("s");
  await send(page, { first: "92", say: es.report });
  await shows(page, spanish.revoked);
  await page.getByText(spanish.revoked[1].split(" ☎")[0]).waitFor();
  await picture(page, "secretary-revoked");
});
