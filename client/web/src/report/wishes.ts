/** A chair's requests for a call, and her questions. Each is signed once, and sent until headquarters answers. */
import { useRef, useState } from "preact/hooks";
import { isRefusal } from "../shared/api.ts";
import { kept, useKept } from "../shared/kept.ts";
import { useRepeated } from "../shared/repeated.ts";
import type { Held } from "../shared/report/storage.ts";
import { type Place, requestNote, sendRequest, type Wish } from "./call.ts";

/** The time between two attempts. */
const AGAIN_MS = 5_000;

interface Typed {
  phone: string;
  caller: string;
  question: string;
}

interface Stored {
  typed: Typed;
  /** The oldest first. */
  waiting: { wish: Wish; note: string }[];
}

export interface Wishes {
  typed: Typed;
  type: (change: Partial<Typed>) => void;
  send: (wish: Wish) => void;
  /** `waiting` once an attempt has failed. */
  state: "sent" | "sending" | "waiting";
  refusal: string | null;
}

const EMPTY: Stored = { typed: { phone: "", caller: "", question: "" }, waiting: [] };

interface Waiting extends Stored {
  /** Why the last attempt has failed; null if it has not. */
  failure: unknown;
  latest: () => Stored;
  store: (stored: Stored) => void;
  sendNow: () => Promise<void>;
}

/** Sends the wishes that are signed already. `sent` is called after headquarters has taken one. */
export function useWaitingWishes(place: Place, sent: () => Promise<void>): Waiting {
  const name = `tally.wishes.${place.genesis}.${place.unit}`;
  const [{ typed, waiting }, store] = useKept(name, EMPTY);
  const latest = (): Stored => kept<Stored>(name) ?? EMPTY;
  const [failure, setFailure] = useState<unknown>(null);
  const isSending = useRef(false);
  const sendWaiting = async (): Promise<void> => {
    const [first] = latest().waiting;
    if (first === undefined || isSending.current) return;
    isSending.current = true;
    const error = await sendRequest(first.note).then(
      () => null,
      (why: unknown) => why,
    );
    if (error === null) await sent();
    isSending.current = false;
    setFailure(error);
    if (error !== null && !isRefusal(error)) return;
    const now = latest();
    const isAsked = error === null && questionIn(first.wish) === now.typed.question.trim();
    const others = now.waiting.filter(({ note }) => note !== first.note);
    store({ typed: isAsked ? { ...now.typed, question: "" } : now.typed, waiting: others });
    return sendWaiting();
  };
  useRepeated(() => void sendWaiting(), AGAIN_MS, [name]);
  const sendNow = (): Promise<void> => {
    setFailure(null);
    return sendWaiting();
  };
  return { typed, waiting, failure, latest, store, sendNow };
}

export function useWishes(held: Held, place: Place, sent: () => Promise<void>): Wishes {
  const { typed, waiting, failure, latest, store, sendNow } = useWaitingWishes(place, sent);
  const send = async (wish: Wish): Promise<void> => {
    const note = await requestNote(wish, held, place);
    const now = latest();
    const isTwice = JSON.stringify(now.waiting.at(-1)?.wish) === JSON.stringify(wish);
    if (!isTwice) store({ ...now, waiting: [...now.waiting, { wish, note }] });
    await sendNow();
  };
  return {
    typed,
    type: (change) => store({ ...latest(), typed: { ...typed, ...change } }),
    send: (wish) => void send(wish),
    state: waiting.length === 0 ? "sent" : failure === null ? "sending" : "waiting",
    refusal: isRefusal(failure) ? failure.message : null,
  };
}

const questionIn = (wish: Wish): string | null =>
  typeof wish === "object" && "answer" in wish ? wish.answer.question : null;
