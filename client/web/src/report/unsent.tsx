/** What counts while a report has no receipt, and what a chair has typed and not signed. */
import type { JSX } from "preact";
import { nameOf, type Sheet } from "../shared/caucus/rules.ts";
import { Button } from "../shared/elements.tsx";
import { sheetIn } from "../shared/report/note.ts";
import { cellTitle } from "../shared/titles.ts";
import { count } from "../shared/words/report/index.ts";
import { go } from "./address.ts";
import { correct } from "./correction.tsx";
import { SentFigures } from "./figures.tsx";
import { say } from "./headquarters-words.ts";
import { firstOf } from "./questions.tsx";
import { type Counting, draftOf, receiptOf, type Unsent } from "./situation.ts";
import type { Room } from "./steps.tsx";

interface CountingProps {
  counting: Counting;
  /** The figures that count, if the nodes have sent them. */
  figures: Sheet | null;
  /** Whether the nodes may have recorded the newer report already. */
  mayHaveArrived: boolean;
  room: Room;
}

export function StillCounts({ counting, figures, mayHaveArrived, room }: CountingProps): JSX.Element | null {
  if (counting.kind === "nothing") return null;
  const own = counting.kind === "own" ? counting : null;
  const sheet = own === null ? figures : sheetIn(own.report.note, room.rules, room.size);
  const code = own === null ? undefined : receiptOf(own.report)?.code;
  return (
    <section class="next counting">
      <h2>{say.countsNow}</h2>
      <p>
        <b>{own === null ? say.otherStillCounts : own.isChecked ? say.earlierCounts : say.earlierCounted}</b>{" "}
        {mayHaveArrived && say.unlessArrived}
      </p>
      {code !== undefined && (
        <p>
          {say.itsCode} <b translate={false}>{code}</b>
        </p>
      )}
      {sheet !== null && <SentFigures rules={room.rules} sheet={sheet} title={say.countsNow} />}
    </section>
  );
}

export function Typed({ unsent, room }: { unsent: Unsent; room: Room }): JSX.Element | null {
  if (unsent.kind === "signed") return null;
  const known = unsent.kind === "typed" ? unsent.known : null;
  const discard = (): void => room.change(() => (known === null ? { cells: {}, ties: [] } : draftOf(known)));
  return (
    <section class="again typed">
      <p>
        <b>! {unsent.kind === "begun" ? say.begunNotSent : say.typedNotSent}</b>
      </p>
      {unsent.kind === "typed" &&
        unsent.cells.map(({ cell, was, is }) => (
          <p key={nameOf(cell)}>{say.typedInstead(cellTitle(room.rules, cell), count(was), count(is))}</p>
        ))}
      <div class="row">
        <Button text={say.lookAtTyped} onClick={() => (known === null ? go(firstOf(room)) : correct(room, known))} />
        <Button class="plain" text={say.discardTyped} onClick={() => confirm(say.reallyDiscard) && discard()} />
      </div>
    </section>
  );
}
