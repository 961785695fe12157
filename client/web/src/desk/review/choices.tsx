/** The first screen of a review: a reviewer chooses a decision, and a supervisor can only pass it on. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { openDisputesIn, upheldIn } from "../../shared/disputes.ts";
import { Button } from "../../shared/elements.tsx";
import { isCallWithoutCode } from "../../shared/report/reported.ts";
import { stopIn, useEffectOf } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { ActButton } from "../button.tsx";
import { hasSignature } from "../current-item.ts";
import { answerText, type Decision, type Figures } from "../notes.ts";
import { say as ofPaper } from "../paper/words.ts";
import type { Act } from "../session.ts";
import { SureButton } from "../sure.tsx";
import { say as atDesk } from "../words.ts";
import type { Verdict } from "./answer.tsx";
import { CALL_REASON, CallBack } from "./call-back.tsx";
import { claimedFigures } from "./disputes.tsx";
import { choiceLabel, Overview } from "./overview.tsx";
import { differencesIn, isOpenCount, isWhole, type SheetRecord, uncountedIn } from "./records.ts";
import { Referral } from "./referral.tsx";
import { awaitsDecision, headingOf, type Reviewed, startOf } from "./reviewed.ts";
import { twinsIn } from "./twins.ts";
import { say } from "./words.ts";

export type Choice = Decision | Verdict | "correct" | "count" | "decline" | "phone";

interface Props {
  reviewed: Reviewed;
  /** `text` is a reason or a question to start from. */
  choose: (choice: Choice, text?: string) => void;
  /** Signs the whole sheet of a record as a new count. */
  adopt: (record: SheetRecord) => void;
  /** Corrects the report with a campaign's figures. */
  uphold: (figures: Figures) => void;
}

export function Choices({ reviewed, choose, adopt, uphold }: Props): JSX.Element {
  const { unit, rules, records, isUnsigned } = reviewed;
  const { desk } = reviewed.current;
  // Any decision shows whether cards can still sign.
  const probe = useMemo(() => answerText(desk, "0".repeat(64), false, "preview"), [desk.genesis]);
  const stop = stopIn(useEffectOf(reviewed.place.certified ? probe : null, { isNew: true }));
  const hasReport = unit.head !== null;
  const [difference] = differencesIn(rules, records);
  const isLate = uncountedIn(unit, records) !== undefined;
  const isOpen = unit.findings.some(({ state }) => state === "open");
  const hasTwin = difference === undefined && twinsIn(unit).length > 0;
  // If records contradict each other, the page favours none.
  const mustChoose = difference !== undefined && (hasReport || isLate);
  const adopted = hasReport || mustChoose ? undefined : records.find((record) => record === startOf(reviewed));
  const choiceOf = (record: SheetRecord): JSX.Element | false => {
    if (!record.isCurrent && (!mustChoose || !isWhole(record))) return false;
    // Only a new count settles one that was not adopted.
    if (records.some(isOpenCount) && (record.isCurrent || isOpenCount(record)))
      return button(choiceLabel(records, record), () => adopt(record));
    // Taking a record with the report's figures would end the chair's receipt, and would settle no finding.
    if (record.isCurrent || (hasReport && record.isEqual))
      return isOpen && button(choiceLabel(records, record), () => choose("accept"));
    return button(choiceLabel(records, record), () => (hasReport ? choose({ take: record.leaf }) : adopt(record)));
  };
  const ask = button(atDesk.ask, () => choose("ask", hasTwin ? say.sameCountsQuestion : difference), hasTwin);
  const disputes = [...openDisputesIn(unit), ...upheldIn(unit)];
  const isCall = unit.origin === "changed_call" || isCallWithoutCode(reviewed.report.note);
  const mayCallBack = hasReport ? isCall : !isLate && adopted === undefined;
  const isPlain = !mustChoose && disputes.length === 0;
  const verdictsOn = (dispute: (typeof disputes)[number], at: number): JSX.Element => {
    const named = (label: string): string => (disputes.length > 1 ? `${label} (${at + 1})` : label);
    const figures = claimedFigures(unit, rules, dispute);
    const answer = (isUpheld: boolean) => () => choose({ dispute: dispute.leaf_hash, isUpheld });
    const isAnswered = !openDisputesIn(unit).includes(dispute);
    return (
      <span key={dispute.leaf_hash} class="verdicts">
        {figures !== null && button(named(atDesk.upholdAndCorrect), () => uphold(figures))}
        {figures === null && !isAnswered && button(named(atDesk.uphold), answer(true))}
        {!isAnswered && button(named(atDesk.rejectDispute), answer(false))}
      </span>
    );
  };
  // Two readers could not agree on a photograph that is the precinct's only record.
  const mayType = !hasReport && !isLate && adopted === undefined && reviewed.hasPicture;
  const footer = (
    <>
      {hasTwin && ask}
      {disputes.map(verdictsOn)}
      {hasReport &&
        button(mustChoose ? say.neither : atDesk.correct, () => choose("correct"), isPlain && !hasTwin && !isCall)}
      {adopted !== undefined && button(headingOf(reviewed, "correct"), () => adopt(adopted), true)}
      {mayType && button(say.typePhotograph, () => choose("correct"), true)}
      {mayCallBack && button(say.callBack.open, () => choose("phone", CALL_REASON), !mayType)}
      {isLate && button(atDesk.decisions.decline ?? "", () => choose("decline"))}
      {isOpen && !mustChoose && button(atDesk.accept, () => choose("accept"))}
      {!hasTwin && ask}
      {hasReport &&
        button(isUnsigned ? ofPaper.holdUnsigned : atDesk.hold, () =>
          choose("hold", isUnsigned ? ofPaper.unsignedComment : ""),
        )}
      <CloseReview {...reviewed} />
      {mustChoose && <small>{say.effectFirst}</small>}
    </>
  );
  const hasNext = hasReport ? isPlain : adopted !== undefined || mayCallBack;
  const numbers = reviewed.requests.length > 0 && !mayCallBack && <CallBack reviewed={reviewed} isAsked />;
  const first = { ...reviewed, notices: [reviewed.notices, numbers] };
  if (stop?.code === "key_files_only") {
    const notice = (
      <>
        <p>{sentenceOf(stop)}</p>
        <CloseReview {...reviewed} />
      </>
    );
    return <Overview reviewed={reviewed} footer={notice} />;
  }
  return <Overview reviewed={first} choiceOf={choiceOf} footer={footer} hasNext={hasNext} />;
}

export function Supervise({ reviewed }: { reviewed: Reviewed }): JSX.Element {
  const { current, place } = reviewed;
  const footer = (
    <>
      {hasSignature(current.item) && <p>{atDesk.waitsForReviewer}</p>}
      <Referral current={current} place={place} />
      <CloseReview {...reviewed} />
    </>
  );
  return <Overview reviewed={reviewed} footer={footer} />;
}

const button = (name: string, press: () => void, isPrimary = false): JSX.Element => (
  <Button class={isPrimary ? "" : "second"} text={name} data-next={isPrimary ? "" : undefined} onClick={press} />
);

/** Ends a review that somebody has opened although the ledger asks for none. */
function CloseReview(reviewed: Reviewed): JSX.Element | null {
  const { unit, requests } = reviewed;
  const { item, does } = reviewed.current;
  if (awaitsDecision(reviewed) || hasSignature(item)) return null;
  const act: Act = { end: { item: item.id, ending: "settled" } };
  const label = unit.head === null ? ofPaper.leaveOut : atDesk.nothingToCorrect;
  return requests.length === 0 ? (
    <ActButton does={does} act={act}>
      {label}
    </ActButton>
  ) : (
    <SureButton question={atDesk.referral.drops(requests.join(" "))} work={() => does(act)}>
      {label}
    </SureButton>
  );
}
