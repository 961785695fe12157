/** The first screen of a review: a reviewer decides, and a supervisor can only pass it on. */
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Unit } from "../../shared/api.ts";
import { withFittingTies } from "../../shared/caucus/award.ts";
import { openFindingsOf } from "../../shared/findings.ts";
import { type Effect, leafToName, naming, useEffectOf } from "../act-effect.ts";
import { ActButton } from "../button.tsx";
import { hasSignature } from "../current-item.ts";
import type { Cells } from "../figures.ts";
import { signed } from "../keys.ts";
import { type Decision, evidence, plain, recanvassText, reviewText } from "../notes.ts";
import { paperIn } from "../paper/comparison.ts";
import { say as ofPaper } from "../paper/words.ts";
import { inTab } from "../remembered.ts";
import type { Act } from "../session.ts";
import { SureButton } from "../sure.tsx";
import { useUndo } from "../undo.ts";
import { say } from "../words.ts";
import { passedOver } from "./list.tsx";
import { differencesIn, newestRecordOf, Records, type SheetRecord, uncountedIn } from "./records.tsx";
import { Referral } from "./referral.tsx";
import { checked, headingOf, type Reviewed, sheetIn } from "./reviewed.ts";
import { Signing } from "./signing.tsx";
import { TextField } from "./text-field.tsx";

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
function CloseReview({ current: { item, does, desk }, unit, requests }: Reviewed) {
  const waits = unit.result.standing === "held" || unit.result.unit in (desk.uncounted ?? {});
  if (waits || hasSignature(item)) return null;
  const act: Act = { end: { item: item.id, ending: "settled" } };
  const label = unit.head === null ? ofPaper.leaveOut : say.nothingToCorrect;
  return requests.length === 0 ? (
    <ActButton does={does} act={act}>
      {label}
    </ActButton>
  ) : (
    <SureButton question={say.referral.drops(requests.join(" "))} work={() => does(act)}>
      {label}
    </SureButton>
  );
}

export function Supervise({ reviewed }: { reviewed: Reviewed }) {
  const { current, unit, place, rules, records, report, screen } = reviewed;
  const panel = (
    <>
      <Findings unit={unit} />
      <Records rules={rules} records={records} take={null} />
      {hasSignature(current.item) && <p>{say.waitsForReviewer}</p>}
      <Referral current={current} place={place} />
      <div class="row">
        <CloseReview {...reviewed} />
      </div>
    </>
  );
  return (
    <>
      {screen(
        (unit.head === null ? (uncountedIn(unit, records) ?? paperIn(records)) : undefined) ?? report,
        null,
        panel,
      )}
    </>
  );
}

/** An unsigned correction, which outlasts a reload. `of` names the person, the item and the figures that it corrects. */
interface Draft {
  of: string;
  corrected: Cells;
  reason: string;
}

export function Decide({ reviewed }: { reviewed: Reviewed }) {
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
  // Without a report there is nothing to take or to hold. A correction then adopts a late report, or the paper.
  const hasReport = unit.head !== null;
  const [chosenLate, setChosenLate] = useState<SheetRecord | undefined>(undefined);
  const [paper, late] = [paperIn(records), hasReport ? undefined : (chosenLate ?? uncountedIn(unit, records))];
  // If the late records contradict each other, the reviewer must choose one.
  const mustChoose = late !== undefined && differencesIn(rules, records).length > 0;
  const start = hasReport ? report : (late ?? paper ?? report);
  const of = `${desk.me?.number} ${item.id} ${unit.figures_leaf}`;
  const kept = JSON.parse(inTab.read("review") ?? "null") as Draft | null;
  const draft = kept?.of === of ? kept : null;
  const [decision, setDecision] = useState<Decision | "correct" | "decline" | null>(draft === null ? null : "correct");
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
  const shown = decision === "correct" ? { figures: corrected, note: start.note } : (taken ?? start);
  const checks = checked(reviewed, kind, shown);
  const textWith = (why: string): string | null => {
    if (decision === "correct" || decision === "decline")
      return checks.changes.length === 0 && hasReport
        ? null
        : recanvassText(
            place,
            rules,
            withFittingTies(rules, sheetIn(reviewed, shown)),
            evidence(item.matter.review?.images ?? []),
            why,
            decision === "correct" ? "yes" : "no",
          );
    const codes =
      decision === "accept" ? unit.findings.filter(({ state }) => state === "open").map(({ code }) => code) : [];
    return decision === null ? null : reviewText(unit, desk.genesis, decision, codes, why);
  };
  const preview = useMemo(() => textWith("preview"), [decision, corrected, newestRecordOf(unit)]);
  const effect = useEffectOf(checks.refusal === null && decision !== "ask" ? preview : null, { isNew: true });
  const choose = (chosen: typeof decision, why = ""): void => {
    tell(null);
    setDecision(chosen);
    setCorrected(start.figures);
    setReason(chosen === "ask" ? (differencesIn(rules, records)[0] ?? "") : why);
  };
  const takeLate = (leaf: string): void => {
    const record = records.find((one) => one.leaf === leaf);
    choose("correct");
    setChosenLate(record);
    setCorrected((record ?? start).figures);
  };
  const sign = async (seen: Effect): Promise<void> => {
    const text = textWith(reason);
    tell(own === null ? say.keyWaits : plain(reason) === "" ? say.reasonMissing : null);
    if (plain(reason) === "") return document.getElementById("reason")?.focus();
    if (own === null || text === null) return;
    const note = await signed(naming(leafToName(seen), text), own);
    if (seen.signers === 1) return settle(note);
    if (!(await reviewed.isCurrent())) return;
    if ((await does({ countersign: { item: item.id, note } }, tell)) === null) return;
    inTab.forget("review");
    // If the second reviewer rejects it, it returns to its place in this desk's list.
    passedOver.delete(item.id);
    told(say.waitsForReviewer);
  };
  const ask = async (): Promise<void> => {
    if (reason.trim() === "") return tell(say.questionMissing);
    if ((await does({ ask: { item: item.id, question: reason, cells: [], waits: true } }, tell)) === null) return;
    passedOver.delete(item.id);
    told(say.chairAsked(""));
  };

  const field = (
    <TextField
      id="reason"
      label={decision === "ask" ? say.question : say.reason}
      maxLength={200}
      value={reason}
      change={setReason}
    />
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
        {!hasReport && (
          <p>{late !== undefined ? say.lateHint : paper === undefined ? ofPaper.nothingCounts : ofPaper.adoptHint}</p>
        )}
        <Records
          rules={rules}
          records={records}
          take={hasReport ? (leaf) => choose({ take: leaf }) : mustChoose ? takeLate : null}
        />
        <div class="row">
          {(hasReport || (start !== report && !mustChoose)) && (
            <button type="button" data-next="" onClick={() => choose("correct")}>
              {hasReport ? say.correct : headingOf(reviewed, "correct")}
            </button>
          )}
          {late !== undefined && (
            <button class="second" type="button" onClick={() => choose("decline")}>
              {say.decisions.decline}
            </button>
          )}
          {open.length > 0 && (
            <button class="second" type="button" onClick={() => choose("accept")}>
              {say.accept}
            </button>
          )}
          <button class="second" type="button" onClick={() => choose("ask")}>
            {say.ask}
          </button>
          {hasReport && (
            <button
              class="second"
              type="button"
              onClick={() => choose("hold", reviewed.isUnsigned ? ofPaper.unsignedComment : "")}
            >
              {reviewed.isUnsigned ? ofPaper.holdUnsigned : say.hold}
            </button>
          )}
          <CloseReview {...reviewed} />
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
          {headingOf(reviewed, kind)} {taken !== undefined && say.records[taken.kind]}
        </h2>
        {preview === null && checks.refusal === null && <p>{say.correctHint}</p>}
        <Records rules={rules} records={records} take={null} />
        <Signing
          key={newestRecordOf(unit)}
          {...checks}
          findings={preview === null ? [] : checks.findings}
          hasAct={preview !== null}
          effect={effect}
          label={effect?.signers === 1 ? say.signAndRecord : say.propose}
          sign={sign}
          other={back}
        >
          {field}
        </Signing>
      </>
    );
  const staysEmpty = decision === "decline" || (decision === null && mustChoose);
  return <>{screen(staysEmpty ? report : shown, decision === "correct" ? correct : null, panel)}</>;
}
