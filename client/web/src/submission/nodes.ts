/** The addresses of the nodes. A page that one node served also uses the others, and trusts no single node. */
import type { NodeStatus } from "../api.ts";
import { keep, kept } from "../report/storage.ts";

const NODES = "tally.nodes";

/** How long to wait for a node's list. */
const PATIENCE_MS = 5_000;

/** The last list of nodes, also for browsers that store nothing. */
let named: readonly string[] | null = null;

/** Every node's own address, from the last list. */
export const members = (): readonly string[] => named ?? kept<string[]>(NODES) ?? [];

/**
 * The addresses to call: first the one from which this page came, then every node. The first one is an empty string if
 * it is not in the list of nodes, because it may be a proxy.
 */
export function addresses(): string[] {
  const nodes = members();
  const own = nodes.includes(location.origin) ? location.origin : "";
  return [own, ...nodes.filter((node) => node !== own)];
}

/**
 * Takes the list of nodes from the first node that answers. Nodes may have been replaced since the page was opened.
 * Null if none answers.
 */
export async function learnNodes(): Promise<NodeStatus | null> {
  for (const address of addresses()) {
    const answer = await fetch(`${address}/v1/status`, { signal: AbortSignal.timeout(PATIENCE_MS) }).catch(() => null);
    if (answer?.ok !== true) continue;
    const status = (await answer.json()) as NodeStatus;
    const plain = status.plain_pages ?? [];
    named = plain.includes(location.origin) ? plain : status.nodes.map((node) => new URL(`https://${node}`).origin);
    keep(NODES, named);
    return status;
  }
  return null;
}

/**
 * Whether these addresses are a majority of the nodes. An address that is not in the list of nodes does not count,
 * because a node that has already answered may be behind it. `quorum` comes from the election's manifest and applies
 * whatever the list of nodes says.
 */
export function isMajority(answered: readonly string[], quorum: number): boolean {
  const nodes = members();
  const distinct = new Set(answered.filter((address) => nodes.includes(address)));
  return distinct.size * 2 > nodes.length && distinct.size >= quorum;
}
