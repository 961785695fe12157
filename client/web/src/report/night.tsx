/**
 * A chair's own report: her precinct, the questions, and the outcome of sending. This part is loaded once a card is
 * known.
 */
import { useEffect, useState } from "preact/hooks";
import { get, type SheetOfUnit } from "../shared/api.ts";
import { parseRules } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { useRenewal } from "../shared/renewal.ts";
import { isSecretary } from "../shared/report/card.ts";
import { sign } from "../shared/report/note.ts";
import { useReported } from "../shared/report/reported.ts";
import { words } from "../shared/words/report/index.ts";
import { AddedSinceBegun, AddedSinceSigned } from "./added.tsx";
import { addressOf, go, useAddress } from "./address.ts";
import { Changes, StartCorrection } from "./correction.tsx";
import { PractiseFirst, SendEarly } from "./early.tsx";
import { WithCard } from "./embargo.tsx";
import { say as own } from "./headquarters-words.ts";
import { FromHeadquarters, Headquarters } from "./help.tsx";
import { useLine } from "./line.ts";
import {
  AnotherCard,
  IsThisYours,
  type OpenedCard,
  OtherElection,
  PlaceLine,
  practiceOf,
  useReadiness,
  WeakerKey,
} from "./opened-card.tsx";
import { headFor } from "./order.ts";
import { Outcome, Photograph, stateOf } from "./outcome.tsx";
import { useReports, useSheet } from "./phone.ts";
import { Questions, stepAt, useAwarding } from "./questions.tsx";
import { Recorded, sameReport } from "./recorded.tsx";
import { Secretary } from "./secretary.tsx";
import { headBeside } from "./send.ts";
import { type Room, sheetOf } from "./steps.tsx";

const say = words.report;

export { StillSending } from "./opened-card.tsx";

/** Both pages are loaded together, so that a shared phone changes cards without a network. */
export const Night = (card: OpenedCard) => (
  <WithCard card={card}>{isSecretary(card.held) ? <Secretary {...card} /> : <Chair {...card} />}</WithCard>
);

/** Whether a report would wait for reviewers. A second entry or a certification may come while the page is open. */
function useSettled(unit: SheetOfUnit, moments: readonly unknown[]): boolean {
  const [isSettled, setSettled] = useState(unit.settled);
  useEffect(() => {
    get<SheetOfUnit>(`/v1/units/${encodeURIComponent(unit.unit)}/sheet`, "no-cache").then(
      ({ settled }) => setSettled(settled),
      () => undefined,
    );
  }, [unit.unit, unit.settled, ...moments]);
  return isSettled;
}

function Chair(card: OpenedCard) {
  const { held, unit, opensAt } = card;
  const { draft, isKept, change } = useSheet(`${unit.election}.${unit.unit}`);
  const { reports, areKept, isPartnerWaiting, latest, add } = useReports(held, unit);
  const rules = parseRules(unit.rules);
  const room: Room = { rules, size: unit.delegates ?? unit.voters ?? null, draft, change };
  const awarding = useAwarding(room);
  const [isSigning, setSigning] = useState(false);
  const [isOvertaken, setOvertaken] = useState(false);
  const { isOnline, isStored, isOther } = useReadiness(card);
  /** The operators' report that she has corrected. Its code must not appear above the state of her correction. */
  const [corrected, setCorrected] = useState<string | undefined>(undefined);
  const address = useAddress(() => setOvertaken(false));
  const step = stepAt(room, address);
  useEffect(() => {
    document.title = `${unit.name} – ${say.title}`;
  }, [unit.name]);

  const isSettled = useSettled(unit, [step === null, address === addressOf("check"), reports[0]?.sent.state]);
  const isEarly = Date.now() < opensAt;
  const [newest] = reports;
  const head = headFor(reports, unit.head);
  const isVoided = newest !== undefined && stateOf(newest) === "none";
  const isReplacing = head !== null && !isVoided;
  const needsReviewers = isReplacing ? own.needsReviewers : own.afterCertification;
  const send = async (): Promise<void> => {
    if (headFor(await latest(), unit.head)?.leaf_hash !== head?.leaf_hash) return setOvertaken(true);
    const content = {
      election: unit.election,
      genesis: unit.genesis,
      unit: unit.unit,
      rules,
      sheet: sheetOf(room),
      head: (await headBeside(newest)) ?? head,
    };
    const report =
      (newest === undefined ? sameReport(reported, content, held) : null) ??
      (await sign(content, held, crypto.getRandomValues(new Uint8Array(16)), new Date()));
    add({ ...report, sent: { state: "waiting", isUntried: !navigator.onLine } });
    setCorrected(line.call?.entered?.leaf_hash);
    location.hash = "";
  };
  useRenewal(
    () => step === null && !isSigning && isKept && areKept && reports.every(({ sent }) => sent.state !== "waiting"),
  );

  const place = { election: unit.election, genesis: unit.genesis, unit: unit.unit };
  const line = useLine(held, place, [step === null, newest?.sent.state]);
  const isFirstScreen = step === null && newest === undefined;
  const reported = useReported(
    isFirstScreen || (step?.asks === "check" && isReplacing) ? unit : null,
    isFirstScreen ? line.call?.entered?.leaf_hash : undefined,
  );
  const isCallOpen = (line.call?.signatures ?? 0) > 0;
  const header = (
    <>
      <PlaceLine name={unit.name} isKept={isKept && areKept} isOnline={isOnline} />
      {isPartnerWaiting && <Says what="again">{own.secretaryWaits}</Says>}
      {step !== null && <AddedSinceBegun place={held.name} room={room} />}
      {step === null && newest !== undefined && <AddedSinceSigned report={newest} rules={rules} />}
      {isCallOpen && <Says what="again">{own.callUnfinished}</Says>}
      <FromHeadquarters line={line} corrected={corrected} />
    </>
  );
  const telephone = <Headquarters line={line} label={say.help} telephone={rules.telephone} />;
  if (isOther) return <OtherElection card={card} />;
  if (step !== null) {
    const warning =
      isSettled || unit.certified ? (
        <Says what="again">{isSettled ? needsReviewers : own.certified}</Says>
      ) : (
        isEarly && <SendEarly unit={unit} />
      );
    return (
      <>
        <Questions
          room={room}
          address={address}
          step={step}
          awarding={awarding}
          header={header}
          isCorrection={isReplacing && !isSettled}
          isSigning={isSigning}
          isOvertaken={isOvertaken}
          warning={
            <>
              {isReplacing && <Changes reported={reported} room={room} />}
              {warning}
            </>
          }
          send={() => {
            setSigning(true);
            void send().finally(() => setSigning(false));
          }}
        />
        {telephone}
      </>
    );
  }
  if (newest !== undefined) {
    return (
      <>
        {header}
        {(isCallOpen || line.call?.entered != null) && (
          <p>
            <b>{own.fromThisPhone}</b>
          </p>
        )}
        <Outcome
          report={newest}
          isKept={areKept}
          isCallOpen={isCallOpen}
          instead={isVoided && isSettled ? own.reviewersDecide : null}
          held={held}
          place={unit}
          room={room}
          correct={() => go(addressOf("check"))}
        />
        <AnotherCard card={card} />
        {telephone}
      </>
    );
  }
  const practice = practiceOf(room);
  return (
    <>
      <FromHeadquarters line={line} />
      <IsThisYours card={card} room={room} early={isEarly && <PractiseFirst unit={unit} practice={practice} />} />
      <Recorded reported={reported} card={card} room={room} />
      <p>{say.lede}</p>
      {(head !== null || isSettled) && <Says what="again">{isSettled ? needsReviewers : say.correction}</Says>}
      <StartCorrection reported={reported} room={room} />
      {(head !== null || line.call?.entered != null) && <Photograph held={held} place={place} />}
      {!isEarly && (
        <p>
          <a href={practice}>{say.practise}</a>
        </p>
      )}
      {telephone}
      {isStored && isKept && <p class="soft">{own.readyOffline}</p>}
      <p class="soft">{own.told}</p>
      <WeakerKey held={held} />
    </>
  );
}
