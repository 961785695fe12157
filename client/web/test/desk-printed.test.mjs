// Photographs of the printed sheet, on the chair's phone and at the desk.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { join, resolve } from "node:path";
import { after, before } from "node:test";
import { decodeQR } from "qr/decode.js";
import { encode } from "uqr";
import { hold, launch, open, picture, WORKER } from "./browser.mjs";
import { CAREFUL, jpegOf, photograph, printed } from "./camera.mjs";
import { chair } from "./chair-words.mjs";
import { button, figuresOf, gridIsReady, leave, next, read, say, signIn, unitOf } from "./desks.mjs";
import { cluster, isolatedTest, kept, NIGHTLY, test, unit } from "./fixture.mjs";
import { load } from "./load.mjs";
import { electionFolder, PROGRAMS } from "./night.mjs";
import { Person } from "./person.mjs";
import { beginning, en, fill } from "./sheet.mjs";

const { en: onPaper } = await load('export { en } from "./desk/printed/words.ts";');
const PROGRAM = resolve(PROGRAMS, "tally");
const LAPTOP = { width: 1366, height: 768 };
let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const tally = (words) => execFileSync(PROGRAM, words.split(" "), { cwd: electionFolder(kept), stdio: "pipe" });
const units = async () => (await fetch(new URL("/v1/units", kept.board))).json();
const shot = (page, paper, changes) => jpegOf(page, photograph(paper, { ...CAREFUL, side: 800, ...changes }));
const operator = () => signIn(browser, kept.headquarters.operators[1], "desk 8", { size: LAPTOP });

let prints = 0;

function sheetOf(id, bundle = "bundle") {
  const pdf = `sheet-${++prints}.pdf`;
  tally(`election sheets --bundle ${bundle} --unit ${id} --paper letter --out ${pdf}`);
  return printed(join(electionFolder(kept), pdf));
}

/** The sheet of an election with the same precincts. */
function rehearsedSheetOf(id) {
  const folder = `rehearsed-${++prints}`;
  tally(`election new --development ${folder} --roster bundle/roster.txt --rules bundle/rules.txt`);
  return sheetOf(id, `${folder}/bundle`);
}

/** Gives the desk this file instead of each photograph. */
const serve = (page, { buffer }) => page.route("**/v1/images/*", (route) => route.fulfill({ body: buffer }));

/** Whether the marked cell is in sight and has blue ink in it. Runs in the page. */
function showsWriting() {
  const canvas = document.querySelector(".straight canvas");
  const [region, paper, cell] = [".picture", ".straight", ".typed"].map((one) =>
    document.querySelector(one).getBoundingClientRect(),
  );
  const box = [cell.x - paper.x, cell.y - paper.y, cell.width, cell.height];
  const { data } = canvas.getContext("2d").getImageData(...box.map((length) => (length * canvas.width) / paper.width));
  const isInSight = cell.top >= region.top && cell.bottom <= region.bottom && cell.right <= region.right;
  return isInSight && data.some((red, at) => at % 4 === 0 && data[at + 2] > red + 30);
}

test("a sideways sheet is straightened, follows the typed cell, and keeps its original", async () => {
  const page = await operator();
  await next(page, "photos");
  await gridIsReady(page);
  await page.locator(".straight canvas").waitFor();
  await page.waitForFunction(showsWriting);
  assert.equal(await page.locator(".pictures p").count(), 0);
  const before = await page.locator(".typed").getAttribute("style");
  await page.locator(".grid input.count").last().focus();
  await page.locator(`.typed:not([style="${before}"])`).waitFor();
  await page.waitForFunction(showsWriting);
  await picture(page, "desk-printed");
  await button(page, say.zoom).click();
  await page.waitForFunction(showsWriting);
  await button(page, onPaper.original).click();
  await page.locator("img.turn-none").waitFor();
  assert.equal(await page.locator(".now, .typed").count(), 0);

  const takeNext = async (paper, changes) => {
    await leave(page, say.settled);
    await page.getByText(say.closed).waitFor();
    await serve(page, await shot(page, paper, changes));
    await next(page, "photos");
  };
  // A sheet that is cut off is only turned.
  await takeNext(sheetOf(unit), { turns: 1, right: -0.25 });
  await page.locator("img.turn-left").waitFor();
  await takeNext(rehearsedSheetOf(unit));
  await page.getByText(onPaper.otherElection).waitFor();
  assert.equal(await page.locator(".typed").count(), 0);
  await leave(page, say.settled);
  await page.getByText(say.closed).waitFor();
});

/** A supervisor assigns the mail that names no precinct. */
async function giveMail(sam, page) {
  await sam.locator("tr", { hasText: say.room.unknownPlace }).getByRole("button", { name: say.room.assign }).click();
  await sam
    .getByRole("group", { name: say.room.whoTakes(say.room.unknownPlace) })
    .getByRole("button", { name: /Oscar/ })
    .click();
  await button(page, say.room.takeIt).click();
}

test("a code proposes a mail's precinct, and is pointed out if a person overrules it", async () => {
  const [page, sam] = await Promise.all([operator(), signIn(browser, kept.headquarters.supervisor, "desk 5")]);
  const [coded, other] = await units();
  const label = `${coded.name} · ${coded.county}`;
  await serve(page, await shot(page, sheetOf(coded.unit), { turns: 2, light: 90 }));
  await giveMail(sam, page);
  await button(page, label).waitFor();
  await page.getByRole("img").waitFor();
  await picture(page, "desk-proposed");
  await page.getByLabel(say.precinct, { exact: true }).fill(other.name);
  await page
    .locator(".entry .plainly button", { hasText: `${other.name} ·` })
    .first()
    .click();
  await page.getByText(onPaper.otherPrecinct(label)).waitFor();
  assert.equal(await unitOf(page), other.unit);

  await button(page, say.elsewhere).click();
  await page.locator(".entry form input:focus").waitFor();
  await hold(page, "desk-other-precinct");
  await page.keyboard.press("Enter");
  await page.locator(`h1[data-unit="${coded.unit}"]`).waitFor();
  assert.equal(await page.locator(".pictures p").count(), 0);
  await leave(page, say.settled);
  await page.getByText(say.closed).waitFor();
});

isolatedTest("two readers make a report of a mail from a precinct that has none", async () => {
  const [ana, jo] = await Promise.all([operator(), signIn(browser, kept.headquarters.operators[0], "desk 9")]);
  const sam = await signIn(browser, kept.headquarters.supervisor, "desk 5");
  const { name, county } = (await units()).find((one) => one.unit === unit);
  const figures = await figuresOf(unit);
  const registrars = "--key keys/registrar/registrar-1.key --key keys/registrar/registrar-2.key";
  execFileSync("sh", ["-c", `. ./tally.env && "$0" void ${unit} --reason wrong ${registrars} --yes`, PROGRAM], {
    cwd: electionFolder(kept),
  });
  await serve(ana, await shot(ana, sheetOf(unit)));
  await giveMail(sam, ana);
  await button(ana, `${name} · ${county}`).click();
  await read(new Person(ana), figures);
  await button(ana, say.signAndSend).click();
  await ana.getByText(say.secondReads).waitFor();
  await next(jo, "photos");
  assert.equal(await unitOf(jo), unit);
  await read(new Person(jo), figures);
  await button(jo, say.signAndSend).click();
  await jo.getByText(say.photoReported(name)).waitFor();
  await cluster.settle();
  assert.deepEqual(await figuresOf(unit), figures);
});

/** A chair who has her receipt, and the field for her photograph. */
async function reportedChair() {
  const page = await open(browser, kept.chair, WORKER);
  await page.getByText(chair.readyOffline).waitFor();
  await beginning(page).click();
  await fill(page);
  await button(page, en.report.send).click();
  const file = page.getByLabel(en.report.gallery);
  await file.waitFor({ state: "attached" });
  return { page, file };
}

test("a chair without a network is told what is wrong with her photograph, and can send it anyway", async () => {
  const { page, file } = await reportedChair();
  await page.context().setOffline(true);
  const [own, other] = [unit, (await units()).find((one) => one.unit !== unit).unit].map((id) => sheetOf(id));
  const cases = [
    [own, {}, []],
    [other, { turns: 1 }, ["precinct"]],
    [own, { light: 55, down: 0.25 }, ["dark", "cut off"]],
  ];
  let shown = "";
  for (const [paper, changes, kinds] of cases) {
    await file.setInputFiles(await shot(page, paper, changes));
    shown = await page.locator(`img.chosen:not([src="${shown}"])`).getAttribute("src");
    const text = await page.locator("main").innerText();
    const warned = Object.keys(chair.photographWarning).filter((kind) => text.includes(chair.photographWarning[kind]));
    assert.deepEqual(warned, kinds);
  }
  await hold(page, "report-photograph-flawed");
  await page.context().setOffline(false);
  await button(page, chair.sendAnyway).click();
  await page.getByText(en.report.photographDone).waitFor();

  const otherPhone = await open(browser, kept.chair);
  await otherPhone.getByLabel(en.report.gallery).setInputFiles(await shot(page, other));
  await button(otherPhone, chair.sendAnyway).click();
  await otherPhone.getByText(chair.sentOtherSheet).waitFor();
  await picture(otherPhone, "report-photograph-of-others");
  await otherPhone.getByLabel(en.report.gallery).setInputFiles(await shot(page, own));
  await button(otherPhone, chair.sendPhotograph).click();
  await otherPhone.getByText(en.report.photographDone).waitFor();
  await picture(otherPhone, "report-photograph-other-phone");
});

/** The demo's sheet has one page. This gives it the code of one of two pages with six candidates each. */
function asPage(paper, number) {
  const grid = (_, groups) => ` 0${number}02${groups}0${6 * (number - 1)}06`;
  const code = encode(decodeQR(paper, { format: "I420" }).replace(/ 0101(\d{5})\d{4}/, grid), { border: 0 });
  const [left, top, side] = [422, 38, 116].map((points) => points * paper.scale);
  const moduleAt = (pixels) => Math.floor((pixels * code.size) / side);
  const data = paper.data.map((light, at) => {
    const isDark = code.data[moduleAt(at / paper.width - top)]?.[moduleAt((at % paper.width) - left)];
    return isDark === undefined ? light : 255 * !isDark;
  });
  return { ...paper, data };
}

/** An operator who has the photograph of the chair's precinct. */
async function operatorWithOwnSheet() {
  const desk = await operator();
  for (await next(desk, "photos"); (await unitOf(desk)) !== unit; await next(desk, "photos")) {
    await leave(desk, say.settled);
    await desk.getByText(say.closed).waitFor();
  }
  return desk;
}

isolatedTest("a missing page is named, and a photograph that is moved keeps its first precinct", NIGHTLY, async () => {
  const { page, file } = await reportedChair();
  await file.setInputFiles(await shot(page, asPage(sheetOf(unit), 1)));
  await button(page, chair.sendAnyway).click();
  await page.getByText(chair.sentWithout(2)).waitFor();
  assert.equal(await page.getByText(en.report.photographDone).count(), 0);

  const desk = await operatorWithOwnSheet();
  const all = await units();
  const [own, other] = [all.find((one) => one.unit === unit), all.find((one) => one.unit !== unit)];
  await button(desk, say.elsewhere).click();
  await desk.getByLabel(say.precinct, { exact: true }).fill(other.name);
  await desk
    .locator(".entry .plainly button", { hasText: `${other.name} ·` })
    .first()
    .click();
  await desk.getByText(say.firstFiledUnder(own.name)).waitFor();
});

isolatedTest("the pages of a long sheet arrive together, and the desk turns to the typed one", NIGHTLY, async () => {
  const { page, file } = await reportedChair();
  const [first, second] = [1, 2].map((number) => asPage(sheetOf(unit), number));
  await file.setInputFiles(await shot(page, second));
  await page.getByText(chair.addPage(1)).waitFor();
  await file.setInputFiles(await shot(page, first, { light: 50 }));
  await page.getByText(chair.photographWarning.dark).waitFor();
  await file.setInputFiles(await shot(page, first));
  await button(page, chair.sendPhotograph).click();
  await page.getByText(en.report.photographDone).waitFor();

  const desk = await operatorWithOwnSheet();
  const shows = (number) => desk.getByRole("img", { name: say.image(number, 2) }).waitFor();
  await shows(2);
  await desk.locator(".grid input.count").last().focus();
  await shows(1);
  await button(desk, say.image(1, 2)).click();
  await shows(2);
  assert.equal(await desk.locator(".typed").count(), 0);
});
