/**
 * The session of the person at this desk. Its token is created here and only stored in this page's memory, so people
 * must enter their PIN again after a reload. `held-card.ts` has the card of that person, and of no other.
 */
import type { components } from "../schema.d.ts";
import { isFromCutOffNode } from "../shared/anywhere.ts";
import { Refused, ask, imageAt } from "../shared/api.ts";
import { readAs } from "../shared/embargo.ts";
import { type Signer, signed } from "../shared/report/note.ts";
import { codeOf } from "../../../verifier/src/code.ts";
import { dropCard, heldCard, holdCard, prolongCard } from "./held-card.ts";
import { type Card, actNote, cardOf, sessionHash, sessionKey, sessionText } from "./proof.ts";
import { onDevice } from "./remembered.ts";
import { isDrawable } from "../shared/dimensions.ts";
import { say } from "./words.ts";

type Schemas = components["schemas"];
export type Desk = Schemas["Desk"];
export type Me = Schemas["Me"];
export type Item = Schemas["WorkItem"];
export type Queue = Schemas["QueueState"]["queue"];
export type ItemOfUnit = Schemas["ItemOfUnit"];
export type Role = Schemas["Me"]["role"];
export type RoomState = Schemas["Room"];
export type OpenItem = Schemas["OpenItem"];
export type SheetRow = Schemas["SheetRow"];
export type SheetNotes = Schemas["SheetNotes"];

export type Act = Schemas["Act"];
export type Image = Schemas["SheetImage"];
/** An image's settings, which apply to everybody. */
export type Shown = Pick<Image, "turn" | "zoom" | "brightness" | "contrast" | "rows">;
export type Ending = Schemas["Ending"];
export type Touch = Schemas["Touch"];
export type Asked = Schemas["DeskRequest"];

const STATION = "tally.station";

const drawn = (): string => Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");

/** The session. `key` signs its acts, and `acts` is the number of the last one. */
let session: { token: string; key: Signer; acts: number } | null = null;

const token = (): string | null => session?.token ?? null;

readAs({ authorization: () => (session === null ? null : `Bearer ${session.token}`) });

/** Whether this page has a session, even if its owner has left the desk. */
export const isSignedIn = (): boolean => session !== null;

/** Ends the session on this page, so that a PIN is needed again. Nodes keep the current item for some minutes. */
export function lock(): void {
  session = null;
}

/** The name of this desk or tablet. */
export const station = (): string => onDevice.read(STATION) ?? "";
export const nameStation = (name: string): void => onDevice.write(STATION, name);

/** The number of the card that this tab holds. */
export const lastNumber = (): string => String(heldCard()?.number ?? "");

let wasCutOff = false;

/** Whether the node that answered last has lost its leader. */
export const isCutOff = (): boolean => wasCutOff;

/** Whether another node should be asked, because this one may be behind or has forgotten the person at this desk. */
const isOld = async (answer: Response): Promise<boolean> =>
  isFromCutOffNode(answer) || (session !== null && Boolean(shown?.me) && ((await answer.json()) as Desk).me === null);

/** Requests of which nodes cannot recognise a copy. Signed acts have a number, and signed sign-ins a session. */
const UNNUMBERED = ["act", "knock", "add_key", "touch"];

async function call(path: string, token: string | null, asked?: Asked): Promise<Desk> {
  const answer = await asking(path, {
    method: asked === undefined ? "GET" : "POST",
    headers: { accept: "application/json", ...(token === null ? {} : { authorization: `Bearer ${token}` }) },
    ...(asked === undefined ? { isOld } : { body: JSON.stringify(asked), alone: UNNUMBERED.some((kind) => kind in asked) }),
  });
  wasCutOff = isFromCutOffNode(answer);
  return answer.json() as Promise<Desk>;
}

/** Sends a request to a node. Refusals are translated to the reader's language. */
async function asking(path: string, asked: Parameters<typeof ask>[1]): Promise<Response> {
  try {
    return await ask(path, asked);
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    throw new Refused(error.status, refusedBecause(error.refusal) ?? error.message, error.refusal);
  }
}

type Details = Partial<{ left: number; seconds: number; by: string }>;

/** The translated sentence for a refusal. Nodes send its name, and sometimes details. Null if there is none. */
function refusedBecause(refusal: unknown): string | null {
  const [name, details] = typeof refusal === "string" ? [refusal, {}] : (Object.entries(refusal ?? {})[0] ?? ["", {}]);
  const { left = 0, seconds = 0, by = "" } = details as Details;
  const sentences: Record<string, string> = {
    signed_out: say.refused.signedOut, unknown_card: say.refused.unknownCard, wrong_pin: left === 0 ? say.refused.lockedForGood : say.refused.wrongPin(left), locked: say.refused.locked(seconds),
    trivial_pin: say.trivialPin, sign_in_again: say.refused.signInAgain, dismissed: say.refused.dismissed, not_yours: say.refused.notYours,
    taken: say.refused.taken(by), empties_queue: say.refused.emptiesQueue, not_for_them: say.refused.notForThem, no_item: say.refused.noItem, no_door: say.refused.noDoor,
  };
  return sentences[name] ?? null;
}

/** The last answer of a node. */
let shown: Desk | null = null;

let lastSignedIn = 0;

/** The number of the person whose work this page shows, also while it is locked. */
export const signedInNumber = (): number => (lastSignedIn = shown?.me?.number ?? lastSignedIn);

export async function look(): Promise<Desk> {
  const asked = token();
  // Reading the card deletes it once its time is over.
  heldCard();
  const seen = await call("/v1/headquarters", asked);
  // If the session has changed during the request, the answer is outdated.
  return asked === token() ? (shown = seen) : look();
}

/** Reads data that only signed-in people may see. */
export async function read<T>(path: string): Promise<T> {
  return (await asking(path, { headers: { accept: "application/json", authorization: `Bearer ${token() ?? ""}` } })).json() as Promise<T>;
}

export const sheetNotesOf = (unit: string): Promise<SheetNotes> => read(`/v1/headquarters/sheets/${encodeURIComponent(unit)}`);

/** As `read`, for a file that takes a node some time. */
export const readFile = async (path: string): Promise<Blob> =>
  (await asking(path, { headers: { authorization: `Bearer ${token() ?? ""}` }, alone: true })).blob();

export const post = (asked: Asked): Promise<Desk> => call("/v1/headquarters/acts", token(), asked);

export type FoundCode = Schemas["FoundCode"];

/** Finds the code that begins with the typed text, if there is exactly one. `unit` is the precinct, if it is known. */
export const findCode = async (code: string, unit: string | null): Promise<FoundCode | null> =>
  ((await post({ find_code: { code, unit } })) as unknown as Schemas["CodeLookup"]).found;

/** Sends an act. If the session began with a proof, the act is signed, and every node checks the signature. */
export async function act(what: Act): Promise<Desk> {
  const { me, ...place } = shown ?? (await look());
  if (session !== null) prolongCard();
  if (session === null || me?.proven !== true) return (shown = await post({ act: what }));
  const note = await actNote(place, sessionHash(session.token), ++session.acts, what, session.key);
  return (shown = await post({ proven_act: { note } }));
}

/** A new session: its token, the token's hash by which nodes identify it, and the public key for its acts. */
export interface Fresh { token: string; session: string; key: string }

/** Begins a session with the request that `asked` returns. */
export async function signedInWith(asked: (fresh: Fresh, desk: Desk & { time: number }) => Promise<Asked> | Asked): Promise<Desk> {
  const desk = await look();
  const { time } = desk;
  if (time === null || time === undefined) throw new Refused(409, say.upgrading);
  const token = drawn();
  const key = await sessionKey(crypto.getRandomValues(new Uint8Array(32)));
  shown = await call("/v1/headquarters/acts", null, await asked({ token, session: sessionHash(token), key: key.vkey }, { ...desk, time }));
  session = { token, key, acts: 0 };
  if (shown.me?.number !== heldCard()?.number) dropCard();
  return shown;
}

const codeNumbered = (number: number): string | undefined => (heldCard()?.number === number ? heldCard()?.code : undefined);

/** The card with this number, if this tab holds it. */
export const cardNumbered = async (number: number): Promise<Card | null> => cardOf(codeNumbered(number) ?? "");

/** The card's number, if a person has typed it in place of the code. */
const numberIn = (typed: string): string | null => /^\s*0*(\d{1,5})\s*\.?\s*$/.exec(typed)?.[1] ?? null;

/** The typed code. If a number was typed, the code of that card, if this tab holds it. */
const codeTyped = (typed: string): string => codeNumbered(Number(numberIn(typed))) ?? typed;

async function cardTyped(typed: string): Promise<Card> {
  const [card, number] = [await cardOf(codeTyped(typed)), numberIn(typed)];
  if (card === null) throw new Refused(400, number === null ? say.misread : say.unknownHere(number));
  return card;
}

export type Holder = Schemas["KnownCard"];
export const holderOf = async (typed: string): Promise<Holder> => {
  const { key, hash } = await cardTyped(typed);
  return (await post({ card: { key: key.vkey, card: hash } })) as unknown as Holder;
};

/** Signs a person in with a card's code, or with its number if this tab holds it. The code is not sent. */
export async function signIn(typed: string, digits: string): Promise<Desk> {
  const code = codeTyped(typed);
  const card = await cardTyped(typed);
  const desk = await signedInWith(async ({ session, key }, place) => {
    const text = sessionText(place, { time: place.time, session, key, station: station(), with: { card: { key: card.key.vkey, pin: card.pin(digits) } } });
    return { proven_sign_in: { note: await signed(text, card.key), card: card.hash } };
  });
  chosen = null;
  if (desk.me !== null) holdCard(desk.me.number, code, heldCard()?.isNew === true);
  return desk;
}

/** The card and the PIN for a person without one, until a supervisor has let the person in. */
let chosen: { code: string; pin: string } | null = null;

/** Asks a supervisor to let this person in. Returns the code that the person must tell the supervisor. */
export async function knock(name: string, pin: string): Promise<string> {
  const code = String(1000 + (crypto.getRandomValues(new Uint16Array(1))[0] ?? 0) % 9000);
  await signedInWith(({ token, key }) => ({ knock: { session: token, station: station(), name, code, key } }));
  chosen = { code: codeOf(crypto.getRandomValues(new Uint8Array(10))), pin };
  return code;
}

/** Creates a card for a person who was let in without one. Only this tab has its code. It may be repeated. */
export async function takeCard({ number }: Me): Promise<void> {
  if (chosen === null) return;
  const { code, pin } = chosen;
  const card = await cardTyped(code);
  // The answer may get lost, so the code is kept first.
  holdCard(number, code, true);
  if (shown?.me?.has_card !== true) await act({ take_card: { key: card.key.vkey, pin: card.pin(pin) } });
  chosen = null;
}

/** Removes the card and the name of the desk. */
export function forgetPeople(): void {
  endSession();
  onDevice.forget(STATION);
}

/** As `lock`, and the person needs her card again. */
export function endSession(): void {
  lock();
  dropCard();
}

export async function signOut(): Promise<void> {
  // The card goes first, because no node may answer.
  dropCard();
  await act("sign_out").catch(() => undefined);
  lock();
}

/** An address with which this page can show an image. */
export async function picture(hash: string): Promise<string> {
  const answer = await ask(imageAt(hash), { headers: { authorization: `Bearer ${token() ?? ""}` } });
  const bytes = new Uint8Array(await answer.arrayBuffer());
  if (!isDrawable(bytes)) throw new Refused(422, say.tooLarge);
  return URL.createObjectURL(new Blob([bytes]));
}
