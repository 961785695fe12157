/** Calls one node after the other, without waiting for a dead one. */

/** If a node has not answered after this time, the next one is called as well. */
export const SLOW_MS = 3_000;

/** Null stands for an answer that does not count. A rejection does the same. */
export type Call<T> = (address: string, signal: AbortSignal) => Promise<T | null>;

/**
 * Returns the first answer that counts, and ends the other calls. Null if there is none. Each call ends after
 * `patienceMs` at the latest. An answer that has counted is never ended, so its body may take as long as it needs.
 */
export function inTurn<T>(
  addresses: readonly string[],
  call: Call<T>,
  { patienceMs, slowMs = SLOW_MS }: { patienceMs: number; slowMs?: number },
): Promise<T | null> {
  return new Promise((resolve) => {
    const waiting = [...addresses];
    const running = new Set<AbortController>();
    let slow: ReturnType<typeof setTimeout> | undefined;
    const end = (answer: T | null): void => {
      waiting.length = 0;
      for (const other of running) other.abort();
      resolve(answer);
    };
    const next = async (): Promise<void> => {
      const address = waiting.shift();
      if (address === undefined) return running.size === 0 ? end(null) : undefined;
      const own = new AbortController();
      const limit = setTimeout(() => own.abort(), patienceMs);
      running.add(own);
      clearTimeout(slow);
      if (waiting.length > 0 && slowMs < patienceMs) slow = setTimeout(next, slowMs);
      const answer = await call(address, own.signal).catch(() => null);
      clearTimeout(limit);
      running.delete(own);
      return answer === null ? next() : end(answer);
    };
    void next();
  });
}
