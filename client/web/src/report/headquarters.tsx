/**
 * Forms with which a chair asks for a call, sends a question, or sends a photograph of her sheet. Her key signs each
 * request.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { Refused, reasonOf } from "../shared/api.ts";
import { Says } from "../shared/frame.tsx";
import { useRepeated } from "../shared/repeated.ts";
import { words } from "../shared/words/report/index.ts";
import { type Call, type Place, type Wish, request } from "./call.ts";
import { CallWord } from "./call-word.tsx";
import { say as own } from "./headquarters-words.ts";
import type { Line } from "./line.ts";
import { Asked } from "./messages.tsx";
import { type Unreadable, kindOf, pagesOf, send, unsent } from "../shared/report/photograph.ts";
import { type Photograph as OnItsWay } from "../shared/report/storage.ts";
import { type CheckedPage, Preview, checkPages } from "./preview.tsx";
import { type Held, photographed } from "../shared/report/storage.ts";
import { keep, kept } from "../shared/kept.ts";

const say = words.report;

/** The time between two requests for her place in the queue. */
const LOOKS_MS = 5_000;

function stateOf({ signatures, ahead, wait_seconds: seconds }: Call): string {
  if (signatures > 1) return own.beingSigned;
  return ahead === null ? say.callingNow : say.inQueue(ahead + 1, seconds === null ? null : Math.max(1, Math.ceil(seconds / 60)));
}

export function Telephone({ line: { held, place, call, refresh } }: { line: Line }) {
  const [phone, setPhone] = useState("");
  const [caller, setCaller] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setSending] = useState(false);
  /** The last wish that no node has accepted yet. */
  const wanted = useRef<Wish | null>(null);
  const look = async (): Promise<void> => {
    const what = wanted.current;
    try {
      if (what !== null) {
        await request(what, held, place);
        setProblem(null);
      }
      if (wanted.current === what) wanted.current = null;
    } catch (error) {
      const isRefused = error instanceof Refused && error.status < 500 && error.status !== 429;
      if (isRefused) wanted.current = null;
      setProblem(isRefused ? error.message : say.callNotAsked);
    }
    await refresh();
  };
  useRepeated(() => void look(), LOOKS_MS);
  // The code of her report appears at the top of the page.
  const entered = call === null ? null : (call.entered?.leaf_hash ?? "");
  const known = useRef(entered);
  useEffect(() => {
    if (known.current !== null && entered !== "") scrollTo(0, 0);
    known.current = entered;
  }, [entered]);
  const wish = (what: Wish): void => {
    wanted.current = what;
    setSending(true);
    void look().finally(() => setSending(false));
  };
  const callForm = (
    <form onSubmit={(event) => { event.preventDefault(); wish({ call: { phone, caller } }); }}>
      <p>{say.pageIsFaster}</p>
      <p><label for="phone">{say.phone}</label><input id="phone" type="tel" required autocomplete="tel" value={phone} onInput={({ currentTarget }) => setPhone(currentTarget.value)} /></p>
      <p><label for="caller">{say.callerName}</label><input id="caller" required autocomplete="name" value={caller} onInput={({ currentTarget }) => setCaller(currentTarget.value)} /></p>
      {problem !== null && <Says what={problem === say.callNotAsked ? "wait" : "again"}>{problem}</Says>}
      <button type="submit">{say.callMe}</button>
      {isSending && <p role="status">{own.sending}</p>}
    </form>
  );
  // Headquarters may have no number for its question.
  if (call?.waits === true && call.questions.length > 0 && call.signatures === 0) {
    return <><Question isAnswer ask={(question) => wish({ answer: { question } })} />{callForm}</>;
  }
  if (call?.waits === true) {
    return (
      <>
        <Asked asked={call.asked} />
        <p role="status"><strong>{stateOf(call)}</strong></p>
        <CallWord word={call.word} />
        {!(call.signatures > 1) && <><p>{call.signatures === 1 ? own.secondCall : own.callSteps}</p><p>{say.pageIsFaster}</p></>}
        {!(call.signatures > 0) && call.ahead !== null && <button class="plain" type="button" onClick={() => wish("no_call")}>{say.noCall}</button>}
        <Question ask={(question) => wish({ answer: { question } })} />
      </>
    );
  }
  return (
    <>
      {callForm}
      <Question ask={(question) => wish({ answer: { question } })} />
    </>
  );
}

/** The longest question that headquarters accepts, in characters. An accented letter takes two bytes. */
const LONGEST_QUESTION = 500;

/** A form for a question, or for the answer to one from headquarters. A reply appears on this page. */
function Question({ ask, isAnswer = false }: { ask: (question: string) => void; isAnswer?: boolean }) {
  const [question, setQuestion] = useState("");
  return (
    <form onSubmit={(event) => { event.preventDefault(); ask(question.trim()); setQuestion(""); }}>
      <p>
        <label for="question">{isAnswer ? own.answer : own.question}</label>
        <textarea id="question" required rows={3} maxLength={LONGEST_QUESTION} value={question} onInput={({ currentTarget }) => setQuestion(currentTarget.value)} />
        {!isAnswer && <small>{own.questionHint}</small>}
      </p>
      <button class="second" type="submit">{isAnswer ? own.sendAnswer : own.askQuestion}</button>
    </form>
  );
}

type Sent = { kind: "not yet" } | { kind: "reading" } | { kind: "chosen"; pages: CheckedPage[] } | { kind: "sending"; percent: number; isKept: boolean } | { kind: "done" } | { kind: "lacks"; page: number } | { kind: "of others" } | { kind: "unreadable"; file: Unreadable } | { kind: "refused"; why: string };

export function Photograph({ held, place }: { held: Held; place: Place }) {
  const [sent, setSent] = useState<Sent>({ kind: kept<boolean>(photographed(place)) === true ? "done" : "not yet" });
  const go = async (pages: OnItsWay[], missing?: number): Promise<void> => {
    setSent({ kind: "sending", percent: 0, isKept: true });
    const images = pages.map(({ hash, bytes }) => ({ hash, media_type: "image/jpeg", bytes: bytes.length }));
    try {
      await send(pages, () => request({ photo: { images } }, held, place), (percent, isKept) => setSent({ kind: "sending", percent, isKept }));
      if (pages.every(({ isOfOthers }) => isOfOthers === true)) return setSent({ kind: "of others" });
      if (missing !== undefined) return setSent({ kind: "lacks", page: missing });
      keep(photographed(place), true);
      setSent({ kind: "done" });
    } catch (error) {
      setSent({ kind: "refused", why: reasonOf(error) });
    }
  };
  const take = async (file: File): Promise<void> => {
    setSent({ kind: "reading" });
    const pages = await pagesOf(file, place.unit).catch(() => []);
    setSent(pages.length > 0 ? { kind: "chosen", pages: await checkPages(pages, sent.kind === "chosen" ? sent.pages : [], place) } : { kind: "unreadable", file: kindOf(new Uint8Array(await file.arrayBuffer())) });
  };
  const chosen = ({ currentTarget }: { currentTarget: HTMLInputElement }): void => {
    const [file] = currentTarget.files ?? [];
    if (file !== undefined) void take(file);
    // Some cameras give every photograph the same name, and choosing the same file again is no change.
    currentTarget.value = "";
  };
  useEffect(() => { void unsent(place.unit).then(async (pages) => { if (pages.length > 0) await go(pages); }, () => undefined); }, []);
  const isDone = sent.kind === "done";
  return (
    <>
      {isDone ? <Says what="done">{say.photographDone}</Says> : <p>{say.photographHint}</p>}
      {sent.kind === "of others" && <Says what="again">{own.sentOtherSheet}</Says>}
      {sent.kind === "lacks" && <Says what="again">{own.sentWithout(sent.page)}</Says>}
      {sent.kind === "reading" && <p role="status">{own.checkingPhotograph}</p>}
      {sent.kind === "chosen" && <Preview pages={sent.pages} send={(pages, missing) => void go(pages, missing)} />}
      {sent.kind === "sending" && <p role="status">{say.photographSending(sent.percent)} {sent.isKept ? say.photographGoesOn : say.noStorage}</p>}
      {sent.kind === "unreadable" && <Says what="wrong">{say.photographUnreadable[sent.file]}</Says>}
      {sent.kind === "refused" && <Says what="wrong">{sent.why}</Says>}
      {/* Some phones offer only the camera with `capture`, and others only the gallery without it. */}
      {sent.kind !== "sending" && (
        <div class="row">
          <label class={`button pick ${isDone || sent.kind === "chosen" ? "second" : ""}`}>{isDone || sent.kind === "chosen" ? say.cameraAgain : say.camera}<input type="file" accept="image/*" capture="environment" onChange={chosen} /></label>
          <label class="button pick second">{say.gallery}<input type="file" accept="image/*,application/pdf" onChange={chosen} /></label>
        </div>
      )}
    </>
  );
}
