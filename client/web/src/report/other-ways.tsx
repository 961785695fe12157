/** What a chair can do if this address does not answer. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Calling } from "../shared/calling.tsx";
import { words } from "../shared/words/report/index.ts";

/** The time that her card allows for the page. */
const PATIENCE_MS = 10_000;

/** Appears after that time. Without a network, the second address would not help. */
export function OtherWays({ telephone }: { telephone: string | null }): JSX.Element | null {
  const [isLate, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), PATIENCE_MS);
    return () => clearTimeout(timer);
  }, []);
  return isLate && navigator.onLine ? (
    <p role="status">
      <Calling text={words.report.otherWays} telephone={telephone} />
    </p>
  ) : null;
}
