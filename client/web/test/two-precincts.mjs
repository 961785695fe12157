// A new election with two precincts, and a browser. Both end after the tests of the file that calls `setUp`.
import { after, before } from "node:test";
import { DESK, launch, open } from "./browser.mjs";
import { say as desk, enter } from "./desks.mjs";
import { NewElection } from "./new-election.mjs";
import { hurry } from "./wait.mjs";

const ROSTER = `precinct-tally/roster/v1
county adair - - - Adair
unit P-1 precinct adair - North
unit P-2 precinct adair - South
`;

export const night = new NewElection();
let browser;

/** `options` are further options of `tally election new`. */
export function setUp(rules, options) {
  before(async () => {
    [browser] = await Promise.all([launch(), night.start(rules, ROSTER, options)]);
  });
  after(() => Promise.all([browser?.close(), night.remove()]));
}

export const visit = (path, options) =>
  open(browser, night.pages + path, { ignoreHTTPSErrors: true, clock: new Date(), ...options });
export const sees = (page, text) => hurry(page, page.getByText(text).first().waitFor());

/** Prints cards for the people in this CSV text, and returns a signed-in desk for each. */
export function signIn(people) {
  return Promise.all(
    night.printCards(people).map(async (code, at) => {
      const page = await visit(`/desk#card=${code}`, { size: DESK });
      await page.getByLabel(desk.station).fill(`desk ${at}`);
      await enter(page);
      return page;
    }),
  );
}
