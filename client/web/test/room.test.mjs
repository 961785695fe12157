// What the supervisor's page advises, without a browser.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

Object.assign(globalThis, { location: new URL("http://localhost/desk"), document: { documentElement: {} } });
globalThis.navigator ??= { language: "en-US" };
const { nextStep } = await load('export { nextStep } from "./desk/room/next-step.ts";');

const operator = (number, more = {}) => ({
  number,
  role: "operator",
  station: "desk",
  queue: null,
  item: null,
  for_seconds: number,
  locked_seconds: null,
  dismissed: false,
  ...more,
});

/** The next step in a calm room, with these changes. */
function stepIn({
  stations = [1, 2, 3].map((number) => operator(number)),
  photos = {},
  calls = {},
  items = [],
  forecast = {},
  record = true,
  lateChairs = 0,
} = {}) {
  const queue = (name, more) => ({ queue: name, waiting: 0, later: 0, held: 0, oldest_seconds: null, ...more });
  const desk = { stations, doors: [], queues: [queue("calls", calls), queue("photos", photos), queue("review")] };
  const room = {
    items,
    machines: { record },
    forecast: { reported: 5, expected: 9, last_in_seconds: 60, ...forecast },
  };
  return nextStep(desk, room, lateChairs);
}

const LATE = { waiting: 37, oldest_seconds: 1440 };

test("nextStep moves the longest free operators to a late queue, and leaves one behind", () => {
  const { kind, people } = stepIn({ photos: LATE });
  assert.deepEqual([kind, people.map(({ number }) => number)], ["move", [3, 2]]);
});

test("nextStep moves nobody from a late queue, or to a queue with a free person", () => {
  assert.equal(stepIn({ photos: LATE, calls: LATE }).kind, "queue");
  assert.equal(
    stepIn({ photos: LATE, stations: [operator(1), operator(2), operator(3, { queue: "photos" })] }).kind,
    "queue",
  );
});

test("nextStep names the most urgent state", () => {
  const items = [{ id: 1, awaits: "supervisor", holder: null }];
  const forecast = { last_in_seconds: null, quiet_seconds: 540 };
  assert.equal(stepIn({ record: false, photos: LATE, items }).kind, "not recording");
  assert.equal(stepIn({ items, forecast }).kind, "handed over");
  const differing = [{ id: 1, awaits: "second_person", holder: null, queue: "photos", read_by: [1, 2] }];
  const readers = [operator(1), operator(2, { station: null })];
  assert.equal(stepIn({ items: differing, stations: readers }).kind, "handed over");
  assert.equal(stepIn({ items: differing, stations: [operator(1), operator(2)] }).kind, "good");
  assert.equal(stepIn({ stations: [operator(1, { locked_seconds: 60 })] }).kind, "locked");
  assert.equal(stepIn({ forecast, lateChairs: 2 }).kind, "quiet");
  assert.equal(stepIn({ lateChairs: 2 }).kind, "late chairs");
  assert.equal(stepIn({ forecast: { ...forecast, reported: 9 } }).kind, "good");
});
