/** The effect of an act as the nodes compute it. Reviewers and publishers see it before they sign. */
import { useState } from "preact/hooks";
import type { components } from "../schema.d.ts";
import { useFollowed } from "./reader.ts";
import { read } from "./session.ts";

export type Effect = components["schemas"]["ActEffect"];
export type Warning = components["schemas"]["Warning"];

export interface Flags {
  /** The act has no signature yet. */
  isNew?: boolean;
  /** A publish or hold is also signed for the counties and precincts that earlier acts have named. */
  withNamed?: boolean;
}

/** The text of a note, without its signatures. */
export const textIn = (note: string): string => note.slice(0, note.lastIndexOf("\n\n") + 1);

/** The text with an id that names this leaf, so that the ledger knows what its first signer saw. */
export const naming = (leaf: string, text: string): string =>
  leaf === "" ? text : text.replace(/^id \w{16}/m, `id ${leaf.slice(0, 16)}`);

/** The leaf that a new act with this effect must name. */
export const leafToName = (effect: Effect): string => effect.acts[0]?.leaf ?? "";

/** The warning because of which an act must not be signed. */
export const stopIn = (effect: Effect | null): Warning | undefined =>
  effect?.warnings.find(({ weight }) => weight === "stop");

const pathOf = (text: string, { isNew = false, withNamed = false }: Flags): string =>
  `/v1/headquarters/effect?${new URLSearchParams({ text, new: String(isNew), named: String(withNamed) }).toString()}`;

/** Only with its session does a desk learn whether the reason names a person on headquarters' lists. */
export const effectOf = (text: string, flags: Flags = {}): Promise<Effect> => read<Effect>(pathOf(text, flags));

/**
 * The effect of the act with this text. Null until a node has answered for this very text and these flags.
 * A new `version` fetches it again at once.
 */
export function useEffectOf(text: string | null, flags: Flags = {}, version: unknown = null): Effect | null {
  const [known, setKnown] = useState<ReadonlyMap<string, Effect>>(new Map());
  const path = text === null ? "" : pathOf(text, flags);
  const look = (): Promise<void> | null => {
    if (text === null) return null;
    // Answers for earlier texts may arrive later, so each is kept under its own path.
    return effectOf(text, flags).then((effect) =>
      setKnown((last) => new Map([...[...last].slice(-8), [path, effect]])),
    );
  };
  useFollowed(look, [path, version]);
  return known.get(path) ?? null;
}
