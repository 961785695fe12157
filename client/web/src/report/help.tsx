/** How a chair reaches headquarters. */
import { useState } from "preact/hooks";
import { Calling } from "../shared/calling.tsx";
import { Says } from "../shared/frame.tsx";
import { words } from "../shared/words/report/index.ts";
import { say } from "./headquarters-words.ts";
import type { Line } from "./line.ts";
import { Asked, Messages } from "./messages.tsx";
import { CallWord, Telephone } from "./telephone.tsx";

/** Headquarters' telephone number, and the forms for a call or a question. */
export function Headquarters({ line, label, telephone }: { line: Line; label: string; telephone: string | null }) {
  const [isOpen, setOpen] = useState(line.wishes.typed.question !== "" || line.wishes.state !== "sent");
  return (
    <>
      {telephone !== null && (
        <p class="quiet">
          <Calling text={words.report.callUs} telephone={telephone} />
        </p>
      )}
      <details class="quiet" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>{label}</summary>
        {isOpen && <Telephone line={line} />}
      </details>
    </>
  );
}

/** Messages and questions from headquarters for this chair. */
export function FromHeadquarters({ line: { held, place, call } }: { line: Line }) {
  return (
    <>
      <Messages held={held} place={place} unread={call?.messages ?? []} />
      <Asked asked={call?.asked ?? []} />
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
  return call?.waits === true && call.questions.length === 0 && call.only_written !== true ? (
    <CallWord word={call.word} />
  ) : null;
}
