/** Answers of the nodes that a view only shows. A failed request is not reported. */
import { useEffect, useState } from "preact/hooks";
import { useRepeated } from "../shared/repeated.ts";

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

/** Asks repeatedly, and at once when a value of `on` changes. The last answer stays until another arrives. */
export function usePolled<T>(ask: Ask<T>, milliseconds: number, on: readonly unknown[] = []): T | null {
  const [answer, setAnswer] = useState<T | null>(null);
  useRepeated(() => void ask()?.then(setAnswer, () => undefined), milliseconds, on);
  return answer;
}
