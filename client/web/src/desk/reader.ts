/**
 * The documents on a desk's screen. They have no timers: each answer about the desk has a version, and when that
 * changes they are read again together.
 */
import { useEffect, useState } from "preact/hooks";
import { Refused } from "../shared/api.ts";

/** When a document is read again. */
export interface Pace {
  /** The shortest time between two requests. */
  pauseMs: number;
  /** After this time it is read even without a change. */
  maxAgeMs: number;
}

const USUAL: Pace = { pauseMs: 2_000, maxAgeMs: 60_000 };

/** For a list of all precincts. */
export const LONG_LIST: Pace = { pauseMs: 10_000, maxAgeMs: 60_000 };

/** For a document about the machines or the time, which no version follows. */
export const TIMED: Pace = { pauseMs: 2_000, maxAgeMs: 9_000 };

/** Nodes share some answers for a moment, so a request just after a change may get an older one. */
const SHARED_MS = 1_000;

interface Followed {
  read: () => Promise<unknown> | null;
  pace: Pace;
  askedAt: number;
  /** When it was last answered, or first asked for. */
  answeredAt: number;
  pending: number;
  hasFailed: boolean;
}

const documents = new Set<Followed>();
let known: { version: string | undefined; since: number } = { version: undefined, since: 0 };

function refresh(followed: Followed): void {
  followed.askedAt = Date.now();
  const asked = followed.read();
  if (asked === null) return;
  const end = (hasFailed: boolean): void => {
    followed.pending -= 1;
    followed.hasFailed = hasFailed;
    if (!hasFailed) followed.answeredAt = Date.now();
  };
  followed.pending += 1;
  // A refusal is an answer, and stays the same until something changes.
  const isFailure = (error: unknown): boolean => !(error instanceof Refused) || error.status >= 429;
  asked.then(
    () => end(false),
    (error: unknown) => end(isFailure(error)),
  );
}

function isDue({ pace, askedAt, pending, hasFailed }: Followed): boolean {
  const age = Date.now() - askedAt;
  const mayBeOld = hasFailed || askedAt < known.since + SHARED_MS;
  return pending === 0 && age >= (mayBeOld ? pace.pauseMs : pace.maxAgeMs);
}

/** Refreshes the documents that are due. An answer without a version counts as a change. */
export function follow(version: string | undefined, isAfterAct = false): void {
  if (version === undefined || version !== known.version) known = { version, since: Date.now() };
  for (const followed of documents) if (isAfterAct || isDue(followed)) refresh(followed);
}

/** The time of the oldest document whose last request has failed; null if none has. */
export function oldSince(): Date | null {
  const times = [...documents].filter(({ hasFailed }) => hasFailed).map(({ answeredAt }) => answeredAt);
  return times.length === 0 ? null : new Date(Math.min(...times));
}

/** Runs `read` at once, when a value of `on` changes, and whenever its answer may be old. It returns null to do nothing. */
export function useFollowed(read: Followed["read"], on: readonly unknown[] = [], pace = USUAL): void {
  useEffect(() => {
    const followed = { read, pace, askedAt: 0, answeredAt: Date.now(), pending: 0, hasFailed: false };
    documents.add(followed);
    refresh(followed);
    return () => void documents.delete(followed);
  }, on);
}

/** A followed document. The last answer stays until a later one arrives. */
export function useRead<T>(ask: () => Promise<T> | null, on: readonly unknown[] = [], pace = USUAL): T | null {
  const [answer, setAnswer] = useState<{ askedAt: number; document: T } | null>(null);
  const read = (): Promise<void> | null => {
    const askedAt = performance.now();
    const take = (document: T): void =>
      setAnswer((last) => (last !== null && last.askedAt > askedAt ? last : { askedAt, document }));
    return ask()?.then(take) ?? null;
  };
  useFollowed(read, on, pace);
  return answer?.document ?? null;
}

/** Asks once, and again when a value of `on` changes. Null until the new answer arrives. Failures are ignored. */
export function useFetched<T>(ask: () => Promise<T> | null, on: readonly unknown[] = []): T | null {
  const [answer, setAnswer] = useState<T | null>(null);
  useEffect(() => {
    setAnswer(null);
    ask()?.then(setAnswer, () => undefined);
  }, on);
  return answer;
}
