/** The first reviewer's way from a choice, through any correction, to her signature. */
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { withFittingTies } from "../../shared/caucus/award.ts";
import type { Cell } from "../../shared/caucus/rules.ts";
import { valueIn } from "../../shared/lines.ts";
import { figureLines } from "../../shared/report/note.ts";
import { type Effect, leafToName, naming, useEffectOf } from "../act-effect.ts";
import { type Cells, changesOf, figuresOn } from "../figures.ts";
import { signed } from "../keys.ts";
import { correctionText, countText, evidence, plain, reportText, reviewText } from "../notes.ts";
import { useReasonCheck } from "../public-reason.tsx";
import { inTab } from "../remembered.ts";
import { TextField } from "../text-field.tsx";
import { useUndo } from "../undo.ts";
import { say } from "../words.ts";
import { type Choice, Choices } from "./choices.tsx";
import { Correction } from "./correction.tsx";
import { passedOver } from "./list.tsx";
import { Overview } from "./overview.tsx";
import { newestRecordOf, type SheetRecord } from "./records.ts";
import { checked, type Reviewed, sheetIn, startOf } from "./reviewed.ts";
import { Signing, SigningPage } from "./signing.tsx";
import { say as ofReview } from "./words.ts";

/** An unsigned correction, which outlasts a reload. `of` names the person, the item and the figures that it corrects. */
interface Draft {
  of: string;
  corrected: Cells;
  reason: string;
  isTyping?: boolean;
  decision?: Choice;
}

export function Decide({ reviewed }: { reviewed: Reviewed }): JSX.Element {
  const {
    current: { item, own, does, desk, told },
    unit,
    place,
    rules,
    records,
    report,
    settle,
    tell,
  } = reviewed;
  // Without a report there is nothing to take or to hold. A correction then adopts a late report, or the paper.
  const hasReport = unit.head !== null;
  const [adopted, setAdopted] = useState<SheetRecord | undefined>(undefined);
  const start = adopted ?? startOf(reviewed);
  const of = `${desk.me?.number} ${item.id} ${unit.figures_leaf}`;
  const kept = JSON.parse(inTab.read("review") ?? "null") as Draft | null;
  const draft = kept?.of === of ? kept : null;
  const [decision, setDecision] = useState<Choice | null>(draft === null ? null : (draft.decision ?? "correct"));
  const isCall = decision === "phone";
  const hasOwnFigures = isCall || decision === "correct";
  const [isTyping, setTyping] = useState(draft !== null && draft.isTyping !== false);
  const [corrected, setCorrected] = useState<Cells>(draft?.corrected ?? report.figures);
  const [reason, setReason] = useState(draft?.reason ?? "");
  useEffect(
    () => inTab.write("review", JSON.stringify(hasOwnFigures ? { of, corrected, reason, isTyping, decision } : null)),
    [decision, corrected, reason, isTyping],
  );
  const reasonCheck = useReasonCheck(reason, place.unit, does);
  const remember = useUndo(setCorrected, decision);
  const correct = (cells: Cells): void => {
    remember(corrected, cells);
    setCorrected(cells);
  };
  const kind = decision === null ? "" : typeof decision === "string" ? decision : "take";
  const taken = typeof decision === "object" ? records.find(({ leaf }) => leaf === decision?.take) : undefined;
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
    return decision === null ? null : reviewText(unit, desk.genesis, decision, codes, why);
  };
  const preview = useMemo(() => textWith("preview"), [decision, corrected, adopted, newestRecordOf(unit)]);
  const isSigning = checks.refusal === null && decision !== "ask" && !isTyping;
  const effect = useEffectOf(isSigning ? preview : null, { isNew: true });
  const choose = (chosen: Choice | null, text = ""): void => {
    tell(null);
    setDecision(chosen);
    setTyping(chosen === "correct" || chosen === "phone");
    setAdopted(undefined);
    setCorrected(startOf(reviewed).figures);
    setReason(text);
  };
  const correctWith = (figures: Cells, record?: SheetRecord): void => {
    choose("correct");
    setTyping(false);
    setAdopted(record);
    setCorrected(figures);
  };
  const adopt = (record: SheetRecord): void => {
    if (hasReport) {
      choose("count");
      setAdopted(record);
    } else {
      correctWith(record.figures, record);
    }
  };
  const type = (): void => {
    tell(null);
    setTyping(true);
  };
  const sign = async (seen: Effect): Promise<void> => {
    const text = textWith(reason);
    tell(own === null ? say.keyWaits : plain(reason) === "" ? say.reasonMissing : null);
    if (plain(reason) === "") return document.getElementById("reason")?.focus();
    if (own === null || text === null || !(await reasonCheck.passes(text))) return;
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

  const cancel = (): void => choose(null);
  if (decision === null) return <Choices reviewed={reviewed} choose={choose} adopt={adopt} uphold={correctWith} />;
  if (isTyping)
    return (
      <Correction
        isCall={isCall}
        reviewed={reviewed}
        shown={shown}
        change={correct}
        done={() => setTyping(false)}
        cancel={cancel}
      />
    );
  if (decision === "ask") {
    const footer = (
      <>
        <TextField id="reason" label={say.question} maxLength={200} value={reason} change={setReason} isNext />
        <button type="button" onClick={() => void ask()}>
          {say.ask}
        </button>
        <button class="second" type="button" onClick={cancel}>
          {say.cancel}
        </button>
      </>
    );
    return <Overview reviewed={reviewed} footer={footer} hasNext />;
  }
  const hasTyped = hasOwnFigures && changesOf(rules, start.figures, corrected).length > 0;
  const other = (
    <>
      {hasOwnFigures && (
        <button class="second" type="button" onClick={type}>
          {say.changeFigure}
        </button>
      )}
      {effect !== null && effect.signers > 1 && <small>{ofReview.untilSecond}</small>}
    </>
  );
  return (
    <SigningPage reviewed={reviewed} decision={kind} shown={shown} taken={taken} back={hasTyped ? type : cancel}>
      <Signing
        key={newestRecordOf(unit)}
        {...checks}
        rules={rules}
        unit={place.unit}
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
