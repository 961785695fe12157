// Waits for conditions that Playwright's locators cannot express.
import { setTimeout } from "node:timers/promises";

/** Only a test that fails waits this long. The limit leaves room for a busy machine. */
export const PATIENCE_MS = 60_000;

/** The pause between two checks of a condition. */
const CHECK_MS = 40;

/** Returns the first truthy result of `check`. Unlike `page.waitForFunction`, it awaits a promise. */
export async function until(what, check) {
  const deadline = performance.now() + PATIENCE_MS;
  for (;;) {
    const result = await check();
    if (result) return result;
    if (performance.now() > deadline) throw new Error(`timed out waiting until ${what}`);
    await setTimeout(CHECK_MS);
  }
}

/** `hurry` advances a page's clock by one step after each pause. */
const [STEP_MS, PAUSE_MS] = [2_000, 100];

/** The most that one call of `hurry` advances a clock. A desk locks itself after five minutes. */
const MOST_SKIPPED_MS = 90_000;

/** For each page with a clock, the requests that will get an answer. */
const pendingRequests = new WeakMap();

/** Gives a page a clock that starts at `time` and runs at normal speed. Call it before the page is loaded. */
export async function installClock(page, time) {
  const pending = new Set();
  pendingRequests.set(page, pending);
  page.on("request", (request) => {
    if (request.resourceType() !== "eventsource" && !page.isUnanswered?.(request)) pending.add(request);
  });
  for (const event of ["requestfinished", "requestfailed"]) page.on(event, (request) => pending.delete(request));
  page.on("load", () => pending.clear());
  await page.clock.install({ time });
}

/**
 * Awaits `event`, and meanwhile skips the time in which the page only waits for its timers. No time is skipped during a
 * request, so a slow node causes no timeout. Set `page.isUnanswered` to select requests that are meant to time out.
 */
export async function hurry(page, event) {
  const pending = pendingRequests.get(page);
  if (pending === undefined) throw new Error("the page has no clock: open it with the option `clock`");
  const hasEnded = Promise.allSettled([event]).then(() => true);
  let skipped = 0;
  while (skipped < MOST_SKIPPED_MS && !(await Promise.race([hasEnded, setTimeout(PAUSE_MS, false)]))) {
    if (pending.size > 0) continue;
    await page.clock.fastForward(STEP_MS);
    skipped += STEP_MS;
  }
  return event;
}
