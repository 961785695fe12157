// Headquarters: the first sign-in.
import { after, before } from "node:test";
import { DESK, launch, open } from "./browser.mjs";
import { say } from "./desks.mjs";
import { test } from "./fixture.mjs";
import { Person, holdTo } from "./person.mjs";

const desks = JSON.parse(process.env.TALLY_KEPT).headquarters;
let browser;

before(async () => { browser = await launch(); });
after(() => browser?.close());

test("from the open page to the desk it takes less than 30 seconds, with the long code and a new PIN", async () => {
  const [, code] = /#card=(.*)/.exec(desks.operators[0]);
  const page = await open(browser, desks.operators[0].replace(/#.*/, ""), { size: DESK });
  const person = new Person(page);
  await page.getByLabel(say.card).waitFor();
  await person.reach(say.card);
  await person.type(code);
  await person.reach(say.pin);
  await person.type("4711");
  await person.reach(say.station);
  await person.type("desk 1");
  await person.press("Enter");
  // The next field gets the focus by itself.
  await page.getByLabel(say.pinRepeated).and(page.locator(":focus")).waitFor();
  await person.type("4711");
  await person.press("Enter");
  await page.getByRole("button", { name: say.signOut }).waitFor();
  holdTo("sign in for the first time", person.spent(), { seconds: 30 });

  await page.reload();
  await page.getByLabel(say.card).waitFor();
  const again = person.spent();
  await person.reach(say.pin);
  await person.type("4711");
  await person.press("Enter");
  await page.getByRole("button", { name: say.signOut }).waitFor();
  holdTo("sign in again", person.spent(again), { seconds: 10 });

  await page.getByRole("button", { name: say.signOut }).click();
  await page.getByLabel(say.card).fill("1.");
  await page.getByLabel(say.pin).fill("4711");
  await page.getByLabel(say.station).fill("desk 2");
  await page.keyboard.press("Enter");
  await page.getByText(say.unknownHere("1")).waitFor();
  await page.context().close();
});
