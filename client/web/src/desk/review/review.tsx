/** The review of a unit: its sheet in the usual grid, its photographs and other records, and one decision. */
import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { get, hexOf, type SheetOfUnit, type Unit } from "../../api.ts";
import { isAgainstChance, withFittingTies } from "../../caucus/award.ts";
import { parseRules, type Rules, type Sheet, tiesIn } from "../../caucus/rules.ts";
import { openFindingsOf } from "../../findings.ts";
import { useRepeated } from "../../repeated.ts";
import { words } from "../../words/index.ts";
import { REFRESH_MS, textIn } from "../act-effect.ts";
import { basedOn, basisOf, isBasedOn } from "../basis.ts";
import { ActButton } from "../button.tsx";
import { type CurrentItem, hasSignature, useUnit } from "../current-item.ts";
import { Ends, Remarks } from "../ends.tsx";
import { type Cells, changesOf, figuresOn, sheetOf, UNREAD, unfinished } from "../figures.ts";
import { Grid } from "../grid.tsx";
import { alsoSigned, signed } from "../keys.ts";
import { type Decision, evidence, figuresOf, plain, recanvassText, reviewText } from "../notes.ts";
import { Pictures, useAlbumOf } from "../pictures.tsx";
import { Problem } from "../problem.tsx";
import { endRecorded, useRecorder } from "../recorder.ts";
import { inTab } from "../remembered.ts";
import { rowOf } from "../rows.ts";
import { Station } from "../station.tsx";
import { useUndo } from "../undo.ts";
import { say } from "../words.ts";
import { brokenRules, byRules } from "./checks.ts";
import { Comments } from "./comments.tsx";
import { passedOver } from "./list.tsx";
import { differencesIn, isDisputed, Records, recordsOf, type SheetRecord } from "./records.tsx";
import { Referral } from "./referral.tsx";
import { Signing } from "./signing.tsx";

/** The unit under review, and what both reviewers' screens do with it. */
interface Reviewed {
  current: CurrentItem;
  unit: Unit;
  place: SheetOfUnit;
  rules: Rules;
  records: readonly SheetRecord[];
  /** The record that counts now. */
  report: Pick<SheetRecord, "figures" | "note">;
  /** Asks a node whether the screen has all records. If not, the screen shows the new ones. */
  isCurrent: () => Promise<boolean>;
  /** Submits a note that has all its signatures. */
  settle: (note: string) => Promise<void>;
  tell: (problem: string | null) => void;
  /** The screen with this sheet in the grid, and this decision beside the photograph. */
  screen: (shown: Figures, change: ((cells: Cells) => void) | null, decision: ComponentChildren) => ComponentChildren;
}

/** The figures that would count after a decision, with the note whose games of chance they keep. */
type Figures = Pick<SheetRecord, "figures" | "note"> & Partial<Pick<SheetRecord, "outdated" | "isDeclined">>;

const sheetIn = ({ rules, place }: Pick<Reviewed, "rules" | "place">, { figures, note }: Figures): Sheet => ({
  ...sheetOf(rules, figures, place),
  ties: tiesIn(note),
});

export function Review({ current }: { current: CurrentItem }) {
  const { item, does, desk, told } = current;
  const place = useUnit(item);
  const [unit, setUnit] = useState<Unit | null>(null);
  const [problem, tell] = useState<string | null>(null);
  const isSettling = useRef(false);
  const [at, see] = useState<string | null>(null);
  const album = useAlbumOf(item, does);
  const recorder = useRecorder(desk.genesis, tell);
  const look = async (): Promise<Unit | null> => {
    const now = await get<Unit>(`/v1/units/${encodeURIComponent(item.unit ?? "")}`).catch(() => null);
    // While this desk's own decision is on its way, the figures that it brings are no news.
    if (now !== null && !isSettling.current)
      setUnit((known) => (known !== null && known.tree_size >= now.tree_size ? known : now));
    return now;
  };
  useRepeated(() => void look(), REFRESH_MS, [item.unit]);
  const first = useRef<string | null>(null);
  first.current ??= unit === null ? null : basisOf(unit);
  useEffect(() => void passedOver.add(item.unit), [item.unit]);
  const head = { place: place ?? say.queues.review, about: say.queues.review, actions: <Ends current={current} /> };
  if (unit === null || place === null)
    return (
      <Station
        {...head}
        task={say.tasks.review}
        sheet={null}
        source={
          <p class="talk" role="status">
            {problem ?? words.waitingForNode}
          </p>
        }
      />
    );

  const [rules, records] = [parseRules(place.rules), recordsOf(unit)];
  const report = records.find((record) => record.isCurrent) ?? { figures: {}, note: "" };
  const note = item.matter.review?.note ?? null;
  const isCurrent = async (): Promise<boolean> => {
    const now = await look();
    if (now === null) tell(words.noAnswer);
    return now !== null && (now.tree_size < unit.tree_size || basisOf(now) === basisOf(unit));
  };
  const settle = async (complete: string): Promise<void> => {
    if (recorder.isBusy()) return;
    tell(null);
    if (!(await isCurrent())) return;
    isSettling.current = true;
    const recorded = await recorder.record(complete);
    if (recorded === null) return;
    isSettling.current = "leaf" in recorded;
    if ("why" in recorded) return tell(recorded.why);
    const now = await look();
    const state =
      now === null || now.tree_size <= unit.tree_size
        ? ""
        : now.result.standing === "held"
          ? say.isInReview(place.name)
          : say.hasLeftReview(place.name);
    if ((await endRecorded(does, item.id, recorded.leaf)) !== null) told(`${say.decisionRecorded} ${state}`);
  };
  const screen: Reviewed["screen"] = (shown, change, decision) => {
    const sheet = sheetIn({ rules, place }, shown);
    const changed = changesOf(rules, report.figures, shown.figures).map(({ name }) => name);
    const disputed =
      changed.length > 0
        ? []
        : figuresOn(rules)
            .map(({ name }) => name)
            .filter((name) => isDisputed(records, name));
    const marked = [...brokenRules(rules, sheet).flatMap(({ cells }) => cells), ...disputed];
    return (
      <Station
        {...head}
        source={
          <div class="review">
            {album.images.length > 0 && <Pictures album={album} row={rowOf(rules, at)} />}
            <div class="talk">
              {first.current !== basisOf(unit) && note === null && (
                <Problem key={basisOf(unit)} what="again" text={say.newFigures} />
              )}
              <Remarks item={item} />
              <Comments unit={place.unit} />
              {decision}
              <Problem text={problem} />
            </div>
          </div>
        }
        task={change !== null ? say.tasks.correct : changed.length > 0 ? say.tasks.proposed : say.tasks.review}
        sheet={
          <Grid
            rules={rules}
            cells={shown.figures}
            change={change}
            marked={marked}
            changed={changed}
            sheet={sheet}
            byRules={byRules(rules, sheet)}
            see={see}
          />
        }
      />
    );
  };
  const reviewed: Reviewed = { current, unit, place, rules, records, report, isCurrent, settle, tell, screen };
  if (desk.me?.role === "supervisor") return <Supervise reviewed={reviewed} />;
  return note === null ? (
    <Decide key={unit.figures_leaf} reviewed={reviewed} />
  ) : (
    <Second key={unit.figures_leaf} reviewed={reviewed} note={note} />
  );
}

function Findings({ unit }: { unit: Unit }) {
  const open = openFindingsOf(unit);
  return open.length === 0 ? null : (
    <div class="again">
      <b>! {say.whyInReview}</b>
      <ul>
        {open.map((sentence) => (
          <li key={sentence}>{sentence}</li>
        ))}
      </ul>
    </div>
  );
}

/** Ends a review that somebody has opened although the ledger asks for none. */
const CloseReview = ({ current: { item, does }, unit }: Pick<Reviewed, "current" | "unit">) =>
  unit.result.standing === "held" || hasSignature(item) ? null : (
    <ActButton does={does} act={{ end: { item: item.id, ending: "settled" } }}>
      {say.nothingToCorrect}
    </ActButton>
  );

function Supervise({ reviewed: { current, unit, place, rules, records, report, screen } }: { reviewed: Reviewed }) {
  const panel = (
    <>
      <Findings unit={unit} />
      <Records rules={rules} records={records} take={null} />
      {hasSignature(current.item) && <p>{say.waitsForReviewer}</p>}
      <Referral current={current} place={place} />
      <div class="row">
        <CloseReview current={current} unit={unit} />
      </div>
    </>
  );
  return <>{screen(report, null, panel)}</>;
}

/** What speaks against these figures in the unit's records, although it breaks no rule. */
function doubtsOf(reviewed: Reviewed, decision: string, shown: Figures): string[] {
  const { rules, report } = reviewed;
  const isCorrection = decision === "correct";
  const undone = figuresOn(rules)
    .filter(({ name }) => shown.outdated?.includes(name))
    .map(({ label }) => label);
  return [
    shown.isDeclined === true && say.takesDeclined,
    undone.length > 0 && say.undoesChanges(undone.join("; ")),
    isAgainstChance(rules, sheetIn(reviewed, isCorrection ? { ...shown, note: report.note } : shown)) &&
      (isCorrection ? `${words.againstChance} ${say.dropsChance}` : words.againstChance),
  ].filter((doubt) => doubt !== false);
}

/** What a signer of this decision must confirm, and why nobody may sign it. Both reviewers' screens use this. */
function checked(
  reviewed: Reviewed,
  decision: string,
  shown: Figures,
): Pick<Parameters<typeof Signing>[0], "changes" | "findings" | "refusal"> {
  const { rules, report, unit } = reviewed;
  const broken = brokenRules(rules, sheetIn(reviewed, shown));
  const changes = changesOf(rules, report.figures, shown.figures);
  if (decision === "hold" || decision === "ask") return { changes, findings: [], refusal: null };
  const ofRules = decision === "accept" ? openFindingsOf(unit) : broken.map(({ sentence }) => sentence);
  const findings = [...doubtsOf(reviewed, decision, shown), ...ofRules];
  if (decision !== "correct") return { changes, findings, refusal: null };
  const open = unfinished(shown.figures, rules) ?? figuresOn(rules).find(({ name }) => shown.figures[name] === UNREAD);
  const refusal =
    open !== undefined
      ? say.typeFirst(open.label)
      : broken.some(({ code }) => code === "E_over_awarded") && changes.length > 0
        ? say.tooManyDelegates(unit.result.elects)
        : null;
  return { changes, findings, refusal };
}

/** An unsigned correction, which outlasts a reload. `of` names the person, the item and the figures that it corrects. */
interface Draft {
  of: string;
  corrected: Cells;
  reason: string;
}

function Decide({ reviewed }: { reviewed: Reviewed }) {
  const {
    current: { item, own, does, desk, told },
    unit,
    place,
    rules,
    records,
    report,
    settle,
    tell,
    screen,
  } = reviewed;
  const of = `${desk.me?.number} ${item.id} ${unit.figures_leaf}`;
  const kept = JSON.parse(inTab.read("review") ?? "null") as Draft | null;
  const draft = kept?.of === of ? kept : null;
  const [decision, setDecision] = useState<Decision | "correct" | null>(draft === null ? null : "correct");
  const [corrected, setCorrected] = useState<Cells>(draft?.corrected ?? report.figures);
  const [reason, setReason] = useState(draft?.reason ?? "");
  useEffect(
    () => inTab.write("review", JSON.stringify(decision === "correct" ? { of, corrected, reason } : null)),
    [decision, corrected, reason],
  );
  const remember = useUndo(setCorrected, decision);
  const correct = (cells: Cells): void => {
    remember(corrected, cells);
    setCorrected(cells);
  };
  const kind = decision === null ? "" : typeof decision === "string" ? decision : "take";
  const taken = typeof decision === "object" ? records.find(({ leaf }) => leaf === decision?.take) : undefined;
  const shown = decision === "correct" ? { figures: corrected, note: report.note } : (taken ?? report);
  const checks = checked(reviewed, kind, shown);
  const textWith = (why: string): string | null => {
    if (decision === "correct")
      return checks.changes.length === 0
        ? null
        : recanvassText(
            place,
            rules,
            withFittingTies(rules, sheetIn(reviewed, shown)),
            evidence(item.matter.review?.images ?? []),
            why,
          );
    const codes =
      decision === "accept" ? unit.findings.filter(({ state }) => state === "open").map(({ code }) => code) : [];
    return decision === null ? null : reviewText(unit, desk.genesis, decision, codes, why);
  };
  const preview = useMemo(() => textWith("preview"), [decision, corrected]);
  const choose = (chosen: typeof decision): void => {
    tell(null);
    setDecision(chosen);
    setCorrected(report.figures);
    setReason(chosen === "ask" ? (differencesIn(rules, records)[0] ?? "") : "");
  };
  const needsTwo = decision === "correct" || unit.result.released;
  const sign = async (): Promise<void> => {
    const text = textWith(reason);
    tell(own === null ? say.keyWaits : plain(reason) === "" ? say.reasonMissing : null);
    if (plain(reason) === "") return document.getElementById("reason")?.focus();
    if (own === null || text === null) return;
    const note = await signed(basedOn(unit, text), own);
    if (!needsTwo) return settle(note);
    if (!(await reviewed.isCurrent())) return;
    if ((await does({ countersign: { item: item.id, note } }, tell)) === null) return;
    inTab.forget("review");
    // If the second reviewer rejects it, it returns to its place in this desk's list.
    passedOver.delete(item.unit);
    told(say.waitsForReviewer);
  };
  const ask = async (): Promise<void> => {
    if (reason.trim() === "") return tell(say.questionMissing);
    if ((await does({ ask: { item: item.id, question: reason, cells: [], waits: true } }, tell)) !== null)
      told(say.chairAsked(""));
  };

  const field = (
    <p>
      <label for="reason">{decision === "ask" ? say.question : say.reason}</label>
      <input
        id="reason"
        autocomplete="off"
        maxLength={200}
        value={reason}
        onInput={({ currentTarget }) => setReason(currentTarget.value)}
      />
    </p>
  );
  const back = (
    <button class="second" type="button" onClick={() => choose(null)}>
      {say.cancel}
    </button>
  );
  const open = openFindingsOf(unit);
  const panel =
    decision === null ? (
      <>
        <Findings unit={unit} />
        <Records rules={rules} records={records} take={(leaf) => choose({ take: leaf })} />
        <div class="row">
          <button type="button" data-next="" onClick={() => choose("correct")}>
            {say.correct}
          </button>
          {open.length > 0 && (
            <button class="second" type="button" onClick={() => choose("accept")}>
              {say.accept}
            </button>
          )}
          <button class="second" type="button" onClick={() => choose("ask")}>
            {say.ask}
          </button>
          <button class="second" type="button" onClick={() => choose("hold")}>
            {say.hold}
          </button>
          <CloseReview current={reviewed.current} unit={unit} />
        </div>
      </>
    ) : decision === "ask" ? (
      <>
        {field}
        <div class="row">
          <button type="button" onClick={() => void ask()}>
            {say.ask}
          </button>
          {back}
        </div>
      </>
    ) : (
      <>
        <h2>
          {say.decisions[kind]} {taken !== undefined && say.records[taken.kind]}
        </h2>
        {preview === null && checks.refusal === null && <p>{say.correctHint}</p>}
        <Records rules={rules} records={records} take={null} />
        <Signing
          key={basisOf(unit)}
          {...checks}
          findings={preview === null ? [] : checks.findings}
          text={preview}
          label={needsTwo ? say.propose : say.signAndRecord}
          sign={sign}
          other={back}
        >
          {field}
        </Signing>
      </>
    );
  return <>{screen(shown, decision === "correct" ? correct : null, panel)}</>;
}

/** Another reviewer's decision, to be signed or to be rejected with a reason. */
function Second({ reviewed, note }: { reviewed: Reviewed; note: string }) {
  const {
    current: { item, own, does, told },
    rules,
    records,
    report,
    settle,
    tell,
    screen,
  } = reviewed;
  const [why, setWhy] = useState<string | null>(null);
  const lineOf = (name: string): string | undefined => new RegExp(`^${name} (.*)$`, "m").exec(note)?.[1];
  const decision = lineOf("decision") ?? "correct";
  const taken = records.find(({ leaf }) => leaf === hexOf(lineOf("takes") ?? ""));
  const shown = decision === "correct" ? { figures: figuresOf(note), note } : (taken ?? report);
  const disagree = async (): Promise<void> => {
    if (why === null || why.trim() === "") return tell(say.reasonMissing);
    if ((await does({ disagree: { item: item.id, why } }, tell)) !== null) told(say.disagreed);
  };
  const sign = async (): Promise<void> => (own === null ? tell(say.keyWaits) : settle(await alsoSigned(note, own)));
  const panel = (
    <>
      <p class="soft">{say.countersign}</p>
      <h2 tabIndex={-1} data-next="">
        {say.decisions[decision] ?? decision} {taken !== undefined && say.records[taken.kind]}
      </h2>
      <p>
        <q>{lineOf("reason")}</q>
      </p>
      <Records rules={rules} records={records} take={null} />
      {item.read ? (
        <p>{say.waitsForReviewer}</p>
      ) : why === null && !isBasedOn(reviewed.unit, note) ? (
        <>
          <Problem what="again" text={say.overtaken} />
          <button type="button" onClick={() => setWhy(say.overtakenReason)}>
            {say.decideAgain}
          </button>
        </>
      ) : why === null ? (
        <Signing
          {...checked(reviewed, decision, shown)}
          text={textIn(note)}
          label={say.agree}
          sign={sign}
          other={
            <button class="second" type="button" onClick={() => setWhy("")}>
              {say.disagree}
            </button>
          }
        />
      ) : (
        <>
          <p>
            <label for="why">{say.whyNot}</label>
            <input
              id="why"
              autocomplete="off"
              maxLength={200}
              value={why}
              onInput={({ currentTarget }) => setWhy(currentTarget.value)}
            />
          </p>
          <div class="row">
            <button type="button" onClick={() => void disagree()}>
              {say.reject}
            </button>
            <button class="second" type="button" onClick={() => setWhy(null)}>
              {say.cancel}
            </button>
          </div>
        </>
      )}
    </>
  );
  return <>{screen(shown, null, panel)}</>;
}
