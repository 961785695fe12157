/** The review of a unit: all its records and photographs, and one decision. */
import { useEffect, useState } from "preact/hooks";
import { type Outlook, type SheetOfUnit, type Unit, get } from "../api.ts";
import { type Rules, parseRules, tiesIn } from "../caucus/rules.ts";
import { openFindingsOf } from "../findings.ts";
import { Says } from "../frame.tsx";
import { useRepeated } from "../repeated.ts";
import { words } from "../words/index.ts";
import { ActButton } from "./button.tsx";
import { Remarks } from "./ends.tsx";
import { type Cells, Grid, figuresOn, sheetOf } from "./grid.tsx";
import { type CurrentItem, useUnit } from "./current-item.ts";
import { alsoSigned, signed } from "./keys.ts";
import { type Decision, evidence, figuresOf, recanvassText, reviewText } from "./notes.ts";
import { Pictures, useAlbumOf } from "./pictures.tsx";
import { useRecorder, endRecorded } from "./recorder.ts";
import { type Record, Records, differencesIn, recordsOf } from "./records.tsx";
import { rowOf } from "./rows.ts";
import { Station } from "./station.tsx";
import { say } from "./words.ts";

type Open = Outlook["contests"][number]["units"][number];

/** The units under review, from which a reviewer chooses one. */
export function Held({ choose }: { choose: (unit: string) => void }) {
  const [units, setUnits] = useState<readonly Open[] | null>(null);
  useRepeated(() => void get<Outlook>("/v1/outlook?question=held").then(({ contests }) => setUnits(contests[0]?.units ?? []), () => undefined), 5_000);
  if (units === null) return <p role="status">{words.waitingForNode}</p>;
  if (units.length === 0) return <p role="status">{say.nothingHeld}</p>;
  return (
    <>
      <p>{say.reviewLede}</p>
      <ol>{units.map(({ unit, name, effect }) => <li key={unit}><button class="plain" type="button" onClick={() => choose(unit)}>{name} {unit}</button> {say.effect(effect)}</li>)}</ol>
    </>
  );
}

/** The unit under review, once nodes have sent its data. */
interface Reviewed { unit: Unit; sheet: SheetOfUnit; rules: Rules; records: readonly Record[] }

export function Review({ current }: { current: CurrentItem }) {
  const { item, does, desk, told } = current;
  const sheet = useUnit(item);
  const [unit, setUnit] = useState<Unit | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const [at, see] = useState<string | null>(null);
  const album = useAlbumOf(item, does);
  const recorder = useRecorder(desk.genesis, setProblem);
  useEffect(() => void get<Unit>(`/v1/units/${encodeURIComponent(item.unit ?? "")}`).then(setUnit, () => setProblem(words.noAnswer)), [item.unit]);
  if (unit === null || sheet === null) return <Station about={<h1 tabIndex={-1}>{say.queues.review}</h1>} sheet={<p role="status">{problem ?? words.waitingForNode}</p>} />;

  const rules = parseRules(sheet.rules);
  const reviewed: Reviewed = { unit, sheet, rules, records: recordsOf(unit) };
  const settle = async (note: string): Promise<void> => {
    if (recorder.isBusy()) return;
    setProblem(null);
    const recorded = await recorder.record(note);
    if (recorded === null) return;
    if ("why" in recorded) return setProblem(recorded.why);
    if ((await endRecorded(does, item.id, recorded.leaf)) !== null) told(say.decisionRecorded);
  };
  const note = item.matter.review?.note ?? null;
  return (
    <Station
      about={<>
        <h1 tabIndex={-1} class="place"><strong>{sheet.name} · {sheet.county} {sheet.unit}</strong></h1>
        {openFindingsOf(unit).map((sentence) => <Says key={sentence} what="again">{sentence}</Says>)}
        {differencesIn(rules, reviewed.records).map((sentence) => <p key={sentence}>{sentence}</p>)}
        <Remarks item={item} />
        <ActButton does={does} act={{ later: { item: item.id, minutes: 0 } }} kind="plain">{say.laterPhoto}</ActButton>
      </>}
      {...(album.images.length === 0 ? {} : { source: <Pictures album={album} row={rowOf(rules, at)} /> })}
      sheet={<>
        {note === null ? <Decide current={current} reviewed={reviewed} settle={settle} see={see} /> : <Second current={current} reviewed={reviewed} note={note} settle={settle} see={see} />}
        {problem !== null && <Says what="wrong">{problem}</Says>}
      </>} />
  );
}

interface Deciding { current: CurrentItem; reviewed: Reviewed; settle: (note: string) => Promise<void>; see: (name: string) => void }

function Decide({ current: { item, own, does, desk, told }, reviewed: { unit, sheet, rules, records }, settle, see }: Deciding) {
  const [reason, setReason] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const [isAsking, setAsking] = useState(false);
  const report = records.find(({ isCurrent }) => isCurrent);
  /** The figures that the reviewer is correcting; null if there are none. */
  const [corrected, setCorrected] = useState<Cells | null>(null);
  const open = openFindingsOf(unit);

  /** Signs a decision. `isAlways` is set if it needs two reviewers even before the figures are published. */
  const sign = async (text: string, isAlways = false): Promise<void> => {
    setProblem(null);
    if (own === null) return setProblem(say.keyWaits);
    if (reason.trim() === "") {
      document.getElementById("reason")?.focus();
      return setProblem(say.reasonMissing);
    }
    const note = await signed(text, own);
    if (!isAlways && !unit.result.released) return settle(note);
    if ((await does({ countersign: { item: item.id, note } }, setProblem)) !== null) told(say.waitsForReviewer);
  };
  const decide = (decision: Decision): void => {
    const codes = decision === "accept" ? unit.findings.filter(({ state }) => state === "open").map(({ code }) => code) : [];
    void sign(reviewText(unit, desk.genesis, decision, codes, reason));
  };
  const propose = (cells: Cells): void => {
    const figures = { ...sheetOf(rules, cells, sheet), ties: tiesIn(report?.note ?? "") };
    void sign(recanvassText(sheet, rules, figures, evidence(item.matter.review?.images ?? []), reason), true);
  };
  const ask = async (): Promise<void> => {
    setProblem(null);
    if (reason.trim() === "") return setProblem(say.questionMissing);
    if ((await does({ ask: { item: item.id, question: reason, cells: [], waits: true } }, setProblem)) !== null) told(say.chairAsked(""));
  };
  const field = <p><label for="reason">{isAsking ? say.question : say.reason}</label><input id="reason" autocomplete="off" maxLength={200} value={reason} onInput={({ currentTarget }) => setReason(currentTarget.value)} /></p>;
  const refused = problem !== null && <Says what="wrong">{problem}</Says>;
  if (isAsking) {
    return <>{field}<div class="row"><button type="button" onClick={() => void ask()}>{say.ask}</button><button class="plain" type="button" onClick={() => setAsking(false)}>{say.cancel}</button></div>{refused}</>;
  }
  if (corrected !== null) {
    return (
      <>
        <p>{say.correctHint}</p>
        <Grid rules={rules} cells={corrected} marked={figuresOn(rules).filter(({ name }) => (corrected[name] ?? "0") !== (report?.figures[name] ?? "0")).map(({ name }) => name)} change={setCorrected} sheet={sheetOf(rules, corrected, sheet)} see={see} />
        {field}
        <div class="row"><button type="button" onClick={() => propose(corrected)}>{say.propose}</button><button class="plain" type="button" onClick={() => setCorrected(null)}>{say.cancel}</button></div>
        {refused}
      </>
    );
  }
  return (
    <div class="review">
      <Records rules={rules} records={records} take={(leaf) => decide({ take: leaf })} see={see} />
      <div>
        {field}
        {unit.result.released && <p>{say.twoNeeded}</p>}
        <div class="row">
          <button class="second" type="button" onClick={() => setCorrected({ ...report?.figures })}>{say.correct}</button>
          <button class="second" type="button" onClick={() => { setAsking(true); setReason(differencesIn(rules, records)[0] ?? ""); }}>{say.ask}</button>
          <button class="second" type="button" onClick={() => decide("hold")}>{say.hold}</button>
          {open.length > 0 && <button class="second" type="button" aria-describedby="accepted" onClick={() => decide("accept")}>{say.accept}</button>}
        </div>
        {refused}
        {open.length > 0 && <Accepted findings={open} />}
      </div>
    </div>
  );
}

/** Another reviewer's decision, to be signed or to be rejected with a reason. */
function Second({ current: { item, own, does, told }, reviewed: { unit, rules, records }, note, settle, see }: Deciding & { note: string }) {
  const [why, setWhy] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const valueOf = (name: string): string | undefined => new RegExp(`^${name} (.*)$`, "m").exec(note)?.[1];
  const figures = records.find(({ isCurrent }) => isCurrent)?.figures ?? {};
  const proposed = figuresOf(note);
  const changed = figuresOn(rules).filter(({ name }) => proposed[name] !== undefined && proposed[name] !== (figures[name] ?? "0"));
  const taken = records.find(({ leaf }) => leaf === hexOf(valueOf("takes") ?? ""));
  const decision = valueOf("decision") ?? "correct";
  const disagree = async (): Promise<void> => {
    setProblem(null);
    if (why.trim() === "") return setProblem(say.reasonMissing);
    if ((await does({ disagree: { item: item.id, why } }, setProblem)) !== null) told(say.disagreed);
  };
  return (
    <div class="review">
      <Records rules={rules} records={records} take={null} see={see} />
      <div>
        <p>{say.countersign}</p>
        <div class="say">
          <p><b>{say.decisions[decision] ?? decision}</b>{taken !== undefined && ` ${say.records[taken.kind] ?? taken.kind}`}</p>
          {changed.map(({ name, label }) => <p key={name}>{say.changed(label, Number(figures[name] ?? 0), Number(proposed[name]))}</p>)}
          <p>“{valueOf("reason")}”</p>
        </div>
        {decision === "accept" && <Accepted findings={openFindingsOf(unit)} />}
        <p><button type="button" disabled={own === null} onClick={() => { if (own !== null) void alsoSigned(note, own).then(settle); }}>{say.agree}</button></p>
        <p><label for="why">{say.whyNot}</label><input id="why" autocomplete="off" maxLength={200} value={why} onInput={({ currentTarget }) => setWhy(currentTarget.value)} /></p>
        <button class="second" type="button" onClick={() => void disagree()}>{say.disagree}</button>
        {problem !== null && <Says what="wrong">{problem}</Says>}
      </div>
    </div>
  );
}

/** The findings that a reviewer accepts by leaving the figures as they are. */
const Accepted = ({ findings }: { findings: readonly string[] }) => (
  <div id="accepted"><p>{say.accepts}</p><ul>{findings.map((finding) => <li key={finding}>{finding}</li>)}</ul></div>
);

/** Converts a hash from base64, which signed notes use, to hexadecimal digits, which nodes use for leaves. */
const hexOf = (hash: string): string => Array.from(atob(hash), (one) => one.charCodeAt(0).toString(16).padStart(2, "0")).join("");
