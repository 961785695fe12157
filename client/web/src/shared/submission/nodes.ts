/** The addresses of the nodes. A page that one node served also uses the others, and trusts no single node. */
import type { components } from "../../schema.d.ts";
import { inTurn } from "../in-turn.ts";
import { keep, kept } from "../kept.ts";

export type NodeStatus = components["schemas"]["Node"];

const NODES = "tally.nodes";

/** How long to wait for a node's list. */
const PATIENCE_MS = 5_000;

/** The last list of nodes, also for browsers that store nothing. */
let named: readonly string[] | null = null;

/** Every node's own address, from the last list. */
export const members = (): readonly string[] => named ?? kept<string[]>(NODES) ?? [];

/** The nodes that the head of an exported page names (`elsewhere.ts`). A first visit has no other list. */
const exportedFor = (): string[] =>
  globalThis.document?.querySelector<HTMLMetaElement>('meta[name="tally-nodes"]')?.content.split(" ") ?? [];

/**
 * The addresses to call: first the one from which this page came, then every node. The first one is an empty string if
 * it is not in the list of nodes, because it may be a proxy.
 */
export function addresses(): string[] {
  const nodes = members().length > 0 ? members() : exportedFor();
  const own = nodes.includes(location.origin) ? location.origin : "";
  return [own, ...nodes.filter((node) => node !== own)];
}

/**
 * Takes the list of nodes from the first node that answers. Nodes may have been replaced since the page was opened.
 * Null if none answers.
 */
export async function learnNodes(): Promise<NodeStatus | null> {
  const found = await inTurn(
    addresses(),
    async (address, signal) => {
      const answer = await fetch(`${address}/v1/status`, { signal });
      return answer.ok ? { address, status: (await answer.json()) as NodeStatus } : null;
    },
    { patienceMs: PATIENCE_MS },
  );
  if (found === null) return null;
  named = membersIn(found.status, found.address);
  keep(NODES, named);
  return found.status;
}

/** The nodes' addresses for this page, by the status that came from `address`. */
function membersIn(
  { plain_pages: plain = [], nodes, rehearsal, tree_size: size }: NodeStatus,
  address: string,
): readonly string[] {
  if (plain.includes(location.origin)) return plain;
  const isOwnPlain = location.protocol === "http:" && plain.length === 0 && ["", location.origin].includes(address);
  // A node with an empty log does not know yet that it is in a rehearsal.
  if (isOwnPlain && (rehearsal || (size === 0 && hasOneAddress()))) return [location.origin];
  return nodes.map((node) => new URL(`https://${node}`).origin);
}

/**
 * Whether this page calls only the address from which it came. That is so in a rehearsal over plain HTTP, because the
 * browser knows no certificate of its nodes.
 */
export const hasOneAddress = (): boolean => location.protocol === "http:" && members().join() === location.origin;

/** From the election's verified manifest: how many nodes make a majority, and whether it is a rehearsal. */
export interface Quorum {
  quorum: number;
  isRehearsal: boolean;
}

/** How many nodes must give the same answer. In a live election one is never enough, whatever a node's status says. */
export const neededOf = ({ quorum = 0, isRehearsal = false }: Partial<Quorum>): number =>
  isRehearsal && hasOneAddress() ? 1 : quorum;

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
