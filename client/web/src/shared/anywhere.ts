/** Sends a request to one node after the other until one answers. `submission/deliver.ts` does so for reports. */
import { inTurn, SLOW_MS } from "./in-turn.ts";
import { addresses } from "./submission/nodes.ts";

/**
 * Statuses after which the next node is tried: the node has left the cluster (410), has too many callers (429) or
 * accepts no calls now (503). Proxies send 502 and 504.
 */
const NEXT = [410, 429, 502, 503, 504];

/** Longer than any node takes to begin an answer. */
const PATIENCE_MS = 25_000;

/** For reading, which nodes answer immediately. On a bad network that takes three round trips of two seconds each. */
const READ_PATIENCE_MS = 12_000;

/** The address that answered last. */
let answering: string | null = null;

/** A request. It is `alone` if two nodes must not get it at once: it is large, or each copy would be carried out. */
export interface Asked extends RequestInit {
  alone?: boolean;
}

/** Returns the first answer whose status is not in `NEXT`, or else the first answer. Rejects if no node answers. */
export async function askAnyNode(path: string, asked: Asked): Promise<Response> {
  const [own = "", ...others] = addresses();
  const first = answering ?? own;
  const patienceMs = asked.method === "POST" ? PATIENCE_MS : READ_PATIENCE_MS;
  const refused: Response[] = [];
  const found = await inTurn(
    [first, ...[own, ...others].filter((one) => one !== first)],
    async (address, signal) => {
      const answer = await fetch(`${address}${path}`, { ...asked, signal });
      if (!NEXT.includes(answer.status)) return { address, answer };
      refused.push(answer);
      return null;
    },
    { patienceMs, slowMs: asked.alone === true ? patienceMs : SLOW_MS },
  );
  answering = found?.address ?? answering;
  const answer = found?.answer ?? refused[0];
  if (answer === undefined) throw new TypeError("no node has answered");
  return answer;
}
