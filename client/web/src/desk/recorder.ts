/** Submits signed notes from a desk to the log. A desk shows "received" only after it has verified the receipt. */
import { useEffect, useRef } from "preact/hooks";
import { leafOf } from "../shared/hex.ts";
import { submit } from "../shared/submission/submit.ts";
import type { Act, Desk } from "./session.ts";
import { say } from "./words.ts";

/** The time between two attempts. */
const PAUSE_MS = 3_000;

export const pause = (): Promise<void> => new Promise((resolve) => { setTimeout(resolve, PAUSE_MS); });

/** The hash of a recorded note's leaf and whether other figures go on counting, or why a majority refuses the note. */
export type Recorded = { leaf: string; isRival: boolean; isTrial: boolean } | { why: string };

export interface Recorder {
  /** Submits a note until it is recorded or refused. Null if another note has replaced it meanwhile. */
  record: (note: string) => Promise<Recorded | null>;
  /** Whether a note is being sent that no node has refused. Then the same figures must not be signed again. */
  isBusy: () => boolean;
}

/** `tell` receives a text about a note that is not recorded yet. */
export function useRecorder(genesis: string, tell: (why: string) => void): Recorder {
  const sending = useRef<{ isRefused: boolean } | null>(null);
  // If no node has refused the note, sending continues after the item has left this desk.
  useEffect(() => () => { if (sending.current?.isRefused === true) sending.current = null; }, []);
  const record = async (note: string): Promise<Recorded | null> => {
    const own = { isRefused: false };
    sending.current = own;
    for (;;) {
      const delivery = await submit({ note, genesis, printed: null });
      if (sending.current !== own) return null;
      if (delivery.kind !== "not yet") sending.current = null;
      if (delivery.kind === "received") return { leaf: leafOf(note), isRival: delivery.receipt.standing === "rival", isTrial: delivery.receipt.isTrial };
      if (delivery.kind === "refused") return { why: delivery.refusal.reason };
      own.isRefused = delivery.refusal !== null;
      tell(delivery.refusal === null ? say.notRecordedYet : `${say.refusedByFew} ${delivery.refusal.reason}`);
      await pause();
    }
  };
  return { record, isBusy: () => sending.current?.isRefused === false };
}

/**
 * Ends an item whose note is recorded. This page's node may lag behind the node that issued the receipt, so it tries
 * again.
 */
export async function endRecorded(does: (act: Act) => Promise<Desk | null>, item: number, leaf: string): Promise<Desk | null> {
  for (let attempt = 0; attempt < 3; attempt++) {
    const desk = await does({ end: { item, ending: { recorded: { leaf } } } });
    if (desk !== null) return desk;
    await pause();
  }
  return null;
}
