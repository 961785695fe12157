/** The addresses of the nodes. A page that one node served also uses the others, and trusts no single node. */
import type { components } from "../../schema.d.ts";
import { inTurn, SLOW_MS } from "../in-turn.ts";
import { keep, kept } from "../kept.ts";

export type NodeStatus = components["schemas"]["Node"];

const NODES = "tally.nodes";
const GENESIS = "tally.genesis";

/** How long to wait for a node's list. */
const PATIENCE_MS = 5_000;

/** A node's status, and the list of nodes that follows from it. */
interface NodeView {
  status: NodeStatus;
  nodes: readonly string[];
}

/** The view that this page goes by. It is stored only if it contradicts nothing, or if two nodes agree on it. */
let current: NodeView | null = null;

let learning: Promise<NodeStatus | null> | null = null;

/** The genesis of the election that each address served last. */
const served = new Map<string, string>();

/** The election that the user's card names. It decides if the nodes serve different elections. */
let cardElection: string | null = null;

export function expectElection(election: string | null): void {
  cardElection = election;
}

export const fitsCard = (election: string): boolean => election === (cardElection ?? election);

const storedNodes = (): readonly string[] => kept<string[]>(NODES) ?? [];

/** Every node's own address, from the last list. */
export const members = (): readonly string[] => current?.nodes ?? storedNodes();

/** Whether an address is known to serve another election than this page's. */
function isStranger(address: string): boolean {
  const genesis = served.get(address);
  return genesis !== undefined && genesis !== (current?.status.genesis ?? kept<string>(GENESIS) ?? genesis);
}

/** Whether an answer is about another election, also after the nodes were asked. A proxy may drop the header. */
export async function isForeign(address: string, { headers }: Response): Promise<boolean> {
  const genesis = headers.get("tally-genesis");
  if (genesis !== null) served.set(address, genesis);
  if (isStranger(address)) await learnNodes();
  return isStranger(address);
}

/** The nodes that the head of an exported page names (`elsewhere.ts`). A first visit has no other list. */
const exportedFor = (): string[] =>
  globalThis.document?.querySelector<HTMLMetaElement>('meta[name="tally-nodes"]')?.content.split(" ") ?? [];

/**
 * The addresses to call: first the one from which this page came, then every node. The first one is an empty string if
 * it is not in the list of nodes, because it may be a proxy. Addresses of another election are left out.
 */
export const addresses = (): string[] => allAddresses().filter((it) => !isStranger(it));

function allAddresses(): string[] {
  const nodes = members().length > 0 ? members() : exportedFor();
  const own = nodes.includes(location.origin) ? location.origin : "";
  return [own, ...nodes.filter((node) => node !== own)];
}

/**
 * Learns the list of nodes, which may have been replaced since the page was opened. Returns the status of a node of
 * this page's election; null if none answers.
 */
export function learnNodes(): Promise<NodeStatus | null> {
  learning ??= learn().finally(() => {
    learning = null;
  });
  return learning;
}

async function learn(): Promise<NodeStatus | null> {
  const firstOf = (list: readonly string[]) => inTurn(list, viewAt, { patienceMs: PATIENCE_MS });
  const first = (await firstOf(allAddresses())) ?? (await firstOf(await addressesInPolicy()));
  if (first === null) return null;
  const { genesis, election } = first.status;
  const isSameList = storedNodes().length === 0 || storedNodes().join() === first.nodes.join();
  const isSameElection = [kept<string>(GENESIS) ?? genesis, ...served.values()].every((it) => it === genesis);
  const isOnlyNode = first.nodes.length === 1 && storedNodes().length <= 1;
  if (isOnlyNode || (isSameList && isSameElection && fitsCard(election))) return store(first);
  const others = [...new Set([...storedNodes(), ...first.nodes])];
  const views = await Promise.all(others.map((it) => firstOf([it])));
  return choose([...views.filter((view) => view !== null), first]);
}

/** Prefers the card's election, then the stored one. */
function choose(views: readonly NodeView[]): NodeStatus | null {
  const fitting = views.filter(({ status }) => fitsCard(status.election));
  const candidates = fitting.length > 0 ? fitting : views;
  const own = candidates.filter(({ status }) => status.genesis === kept<string>(GENESIS));
  const keyOf = ({ status, nodes }: NodeView): string => [status.genesis, ...nodes].join();
  const isConfirmed = (one: NodeView): boolean =>
    views.some((other) => keyOf(other) === keyOf(one) && other.status.node !== one.status.node);
  const confirmed = own.find(isConfirmed) ?? candidates.find(isConfirmed);
  if (confirmed !== undefined) return store(confirmed);
  // The address may now lead to a new election, whose other nodes the stored page may not call yet.
  current = own[0] === undefined ? (fitting[0] ?? null) : { ...own[0], nodes: storedNodes() };
  return current?.status ?? null;
}

function store(view: NodeView): NodeStatus {
  current = view;
  keep(NODES, view.nodes);
  keep(GENESIS, view.status.genesis);
  return view.status;
}

/** Null if the node knows no nodes, because it is empty or has not joined yet. */
async function viewAt(address: string, signal: AbortSignal): Promise<NodeView | null> {
  const status = (await (await fetch(`${address}/v1/status`, { signal })).json()) as NodeStatus;
  const nodes = membersIn(status, address);
  served.set(address, status.genesis);
  return nodes.length > 0 ? { status, nodes } : null;
}

/** Whether a cache for readers may serve this page. It names no nodes, and its readers must not call them. */
export const mayBeCached = (): boolean => !/^\/(report|desk)/.test(location.pathname);

/** The nodes that this page's content security policy names. They are known as soon as the page has loaded. */
async function addressesInPolicy(): Promise<string[]> {
  if (mayBeCached()) return [];
  const load = (path: string, signal: AbortSignal) => fetch(path, { cache: "force-cache", signal });
  const page = await inTurn([location.pathname], load, { patienceMs: SLOW_MS });
  const policy = page?.headers.get("content-security-policy") ?? "";
  const named = /connect-src ([^;]*)/.exec(policy)?.[1]?.split(" ") ?? [];
  return named.filter((address) => address.startsWith(location.protocol) && !members().includes(address));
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
