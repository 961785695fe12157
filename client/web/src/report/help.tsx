/** How a chair reaches headquarters. The forms are loaded only when she opens them. */
import { useEffect, useRef, useState } from "preact/hooks";
import { Says } from "../frame.tsx";
import { useRepeated } from "../repeated.ts";
import { words } from "../words/report/index.ts";
import { type Call, type Place, listeners, ownCall } from "./call.ts";
import { useLoaded } from "./loaded.ts";
import { followLog, readMessages, tellProgress } from "./progress.ts";
import { type Held, kept } from "./storage.ts";

/**
 * A text that has headquarters' telephone number in place of ☎. Without a number, the text ends with “call
 * headquarters”.
 */
export function Calling({ text, telephone }: { text: string; telephone: string | null }) {
  const [before = "", after] = text.split(" ☎");
  if (after === undefined || telephone === null) return <>{before}{after}</>;
  return <>{before} {words.report.at} <a class="telephone" href={`tel:${telephone.replace(/[^\d+]/g, "")}`} translate={false}>{telephone}</a>{after}</>;
}

/** Headquarters' telephone number, and the forms for a call or a question. */
export function Headquarters({ held, place, label, telephone }: { held: Held; place: Place; label: string; telephone: string | null }) {
  const [isOpen, setOpen] = useState(false);
  const parts = useLoaded(isOpen ? () => import("./headquarters.tsx") : null);
  return (
    <>
      {telephone !== null && <p class="quiet"><Calling text={words.report.callUs} telephone={telephone} /></p>}
      <details class="quiet" onToggle={({ currentTarget }) => { if (currentTarget.open) setOpen(true); }}>
        <summary>{label}</summary>
        {parts !== null && <parts.Telephone held={held} place={place} />}
      </details>
    </>
  );
}

/** The time between two requests for messages and questions from headquarters. */
const ASKS_MS = 30_000;

/** The word by which she recognises a call from headquarters. */
export const CallWord = ({ word }: { word: Call["word"] | undefined }) =>
  typeof word !== "string" ? null : <p>{words.report.callWord} <strong class="spoken" translate={false}>{word}</strong>. {words.report.noCallWord}</p>;

/** Messages and questions from headquarters for this chair. */
export function FromHeadquarters({ held, place }: { held: Held; place: Place }) {
  const [call, setCall] = useState<Call | null>(null);
  const look = (): void => {
    // While the page is hidden, for example in a pocket, it sends no requests.
    if (document.hidden && call !== null) return;
    void ownCall(held, place).then((found) => {
      followLog(place, found.origin ?? "");
      return tellProgress(held, place);
    }).catch(() => undefined);
  };
  useEffect(() => {
    listeners.add(setCall);
    return () => void listeners.delete(setCall);
  }, []);
  const looking = useRef(look);
  looking.current = look;
  useRepeated(() => looking.current(), ASKS_MS, [place.unit]);
  const hasMessages = call?.entered != null || (call?.messages ?? []).length > 0 || (call?.asked ?? []).length > 0 || kept(readMessages(place)) !== null;
  const parts = useLoaded(hasMessages ? () => import("./messages.tsx") : null);
  return (
    <>
      {parts !== null && <><parts.Entered call={call} /><parts.Messages held={held} place={place} unread={call?.messages ?? []} /><parts.Asked asked={call?.asked ?? []} /></>}
      {call?.questions.map((question) => <Says key={question} what="again"><strong>{words.report.headquartersAsks}</strong> {question}</Says>)}
      {call !== null && (call.questions.length > 0 || (call.waits && call.asked?.length === 0)) && <CallWord word={call.word} />}
    </>
  );
}
