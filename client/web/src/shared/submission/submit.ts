/** Sends a signed note to the nodes over HTTP. The result is "received" only if this page has verified the receipt. */
import { attempt } from "../../../../verifier/src/bytes.ts";
import { sentenceIn } from "../api.ts";
import { type Proven, type Signed, prove, quorumOf } from "../report/prove.ts";
import { type Answer, type Delivery, type Refusal, deliver } from "./deliver.ts";
import { addresses, isMajority, neededOf } from "./nodes.ts";
import type { Standing } from "./standing.ts";

/**
 * A verified receipt, with the node's original text. `standing` is `rival` if that node reports it. This one answer is
 * used because the majority may be unreachable, and headquarters will call the chair in any case.
 */
export interface Receipt extends Proven { receipt: string; standing: Standing | null; isTrial: boolean }

/** Busy nodes, each with the time by `performance.now()` until which it must not be called. */
const resting = new Map<string, number>();

/** The longest time for which a node is not called. */
const LONGEST_REST_MS = 60_000;

/** Tries every node once, beginning with the one from which this page came. */
export const submit = (signed: Signed): Promise<Delivery<Receipt>> => deliver({
  addresses: addresses().filter((address) => performance.now() >= (resting.get(address) ?? 0)),
  hand: (address, signal) => hand(address, signed, signal),
  isMajority: async (refusing) => {
    if (!isMajority(refusing, 0)) return false;
    return isMajority(refusing, neededOf(await quorumOf(refusing, signed)));
  },
});

async function hand(address: string, signed: Signed, signal: AbortSignal): Promise<Answer<Receipt>> {
  const headers = { "content-type": "text/plain", accept: "text/plain" };
  const answer = await fetch(`${address}/v1/submissions`, { method: "POST", body: signed.note, headers, signal });
  const said = await answer.text();
  if (answer.status === 200) {
    const effect = answer.headers.get("tally-effect");
    const standing = effect === "rival" ? "rival" : null;
    return { kind: "receipt", receipt: { receipt: said, ...(await prove(address, said, signed)), standing, isTrial: effect === "trial" } };
  }
  const seconds = Number(answer.headers.get("retry-after"));
  if (seconds > 0) resting.set(address, performance.now() + Math.min(1_000 * seconds, LONGEST_REST_MS));
  const refusal = answer.status < 500 ? refusalIn(said) : null;
  return refusal === null ? { kind: "trouble" } : { kind: "refusal", refusal };
}

/** The ledger's refusal; null for errors of a proxy or of a node that accepts nothing now. */
function refusalIn(said: string): Refusal | null {
  const { status, code } = attempt(() => JSON.parse(said) as { status?: unknown; code?: unknown } | null) ?? {};
  return status === "refused" && typeof code === "string" ? { code, reason: sentenceIn(said) } : null;
}
