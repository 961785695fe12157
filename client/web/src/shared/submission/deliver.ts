/**
 * Sends one signed note to the nodes until a receipt verifies or a majority of the nodes refuses it. The rules are
 * those of `crates/cluster-client/src/submission/retry.rs`. The same bytes may go to every node: if a note is already on record, the
 * node answers with its leaf. One valid receipt is enough; one refusal proves nothing.
 */
import { SLOW_MS } from "../in-turn.ts";

export interface Refusal { code: string; reason: string }

export type Answer<T> =
  | { kind: "receipt"; receipt: T }
  | { kind: "refusal"; refusal: Refusal }
  /** The node is busy, broken or retired, or the address is not a node. The next address is tried. */
  | { kind: "trouble" };

export type Delivery<T> =
  | { kind: "received"; receipt: T }
  | { kind: "refused"; refusal: Refusal }
  /** The note may or may not be on record. `refusal` comes from too few nodes to count. */
  | { kind: "not yet"; refusal: Refusal | null };

export interface Round<T> {
  /** The addresses to try, in this order. */
  addresses: readonly string[];
  /** Sends the note to one address. A rejection counts as `trouble`. */
  hand: (address: string, signal: AbortSignal) => Promise<Answer<T>>;
  /** Whether the addresses that refused are a majority of the nodes. */
  isMajority: (refusing: readonly string[]) => Promise<boolean>;
  /** If an answer takes longer than this, the next node is tried at the same time. */
  slowMs?: number;
  /**
   * How long to wait for outstanding answers after the last node was called. A node answers only when it has the
   * receipt.
   */
  patienceMs?: number;
}

/** Tries every node once. */
export function deliver<T>({ addresses, hand, isMajority, slowMs = SLOW_MS, patienceMs = 20_000 }: Round<T>): Promise<Delivery<T>> {
  return new Promise((resolve) => {
    const calls = new AbortController();
    const refusals = new Map<string, Refusal>();
    let [asked, inFlight, isOver] = [0, 0, false];
    let timer: ReturnType<typeof setTimeout> | undefined;
    const end = (delivery: Delivery<T>): void => {
      isOver = true;
      clearTimeout(timer);
      calls.abort();
      resolve(delivery);
    };
    const take = async (address: string, answer: Answer<T>): Promise<void> => {
      inFlight -= 1;
      if (isOver || answer.kind === "trouble") return;
      if (answer.kind === "receipt") return end({ kind: "received", receipt: answer.receipt });
      refusals.set(address, answer.refusal);
      const isRefused = await isMajority([...refusals.keys()]).catch(() => false);
      const refusal = mostSaid([...refusals.values()]);
      if (isRefused && !isOver && refusal !== null) end({ kind: "refused", refusal });
    };
    const next = (): void => {
      if (isOver) return;
      clearTimeout(timer);
      const notYet = (): void => end({ kind: "not yet", refusal: mostSaid([...refusals.values()]) });
      const address = addresses[asked];
      if (address === undefined) {
        if (inFlight === 0) notYet();
        else timer = setTimeout(notYet, patienceMs);
        return;
      }
      [asked, inFlight] = [asked + 1, inFlight + 1];
      timer = setTimeout(next, slowMs);
      const trouble = (): Answer<T> => ({ kind: "trouble" });
      void hand(address, calls.signal).catch(trouble).then((answer) => take(address, answer)).then(next);
    };
    next();
  });
}

/** The refusal whose code most nodes gave. */
function mostSaid(refusals: readonly Refusal[]): Refusal | null {
  const alike = ({ code }: Refusal): number => refusals.filter((other) => other.code === code).length;
  return refusals.reduce<Refusal | null>((most, one) => (most === null || alike(one) > alike(most) ? one : most), null);
}
