/** What the pages of the chair and of the secretary share: the state of this phone, and the screens around the sheet. */
import { useEffect, useState } from "preact/hooks";
import type { SheetOfUnit } from "../shared/api.ts";
import { hasContests } from "../shared/caucus/contests.ts";
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { isOf } from "../shared/report/prove.ts";
import { type Held, keys, reports } from "../shared/report/storage.ts";
import { words } from "../shared/words/report/index.ts";
import { go } from "./address.ts";
import { say as own } from "./headquarters-words.ts";
import { firstOf } from "./questions.tsx";
import { keepSending } from "./send.ts";
import type { Room } from "./steps.tsx";

const say = words.report;

export interface OpenedCard {
  held: Held;
  /** The form with the report that she has been shown, which a correction names. */
  unit: SheetOfUnit;
  /** The newest form. A second entry, a close or a certification may come while the page is open. */
  form: SheetOfUnit;
  readForm: () => void;
  /** When the election opens, by this phone's clock; if it is open, when a node said so. 0 without an answer. */
  opensAt: number;
  /** Forgets the card. What was typed and signed stays on this phone. */
  leave: () => void;
}

interface Readiness {
  isOnline: boolean;
  /** Whether the page and the card would open without a network. */
  isStored: boolean;
  /** Whether the card belongs to another election. */
  isOther: boolean;
}

/** Prepares this phone for a night without a network. */
export function useReadiness({ held, unit }: OpenedCard): Readiness {
  const isOther = held.election !== null && !isOf(unit.genesis, held.election);
  const [isOnline, setOnline] = useState(navigator.onLine);
  const [isStored, setStored] = useState(false);
  useEffect(() => {
    const wired = (): void => setOnline(navigator.onLine);
    for (const event of ["online", "offline"]) addEventListener(event, wired);
    wired();
    void navigator.storage?.persist?.();
    return () => {
      for (const event of ["online", "offline"]) removeEventListener(event, wired);
    };
  }, []);
  // The worker is ready once it has stored every script.
  useEffect(() => void navigator.serviceWorker?.ready.then(() => keys.restore()).then(setStored), []);
  return { isOnline, isStored, isOther };
}

export function practiceOf({ rules }: Room): string {
  if (hasContests(rules)) return "?practice=contests";
  return rules.award === null ? "?practice=count" : "?practice";
}

/** The link to the first question. */
export function Begin({ room, look = "", children }: { room: Room; look?: string; children: string }) {
  const first = firstOf(room);
  const begin = (event: MouseEvent): void => {
    event.preventDefault();
    go(first);
  };
  return (
    <a class={`begin ${look}`} href={first} onClick={begin}>
      {children}
    </a>
  );
}

/** The line above each later screen. Only questions mention the network: elsewhere the state says what was sent. */
export const PlaceLine = ({ name, isKept, isOffline }: { name: string; isKept: boolean; isOffline: boolean }) => (
  <p class="row place">
    <strong translate={false}>{name}</strong>
    <small>{isKept ? say.saved : say.noStorage}</small>
    {isOffline && <small role="status">{say.offline}</small>}
  </p>
);

export const OtherElection = ({ card: { unit, leave } }: { card: OpenedCard }) => (
  <>
    <Says what="wrong">{say.otherElection(unit.rehearsal)}</Says>
    <Button class="second" text={own.anotherCard} onClick={leave} />
  </>
);

/** Hides the figures before the phone is handed on. It also leads to a spare card or a replacement. */
export const AnotherCard = ({ card: { leave } }: { card: OpenedCard }) => (
  <p class="quiet">
    <Button class="plain" text={own.anotherCard} onClick={leave} />
  </p>
);

/** Goes on sending while no card is open. */
export function StillSending({ election }: Pick<Held, "election">) {
  const [isWaiting, setWaiting] = useState(false);
  useEffect(
    () => keepSending({ election }, () => setWaiting(reports.known().some(({ sent }) => sent.state === "waiting"))),
    [election],
  );
  return isWaiting ? <Says what="again">{own.stillSending}</Says> : null;
}

/** Outside a secure context every browser keeps the seed, and only a rehearsal's cards work there. */
export const WeakerKey = ({ held }: { held: Held }) =>
  isSecureContext && held.key instanceof Uint8Array ? <Says what="again">{say.weaker}</Says> : null;
