/** Verifies receipts. The page shows "received" only for a report whose receipt was verified here. */
import { fromHash, fromUtf8, utf8 } from "../../../../verifier/src/bytes.ts";
import { type Fingerprint, parseFingerprint, pins } from "../../../../verifier/src/code.ts";
import { type Election, latest, openBundle } from "../../../../verifier/src/election.ts";
import { receiptQuorum } from "../../../../verifier/src/manifest.ts";
import { bundleFrom } from "../../../../verifier/src/node.ts";
import { parseReceipt } from "../../../../verifier/src/receipt.ts";
import { verify } from "../../../../verifier/src/verify.ts";
import type { Quorum } from "../submission/nodes.ts";

/** A signed note of an election. `printed` is the fingerprint on the signer's card, if the card has one. */
export interface Signed { note: string; genesis: string; printed: string | null }

export interface Proven extends Quorum { code: string; nodes: number }

/** Whether a printed fingerprint belongs to the election whose first manifest has the hash `genesis`. */
export function isOf(genesis: string, printed: string): boolean {
  const [pinned, whole] = [parseFingerprint(printed), fromHash(genesis)];
  return pinned !== null && whole !== null && pins(pinned, whole);
}

/** Verifies a receipt. Rejects if it is invalid, or is for any other note than this one. */
export const prove = (node: string, receipt: string, signed: Signed): Promise<Proven> => proveThat(node, receipt, signed, (entry) => entry === signed.note);

/** Verifies a receipt for a note whose exact bytes this page does not have. `isIt` checks the receipt's entry. */
export async function proveThat(node: string, receipt: string, pinned: Pick<Signed, "genesis" | "printed">, isIt: (entry: string) => boolean): Promise<Proven> {
  const parsed = parseReceipt(utf8(receipt));
  if (!isIt(fromUtf8(parsed.entry ?? new Uint8Array()) ?? "")) throw new Error("The receipt is for another report.");
  const election = await electionOf(node, pinned);
  const { verdict, summary, code } = verify(parsed, election);
  if (verdict.kind !== "recorded") throw new Error(summary);
  return { code, nodes: verdict.signers.length, ...quorumIn(election) };
}

/** The number of nodes that make a majority. Uses the first of these nodes that provides the election's manifests. */
export async function quorumOf(nodes: readonly string[], signed: Pick<Signed, "genesis" | "printed">): Promise<Quorum> {
  return quorumIn(await Promise.any(nodes.map((node) => electionOf(node, signed))));
}

function quorumIn(election: Election): Quorum {
  const { manifest } = latest(election);
  return { quorum: receiptQuorum(manifest), isRehearsal: manifest.kind === "rehearsal" };
}

/**
 * Reads the election's manifests from a node. The first manifest must match the fingerprint, which does not come from
 * that node.
 */
async function electionOf(node: string, { genesis, printed }: Pick<Signed, "genesis" | "printed">): Promise<Election> {
  const files = await bundleFrom(node === "" ? location.origin : node, async (address) => {
    const answer = await fetch(node === "" ? new URL(address).pathname : address);
    return answer.ok ? new Uint8Array(await answer.arrayBuffer()) : null;
  }, "manifests");
  const whole = fromHash(genesis);
  const pinned: Fingerprint | null = printed !== null ? parseFingerprint(printed) : whole === null ? null : { whole };
  if (pinned === null) throw new Error("This is not an election's fingerprint.");
  return openBundle(files, pinned, "manifests");
}
