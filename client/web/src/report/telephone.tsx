/** Forms with which a chair asks for a call or sends a question. What she types stays until headquarters has it. */
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { Button, submitting, TextField } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { useRepeated } from "../shared/repeated.ts";
import { words } from "../shared/words/report/index.ts";
import type { Call } from "./call.ts";
import { say as own } from "./headquarters-words.ts";
import type { Line } from "./line.ts";
import { Asked } from "./messages.tsx";

const say = words.report;

/** The time between two requests for her place in the queue. */
const LOOKS_MS = 5_000;

/** The longest question that headquarters accepts, in characters. An accented letter takes two bytes. */
const LONGEST_QUESTION = 500;

function stateOf({ signatures, ahead, wait_seconds: seconds }: Call): string {
  if (signatures > 1) return own.beingSigned;
  const minutes = seconds === null ? null : Math.max(1, Math.ceil(seconds / 60));
  return ahead === null ? say.callingNow : say.inQueue(ahead + 1, minutes);
}

export function Telephone({ line }: { line: Line }): JSX.Element {
  const { call, refresh, wishes } = line;
  useRepeated(() => void refresh(), LOOKS_MS);
  // The code of her report appears at the top of the page.
  const entered = call === null ? null : (call.entered?.leaf_hash ?? "");
  const known = useRef(entered);
  useEffect(() => {
    if (known.current !== null && entered !== "") scrollTo(0, 0);
    known.current = entered;
  }, [entered]);
  // Headquarters may have no number for its question.
  const isAnswer = call?.waits === true && call.questions.length > 0 && call.signatures === 0;
  const isQueued = call?.waits === true && !isAnswer && call.only_written !== true;
  return (
    <>
      {isAnswer && <Question line={line} isAnswer />}
      {!isAnswer && <Asked asked={call?.asked ?? []} />}
      {call?.only_written === true && <CallWord word={call.word} />}
      {isQueued ? <Queued call={call} line={line} /> : <CallForm line={line} />}
      {!isAnswer && <Question line={line} isAnswer={false} />}
      {wishes.state === "sending" && <p role="status">{own.sending}</p>}
      {wishes.state === "waiting" && <Says what="wait">{say.callNotAsked}</Says>}
      {wishes.refusal !== null && <Says what="again">{wishes.refusal}</Says>}
    </>
  );
}

/** The word by which she recognises a call from headquarters. */
export const CallWord = ({ word }: { word: Call["word"] | undefined }) =>
  typeof word !== "string" ? null : (
    <p>
      {say.callWord}{" "}
      <strong class="spoken" translate={false}>
        {word}
      </strong>
      . {say.noCallWord}
    </p>
  );

function Queued({ call, line }: { call: Call; line: Line }): JSX.Element {
  return (
    <>
      <p role="status">
        <strong>{stateOf(call)}</strong>
      </p>
      <CallWord word={call.word} />
      {call.signatures <= 1 && <p>{call.signatures === 1 ? own.secondCall : own.callSteps}</p>}
      {call.signatures <= 1 && navigator.onLine && <p>{say.pageIsFaster}</p>}
      {call.signatures === 0 && call.ahead !== null && (
        <Button class="plain" text={say.noCall} onClick={() => line.wishes.send("no_call")} />
      )}
    </>
  );
}

function CallForm({ line: { wishes } }: { line: Line }): JSX.Element {
  const { phone, caller } = wishes.typed;
  const setCaller = (text: string): void => wishes.type({ caller: text });
  return (
    <form onSubmit={submitting(() => wishes.send({ call: { phone, caller } }))}>
      {navigator.onLine && <p>{say.pageIsFaster}</p>}
      <p>
        <label for="phone">{say.phone}</label>
        <input
          id="phone"
          type="tel"
          required
          autocomplete="tel"
          value={phone}
          onInput={({ currentTarget }) => wishes.type({ phone: currentTarget.value })}
        />
      </p>
      <TextField id="caller" label={say.callerName} required autocomplete="name" value={caller} change={setCaller} />
      <button type="submit">{say.callMe}</button>
    </form>
  );
}

/** A form for a question, or for the answer to one from headquarters. A reply appears on this page. */
function Question({ line: { wishes }, isAnswer }: { line: Line; isAnswer: boolean }): JSX.Element {
  const { question } = wishes.typed;
  return (
    <form onSubmit={submitting(() => wishes.send({ answer: { question: question.trim() } }))}>
      <p>
        <label for="question">{isAnswer ? own.answer : own.question}</label>
        <textarea
          id="question"
          required
          rows={3}
          maxLength={LONGEST_QUESTION}
          value={question}
          onInput={({ currentTarget }) => wishes.type({ question: currentTarget.value })}
        />
        {!isAnswer && <small>{own.questionHint}</small>}
      </p>
      <button class="second" type="submit">
        {isAnswer ? own.sendAnswer : own.askQuestion}
      </button>
    </form>
  );
}
