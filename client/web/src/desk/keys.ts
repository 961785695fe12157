/**
 * The signing key of the signed-in person. It is derived from the code of the person's card, so it is the same in every
 * browser, and two registrars confirmed it when they made the card. If this browser does not know the card, it creates
 * a key of its own, which registrars confirm later. That happens after a sign-in with a security key or with a card of
 * the previous release. A browser that supports Ed25519 stores the key so that it cannot be read; others store its
 * seed.
 */
import { database, rows } from "../shared/database.ts";
import { type Signer, keyOf, lineOf } from "../shared/report/note.ts";
import { deskKeyNote } from "./proof.ts";
import { act, cardNumbered, type Desk } from "./session.ts";
import { type Signature, linesOf, signatureIn, signaturesIn } from "../shared/lines.ts";

export { signed } from "../shared/report/note.ts";

export type SigningKey = Signer;

const keys = rows<SigningKey>(database("tally-desk", { signing: "name" }), "signing");

/** The signed-in person's key. A key that no registrar has seen yet is offered for confirmation. */
export async function ownKey(desk: Desk): Promise<SigningKey | null> {
  const { election, me } = desk;
  if (me === null || me.role === "mailbox") return null;
  // All keys with the same name count as one person. Stored keys may have the older name.
  const older = `${election}/desk/${me.number}`;
  const name = `${election}/person/${me.number}`;
  const card = me.proven ? await cardNumbered(me.number) : null;
  const ofCard = (await card?.signing(name)) ?? null;
  const made = (await keys.all()).filter((key) => [name, older].includes(key.name));
  const isInForce = (key: SigningKey): boolean => me.keys.some(({ vkey, in_force }) => in_force && vkey === key.vkey);
  const own = [...(ofCard === null ? [] : [ofCard]), ...made].find(isInForce) ?? ofCard ?? made.find((key) => key.name === name) ?? (await madeHere(name));
  const { vkey } = own;
  // If this browser knows the card's code, the card signs the key, so that registrars see whose key it is.
  const isOffered = me.keys.some((key) => key.vkey === vkey && (key.vouched || card === null));
  if (!isOffered) await act({ offer_key: { vkey, card: card === null ? null : await deskKeyNote(desk, vkey, card) } });
  return own;
}

async function madeHere(name: string): Promise<SigningKey> {
  const key = await keyOf(name, crypto.getRandomValues(new Uint8Array(32)));
  await keys.put(key);
  return key;
}

/** Removes the keys of everybody who has worked at this desk. */
export const forgetKeys = (): Promise<void> => keys.clear();

/** Adds a signature to a signed note. Signatures are sorted by key name and key id. */
export async function alsoSigned(note: string, key: SigningKey): Promise<string> {
  const text = linesOf(note).join("\n");
  const all = [...signaturesIn(note), signatureIn(await lineOf(key, `${text}\n`))];
  const place = ({ name, encoded }: Signature): string => `${name}\0${atob(encoded).slice(0, 4)}`;
  all.sort((one, other) => (place(one) < place(other) ? -1 : 1));
  return `${text}\n\n${all.map(({ line }) => line).join("\n")}\n`;
}
