/**
 * What this browser proves with keys: that the person has the card, and that the session and the signing key are the
 * person's own. So no node can act in the person's name. The code on a card never leaves the browser. The head of
 * `proof.rs` in crate `headquarters` defines the formats.
 */
import { base64, sha256, utf8 } from "../../../verifier/src/bytes.ts";
import { codeOf, parseCode } from "../../../verifier/src/code.ts";
import { type Signer, keyOf, signed, textOf } from "../shared/report/note.ts";
import type { components } from "../schema.d.ts";

type Schemas = components["schemas"];

/** The election for which a signature is meant. */
export interface Place { election: string; genesis: string }

const hashOf = (kind: string, secret: string): string => base64(sha256(utf8(`tally-headquarters/${kind}\0${secret}`)));

/** The hash of a session's token, by which nodes identify the session. */
export const sessionHash = (token: string): string => hashOf("session", token);

/** What is derived from a card's code. The nodes receive only these values. */
export interface Card {
  key: Signer;
  hash: string;
  pin: (digits: string) => string;
  /** The key with which the card's holder signs reports. It is the same in every browser. `name` names the holder. */
  signing: (name: string) => Promise<Signer>;
}

/** A number before the code, as on cards of the previous release. It is not part of the code. */
const NUMBER_BEFORE = /^\s*\d{1,5}(\s*[.:)]\s*|\s+)/;

/** Reads a card's code as people type it. Null if a letter is wrong. */
export async function cardOf(typed: string): Promise<Card | null> {
  const bytes = parseCode(typed) ?? parseCode(typed.replace(NUMBER_BEFORE, ""));
  if (bytes === null) return null;
  const code = codeOf(bytes);
  const key = await keyOf("tally-headquarters/card", sha256(utf8(`tally-headquarters/card-key\0${code}`)));
  const signing = (name: string): Promise<Signer> => keyOf(name, sha256(utf8(`tally-headquarters/signing-key\0${code}`)));
  return { key, hash: hashOf("card", code), pin: (digits) => hashOf("pin", `${code}\0${digits}`), signing };
}

/** A session's key. */
export const sessionKey = (seed: Uint8Array): Promise<Signer> => keyOf("tally-headquarters/session", seed);

type NewSession = Omit<Schemas["NewSession"], keyof Place>;

/** The text that begins a session. */
export const sessionText = ({ election, genesis }: Place, asked: NewSession): string => textOf("precinct-tally/session/v1", { election, genesis, ...asked });

/** An act in a session. `number` must be higher than that of every earlier act. */
export const actNote = ({ election, genesis }: Place, session: string, number: number, act: Schemas["Act"], key: Signer): Promise<string> =>
  signed(textOf("precinct-tally/act/v1", { election, genesis, session, number, act }), key);

/** States that a signing key belongs to the holder of this card. */
export const deskKeyNote = ({ election, genesis }: Place, vkey: string, card: Card): Promise<string> =>
  signed(textOf("precinct-tally/desk-key/v1", { election, genesis, vkey }), card.key);
