/** The proposals that still need a signature. The bar counts the same ones that the publishers' page lists. */
import { useEffect, useState } from "preact/hooks";
import type { Desk } from "../session.ts";

/** A recorded proposal stays in the nodes' list for a moment, and must not be offered again. */
const recorded = new Set<string>();
const changes = new EventTarget();

export function markRecorded(notes: readonly string[]): void {
  for (const note of notes) recorded.add(note);
  changes.dispatchEvent(new Event("change"));
}

export function useWaiting({ proposals }: Desk): Desk["proposals"] {
  const [, setKnown] = useState(recorded.size);
  useEffect(() => {
    const follow = (): void => setKnown(recorded.size);
    changes.addEventListener("change", follow);
    return () => changes.removeEventListener("change", follow);
  }, []);
  return proposals.filter(({ note }) => !recorded.has(note));
}
