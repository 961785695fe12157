/**
 * The publishers' pages: the overview, and one page for each signature. One publisher chooses what the results page
 * shows, and signs. The second publisher sees the same change and signs too. `tally publish` writes the same notes.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { get } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import type { Counties } from "../../shared/results/documents.ts";
import { time, words } from "../../shared/words/index.ts";
import { effectOf, textIn, useEffectOf } from "../act-effect.ts";
import type { AtDesk } from "../current-item.ts";
import { useFetched } from "../reader.ts";
import { actIn, together } from "./act.ts";
import { Choose } from "./choose.tsx";
import { stateOf } from "./effect.tsx";
import { useTotalsAt } from "./figures.ts";
import { Overview } from "./overview.tsx";
import { Waiting } from "./proposal.tsx";
import type { Page } from "./publisher.tsx";
import { Scans } from "./scans.tsx";
import { say } from "./words.ts";

export function Publish({ desk, own, does }: AtDesk) {
  const counties = useFetched(() => get<Counties>("/v1/page/counties"))?.counties ?? [];
  /** Null for the overview. */
  const [page, setPage] = useState<Page | null>(null);
  const [done, setDone] = useState<Outcome | null>(null);
  const [warning, warn] = useState<string | null>(null);
  const { current: dropped } = useRef(new Set<string>());
  const waiting = desk.proposals;
  const ownNotes = waiting.filter(({ number }) => number === desk.me?.number).map(({ note }) => note);
  useEnded(ownNotes, (note, isRecorded) => {
    warn(isRecorded ? null : dropped.has(note) ? say.takenBack : say.ownRemoved);
    const sentence = `${time(new Date())}, ${say.kinds[actIn(note)?.kind ?? "publish"]}: ${say.ownRecorded}`;
    setDone(isRecorded ? { sentence, note } : null);
  });
  const version = `${waiting.length} ${page === null}`;
  const shown = useTotalsAt("/v1/page/totals", version);
  // The results page has only the leaders of several contests, and under embargo no reasons of holds.
  const isPartial = shown?.contests !== undefined || shown?.log_closed === true;
  const all = useTotalsAt(isPartial ? "/v1/headquarters/published" : null, version);
  const now = isPartial ? all && { ...all, paper: shown.paper } : shown;
  const sawEmbargo = useRef(false);
  sawEmbargo.current ||= now?.log_closed === true;
  // Both messages are about a proposal that has gone. They would be misread beside a newer one.
  const newest = useRef(0);
  newest.current = Math.max(newest.current, ...desk.proposals.map(({ at }) => at));
  useEffect(() => warn(null), [newest.current, now?.log_closed]);
  useEffect(() => setDone(null), [newest.current]);
  if (now === null)
    return (
      <>
        <h1 tabIndex={-1}>{say.title}</h1>
        <p role="status">{words.waitingForNode}</p>
      </>
    );
  // A late answer must not close a page that was opened meanwhile.
  const leave = (): void => setPage((current) => (current === page ? null : current));
  const tell = async (sentence: string, notes: readonly string[]): Promise<void> => {
    // The answer to an act is newer than these notes, so it no longer lists them as proposals.
    await does("stay", () => undefined);
    setDone({ sentence, note: notes[0] ?? "" });
    warn(null);
    leave();
  };
  const proposals = together(waiting);
  const publisher = { desk, own, does, counties, now, proposals, open: setPage, leave, tell, warn, dropped };
  if (page === "scans") return <Scans desk={desk} own={own} leave={leave} />;
  if (page !== null && "first" in page) return <Waiting key={page.first.id} opened={page} publisher={publisher} />;
  if (page !== null) return <Choose key={page.kind} start={page} publisher={publisher} />;
  return (
    <Overview publisher={publisher}>
      {sawEmbargo.current && !now.log_closed && (
        <p role="status">
          <b>{say.embargo.ended}</b>
        </p>
      )}
      {done !== null && <Done {...done} official={now.official} />}
      {warning !== null && <Says what="again">{warning}</Says>}
    </Overview>
  );
}

/** `note` is the recorded act. */
interface Outcome {
  sentence: string;
  note: string;
}

/** The outcome stays on the screen while others act, so the state behind it is kept current. */
function Done({ sentence, note, official }: Outcome & { official: string }) {
  const effect = useEffectOf(textIn(note));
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
