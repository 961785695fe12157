/** The first reviewer's way from a choice, through any correction, to her signature. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { withFittingTies } from "../../shared/caucus/award.ts";
import type { Cell } from "../../shared/caucus/rules.ts";
import { openDisputesIn } from "../../shared/disputes.ts";
import { Button, TextField } from "../../shared/elements.tsx";
import { valueIn } from "../../shared/lines.ts";
import { figureLines } from "../../shared/report/note.ts";
import { type Effect, leafToName, naming, useEffectOf } from "../act-effect.ts";
import { type Cells, changesOf, figuresOn } from "../figures.ts";
import { signed } from "../keys.ts";
import { correctionText, countText, evidence, plain, reportText, reviewText } from "../notes.ts";
import { useReasonCheck } from "../public-reason.tsx";
import { useTyped } from "../typed.ts";
import { useUndo } from "../undo.ts";
import { say } from "../words.ts";
import { Answer } from "./answer.tsx";
import { type Choice, Choices } from "./choices.tsx";
import { Correction } from "./correction.tsx";
import { passedOver } from "./list.tsx";
import { Overview } from "./overview.tsx";
import { newestRecordOf, type SheetRecord } from "./records.ts";
import { checked, type Reviewed, sheetIn, startOf } from "./reviewed.ts";
import { Signing, SigningPage } from "./signing.tsx";
import { say as ofReview } from "./words.ts";

/** An unsigned decision. */
interface Draft {
  decision: Choice | null;
  /** The leaf of the figures that counted when she chose. */
  of: number | null | undefined;
  /** The leaf of the record that it adopts. */
  adopts?: string | undefined;
  /** The cells that she has changed. The others follow the record from which she starts. */
  typed: Cells;
  isTyping: boolean;
  reason: string;
}

/** Whether a choice still applies. If other figures count meanwhile, she chooses anew, and keeps what she has typed. */
function applies({ decision, of }: Draft, { unit }: Reviewed): boolean {
  const isAnswer = typeof decision === "object" && decision !== null && "dispute" in decision;
  const isAnswered = isAnswer && openDisputesIn(unit).every(({ leaf_hash: leaf }) => leaf !== decision.dispute);
  return of === unit.figures_leaf && !isAnswered;
}

export function Decide({ reviewed }: { reviewed: Reviewed }): JSX.Element {
  const { unit, place, rules, records, report, settle, tell } = reviewed;
  const { item, own, does, desk, told } = reviewed.current;
  // Without a report there is nothing to take or to hold. A correction then adopts a late report, or the paper.
  const hasReport = unit.head !== null;
  const empty: Draft = { decision: null, of: unit.figures_leaf, typed: {}, isTyping: false, reason: "" };
  const [draft, setDraft] = useTyped(`${item.id} decision`, empty);
  const change = (part: Partial<Draft>): void => setDraft({ ...draft, ...part });
  const { reason, isTyping } = draft;
  const decision = applies(draft, reviewed) ? draft.decision : null;
  const adopted = records.find(({ leaf }) => leaf === draft.adopts);
  const start = adopted ?? startOf(reviewed);
  const isCall = decision === "phone";
  const hasOwnFigures = isCall || decision === "correct";
  const corrected = { ...start.figures, ...draft.typed };
  const changedIn = (cells: Cells): Cells =>
    Object.fromEntries(Object.entries(cells).filter(([name, figure]) => figure !== start.figures[name]));
  const setCorrected = (cells: Cells): void => change({ typed: changedIn(cells) });
  const setReason = (text: string): void => change({ reason: text });
  const reasonCheck = useReasonCheck(reason, place.unit, does);
  const remember = useUndo(setCorrected, JSON.stringify(decision));
  const correct = (cells: Cells): void => {
    remember(corrected, cells);
    setCorrected(cells);
  };
  const kind = decision === null ? "" : typeof decision === "string" ? decision : "take";
  const verdict = typeof decision === "object" && decision !== null && "dispute" in decision ? decision : null;
  const taken = records.find(
    ({ leaf }) => typeof decision === "object" && decision !== null && "take" in decision && decision.take === leaf,
  );
  const shown = hasOwnFigures ? { figures: corrected, note: start.note } : (taken ?? start);
  const checks = checked(reviewed, kind, shown);
  const textWith = (why: string): string | null => {
    if (isCall || decision === "correct" || decision === "decline" || decision === "count") {
      if (checks.changes.length === 0 && hasReport && hasOwnFigures) return null;
      const sheet = withFittingTies(rules, sheetIn(reviewed, shown));
      if (isCall && valueIn(place.rules, "level") !== undefined)
        return reportText(place, rules, sheet, { channel: "phone", voucher: null, evidence: [] });
      const figures = [...figureLines(rules, sheet), ...evidence(item.matter.review?.images ?? [])];
      if (decision === "correct" && hasReport) {
        const changed = figuresOn(rules).filter(({ name }) => checks.changes.some((one) => one.name === name));
        const was = changed.map(({ name, cell }): [Cell, string] => [cell, report.figures[name] ?? "0"]);
        return correctionText(unit, desk.genesis, was, figures, why);
      }
      // No recount has found a sheet with later corrections.
      const kind =
        adopted?.kind === "recount" && !adopted.isCurrent && !adopted.hasCorrections ? "recount" : "recanvass";
      return countText(kind, place, figures, why, decision === "decline" ? "no" : "yes");
    }
    const codes =
      decision === "accept" ? unit.findings.filter(({ state }) => state === "open").map(({ code }) => code) : [];
    if (decision === null || (typeof decision === "object" && "dispute" in decision)) return null;
    return reviewText(unit, desk.genesis, decision, codes, why);
  };
  const preview = useMemo(
    () => textWith("preview"),
    [JSON.stringify([decision, draft.typed, draft.adopts]), newestRecordOf(unit)],
  );
  const isSigning = checks.refusal === null && decision !== "ask" && !isTyping;
  const effect = useEffectOf(isSigning ? preview : null, { isNew: true });
  const choose = (chosen: Choice, text = "", others: Partial<Draft> = {}): void => {
    tell(null);
    // A decision that news has ended is not discarded.
    const kept = decision === null && JSON.stringify(chosen) === JSON.stringify(draft.decision) ? draft : empty;
    const begun = { decision: chosen, of: unit.figures_leaf, isTyping: chosen === "correct" || chosen === "phone" };
    setDraft({ ...kept, ...begun, adopts: undefined, reason: kept.reason || text, ...others });
  };
  const correctWith = (figures: Cells): void => choose("correct", "", { typed: changedIn(figures), isTyping: false });
  const adopt = ({ leaf }: SheetRecord): void =>
    choose(hasReport ? "count" : "correct", "", { adopts: leaf, typed: {}, isTyping: false });
  const type = (): void => {
    tell(null);
    change({ isTyping: true });
  };
  const sign = async (seen: Effect): Promise<void> => {
    const text = textWith(reason);
    tell(own === null ? say.keyWaits : plain(reason) === "" ? say.reasonMissing : null);
    if (plain(reason) === "") return document.getElementById("reason")?.focus();
    if (own === null || text === null || !(await reasonCheck.passes(text))) return;
    const note = await signed(naming(leafToName(seen), text), own);
    if (seen.signers === 1) return (await settle(note)) ? setDraft(undefined) : undefined;
    if (!(await reviewed.isCurrent())) return;
    if ((await does({ countersign: { item: item.id, note } }, tell)) === null) return;
    setDraft(undefined);
    // If the second reviewer rejects it, it returns to its place in this desk's list.
    passedOver.delete(item.id);
    told(say.waitsForReviewer);
  };
  const ask = async (): Promise<void> => {
    if (reason.trim() === "") return tell(say.questionMissing);
    if ((await does({ ask: { item: item.id, question: reason, cells: [], waits: true } }, tell)) === null) return;
    setDraft(undefined);
    passedOver.delete(item.id);
    told(say.chairAsked(""));
  };

  const cancel = (): void => {
    tell(null);
    setDraft(undefined);
  };
  if (decision === null) return <Choices reviewed={reviewed} choose={choose} adopt={adopt} uphold={correctWith} />;
  if (verdict !== null)
    return <Answer reviewed={reviewed} {...verdict} reason={reason} setReason={setReason} back={cancel} />;
  if (isTyping)
    return (
      <Correction
        isCall={isCall}
        reviewed={reviewed}
        shown={shown}
        change={correct}
        done={() => change({ isTyping: false })}
        cancel={cancel}
      />
    );
  if (decision === "ask") {
    const footer = (
      <>
        <TextField id="reason" label={say.question} maxLength={200} value={reason} change={setReason} isNext />
        <Button text={say.ask} onClick={() => void ask()} />
        <Button class="second" text={say.cancel} onClick={cancel} />
      </>
    );
    return <Overview reviewed={reviewed} footer={footer} hasNext />;
  }
  const hasTyped = hasOwnFigures && changesOf(rules, start.figures, corrected).length > 0;
  const other = (
    <>
      {hasOwnFigures && <Button class="second" text={say.changeFigure} onClick={type} />}
      {effect !== null && effect.signers > 1 && <small>{ofReview.untilSecond}</small>}
    </>
  );
  return (
    <SigningPage reviewed={reviewed} decision={kind} shown={shown} taken={taken} back={hasTyped ? type : cancel}>
      <Signing
        key={newestRecordOf(unit)}
        {...checks}
        reviewed={reviewed}
        effect={effect}
        label={effect?.signers === 1 ? say.signAndRecord : say.propose}
        sign={sign}
        other={other}
      >
        {!isCall && <TextField id="reason" label={say.reason} maxLength={200} value={reason} change={setReason} />}
        {reasonCheck.notice}
      </Signing>
    </SigningPage>
  );
}
