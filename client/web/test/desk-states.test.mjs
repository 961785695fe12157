// Crosses each open task of a desk with each event that can arrive meanwhile. No cluster runs.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { hold, launch } from "./browser.mjs";
import { button, enter, say, signIn } from "./desks.mjs";
import { correctButton } from "./reviews.mjs";
import { StandIn, some } from "./stand-in.mjs";
import { hurry } from "./wait.mjs";

let browser;

before(async () => {
  browser = await launch();
});
after(() => browser?.close());

const ash = (page) => page.getByLabel(/^Ash/).and(page.locator("input:not([readonly])"));

/** `choice` leads to `field`. */
const TASKS = {
  "a reason": { choice: (page) => button(page, say.hold), field: (page) => page.getByLabel(say.reason) },
  "a question": { choice: (page) => button(page, say.ask), field: (page) => page.getByLabel(say.question) },
  "a correction": { choice: correctButton, field: ash },
  "an answer": {
    choice: (page) => button(page, say.rejectDispute),
    field: (page) => page.getByLabel(say.verdicts.reject.question),
  },
  "a figure of a call": { queue: "calls", field: ash },
};

/** Lets an event happen, and waits until the page knows. */
async function happen(event, page, node) {
  if (event === "lock") {
    await button(page, say.lock).click();
    return enter(page);
  }
  if (event === "no network") {
    await page.context().setOffline(true);
    await hurry(page, page.getByText(say.untrusted).waitFor());
    return page.context().setOffline(false);
  }
  StandIn.EVENTS[event](node);
  for (let look = 0; look < 2; look++) await hurry(page, page.waitForResponse(/\/v1\/headquarters$/));
}

/** Leads to the field of a task. A page may ask for a step again, but not for what was typed. */
async function reach(page, { choice, field }) {
  const steps = [button(page, say.hasFigures), button(page, say.dictatesAll), ...(choice ? [choice(page)] : [])];
  const step = steps.reduce((one, other) => one.or(other));
  for (;;) {
    await step.or(field(page)).first().waitFor();
    if (await field(page).isVisible()) return field(page);
    await step.first().click();
  }
}

test("a supervisor who agrees with neither reader of a photograph keeps it, and can pass it to the reviewers", (t) =>
  StandIn.during(t, async (node) => {
    node.report();
    node.assign("calls");
    node.me.role = "supervisor";
    Object.assign(node.item, {
      queue: "photos",
      matter: { photo: some("Photographs") },
      typed: { by: 1, cells: { "cell votes ash": "30", "cell votes elm": "20" } },
      read: true,
      read_by_others: 2,
      differences: [{ name: "cell votes ash", own: "30", other: "31", by: "Jo" }],
    });
    const page = await signIn(browser, node.desk, "table", { clock: Date.now() });
    await button(page, say.sheetSays("30")).click();
    await page.getByText(say.noReaderAgrees).waitFor();
    await button(page, say.referral.send).waitFor();
    await hold(page, "task-no-reader-agrees");
  }));

test("an open reminder says that its chair has reported meanwhile", (t) =>
  StandIn.during(t, async (node) => {
    node.assign("calls");
    node.item.chair = some("Chair");
    const page = await signIn(browser, node.desk, "table", { clock: Date.now() });
    await button(page, say.hasFigures).waitFor();
    assert.equal(await button(page, say.closeCall).count(), 0);
    node.report();
    node.item.chair.reported = true;
    await hurry(page, page.getByText(say.noCallNeeded).waitFor());
    await hold(page, "task-needless-call");
    const act = page.waitForRequest((request) => request.postData()?.includes("settled"));
    await button(page, say.closeCall).click();
    await act;
  }));

for (const [name, task] of Object.entries(TASKS)) {
  for (const event of [...Object.keys(StandIn.EVENTS), "no network", "lock"]) {
    test(`${name} outlasts ${event} and a reload`, (t) =>
      StandIn.during(t, async (node) => {
        node.report();
        node.dispute();
        node.assign(task.queue ?? "review");
        const page = await signIn(browser, node.desk, "table", { clock: Date.now() });
        await (await reach(page, task)).fill("41");

        await happen(event, page, node);
        // No decision about a voided report can be signed. She goes on once the precinct has a report again.
        if (event === "void" && task.queue === undefined) {
          await task.field(page).waitFor({ state: "detached" });
          node.report("precinct-tally/submission/v1\nunit P-1\ncell votes ash 30\ncell votes elm 20\n\n");
          await happen("close", page, node);
        }
        assert.equal(await (await reach(page, task)).inputValue(), "41");

        await page.reload();
        await enter(page);
        assert.equal(await (await reach(page, task)).inputValue(), "41");
        if (event === "differing entry") await hold(page, `task-${name.replaceAll(" ", "-")}`);
        assert.deepEqual(page.faults, []);
      }));
  }
}
