/** Answers of the nodes that a view only shows. A failed request is not reported. */
import { useEffect, useState } from "preact/hooks";

/** Returns null while there is nothing to ask for. */
type Ask<T> = () => Promise<T> | null;

/** Asks once, and again when a value of `on` changes. Null until the new answer has arrived. */
export function useFetched<T>(ask: Ask<T>, on: readonly unknown[] = []): T | null {
  const [answer, setAnswer] = useState<T | null>(null);
  useEffect(() => {
    setAnswer(null);
    ask()?.then(setAnswer, () => undefined);
  }, on);
  return answer;
}
