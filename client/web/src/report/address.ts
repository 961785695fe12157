/**
 * The question that is shown, as the part of the page's address after the `#`. So the browser's Back button leads to
 * the previous question.
 */
import { options } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";

const MOVED = "tally:question";

/** A question's address. If `isFromCheck` is set, the next step is the whole sheet and not the next question. */
export const addressOf = (name: string, isFromCheck = false): string => `#${name}${isFromCheck ? "/check" : ""}`;

/** The question's name in an address, and whether the next step is the whole sheet. */
export function readAddress(address: string): { name: string; isFromCheck: boolean } {
  const [name = "", from] = address.slice(1).split("/");
  return { name, isFromCheck: from === "check" };
}

/**
 * Shows another question immediately. Phones open their keyboard, or keep it open, only if the next field gets the
 * focus while the tap or key press is still being handled.
 */
export function go(address: string): void {
  location.hash = address;
  const later = options.debounceRendering;
  options.debounceRendering = (render) => render();
  dispatchEvent(new Event(MOVED));
  if (later === undefined) delete options.debounceRendering;
  else options.debounceRendering = later;
}

/** The current address. `moved` is called when it changes. */
export function useAddress(moved: () => void = () => undefined): string {
  const [address, setAddress] = useState(location.hash);
  // A plain effect runs some time after the page is drawn, and a tap can come before it.
  useLayoutEffect(() => {
    let last = address;
    const change = (): void => {
      if (location.hash === last) return;
      last = location.hash;
      scrollTo(0, 0);
      moved();
      setAddress(last);
    };
    for (const event of ["hashchange", MOVED]) addEventListener(event, change);
    return () => { for (const event of ["hashchange", MOVED]) removeEventListener(event, change); };
  }, []);
  return address;
}
