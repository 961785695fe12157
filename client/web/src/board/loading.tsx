/** Stands in for a document that has not arrived. */
import { createContext, type JSX } from "preact";
import { useContext } from "preact/hooks";
import { words } from "../shared/words/index.ts";

/** Whether a request for a document of this page has failed. The line above the headline says so. */
export const IsMissing = createContext(false);

export function Loading({ isHeading = false }: { isHeading?: boolean }): JSX.Element {
  const text = useContext(IsMissing) ? words.unavailable : words.waitingForNode;
  return isHeading ? <h1>{text}</h1> : <p role="status">{text}</p>;
}
