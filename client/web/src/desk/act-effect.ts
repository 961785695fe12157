/** The effect of an act as the nodes compute it. Reviewers and publishers see it before they sign. */
import { useState } from "preact/hooks";
import { get } from "../api.ts";
import { useRepeated } from "../repeated.ts";
import type { components } from "../schema.d.ts";

export type Effect = components["schemas"]["ActEffect"];

/** Reports arrive while a person decides, so the effect is updated. */
export const REFRESH_MS = 5_000;

/** The text of a note, without its signatures. */
export const textIn = (note: string): string => note.slice(0, note.lastIndexOf("\n\n") + 1);

export const effectOf = (text: string): Promise<Effect> =>
  get<Effect>(`/v1/headquarters/effect?${new URLSearchParams({ text }).toString()}`);

/** The effect of the act with this text. Null until a node has answered for this very text. */
export function useEffectOf(text: string | null): Effect | null {
  const [known, setKnown] = useState<ReadonlyMap<string, Effect>>(new Map());
  const look = (): void => {
    if (text === null) return;
    // Answers for earlier texts may arrive later, so each is kept under its own text.
    effectOf(text).then(
      (effect) => setKnown((last) => new Map([...[...last].slice(-8), [text, effect]])),
      () => undefined,
    );
  };
  useRepeated(look, REFRESH_MS, [text]);
  return known.get(text ?? "") ?? null;
}
