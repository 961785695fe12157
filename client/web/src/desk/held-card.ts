/**
 * The card of the person at this desk. Its code alone gives her signing key, so only this tab has it, and only while her
 * session lasts. Until then her number and PIN are enough after a reload or a pause.
 */
import { inTab, onDevice } from "./remembered.ts";

const NAME = "tally.card";

/** The nodes end a session after this long without an act. */
const SESSION_MS = 5 * 60_000;

interface HeldCard {
  number: number;
  code: string;
  until: number;
  /** Whether this desk has made the card, and its holder has not written it down yet. */
  isNew: boolean;
}

// Earlier releases kept the code of every card that was used on the device.
onDevice.forget("tally.cards");

export const dropCard = (): void => inTab.forget(NAME);

export const holdCard = (number: number, code: string, isNew: boolean): void =>
  inTab.write(NAME, JSON.stringify({ number, code, isNew, until: Date.now() + SESSION_MS }));

/** The card, unless its time is over. It is then deleted. */
export function heldCard(): HeldCard | null {
  const card = JSON.parse(inTab.read(NAME) ?? "null") as HeldCard | null;
  if (card !== null && card.until > Date.now()) return card;
  dropCard();
  return null;
}

/** Keeps the card for as long as an act keeps the session. */
export function prolongCard(): void {
  const card = heldCard();
  if (card !== null) holdCard(card.number, card.code, card.isNew);
}
