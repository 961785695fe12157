// Headquarters: photographs of sheets.
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { hold, launch, open, picture } from "./browser.mjs";
import { chair } from "./chair-words.mjs";
import { button, figuresOf, leave, next, read, say, sign, signIn as sitDown, type, unitOf } from "./desks.mjs";
import { cluster, kept, NIGHTLY, test } from "./fixture.mjs";
import { Person, holdTo } from "./person.mjs";
import { beginning, en, fill } from "./sheet.mjs";
import { until } from "./wait.mjs";

const desks = kept.headquarters;
let browser;

const signIn = (...who) => sitDown(browser, ...who);

const operatorAt = (desk) => signIn(desks.operators[desk - 1], `desk ${desk}`, { size: LAPTOP });

before(async () => { browser = await launch(); });
after(() => browser?.close());

/** Adds the metadata of a phone that was held sideways: orientation 6 of EXIF. */
const heldSideways = (jpeg) => Buffer.concat([
  jpeg.subarray(0, 2), Buffer.from("ffe10022457869660000" + "4d4d002a00000008" + "000101120003000000010006000000000000", "hex"), jpeg.subarray(2),
]);

const LAPTOP = { width: 1366, height: 768 };
const TABLETS = [{ width: 1280, height: 800 }, { width: 800, height: 1280 }];

test("a reader needs at most 30 seconds for a photograph", async () => {
  const ana = await operatorAt(1);
  const reader = new Person(ana);
  await ana.locator(".bar button", { hasText: say.queues.photos }).click();
  await reader.click(button(ana, say.nextOf.photos));
  await ana.getByRole("img").waitFor();
  const unit = await unitOf(ana);
  const figures = await figuresOf(unit);
  await read(reader, figures);
  await ana.getByText(say.agreesWithReport).waitFor();
  await hold(ana, "desk-photo-sign");
  await sign(reader);
  await ana.getByText(/your figures are saved next to/).waitFor();
  await button(ana, say.nextOf.photos).and(ana.locator(":focus")).waitFor();
  assert.equal(await ana.locator(".wrong").count(), 0);
  holdTo("one photograph, a reader", reader.spent(), { seconds: 30, clicks: 1 });
  await cluster.settle();
  const { trail } = await (await fetch(new URL(`/v1/units/${unit}`, kept.board))).json();
  assert.ok(trail.some(({ type: kind }) => kind === "attest"), "there is no second entry");
});

test("a photograph is made legible for everybody and stays beside the row that is typed", async () => {
  const ana = await operatorAt(1);
  const withoutCode = await ana.screenshot({ type: "jpeg" });
  await ana.route("**/v1/images/*", (route) => route.fulfill({ body: withoutCode }));
  await next(ana, "photos");
  await ana.getByRole("img").waitFor();
  for (const tool of [say.turnLeft, say.turnRight, say.turnRight, say.brighter, say.contrast, say.zoom, say.zoom]) await button(ana, tool).click();
  await ana.locator(".zoom-triple img.turn-right").waitFor();
  await button(ana, say.markRows).click();
  const paper = ana.locator(".paper");
  const { width, height } = await paper.boundingBox();
  await paper.click({ position: { x: width / 4, y: height * 0.3 } });
  await ana.getByText(say.markLast).waitFor();
  await paper.click({ position: { x: width / 4, y: height * 0.5 } });
  const fields = ana.locator(".grid tbody tr input");
  const region = ana.locator(".picture");
  const isInSight = () => region.evaluate((shown) => {
    const [all, row] = [shown, shown.querySelector(".now")].map((element) => element.getBoundingClientRect());
    return row.top >= all.top - 1 && row.bottom <= all.bottom + 1;
  });
  for (const field of [fields.last(), fields.first()]) {
    await field.focus();
    // The page scrolls in an effect, which runs after the next frame.
    await ana.evaluate(async () => { for (const wait of [requestAnimationFrame, setTimeout, requestAnimationFrame, setTimeout]) await new Promise((done) => wait(done)); });
    assert.ok(await isInSight(), "the current row is not visible");
  }
  for (const size of [LAPTOP, ...TABLETS]) {
    await ana.setViewportSize(size);
    await fields.last().focus();
    await fields.last().scrollIntoViewIfNeeded();
    const { y, height: shown } = await region.boundingBox();
    assert.ok(y >= 0 && y + shown <= size.height + 1 && shown > 300, `${size.width} px: the photograph is at ${y} and ${shown} high`);
    await picture(ana, `desk-photo-${size.width}`);
  }
  await ana.setViewportSize(LAPTOP);
  await hold(ana, "desk-photo");
  await leave(ana, say.settled);
  await ana.getByText(say.closed).waitFor();
});

test("a mistyped digit costs one figure, and two readers settle what differs", async () => {
  const [ana, jo] = await Promise.all([1, 2].map(operatorAt));
  await next(ana, "photos");
  for (const tool of ["Original", say.turnLeft, say.turnRight, say.turnRight, say.zoom, say.zoom]) await button(ana, tool).click();
  await ana.locator(".zoom-triple img.turn-right").waitFor();
  const unit = await unitOf(ana);
  const figures = await figuresOf(unit);
  const people = figures.get(say.people);
  const [reader, other] = [new Person(ana), new Person(jo)];
  await ana.locator(".grid input.count").first().focus();
  await read(reader, new Map([...figures, [say.people, people + 1]]));
  await ana.getByText(say.lookAgain(say.people, String(people + 1), String(people))).waitFor();
  await hold(ana, "desk-look-again");
  await button(ana, say.sheetSays(String(people + 1))).click();
  await ana.getByText(say.secondReads).waitFor();

  // The second reader sees none of these figures before the whole sheet is typed.
  await next(jo, "photos");
  assert.equal(await unitOf(jo), unit);
  await jo.locator(".grid").waitFor();
  await button(jo, "Original").click();
  await jo.locator(".zoom-triple img.turn-right").waitFor();
  assert.deepEqual(await jo.locator(".grid input.count").evaluateAll((fields) => fields.filter(({ value }) => value !== "")), []);
  await jo.locator(".grid input.count").first().focus();
  await read(other, figures);
  await jo.getByText(say.lookAgain(say.people, String(people), String(people + 1))).waitFor();
  await hold(jo, "desk-readers-differ");
  await button(jo, say.sheetSays(String(people))).click();
  await jo.getByText(say.otherLooks).waitFor();

  const before = reader.spent();
  await next(ana, "photos");
  assert.equal(await unitOf(ana), unit);
  await reader.click(ana.getByRole("button", { name: new RegExp(`^${people} \\(`) }));
  await reader.click(button(ana, say.signAndSend));
  await ana.getByText(/your figures are saved next to/).waitFor();
  holdTo("a mistyped digit", reader.spent(before), { keys: 0, clicks: 2 });
});

test("a figure that nobody can read is asked of the chair, and her answer completes the sheet", async () => {
  const [ana, jo] = await Promise.all([1, 2].map(operatorAt));
  await next(ana, "photos");
  const unit = await unitOf(ana);
  const figures = await figuresOf(unit);
  await ana.locator(".grid").waitFor();
  const [name, figure] = [say.people, figures.get(say.people)];
  // The nodes save a draft during a pause. The figures that follow it without another pause must be saved too.
  const drafted = ana.waitForResponse((response) => response.request().postData()?.includes("keep") ?? false);
  await ana.getByLabel(name, { exact: true }).press("?");
  await drafted;
  await ana.locator(".grid input.count").evaluateAll(async (fields, values) => {
    for (const field of fields.slice(1)) {
      field.value = values[field.getAttribute("aria-label")] || "";
      field.dispatchEvent(new Event("input", { bubbles: true }));
      await new Promise((rendered) => setTimeout(rendered));
    }
    fields.at(-1).dispatchEvent(new KeyboardEvent("keydown", { key: "Enter", bubbles: true }));
  }, Object.fromEntries(figures));
  await ana.getByText(say.chairAsked(name)).waitFor();
  // Other chairs have waited longer, so their calls come first.
  const answer = jo.getByText(say.asksCell(name));
  for (let calls = 0; calls < 12; calls++) {
    await next(jo, "calls");
    await jo.locator(".station").waitFor();
    await answer.or(jo.locator(".call-steps")).first().waitFor();
    if (await answer.isVisible()) break;
    await leave(jo, say.noAnswer);
  }
  assert.equal(await unitOf(jo), unit);
  await jo.getByRole("img").waitFor();
  await hold(jo, "desk-question");
  await jo.keyboard.type(String(figure));
  await jo.keyboard.press("Enter");
  await jo.getByText(say.answered).waitFor();

  await next(ana, "photos");
  assert.equal(await unitOf(ana), unit);
  await ana.getByText(say.chairSaid(name, String(figure))).waitFor();
  const shown = await ana.locator(".grid input.count").evaluateAll((fields) => fields.map((field) => [field.getAttribute("aria-label"), Number(field.value)]));
  assert.deepEqual(shown, shown.map(([label]) => [label, figures.get(label) ?? 0]));
  await button(ana, say.photoDone).click();
  await button(ana, say.signAndSend).click();
  await ana.getByText(/your figures are saved next to/).waitFor();
});

test("a chair's photograph waits at headquarters, and a file that is none is named", async () => {
  const waiting = async () => (await (await fetch(new URL("/v1/headquarters", kept.board))).json()).queues.find(({ queue }) => queue === "photos").waiting;
  const page = await open(browser, kept.chair);
  await beginning(page).click();
  await fill(page);
  await page.getByRole("button", { name: en.report.send, exact: true }).click();
  await page.getByText(en.report.photograph).click();
  const file = page.getByLabel(en.report.gallery);
  await file.setInputFiles({ name: "scan.jpg", mimeType: "image/jpeg", buffer: Buffer.from("%PDF-1.4 a text") });
  await page.getByText(en.report.photographUnreadable.pdf).waitFor();
  await file.setInputFiles({ name: "IMG_1.HEIC", mimeType: "image/heic", buffer: Buffer.from("....ftypheic....") });
  await page.getByText(en.report.photographUnreadable.heic).waitFor();
  const before = await waiting();
  // The pictures are screenshots with a random code, in which the page sometimes sees a blurred sheet.
  const send = page.getByRole("button", { name: /^(Yes, send it|Send it anyway)$/ });
  // PDFs like those of scanner apps, and of copiers that keep the writing in a mask.
  const pages = [await page.screenshot({ type: "jpeg" }), await page.screenshot({ type: "jpeg", quality: 20 })];
  const pdfOf = (more) => Buffer.concat([Buffer.from(`%PDF-1.4\n${more}\n`), ...pages.flatMap((jpeg) => [Buffer.from("<</Filter/DCTDecode>>\nstream\n"), jpeg, Buffer.from("\nendstream\nendobj\n")])]);
  await file.setInputFiles({ name: "copier.pdf", mimeType: "application/pdf", buffer: pdfOf("<</ImageMask true>>") });
  await page.getByText(en.report.photographUnreadable.pdf).waitFor();
  await file.setInputFiles({ name: "scan.pdf", mimeType: "application/pdf", buffer: pdfOf("") });
  await page.getByRole("img", { name: "Page 2 of your photograph" }).waitFor();
  await hold(page, "report-photograph-chosen");
  const announced = page.waitForRequest((request) => request.postData()?.includes("media_type"));
  await send.click();
  assert.equal((await announced).postData().match(/media_type/g).length, 2);
  await page.getByText(en.report.photographDone).waitFor();
  await until("the photograph is in the queue", async () => (await waiting()) !== before);
  assert.equal(await waiting(), before + 1);
  await hold(page, "report-photograph");

  // The network fails while a second photograph is being sent. Then the page is closed and opened again.
  await page.route("**/v1/images/**", (route) => route.abort());
  const broken = page.waitForEvent("requestfailed", (request) => request.url().includes("/v1/images/"));
  await file.setInputFiles({ name: "other side.jpg", mimeType: "image/jpeg", buffer: heldSideways(await page.screenshot({ type: "jpeg" })) });
  await send.click();
  await page.getByText(chair.photographWaits).waitFor();
  await broken;
  const address = page.url();
  await page.goto("about:blank");
  await page.unroute("**/v1/images/**");
  const sent = page.waitForRequest("**/v1/images/*/from/0");
  await page.goto(address);
  await page.getByText(en.report.photographDone).waitFor();
  const picture = (await sent).postDataBuffer();
  const [height, width] = [5, 7].map((at) => picture.readUInt16BE(picture.indexOf(Buffer.from([0xff, 0xc0])) + at));
  assert.ok(width > height, `${width} × ${height}: the picture is not upright`);
  await until("the second photograph is in the queue", async () => (await waiting()) !== before + 1);
  assert.equal(await waiting(), before + 2);
  await page.context().close();
});

test("nothing is called recorded by a receipt that is none", async () => {
  const page = await signIn(desks.operators[1], "desk 8");
  await next(page, "photos");
  let isLying = true;
  await page.route("**/v1/submissions", (route) => (isLying ? route.fulfill({ contentType: "text/plain", body: "c2sp.org/tlog-proof@v1\n" }) : route.continue()));
  await type(page, await figuresOf(await unitOf(page)));
  await button(page, say.signAndSend).click();
  await page.getByText(say.notRecordedYet).waitFor();
  isLying = false;
  await page.getByText(/your figures are saved next to/).waitFor();
  await page.context().close();
});

test("a mail that names no precinct is placed by its reader", NIGHTLY, async () => {
  const page = await signIn(desks.operators[1], "desk 8");
  const field = page.getByLabel(say.precinct, { exact: true });
  const sam = await signIn(desks.supervisor, "desk 5");
  /** Photographs from chairs come before mail from strangers, so a supervisor assigns it. */
  const takeMail = async () => {
    await sam.locator("tr", { hasText: say.room.unknownPlace }).getByRole("button", { name: say.room.assign }).click();
    await sam.getByRole("group", { name: say.room.whoTakes(say.room.unknownPlace) }).getByRole("button", { name: /Oscar/ }).click();
    await page.getByRole("button", { name: say.room.takeIt }).click();
  };
  await takeMail();
  await page.getByRole("img").waitFor();
  await hold(page, "desk-mail");
  const [one, other] = await (await fetch(new URL("/v1/units", kept.board))).json();
  const choose = async ({ name, unit }) => {
    await field.fill(name);
    await page.locator(".entry .plainly button", { hasText: `${name} ·` }).first().click();
    await page.locator(`h1[data-unit="${unit}"]`).waitFor();
    return unitOf(page);
  };
  const wrong = await choose(one);
  await page.getByRole("button", { name: say.elsewhere }).click();
  const right = await choose(other);
  assert.notEqual(right, wrong);
  await hold(page, "desk-mail-placed");
  await leave(page, say.junkPhoto);
  await page.getByRole("button", { name: say.reopen }).click();
  assert.equal(await unitOf(page), right);

  // The picture shows two sheets. The second one remains in the queue until it has its own result.
  await button(page, say.anotherSheet).click();
  await page.getByText(say.sheetOf(1, 2)).waitFor();
  await leave(page, say.settled);
  await takeMail();
  await page.getByText(say.otherSheets).waitFor();
  await page.getByText(say.sheetOf(2, 2)).waitFor();
  await hold(page, "desk-second-sheet");
  await leave(page, say.settled);
  await page.getByText(say.closed).waitFor();
  for (const one of [page, sam]) await one.context().close();
});
