// Headquarters: the chairs' telephone list, their progress, and messages in both directions.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { leave, next, say as desk, signIn as sitDown, unitOf } from "./desks.mjs";
import { kept, test, unit } from "./fixture.mjs";
import { load } from "./load.mjs";
import { en } from "./sheet.mjs";
import { hurry } from "./wait.mjs";

const { headquarters: desks } = kept;
// These texts contain numbers and times, so their modules read the browser's language when they are loaded.
Object.assign(globalThis, { location: new URL(kept.board), document: { documentElement: {} } });
globalThis.navigator ??= { language: "en-US" };
const { en: say, es } = await load('export { en, es } from "./desk/chairs/words.ts";');
const { en: practice } = await load('export { en } from "./report/practice-words.ts";');
const { en: hers } = await load('export { en } from "./report/headquarters-words.ts";');
const NUMBER = "515 555 0188";
const folder = mkdtempSync(join(tmpdir(), "tally-chairs-"));
let browser;

const list = (page, name) => page.getByRole("button", { name: new RegExp(`^${name} `) });
const view = (page, words = say) => page.locator(".bar").getByRole("button", { name: words.title }).click();

/** In these tests the chair's precinct appears as missing, although every precinct of this night has reported. */
const isMissing = (page) => page.route("**/v1/headquarters/chairs", async (route) => {
  try {
    const answer = await route.fetch();
    const board = await answer.json();
    const chairs = board.chairs.map((one) => (one.unit === unit ? { ...one, reported: false, late: one.ends !== null } : one));
    await route.fulfill({ response: answer, json: { ...board, chairs } });
  } catch {
    // The node is busy, or the test is over.
    await route.abort().catch(() => undefined);
  }
});

/** The same for an operator, who is otherwise told that no call is needed. */
const isMissingInCalls = (page) => page.route("**/v1/headquarters/**", async (route) => {
  try {
    const answer = await route.fetch();
    const unreported = (key, value) => (key === "chair" && value?.reported ? { ...value, reported: false } : value);
    await route.fulfill({ response: answer, json: JSON.parse(await answer.text(), unreported) });
  } catch {
    await route.abort().catch(() => undefined);
  }
});

/** A registrar loads the telephone list. */
function loadList(rows) {
  const file = join(folder, "chairs.csv");
  writeFileSync(file, ["Precinct,County,First name,Last name,Cell phone", ...rows].join("\n"));
  const [key] = /--key \S+/.exec(desks.admit);
  const [tally] = desks.admit.split(" headquarters ");
  return execFileSync("sh", ["-c", `${kept.commands[0]} && ${tally} headquarters chairs "${file}" ${key} --ends '2020-02-03 20:10' --yes`], { encoding: "utf8" });
}

/** Loads a list with one person for every precinct. Returns the command's output. */
async function listAllChairs() {
  const units = await (await fetch(new URL("/v1/units", kept.board))).json();
  return loadList(units.map((one) => `${one.unit},,Ana,Núñez,${NUMBER}`));
}

/** The supervisor's desk, with the view of the chairs. */
async function supervisor() {
  const sam = await sitDown(browser, desks.supervisor, "desk 5", { clock: new Date() });
  await isMissing(sam);
  await view(sam);
  return sam;
}

async function takeHerCall(ana) {
  // Other chairs have waited longer, so their calls come first.
  for (let calls = 0; calls < 8; calls++) {
    await next(ana, "calls");
    if ((await unitOf(ana)) === unit) break;
    await leave(ana, desk.settled);
    await ana.getByText(desk.closed).waitFor();
  }
}

before(async () => { browser = await launch(); });
after(async () => {
  rmSync(folder, { recursive: true });
  await browser?.close();
});

test("a registrar's list says whom to call, and who is late becomes a call", async () => {
  const [sam, ana] = await Promise.all([supervisor(), sitDown(browser, desks.operators[0], "desk 1")]);
  await list(sam, say.lists.missing).click();
  await sam.getByText(say.nobody.missing).waitFor();
  const said = await listAllChairs();
  assert.match(said, /Headquarters has the list/);
  assert.ok(!said.includes("555"), "the command repeats a number");
  await list(sam, say.lists.late).click();
  const row = sam.locator(`tr[data-unit="${unit}"]`);
  await hurry(sam, row.getByText(NUMBER).waitFor());
  await row.getByText(say.unopened).waitFor();
  await row.getByText(/caucus ended/).waitFor();
  await sam.getByText(say.ready(1, 0, 0)).waitFor();
  await list(sam, say.lists.unpractised).getByText("1", { exact: true }).waitFor();
  await hold(sam, "desk-chairs-late");
  await view(sam, desk.room);
  const county = sam.getByRole("region", { name: desk.room.behind });
  await county.waitFor();
  await sam.setViewportSize({ width: 1366, height: 768 });
  await picture(sam, "desk-room-counties");
  await county.getByRole("button", { name: desk.room.callChairs }).click();
  await sam.getByRole("region", { name: say.lists.unreported }).waitFor();
  await row.getByRole("button", { name: say.queue }).click();
  await hurry(sam, row.getByText(say.queued).waitFor());

  await isMissingInCalls(ana);
  await takeHerCall(ana);
  await ana.locator(".dial").getByRole("link", { name: NUMBER }).waitFor();
  await hold(ana, "desk-chairs-call");
  await leave(ana, desk.settled);
  await ana.getByText(desk.closed).waitFor();
});

test("headquarters learns that a chair has opened her card and has practised, and nothing that she typed", async () => {
  await listAllChairs();
  const sam = await supervisor();
  await list(sam, say.lists.late).click();
  const chair = await open(browser, kept.chair);
  const told = [];
  chair.on("request", (request) => { if (request.method() === "POST") told.push(request.postData()); });
  await chair.getByText(hers.told).waitFor();
  const row = sam.locator(`tr[data-unit="${unit}"]`);
  await hurry(sam, row.getByText(new RegExp(say.opened)).waitFor());
  await chair.getByRole("link", { name: en.report.practise }).click();
  await chair.getByRole("button", { name: practice.start }).click();
  for (const numbers of [["48"], ["20", "15", "9", "4"], ["20", "15", "13"], ["2", "1", "1"]]) {
    for (const [at, number] of numbers.entries()) await chair.locator("input.count").nth(at).fill(number);
    await chair.getByRole("button", { name: en.report.next }).click();
  }
  await chair.getByRole("button", { name: en.report.send }).click();
  await chair.getByText(practice.told).waitFor();
  await hold(chair, "practice-told");
  await hurry(sam, row.getByText(new RegExp(`· ${say.practised}`)).waitFor());
  const wishes = told.map((body) => JSON.parse(JSON.parse(body).chair.note.split("\n")[1]).wish);
  assert.deepEqual(wishes.at(-1), { progress: { practised: true, read: 0 } });
  await chair.getByRole("link", { name: practice.end }).click();
});

test("a supervisor writes to all chairs, whose pages verify the signature and say that it was read", async () => {
  const sam = await supervisor();
  const text = "Start at 7 <b>sharp</b>.\nCall 515 555 0100 if the room is closed.";
  await sam.getByLabel(say.text).fill(text);
  await sam.getByRole("button", { name: say.send }).click();
  await hurry(sam, sam.getByText(/read by 0 of/).waitFor());

  // If a node changes the text, the message is not shown. A true copy follows it, to show when the page has verified
  // both.
  const chair = await open(browser, "about:blank", { clock: new Date() });
  await chair.route("**/call", async (route) => {
    const answer = await route.fetch();
    const call = await answer.json();
    const messages = call.messages.flatMap((one) => [{ ...one, note: one.note.replace("Start at 7", "Start at 9") }, { ...one, number: one.number + 1 }]);
    await route.fulfill({ response: answer, json: { ...call, messages } });
  });
  await chair.goto(kept.chair);
  await hurry(chair, chair.getByText("Start at 7 <b>sharp</b>.").waitFor());
  await hold(chair, "report-message");
  assert.equal(await chair.getByText(/Start at/).count(), 1);
  await chair.unroute("**/call");

  let unread;
  await chair.route("**/v1/units/*/call", async (route) => route.fulfill({ json: (unread = await (await route.fetch()).json()) }), { times: 1 });
  await chair.reload();
  await chair.getByText("Start at 7 <b>sharp</b>.").waitFor();
  await chair.getByRole("button", { name: hers.haveRead }).click();
  await hurry(sam, sam.getByText(/read by 1 of/).waitFor());
  await hold(sam, "desk-chairs-messages");
  await chair.getByText(hers.earlierMessages(1)).click();
  await chair.getByText("Start at 7 <b>sharp</b>.").waitFor();

  // A recovered log numbers its messages from 1 again.
  await chair.route("**/v1/units/*/call", async (route) => route.fulfill({ json: { ...unread, origin: `${unread.origin}/r2` } }));
  await chair.reload();
  await chair.getByRole("button", { name: hers.haveRead }).waitFor();
});

test("a chair's question is answered on her page by the volunteer who took it", async () => {
  const [chair, ana] = await Promise.all([open(browser, kept.chair, { clock: new Date() }), sitDown(browser, desks.operators[0], "desk 1")]);
  await chair.getByText(en.report.help, { exact: true }).click();
  await chair.getByLabel(hers.question).fill("May we begin late?");
  await chair.getByRole("button", { name: hers.askQuestion }).click();
  await hurry(chair, chair.getByText("May we begin late?").first().waitFor());
  await hold(chair, "report-question");
  const question = ana.getByText("May we begin late?");
  await takeHerCall(ana);
  await question.waitFor();
  await ana.getByLabel(say.answer).fill("Yes, until 7:30.");
  await hold(ana, "desk-chairs-question");
  await ana.getByRole("button", { name: say.send }).click();
  await hurry(chair, chair.getByText("Yes, until 7:30.").waitFor());
  await hold(chair, "report-answer");
  await chair.context().close();
});

test("the chairs' view speaks Spanish, and a page that is not signed in is told nothing", async () => {
  const { es: words } = await load('export { es } from "./desk/es.ts";');
  await listAllChairs();
  const page = await sitDown(browser, desks.operators[1], "puesto 2", { words, language: "es-US" });
  await view(page, es);
  await list(page, es.lists.all).click();
  await page.getByText(NUMBER).first().waitFor();
  await hold(page, "desk-chairs-es");
  await page.context().close();
  const answer = await fetch(new URL("/v1/headquarters/chairs", kept.board));
  assert.equal(answer.status, 401);
});

test("the supervisor's checklist equals the doctor's, and shows no verdict without an answer", async () => {
  const { en: ready } = await load('export { en } from "./desk/readiness/words.ts";');
  const key = /--key \S+/.exec(desks.admit)[0].replaceAll("registrar", "admin");
  const [tally] = desks.admit.split(" headquarters ");
  const command = `${kept.commands[0]} && ${tally} --json doctor --readiness --backups "${folder}" ${key}; test $? = 5`;
  const { checks } = JSON.parse(execFileSync("sh", ["-c", command], { encoding: "utf8" }));
  const sam = await sitDown(browser, desks.supervisor, "desk 5", { clock: new Date() });
  await view(sam, ready);
  const verdict = sam.getByRole("heading", { name: ready.verdicts.not_ready });
  await verdict.waitFor();
  assert.equal(checks.length, 8);
  for (const { check, state } of checks) {
    await sam.getByRole("heading", { name: `${ready.topics[check]}: ${ready.states[state]}` }).waitFor();
  }
  await sam.getByText("has no readable backup").waitFor();
  await hold(sam, "desk-readiness");
  await sam.route("**/v1/headquarters/readiness", (route) => route.abort());
  await hurry(sam, sam.getByText(ready.unknown).waitFor());
  assert.equal(await verdict.count(), 0);
  await sam.context().close();
});
