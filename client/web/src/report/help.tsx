/** How a chair reaches headquarters. The forms are loaded only when she opens them. */
import { useState } from "preact/hooks";
import { Calling } from "../shared/calling.tsx";
import { Says } from "../shared/frame.tsx";
import { kept } from "../shared/kept.ts";
import { words } from "../shared/words/report/index.ts";
import { CallWord } from "./call-word.tsx";
import { say } from "./headquarters-words.ts";
import type { Line } from "./line.ts";
import { useLoaded } from "./loaded.ts";
import { readMessages } from "./progress.ts";

/** Headquarters' telephone number, and the forms for a call or a question. */
export function Headquarters({ line, label, telephone }: { line: Line; label: string; telephone: string | null }) {
  const [isOpen, setOpen] = useState(false);
  const parts = useLoaded(isOpen ? () => import("./headquarters.tsx") : null);
  return (
    <>
      {telephone !== null && (
        <p class="quiet">
          <Calling text={words.report.callUs} telephone={telephone} />
        </p>
      )}
      <details
        class="quiet"
        onToggle={({ currentTarget }) => {
          if (currentTarget.open) setOpen(true);
        }}
      >
        <summary>{label}</summary>
        {parts !== null && <parts.Telephone line={line} />}
      </details>
    </>
  );
}

/** Messages and questions from headquarters for this chair. */
export function FromHeadquarters({ line: { held, place, call } }: { line: Line }) {
  const hasMessages =
    (call?.messages ?? []).length > 0 || (call?.asked ?? []).length > 0 || kept(readMessages(place)) !== null;
  const parts = useLoaded(hasMessages ? () => import("./messages.tsx") : null);
  return (
    <>
      {parts !== null && (
        <>
          <parts.Messages held={held} place={place} unread={call?.messages ?? []} />
          <parts.Asked asked={call?.asked ?? []} />
        </>
      )}
      {call?.questions.map((question) => (
        <Says key={question} what="again">
          <strong>{words.report.headquartersAsks}</strong> {question}
        </Says>
      ))}
      {call !== null && call.questions.length > 0 && (
        <>
          <p>{say.howToAnswer}</p>
          <CallWord word={call.word} />
        </>
      )}
    </>
  );
}

/** The word of a call that she waits for. A question from headquarters has the word beside it. */
export function ExpectedCall({ line: { call } }: { line: Line }) {
  return call?.waits === true && call.questions.length === 0 && call.asked?.length === 0 ? (
    <CallWord word={call.word} />
  ) : null;
}
