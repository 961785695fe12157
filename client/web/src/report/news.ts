/** Follows a precinct that has reported. One small request tells the whole page when to read the rest again. */
import { createContext } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { ask, ifRefused, type Unit, unitAt } from "../shared/api.ts";
import { useRepeated } from "../shared/repeated.ts";

/** The time between two requests of a visible page. */
const ASKS_MS = 8_000;

/** After this time a document is read again, even without news. */
const MAX_AGE_MS = 30_000;

/** The name of the event that the document gets with each of those requests. */
const TICK = "tally:tick";

/** The name of the event that the document gets if the precinct's state may have changed. */
export const NEWS = "tally:news";

/** All records of the chair's precinct, according to one node. Null until they are known. */
export const Trace = createContext<Unit | null>(null);

const stateOf = (unit: string): Promise<string> =>
  ask(`/v1/units/${encodeURIComponent(unit)}/head`, { cache: "no-cache" }).then(
    (answer) => answer.text(),
    ifRefused(404, "none"),
  );

/** `unit` is null before the first report. A secretary reads no records, so that her entry stays independent. */
export function useNews(unit: string | null, readsRecords: boolean, on: readonly unknown[] = []): Unit | null {
  const [trace, setTrace] = useState<Unit | null>(null);
  const known = useRef({ state: "", traced: "" }).current;
  const look = async (): Promise<void> => {
    if (unit === null || document.hidden) return;
    const state = await stateOf(unit);
    if (known.state !== "" && known.state !== state) document.dispatchEvent(new Event(NEWS));
    known.state = state;
    if (!readsRecords || known.traced === state) return;
    const read = await unitAt(unit, "no-cache");
    setTrace((last) => (last !== null && last.tree_size > read.tree_size ? last : read));
    known.traced = state;
  };
  // After a failure, the next request tries again.
  const tryLook = (): void => void look().catch(() => undefined);
  const tick = (): void => {
    tryLook();
    document.dispatchEvent(new Event(TICK));
  };
  useRepeated(tick, ASKS_MS, [unit, ...on]);
  useEvent("visibilitychange", () => {
    known.traced = "";
    tryLook();
  });
  return trace?.result.unit === unit ? trace : null;
}

function useEvent(name: string, listener: () => void): void {
  useEffect(() => {
    document.addEventListener(name, listener);
    return () => document.removeEventListener(name, listener);
  });
}

export const useOnNews = (read: () => void): void => useEvent(NEWS, read);

/** Calls `read` at once, when a value of `on` changes, when there is news, and when its last answer is old. */
export function useFollowed(read: () => Promise<void>, on: readonly unknown[]): void {
  const askedAt = useRef(Date.now());
  const refresh = (): void => {
    askedAt.current = Date.now();
    // After a failure, the next call tries again.
    void read().catch(() => undefined);
  };
  useEffect(refresh, on);
  useOnNews(refresh);
  useEvent(TICK, () => Math.abs(Date.now() - askedAt.current) >= MAX_AGE_MS && refresh());
}
