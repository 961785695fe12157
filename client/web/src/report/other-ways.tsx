/** What a chair can do if this address does not answer. */
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { words } from "../shared/words/report/index.ts";

/** The time that her card allows for the page. */
const PATIENCE_MS = 10_000;

/** Appears after that time, unless there is no network. `children` is the sentence with the telephone number. */
export function OtherWays({ children }: { children?: ComponentChildren }): JSX.Element | null {
  const [isLate, setLate] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setLate(true), PATIENCE_MS);
    return () => clearTimeout(timer);
  }, []);
  return isLate && navigator.onLine ? (
    <p role="status">{children ?? words.report.otherWays.replace(" ☎", "")}</p>
  ) : null;
}
