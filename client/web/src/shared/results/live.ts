/**
 * The totals as they come in. A results page stays open for hours. It knows how old its figures are, never replaces them
 * with older ones, and recovers by itself.
 *
 * A page from a node follows a stream of events, and polls while it has none. A cache does not pass on the list of
 * nodes. A page from there therefore only polls, and never calls a node.
 */
import { useEffect, useState } from "preact/hooks";
import { Refused } from "../api.ts";
import { SLOW_MS } from "../in-turn.ts";
import { about, follow, type Stream } from "../stream.ts";
import { learnNodes } from "../submission/nodes.ts";
import { showTimesIn } from "../words/language.ts";
import { CONTEST } from "./addresses.ts";
import { ARCHIVED_AT, ageOf, askForDocument, confirmedAt, pathOf, source, type Totals } from "./documents.ts";

export interface Live {
  /** Null until the first answer. */
  totals: Totals | null;
  /** When a leader last confirmed these figures, and how many seconds ago that is. */
  at: Date;
  seconds: number;
  /** Whether the page knows no node, so that its figures are always some seconds old. */
  isPolling: boolean;
  /** True if the election does not have the contest that was asked for. */
  isUnknown?: boolean;
  /** True if a request has failed before the first answer. */
  isUnreachable?: boolean;
}

/** Figures count as old after this many seconds. A page that polls is always some seconds behind. */
const [FRESH_SECONDS, FRESH_SECONDS_POLLING] = [10, 30];

export const areOld = ({ seconds, isPolling }: Pick<Live, "seconds" | "isPolling">): boolean =>
  seconds > (isPolling ? FRESH_SECONDS_POLLING : FRESH_SECONDS);

/** The average time between two requests while there is no stream. docs/readers.md counts on it. */
const POLLS_MS = 10_000;

/** The time between two requests for the list of nodes. */
const LEARNS_MS = 10 * 60_000;

/** If a page last heard from a node this long ago, the phone may have slept and its stream may be dead. */
const SLEPT_MS = 6_000;

/**
 * Returns a function for the current age of figures, in milliseconds. The page's own clock can stop while a phone
 * sleeps, and the time of day can be changed, so the longer time counts.
 */
function agingFrom(behind: number): () => number {
  const [ticks, day] = [performance.now(), Date.now()];
  return () => Math.max(performance.now() - ticks, Date.now() - day) + behind;
}

/** How far the servers' clocks are ahead of this device's. */
let clockOffsetMs = 0;

/** The time by the servers' clocks, so that a reader's wrong clock does not make a release late. */
export const serverTime = (): Date => new Date(Date.now() + clockOffsetMs);

/** A difference between two clocks, or the time of a slow answer, that needs no explanation. */
const USUAL_MS = 15_000;

/**
 * How much older an answer is than its headers admit; `claimed` is the servers' time according to them. If that is long
 * ago, either a cache has kept the answer or this device's clock is wrong. No cache has an invented path, so the answer
 * for one has the true time.
 */
async function hiddenAge(claimed: number): Promise<number> {
  if (Date.now() - claimed < USUAL_MS) return 0;
  const answer = await fetch(`/v1/time/${Math.random()}`, { signal: AbortSignal.timeout(SLOW_MS) }).catch(() => null);
  const hidden = (Date.parse(answer?.headers.get("date") ?? "") || Date.now()) - claimed;
  return hidden < USUAL_MS ? 0 : hidden;
}

/** Passes each new state to `show`. Returns the function that ends this. */
function watch(contest: string | null, show: (live: Live) => void): () => void {
  let live: Live = { totals: null, at: ARCHIVED_AT ?? new Date(), seconds: 0, isPolling: false };
  let [age, polling] = [agingFrom(0), 0];
  let stream: Stream | null = null;
  const change = (part: Partial<Live>): void => {
    live = { ...live, ...part };
    show(live);
  };
  const confirm = (milliseconds: number, at = new Date(Date.now() - milliseconds)): void => {
    age = agingFrom(milliseconds);
    change({ at, seconds: Math.floor(milliseconds / 1000) });
  };
  /** Refuses older totals of the same election, since a node may lag behind. */
  const take = (totals: Totals): boolean => {
    if (live.totals?.election === totals.election && live.totals.tree_size > totals.tree_size) return false;
    if (live.totals?.time_zone !== totals.time_zone) showTimesIn(totals.time_zone);
    change({ totals, isUnknown: false });
    return true;
  };
  /** The `Date` of the last answer. */
  let dated: string | null = null;
  const fetchTotals = async (): Promise<void> => {
    // The first answer is preloaded. Later ones must not come from the browser's cache, whose lifetime a CDN may raise.
    const isFirst = dated === null;
    const asked = askForDocument(pathOf("totals", contest), isFirst ? {} : { cache: "no-cache" });
    const answer = await asked.catch((error: unknown) => {
      if (contest !== null && error instanceof Refused && error.status === 404) change({ isUnknown: true });
      else if (live.totals === null) change({ isUnreachable: true });
      throw error;
    });
    const [at, date] = [confirmedAt(answer.headers), answer.headers.get("date") ?? ""];
    const isCopy = date !== "" && date === dated;
    dated = date;
    const told = ageOf(answer.headers);
    const hidden = isFirst && at !== null ? await hiddenAge(at.getTime() + told) : 0;
    const ageMs = Math.max(told + hidden, isCopy ? age() : 0);
    if (at !== null) clockOffsetMs = at.getTime() + ageMs - Date.now();
    if (!take((await answer.json()) as Totals) || ARCHIVED_AT !== null) return;
    confirm(ageMs, at ?? undefined);
    if (hidden > 0) await fetchTotals();
  };
  const poll = (milliseconds: number): void => {
    window.clearTimeout(polling);
    const own = window.setTimeout(async () => {
      if (!document.hidden || live.totals === null) await fetchTotals().catch(() => undefined);
      if (polling === own && (ARCHIVED_AT === null || live.totals === null)) poll(about(POLLS_MS));
    }, milliseconds);
    polling = own;
  };
  const stopPolling = (): void => {
    window.clearTimeout(polling);
    polling = 0;
  };
  poll(0);
  if (ARCHIVED_AT !== null) return stopPolling;

  const events = {
    results: (data: string): void => {
      source.isNode = true;
      stopPolling();
      take(JSON.parse(data) as Totals);
      confirm(0);
    },
    alive: (data: string): void => {
      stopPolling();
      confirm((JSON.parse(data) as { leader_heard_ms_ago: number }).leader_heard_ms_ago);
    },
  };
  const broken = (): void => {
    source.isNode = false;
    if (polling === 0) poll(about(1_000));
  };
  const learn = async (): Promise<void> => {
    if ((await learnNodes().catch(() => null)) !== null) stream ??= follow(pathOf("events", contest), events, broken);
    change({ isPolling: stream === null });
  };
  const tick = (): void => {
    const seconds = Math.floor(age() / 1000);
    if (seconds !== live.seconds) change({ seconds });
  };
  const wakes = (): void => {
    if (document.hidden || age() < SLEPT_MS) return;
    tick();
    stream?.renew();
    poll(0);
  };
  void learn();
  const repeated = [window.setInterval(tick, 1_000), window.setInterval(learn, LEARNS_MS)];
  document.addEventListener("visibilitychange", wakes);
  addEventListener("pageshow", wakes);
  return () => {
    stream?.close();
    stopPolling();
    for (const timer of repeated) window.clearInterval(timer);
    document.removeEventListener("visibilitychange", wakes);
    removeEventListener("pageshow", wakes);
  };
}

export function useLive(contest = CONTEST): Live {
  const [live, setLive] = useState<Live>({ totals: null, at: new Date(), seconds: 0, isPolling: false });
  useEffect(() => watch(contest, setLive), [contest]);
  return live;
}
