/**
 * Events from one of the nodes. A node sends a heartbeat every five seconds. If a stream breaks or stays silent for
 * longer, it is closed and the next node is tried.
 */
import { addresses } from "./submission/nodes.ts";

/** The time of two missed heartbeats, plus one second for the network. */
const SILENT_MS = 11_000;

/** The pause before the next node is tried, and the pause after all nodes have failed. */
const [NEXT_MS, AGAIN_MS] = [1_000, 45_000];

/** The fewest attempts before the long pause. A page that was just opened does not know the other nodes yet. */
const FEWEST = 3;

/** A random time around this value. It spreads the requests of many pages whose streams break at the same moment. */
export const about = (milliseconds: number): number => milliseconds * (0.5 + Math.random());

export interface Stream {
  /** Opens a new stream. After a phone has slept, a dead stream can still appear to be open. */
  renew(): void;
  close(): void;
}

/** Passes the data of each event to the function with the event's name. `broken` is called when a stream has ended. */
export function follow(path: string, hears: Record<string, (data: string) => void>, broken: () => void): Stream {
  let source: EventSource | null = null;
  let [node, failed]: [number, number] = [0, 0];
  let timer: number | undefined;
  const wait = (work: () => void, milliseconds: number): void => {
    window.clearTimeout(timer);
    timer = window.setTimeout(work, milliseconds);
  };
  const open = (): void => {
    const nodes = addresses();
    source?.close();
    source = new EventSource(`${nodes[node % nodes.length] ?? ""}${path}`);
    source.addEventListener("error", next);
    for (const [name, hear] of Object.entries(hears)) {
      source.addEventListener(name, ({ data }: MessageEvent<string>) => {
        failed = 0;
        wait(next, SILENT_MS);
        hear(data);
      });
    }
    wait(next, SILENT_MS);
  };
  const next = (): void => {
    source?.close();
    [node, failed] = [node + 1, failed + 1];
    const isRoundOver = failed % Math.max(addresses().length, FEWEST) === 0;
    wait(open, about(isRoundOver ? AGAIN_MS : NEXT_MS));
    broken();
  };
  open();
  return {
    renew: open,
    close: () => {
      window.clearTimeout(timer);
      source?.close();
    },
  };
}
