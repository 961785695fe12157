/** Finds a leaf by its hash. The number in a receipt may belong to another leaf if the log has lost entries. */
import { embargoIn } from "../embargo.ts";
import { valueIn } from "../lines.ts";
import { isMajority, members } from "./nodes.ts";

/** The leaf's number in the current log, or `lost` if the log lacks it. */
export type Place = number | "lost";

/** How long to wait for a node's answer. */
export const PATIENCE_MS = 10_000;

/** One node's answer. Rejects if the node lacks the leaf but may be behind. */
export async function placeAt(node: string, leaf: string): Promise<Place> {
  const answer = await fetch(`${node}/v1/receipts/${leaf}`, {
    headers: { accept: "text/plain" },
    cache: "no-cache",
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  if (answer.status === 404 && answer.headers.has("tally-confirmed")) return "lost";
  const index = answer.status === 200 ? valueIn(await answer.text(), "index") : embargoIn(answer)?.leafIndex;
  if (index == null) throw new Error("This node does not say where the leaf is.");
  return Number(index);
}

/** The first answer that a majority of the nodes gives; null if there is none. `keyOf` says which answers are alike. */
export function byMajority<T>(
  ask: (node: string) => Promise<T>,
  keyOf: (answer: T) => string,
  quorum: number,
): Promise<T | null> {
  const nodesBy = new Map<string, string[]>();
  // The answer that completes a majority ends the wait, because a dead machine answers only with a timeout.
  const answers = members().map(async (node) => {
    const answer = await ask(node);
    const alike = [...(nodesBy.get(keyOf(answer)) ?? []), node];
    nodesBy.set(keyOf(answer), alike);
    if (!isMajority(alike, quorum)) throw new Error("no majority yet");
    return answer;
  });
  return Promise.any(answers).catch(() => null);
}
