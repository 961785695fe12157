/**
 * The publishers' page. One publisher chooses what the results page shows, and signs. The second publisher sees the
 * same change and signs too. `tally publish` writes the same signed notes.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { get } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import type { Area, Counties } from "../../shared/results/documents.ts";
import { embargoStatus } from "../../shared/words/embargo.ts";
import { time, words } from "../../shared/words/index.ts";
import { effectOf, textIn, useEffectOf } from "../act-effect.ts";
import { actIn, type Scope, together, written } from "./act.ts";
import { Choose } from "./choose.tsx";
import { stateOf } from "./effect.tsx";
import { useTotalsAt } from "./preview.tsx";
import { Waiting } from "./proposal.tsx";
import type { Publisher } from "./publisher.tsx";
import { Scans } from "./scans.tsx";
import { PublishedState } from "./state.tsx";
import { say } from "./words.ts";

export function Publish({ desk, own, does }: Pick<Publisher, "desk" | "own" | "does">) {
  const [counties, setCounties] = useState<readonly Area[]>([]);
  useEffect(
    () =>
      void get<Counties>("/v1/page/counties").then(
        (found) => setCounties(found.counties),
        () => undefined,
      ),
    [],
  );
  const [done, setDone] = useState<Outcome | null>(null);
  /** The scope of a new act. While it is null, a waiting proposal is shown instead of the form. */
  const [chosen, choose] = useState<Scope | null>(null);
  const isOwn = ({ number }: { number: number }): boolean => number === desk.me?.number;
  const proposals = together(desk.proposals).sort(
    (one, other) => Number(isOwn(one.first)) - Number(isOwn(other.first)),
  );
  const ownNotes = desk.proposals.filter(isOwn).map(({ note }) => note);
  const [warning, warn] = useState<string | null>(null);
  const { current: dropped } = useRef(new Set<string>());
  useEnded(ownNotes, (note, isRecorded) => {
    warn(isRecorded ? null : dropped.has(note) ? say.takenBack : say.ownRemoved);
    const sentence = `${time(new Date())}, ${say.kinds[actIn(note)?.kind ?? "publish"]}: ${say.ownRecorded}`;
    setDone(isRecorded ? { sentence, note } : null);
  });
  const shown = useTotalsAt("/v1/page/totals", proposals.length);
  // With contests the results page has only their leaders, and publishers need every total.
  const hasContests = shown?.contests !== undefined;
  const all = useTotalsAt(hasContests ? "/v1/headquarters/published" : null, proposals.length);
  const now = hasContests ? all : shown;
  const sawEmbargo = useRef(false);
  sawEmbargo.current ||= now?.embargoed === true;
  // A warning is about a proposal that has gone. It would be misread after a newer one, or after the release.
  const newest = useRef(0);
  newest.current = Math.max(newest.current, ...desk.proposals.map(({ at }) => at));
  useEffect(() => warn(null), [newest.current, now?.embargoed]);
  const title = <h1 tabIndex={-1}>{say.title}</h1>;
  if (now === null)
    return (
      <>
        {title}
        <p role="status">{words.waitingForNode}</p>
      </>
    );
  const tell = (sentence: string, note?: string): void => {
    setDone({ sentence, note });
    warn(null);
    choose(null);
  };
  const publisher = { desk, own, does, counties, now, tell, warn, dropped };
  const [waiting] = proposals;
  const first = chosen ?? { of: "all" };
  return (
    <>
      {title}
      {now.embargoed && (
        <p class="again">
          <b>{embargoStatus(now.first_results, new Date(desk.time ?? Date.now()))}</b> {say.embargo.howToEnd}
        </p>
      )}
      {sawEmbargo.current && !now.embargoed && (
        <p role="status">
          <b>{say.embargo.ended}</b>
        </p>
      )}
      {done !== null && (done.note !== undefined || ownNotes.length > 0) && (
        <Done {...done} official={shown?.official ?? ""} />
      )}
      {warning !== null && <Says what="again">{warning}</Says>}
      <div class={now.embargoed ? "publish embargoed" : "publish"}>
        {waiting === undefined || chosen !== null ? (
          <div>
            {waiting !== undefined && (
              <button class="plain" type="button" onClick={() => choose(null)}>
                ← {say.waiting}
              </button>
            )}
            <Choose key={written(first)} publisher={publisher} first={first} />
          </div>
        ) : (
          <section>
            <h2>
              {say.waiting}
              {proposals.length > 1 && <small> {say.firstOf(proposals.length)}</small>}
            </h2>
            {ownNotes.length > 0 && !isOwn(waiting.first) && <Says what="again">{say.notOwn}</Says>}
            <Waiting key={waiting.first.id} proposal={waiting.first} named={waiting.named} publisher={publisher} />
            <button class="plain" type="button" onClick={() => choose({ of: "all" })}>
              {say.somethingElse}
            </button>
          </section>
        )}
        <div>
          <PublishedState desk={desk} totals={now} release={choose} />
          <Scans desk={desk} own={own} />
        </div>
      </div>
    </>
  );
}

/** `note` is the act, once it is recorded. */
interface Outcome {
  sentence: string;
  note: string | undefined;
}

/** The outcome stays on the screen while others act, so the state behind it is kept current. */
function Done({ sentence, note, official }: Outcome & { official: string }) {
  const effect = useEffectOf(note === undefined ? null : textIn(note));
  return <Says what="done">{effect?.recorded ? `${sentence} ${stateOf(effect, official)}` : sentence}</Says>;
}

/** Calls `ended` for each of these notes that no longer waits. */
function useEnded(notes: readonly string[], ended: (note: string, isRecorded: boolean) => void): void {
  const known = useRef(notes);
  useEffect(() => {
    for (const note of known.current.filter((one) => !notes.includes(one)))
      effectOf(textIn(note)).then(
        ({ recorded }) => ended(note, recorded),
        () => undefined,
      );
    known.current = notes;
  }, [notes.join()]);
}
