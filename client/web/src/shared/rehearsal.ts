/**
 * Notices that the rehearsal at this address was started again, or that another one has taken its place. The page then
 * discards what this browser stored about the earlier log, and loads itself again. It does so only in a rehearsal that
 * has one address (`hasOneAddress`), because one node's word must not delete a live report.
 */

import { attempt } from "../../../verifier/src/bytes.ts";
import { keep, kept } from "./kept.ts";
import { photographs, reports } from "./report/storage.ts";
import { hasOneAddress, learnNodes } from "./submission/nodes.ts";

/** One log of a rehearsal. `directories` identify the data directories of its nodes. */
export interface Run {
  genesis: string;
  directories: readonly string[];
}

export type Restart = "reset" | "other";

const RUN = "tally.run";
const RESTART = "tally.restart";

/** The stored values that do not depend on a log. */
const LASTING = ["tally.language", "tally.station", "tally.nodes"];

/** The time between two checks while the page is visible. */
const LOOKS_MS = 3_000;

/** The run to which the data in this page's memory belongs. */
let shown = kept<Run>(RUN);
let wasConfirmed = false;
let leaving: Promise<never> | null = null;

/** Starts the checks. Returns what happened to the rehearsal, if this page was loaded again for that reason. */
export function watchRehearsal(): Restart | null {
  if (location.protocol !== "http:") return null;
  const look = (): void => {
    if (!document.hidden) void confirmRun();
  };
  look();
  setInterval(look, LOOKS_MS);
  document.addEventListener("visibilitychange", look);
  // A browser may refuse access to its storage.
  return attempt(() => {
    const restart = sessionStorage.getItem(RESTART) as Restart | null;
    sessionStorage.removeItem(RESTART);
    return restart;
  });
}

/**
 * Whether the nodes' answers are about the log that this page knows. False if no node can say so now. If they are about
 * another log, this never returns.
 */
export async function confirmRun(): Promise<boolean> {
  if (!hasOneAddress()) return true;
  const status = await learnNodes().catch(() => null);
  const directories = status?.rehearsal_directories ?? [];
  const told = status === null || directories.length === 0 ? null : { genesis: status.genesis, directories };
  // Another tab may have noticed a restart while this one had no answer.
  const run = told ?? kept<Run>(RUN);
  const restart = restartBetween(shown, run);
  if (run !== null && restart !== null) leaving ??= startAgain(run, restart);
  if (leaving !== null) return leaving;
  if (told !== null) {
    [shown, wasConfirmed] = [told, true];
    keep(RUN, told);
  }
  return status !== null && status.tree_size > 0;
}

/** Null if the log is the same. It outlasts the replacement of some nodes. */
export function restartBetween(before: Run | null, now: Run | null): Restart | null {
  if (before === null || now === null) return null;
  if (before.genesis !== now.genesis) return "other";
  return before.directories.some((directory) => now.directories.includes(directory)) ? null : "reset";
}

async function startAgain(run: Run, restart: Restart): Promise<never> {
  // If another tab has done this, the stored reports already belong to the new log.
  if (restartBetween(kept<Run>(RUN), run) !== null) {
    await Promise.all([reports.clear(), photographs.clear()]);
    attempt(() => {
      const names = Object.keys(localStorage).filter((name) => name.startsWith("tally.") && !LASTING.includes(name));
      for (const name of names) localStorage.removeItem(name);
    });
    keep(RUN, run);
  }
  attempt(() => {
    sessionStorage.clear();
    sessionStorage.setItem(RESTART, restart);
    // The card that has just opened this page is meant for the new log: see `secret.ts`.
    if (!wasConfirmed) dispatchEvent(new Event("tally:keep-card"));
  });
  // The address may name a question about the discarded sheet.
  if (location.pathname === "/report") history.replaceState(null, "", location.pathname + location.search);
  location.reload();
  return new Promise(() => undefined);
}
