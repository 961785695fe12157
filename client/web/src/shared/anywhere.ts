/** Sends a request to one node after the other until one answers. `submission/deliver.ts` does so for reports. */
import { embargoIn } from "./embargo.ts";
import { inTurn, SLOW_MS } from "./in-turn.ts";
import { addresses, isForeign, isMajority, learnNodes, mayBeCached, members } from "./submission/nodes.ts";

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

export const answeringHost = (): string => new URL(answering ?? "", location.href).host;

/** Longer than an election of a leader. */
const CUT_OFF_MS = 6_000;

/** Whether the node has lost its leader. It then records nothing, and its state may be old. */
export const isFromCutOffNode = ({ headers }: Response): boolean =>
  Number(headers.get("tally-leader-heard-ms-ago")) > CUT_OFF_MS;

/** A request. It is `alone` if two nodes must not get it at once: it is large, or each copy would be carried out. */
export interface Asked extends RequestInit {
  alone?: boolean;
  /** Whether an answer is older than what the page knows. It then counts like an error. */
  isOld?: (answer: Response) => Promise<boolean>;
}

/** Whether one node's answer is enough. Headquarters refuses in JSON, and may count each attempt. */
async function isFinal(answer: Response, { method, isOld }: Asked): Promise<boolean> {
  if (answer.ok) return !(await isOld?.(answer.clone()));
  const isRefusal = method === "POST" && answer.status < 500 && /json/.test(answer.headers.get("content-type") ?? "");
  return embargoIn(answer) !== null || (isRefusal && !NEXT.includes(answer.status));
}

/**
 * Returns the first good answer, or an error that a majority of the nodes gives. Otherwise it returns an answer whose
 * status is in `NEXT` or whose node is cut off, or rejects.
 */
export async function askAnyNode(path: string, asked: Asked): Promise<Response> {
  const patienceMs = asked.method === "POST" ? PATIENCE_MS : READ_PATIENCE_MS;
  const timing = { patienceMs, slowMs: asked.alone === true ? patienceMs : SLOW_MS };
  const errors = new Map<string, Response>();
  const call = async (address: string, signal: AbortSignal): Promise<Response | null> => {
    const answer = await fetch(`${address}${path}`, { ...asked, signal });
    // A page comes from a server that is no node, such as a web server with its default settings.
    const isPage = /html/.test(answer.headers.get("content-type") ?? "");
    if ((answer.ok && isPage) || (await isForeign(address, answer))) return null;
    if (await isFinal(answer, asked)) {
      answering = address;
      return answer;
    }
    errors.set(address, answer);
    const alike = [...errors.keys()].filter((other) => errors.get(other)?.status === answer.status);
    return !NEXT.includes(answer.status) && isMajority(alike, 0) ? answer : null;
  };
  const askEach = (list: readonly string[]) =>
    inTurn([...list.filter((it) => it === answering), ...list.filter((it) => it !== answering)], call, timing);
  // A first visit does not wait for the list of nodes while its own address answers.
  const askFirst = async (step: string) => askEach(step === "own" ? [""] : await learnNodes().then(members));
  const found = await (members().length > 0 ? askEach(addresses()) : inTurn(["own", "others"], askFirst, timing));
  const isCache = mayBeCached() && members().length === 0;
  const answer =
    found ?? [...errors.values()].find((it) => isCache || NEXT.includes(it.status) || isFromCutOffNode(it));
  if (answer !== undefined) return answer;
  void learnNodes();
  throw new TypeError("no node has answered");
}
