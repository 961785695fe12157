/** The state of a chair's call, with headquarters' messages. All parts of her page show the same state. */
import { useRef, useState } from "preact/hooks";
import { Refused } from "../shared/api.ts";
import type { Held } from "../shared/report/storage.ts";
import { type Call, ownCall, type Place } from "./call.ts";
import { useFollowed } from "./news.ts";
import { followLog, tellProgress } from "./progress.ts";
import { useWishes, type Wishes } from "./wishes.ts";

export interface Line {
  held: Held;
  place: Place;
  /** Null until a node has answered. */
  call: Call | null;
  /** Whether the last node that answered did not accept the card. Only a majority can refuse a report. */
  isRefused: boolean;
  /** Reads the state again. If no node answers, the last state stays. */
  refresh: () => Promise<void>;
  wishes: Wishes;
}

/** Follows the state. It is also read at once when one of `on` changes. */
export function useLine(held: Held, place: Place, on: readonly unknown[]): Line {
  const [call, setCall] = useState<Call | null>(null);
  const [isRefused, setRefused] = useState(false);
  const isKnown = useRef(false);
  const read = async (): Promise<void> => {
    const found = await ownCall(held, place).catch((error: unknown) => {
      if (error instanceof Refused && error.status === 403) setRefused(true);
      throw error;
    });
    setRefused(false);
    followLog(place, found.origin ?? "");
    isKnown.current = true;
    setCall(found);
  };
  const poll = async (): Promise<void> => {
    // While the page is hidden, for example in a pocket, it sends no requests.
    if (document.hidden && isKnown.current) return;
    await read();
    await tellProgress(held, place);
  };
  useFollowed(poll, [held, place.genesis, place.unit, ...on]);
  const refresh = (): Promise<void> => read().catch(() => undefined);
  return { held, place, call, isRefused, refresh, wishes: useWishes(held, place, refresh) };
}
