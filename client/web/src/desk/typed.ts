/** What a person has typed and not sent. It outlasts news, a lock and a reload, until she signs out. */
import { useState } from "preact/hooks";
import { inTab } from "./remembered.ts";
import { signedInNumber } from "./session.ts";

const NAME = "tally.typed";

const all = (): Record<string, unknown> => JSON.parse(inTab.read(NAME) ?? "{}") as Record<string, unknown>;

export const forgetTyped = (): void => inTab.forget(NAME);

/** As `useState`. `about` names the task and the field. Setting `undefined` discards the value. */
export function useTyped<T>(about: string, initial: T): [T, (value: T | undefined) => void] {
  const name = `${signedInNumber()} ${about}`;
  const [, redraw] = useState({});
  const change = (value: T | undefined): void => {
    inTab.write(NAME, JSON.stringify({ ...all(), [name]: value }));
    redraw({});
  };
  return [(all()[name] as T | undefined) ?? initial, change];
}
