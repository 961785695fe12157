/** The report that counts, if it came from another phone, from her card's other address, or through operators. */
import type { ComponentChildren, JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { fromBase64, hex } from "../../../verifier/src/bytes.ts";
import { ask } from "../shared/api.ts";
import { Calling } from "../shared/calling.tsx";
import { nameOf } from "../shared/caucus/rules.ts";
import { leafOf } from "../shared/hex.ts";
import { signaturesIn } from "../shared/lines.ts";
import { type Content, figureLines } from "../shared/report/note.ts";
import { prove } from "../shared/report/prove.ts";
import type { Reported } from "../shared/report/reported.ts";
import type { Held, Report } from "../shared/report/storage.ts";
import { ChangedNumbers, Reason } from "../shared/story/events.tsx";
import { learnNodes, members, neededOf } from "../shared/submission/nodes.ts";
import { type Standing, standingOf } from "../shared/submission/standing.ts";
import { time, words } from "../shared/words/report/index.ts";
import { StartCorrection } from "./correction.tsx";
import { CheckLink, DoNotShare } from "./embargo.tsx";
import { SentFigures } from "./figures.tsx";
import { say } from "./headquarters-words.ts";
import { useFollowed } from "./news.ts";
import { Begin, type OpenedCard } from "./opened-card.tsx";
import { Checked, LOOK, Panel } from "./outcome.tsx";
import { PhotographSection } from "./photograph.tsx";
import { useReview } from "./review.tsx";
import type { Room } from "./steps.tsx";
import { OwnStory, useFate } from "./story.tsx";

export function isSignedBy({ name, id }: Held, note: string): boolean {
  const [first, second] = signaturesIn(note);
  return (
    first?.name === name &&
    second === undefined &&
    hex(fromBase64(first.encoded) ?? new Uint8Array()).startsWith(hex(id))
  );
}

/**
 * The recorded report, if this card has signed it and it has these figures. Sending its bytes again brings its receipt
 * and records nothing new.
 */
export function sameReport(reported: Reported | null, content: Content, held: Held): Report | null {
  const { rules, sheet, unit, genesis, head } = content;
  if (reported === null || leafOf(reported.note) !== head?.leaf_hash || !isSignedBy(held, reported.note)) return null;
  if (figureLines(rules, reported.sheet).join() !== figureLines(rules, sheet).join()) return null;
  const { note, signedMs: at } = reported;
  return { leaf: leafOf(note), unit, genesis, note, at, sent: { state: "waiting" } };
}

/** The code of a note's receipt, once this page has verified it, and a way to ask a majority about the note. */
async function proofOf(note: string, { held, unit }: OpenedCard) {
  const leaf = leafOf(note);
  const [answer] = await Promise.all([
    ask(`/v1/receipts/${leaf}`, { headers: { accept: "text/plain" } }),
    members().length === 0 && learnNodes(),
  ]);
  const [{ origin }, receipt] = [new URL(answer.url), await answer.text()];
  const signed = { note, genesis: unit.genesis, printed: held.election };
  const proven = await prove(origin === location.origin ? "" : origin, receipt, signed);
  const recorded = { unit: unit.unit, leaf, isEntry: false };
  return { note, code: proven.code, look: () => standingOf(recorded, neededOf(proven)) };
}

interface Props {
  reported: Reported | null;
  card: OpenedCard;
  room: Room;
  /** Called when other figures count, with the hash of the current report, or with null if none counts. */
  moved: (head: string | null) => void;
  /** Replaces the state, if a call has something more urgent to say. */
  instead: JSX.Element | null;
  /** Replaces the code, if operators have entered the report. */
  entered: JSX.Element | null;
  /** Stands below the next step. */
  children: ComponentChildren;
}

function useProof(note: string | undefined, card: OpenedCard, moved: Props["moved"]) {
  const proof = useRef<Awaited<ReturnType<typeof proofOf>> | null>(null);
  const [known, setKnown] = useState<{ note: string; code: string; standing?: Standing; isUnchecked?: true } | null>(
    null,
  );
  const read = async (): Promise<void> => {
    if (note === undefined || (document.hidden && proof.current?.note === note)) return;
    if (proof.current?.note !== note) {
      proof.current = await proofOf(note, card);
      setKnown(proof.current);
    }
    const { code, look } = proof.current;
    const said = await look();
    if (said === null) return setKnown((last) => last && { ...last, isUnchecked: true });
    setKnown({ note, code, standing: said.standing });
    if (!(said.standing in say.recorded)) moved(said.head?.leaf_hash ?? null);
  };
  useFollowed(read, [note]);
  return known?.note === note ? known : null;
}

export function Recorded({ reported, card, room, moved, instead, entered, children }: Props): JSX.Element {
  const { unit } = card;
  const proof = useProof(reported?.note, card, moved);
  const state = (["counts", "verified", "review"] as const).find((one) => one === proof?.standing) ?? "unknown";
  const sheet = reported === null ? null : { ...reported.sheet, size: room.size };
  const review = useReview(state === "review" && instead === null ? unit.unit : null, room, sheet);
  const needsPaper = reported?.needsPaper === true && instead === null;
  const fate = useFate(null);
  const changed = fate?.kind === "byReviewers" ? fate : null;
  const look = changed !== null ? LOOK.replaced : state === "unknown" && proof?.isUnchecked ? LOOK.review : LOOK[state];
  // After a change, the code is that of the reviewers' record.
  const code = entered === null && changed === null ? proof?.code : undefined;
  const marks = changed?.cells.map(({ column, group }) => nameOf({ column, group: group || null })) ?? review.marks;
  const next = state === "review" ? words.report.states.review[1] : say.recordedNext;
  const call = reported?.isCall === true && (
    <Panel look={LOOK.replaced} title={say.withoutCode[0] ?? ""}>
      <p>{say.withoutCode[1]}</p>
      <Begin room={room} look="button">
        {say.withoutCode[2] ?? ""}
      </Begin>
    </Panel>
  );
  return (
    <>
      {instead ??
        (call || (
          <>
            <Panel
              look={look}
              title={changed?.title ?? say.recorded[card.unit.rehearsal && state === "counts" ? "unknown" : state]}
              code={code}
            >
              {changed !== null && <Reason fate={changed} />}
              {entered}
            </Panel>
            {review.why}
            <p>
              <Calling text={reported === null ? say.recordedUnread : (next ?? "")} telephone={room.rules.telephone} />
            </p>
            <Checked isUnchecked={proof?.isUnchecked === true} />
          </>
        ))}
      {changed !== null && <ChangedNumbers fate={changed} rules={room.rules} />}
      {reported !== null && <StartCorrection known={reported.sheet} room={room} />}
      {children}
      {reported !== null && sheet !== null && (
        <>
          <h2>{say.figuresThatCount(time(new Date(reported.signedMs)))}</h2>
          <SentFigures rules={room.rules} sheet={sheet} marks={marks} />
          {code !== undefined && <CheckLink code={code} text={say.checkLater(`${location.host}/check`)} />}
          {entered === null && instead === null && <DoNotShare />}
        </>
      )}
      <OwnStory rules={room.rules} />
      <PhotographSection title={words.report.photograph} isAsked={needsPaper} />
      <p class="quiet">
        <Begin room={room}>{words.report.typeAgain}</Begin>
      </p>
    </>
  );
}
