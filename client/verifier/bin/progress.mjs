// Shows that a long step is still running, with the delays and words of `tally`.
import { Worker } from "node:worker_threads";

/** A step with fewer items is slow only on an overloaded machine, and its output stays the same there. */
const MIN_ITEMS = 100;

/**
 * Prints a line to standard error after a second, and then every two seconds until `work` has ended. The work does not
 * yield, so another thread prints.
 * @type {<T>(step: string, items: number, noun: string, work: () => T) => T}
 */
export function withProgress(step, items, noun, work) {
  const hasEnded = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const workerData = { label: `${step} ${items} ${noun}`, start: Date.now(), hasEnded };
  try {
    // The package has the recount as one file, so the thread gets its code as text.
    if (items >= MIN_ITEMS) new Worker(`(${report})()`, { eval: true, workerData }).on("error", () => {}).unref();
  } catch {
    // Without the thread the step still runs.
  }
  try {
    return work();
  } finally {
    Atomics.store(hasEnded, 0, 1);
    Atomics.notify(hasEnded, 0);
  }
}

/** Runs in the other thread, and can use no name of this file. */
function report() {
  const { label, start, hasEnded } = process.getBuiltinModule("node:worker_threads").workerData;
  // `console` would wait for the busy thread.
  const { writeSync } = process.getBuiltinModule("node:fs");
  for (let delayMs = 1000; Atomics.wait(hasEnded, 0, 0, delayMs) === "timed-out"; delayMs = 2000) {
    writeSync(2, `${label}: ${Math.floor((Date.now() - start) / 1000)} s so far\n`);
  }
}
