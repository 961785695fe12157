/** Repeats work while a component is shown. The first run is immediate. */
import { useEffect } from "preact/hooks";

export function useRepeated(work: () => void, milliseconds: number, on: readonly unknown[] = []): void {
  useEffect(() => {
    work();
    const repeating = setInterval(work, milliseconds);
    return () => clearInterval(repeating);
  }, on);
}
