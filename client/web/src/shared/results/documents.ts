/** The documents of the results page, and where they come from: a node, a cache in front of the nodes, or an archive. */
import { createContext } from "preact";
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { ask, Refused } from "../api.ts";
import { inTurn, SLOW_MS } from "../in-turn.ts";
import { addresses, isForeign, members } from "../submission/nodes.ts";
import { CONTEST, withContest } from "./addresses.ts";

type Schemas = components["schemas"];
export type Totals = Schemas["PageTotals"];
export type Contest = Schemas["ListedContest"];
export type Counties = Schemas["PageCounties"];
export type Area = Schemas["PageArea"];
export type Progress = Schemas["PageProgress"];
export type Group = Schemas["PageGroup"];
export type Precincts = Schemas["PagePrecincts"];
export type ListedUnit = Schemas["PageListed"];
export type Precinct = Schemas["PagePrecinct"];
export type PrecinctSheet = Schemas["PageSheet"];
export type Corrections = Schemas["PageCorrections"];
export type Disputes = Schemas["PageDisputes"];
export type Change = Schemas["Change"];

export const publishedIn = (progress: Progress): number =>
  progress.confirmed + progress.reported_once + progress.under_review;

export const hasResults = ({ whole }: Totals): boolean => publishedIn(whole.progress) > 0;

const archived = document.querySelector<HTMLMetaElement>('meta[name="tally-archive"]')?.content;

/** When the log of this archive ends. Null on every other page. */
export const ARCHIVED_AT = archived === undefined ? null : new Date(1000 * Number(archived));

const folderOf = (contest: string | null): string =>
  contest === null ? "results" : `results/contest/${encodeURIComponent(contest)}`;

/** The address of a document, by default for the contest of this page. */
export const pathOf = (name: string, contest = CONTEST): string =>
  ARCHIVED_AT === null ? withContest(`/v1/page/${name}`, contest) : `${folderOf(contest)}/${name}.json`;

/** The timeline has only the corrections of one contest. */
export function pathOfAllCorrections({ contests }: Totals): string {
  if (ARCHIVED_AT !== null) return pathOf("corrections");
  return contests === undefined && CONTEST === null ? "/v1/timeline" : pathOf("changes");
}

export const PRESS_FILE =
  ARCHIVED_AT === null ? withContest("/v1/exports/press", CONTEST) : `${folderOf(CONTEST)}/press.csv`;

/** The time between two requests for a document while results come in. */
const PAUSE_MS = 15_000;

/** At a node, news is fetched at once. The pause then begins with this time, and doubles while more news comes. */
const SHORTEST_PAUSE_MS = 2_000;

/** The time between two comparisons with the totals. They need no request. */
const COMPARES_MS = 500;

/** `isNode` is true while the totals come from a node's stream. A cache has none. */
export const source = { isNode: false };

/** A cache may answer with a copy from before the newest totals, so a document is requested again after this time. */
const CACHED_MS = 4_000;

/** When a leader last confirmed an answer's figures. Null if the server does not say, as in an archive. */
export function confirmedAt(headers: Headers): Date | null {
  const seconds = Number(headers.get("tally-as-of"));
  return seconds > 0 ? new Date(1000 * seconds) : null;
}

/** The age of an answer in milliseconds, by the servers' clocks. Some caches renew `Date`; the others send `Age`. */
export function ageOf(headers: Headers): number {
  const number = (name: string): number => Number(headers.get(name) ?? 0);
  const since = Date.parse(headers.get("date") ?? "") - (confirmedAt(headers)?.getTime() ?? Number.NaN);
  return Math.max(1000 * number("age") + number("tally-leader-heard-ms-ago"), Number.isNaN(since) ? 0 : since);
}

/** Asks the nodes for a document. If all say that they may be behind, it takes the answer that was current last. */
export async function askForDocument(path: string, asked: RequestInit): Promise<Response> {
  try {
    return await ask(path, asked);
  } catch (error) {
    if (!(error instanceof Refused) || error.status !== 503 || members().length === 0) throw error;
    const askLocally = async (address: string, signal: AbortSignal): Promise<Response | null> => {
      const answer = await fetch(`${address}${path}${path.includes("?") ? "&" : "?"}local=true`, { ...asked, signal });
      return answer.ok && !(await isForeign(address, answer)) ? answer : null;
    };
    const answers = await Promise.all(addresses().map((it) => inTurn([it], askLocally, { patienceMs: SLOW_MS })));
    const [newest] = answers
      .filter((it) => it !== null)
      .sort((one, other) => ageOf(one.headers) - ageOf(other.headers));
    if (newest === undefined) throw error;
    return newest;
  }
}

/** A document that lags behind the totals: when it was current, or that none can be had. */
export type Lag = Date | "missing";

/** Receives the lag of each document on the page; null once it has none. */
export const Lags = createContext<(path: string, lag: Lag | null) => void>(() => undefined);

interface Copy<T> {
  path: string;
  document: T | "unknown";
  /** The size of the log that it shows, and when a node last confirmed that. */
  size: number;
  at: Date | null;
}

async function copyOf<T>(path: string): Promise<Copy<T> | null> {
  try {
    const answer = await askForDocument(path, { headers: { accept: "application/json" }, cache: "no-cache" });
    const document = (await answer.json()) as T & { tree_size?: number };
    const at = ageOf(answer.headers) > PAUSE_MS ? confirmedAt(answer.headers) : null;
    return { path, document, size: document.tree_size ?? Number.POSITIVE_INFINITY, at };
  } catch (error) {
    const isUnknown = error instanceof Refused && [400, 404].includes(error.status);
    return isUnknown ? { path, document: "unknown", size: Number.POSITIVE_INFINITY, at: null } : null;
  }
}

/** Whether a hold of this scope changes a document. Only a precinct's document is not changed by every hold. */
function concerns(scope: string, document: unknown): boolean {
  const { id, area } = document as Partial<Precinct>;
  return area === undefined || ["all", `county ${area}`, `unit ${id}`].includes(scope);
}

/**
 * A document that follows the totals. Null until it arrives, and "unknown" if no node has it. After a hold or a
 * publication it is requested at once. A cache without nodes has old copies, and none from before a hold is shown.
 */
export function useDocument<T>(path: string | null, totals: Totals): T | "unknown" | null {
  const [found, setFound] = useState<Copy<T> | null>(null);
  const [failed, setFailed] = useState<string | null>(null);
  const size = useRef(totals.tree_size);
  size.current = totals.tree_size;
  const shown = [
    totals.election,
    totals.embargoed,
    hasResults(totals),
    ...totals.withheld.map(({ leaf }) => leaf),
  ].join();
  const isShown = (copy: Copy<T> | null): copy is Copy<T> =>
    copy !== null && totals.withheld.every(({ scope, leaf }) => copy.size > leaf || !concerns(scope, copy.document));
  const isFirst = useRef(true);
  useEffect(() => {
    if (path === null) return;
    let [timer, isWanted] = [0, true];
    /** The sizes of the log at the last two answers. */
    let sizes = isFirst.current ? [-1, size.current] : [-1, -1];
    let pauseAtNode = 0;
    const look = async (pause: number): Promise<void> => {
      const asked = size.current;
      const isDue = sizes.some((one) => one !== asked) && (sizes[0] === -1 || !document.hidden);
      pauseAtNode = isDue ? Math.min(Math.max(2 * pauseAtNode, SHORTEST_PAUSE_MS), PAUSE_MS) : 0;
      if (isDue) {
        const copy = await copyOf<T>(path);
        if (!isWanted) return;
        setFailed(isShown(copy) ? null : path);
        if (copy !== null) setFound(copy);
        if (isShown(copy)) sizes = [sizes[1] ?? -1, copy.at === null ? asked : copy.size];
        if (isShown(copy) && source.isNode && copy.size >= asked) sizes = [asked, asked];
      }
      const next = source.isNode ? pauseAtNode || COMPARES_MS : pause;
      timer = window.setTimeout(() => void look(PAUSE_MS), sizes[0] === -1 ? CACHED_MS : next);
    };
    isFirst.current = false;
    void look(CACHED_MS);
    return () => {
      isWanted = false;
      window.clearTimeout(timer);
    };
  }, [path, shown]);
  const copy = found?.path === path && isShown(found) ? found : null;
  const lag = copy === null ? (failed === path ? "missing" : null) : copy.size < totals.tree_size ? copy.at : null;
  const tell = useContext(Lags);
  useEffect(() => {
    if (path === null || lag === null) return;
    tell(path, lag);
    return () => tell(path, null);
  }, [path, lag]);
  return copy?.document ?? null;
}

/** A document that every election has. */
export function useKnown<T>(path: string | null, totals: Totals): T | null {
  const found = useDocument<T>(path, totals);
  return found === "unknown" ? null : found;
}
