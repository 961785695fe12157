/**
 * The secretary's second entry of the sheet. Her page never requests or shows the chair's figures, also after she has
 * signed: if she could copy them, her entry would verify nothing. It tells headquarters nothing else, because
 * headquarters would take that for the chair's progress.
 */
import { useEffect, useState } from "preact/hooks";
import { Calling } from "../shared/calling.tsx";
import { partOf } from "../shared/caucus/contests.ts";
import { parseRules } from "../shared/caucus/rules.ts";
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { useRenewal } from "../shared/renewal.ts";
import { signEntry } from "../shared/report/note.ts";
import type { Report } from "../shared/report/storage.ts";
import { words } from "../shared/words/report/index.ts";
import { AddedSinceBegun, AddedSinceSigned } from "./added.tsx";
import { addressOf, go, useAddress } from "./address.ts";
import { IsThisYours, isEarly, PractiseLater, SendEarly } from "./early.tsx";
import { say as shared } from "./headquarters-words.ts";
import { useNews } from "./news.ts";
import { AnotherCard, type OpenedCard, OtherElection, PlaceLine, useReadiness, WeakerKey } from "./opened-card.tsx";
import { nextEntry } from "./order.ts";
import { AfterReceipt, isRevoked, LOOK, OwnFigures, Panel, stateOf, Unrecorded } from "./outcome.tsx";
import { useReports, useSheet } from "./phone.ts";
import { Questions, stepAt } from "./questions.tsx";
import { say } from "./secretary-words.ts";
import { isWaiting, receiptOf, situationOf } from "./situation.ts";
import { type Room, sheetOf } from "./steps.tsx";
import { isTrial, signingTime, Trial, useTrial } from "./trials.tsx";
import { Typed } from "./unsent.tsx";

export function Secretary(card: OpenedCard) {
  const { held, unit } = card;
  // The chair may have typed her own sheet on this phone.
  const { draft, isKept, change } = useSheet(`${unit.election}.${unit.unit}/s`);
  const { reports: all, areRead, areKept, isPartnerWaiting, latest, add } = useReports(held, unit);
  const reports = all.filter((entry) => !isTrial(card, entry));
  useNews(reports.some(({ sent }) => sent.state === "received") ? unit.unit : null, false);
  const { isOnline, isStored, isOther } = useReadiness(card);
  const rules = parseRules(unit.rules);
  const room: Room = { rules, size: unit.delegates ?? unit.voters ?? null, draft, change };
  const [isSigning, setSigning] = useState(false);
  const address = useAddress();
  const step = stepAt(room, address);
  const trial = useTrial(card, all, room, step !== null);
  useEffect(() => {
    document.title = `${unit.name} – ${say.title}`;
  }, [unit.name]);
  useRenewal(() => step === null && !isSigning && isKept && areKept && !all.some(isWaiting));

  const send = async (): Promise<void> => {
    setSigning(true);
    const content = { ...unit, rules, sheet: sheetOf(room) };
    const entry = await signEntry(content, held, nextEntry(await latest()), signingTime(card));
    add({ ...entry, sent: { state: "waiting", isUntried: !navigator.onLine } });
    location.hash = "";
  };

  if (isOther) return <OtherElection card={card} />;
  if (!areRead && step === null) return <p role="status">{words.waitingForNode}</p>;
  const [newest] = reports;
  // She is told nothing about the chair's figures.
  const told = { hasReport: false, figures: null, isEntered: false };
  const { unsent, oldCode } = situationOf({ rules, reports, draft, typed: sheetOf(room) }, told);
  const isTyped = step === null && (trial === undefined || newest !== undefined);
  const place = <PlaceLine name={unit.name} isKept={isKept && areKept} isOffline={!isOnline && step !== null} />;
  const warning = (
    <>
      <p>{reports.some(({ sent }) => sent.state !== "refused") ? say.replaces : say.effect}</p>
      {isEarly(card) && <SendEarly card={card} sentence={say.notOpen} />}
    </>
  );
  return (
    <>
      <p class="role">{say.title}</p>
      {isPartnerWaiting && <Says what="again">{say.chairWaits}</Says>}
      {isTyped && unsent.map((one) => <Typed key={one.kind} unsent={one} room={room} />)}
      {step !== null && <AddedSinceBegun place={held.name} room={room} />}
      {step !== null && (
        <Questions
          room={room}
          address={address}
          step={step}
          header={place}
          isSigning={isSigning}
          warning={warning}
          send={() => void send().finally(() => setSigning(false))}
        />
      )}
      {step === null && newest === undefined && trial !== undefined && (
        <Trial card={card} trial={trial} telephone={rules.telephone} />
      )}
      {step === null && newest === undefined && <Start card={card} room={room} isReadyOffline={isStored && isKept} />}
      {step === null && newest !== undefined && (
        <>
          {place}
          <AddedSinceSigned report={newest} rules={rules} />
          <EntryOutcome entry={newest} isKept={areKept} isNewCode={oldCode !== null} room={room} />
          {receiptOf(newest) === null && reports.some(receiptOf) && (
            <p>
              <b>{say.earlierStands}</b>
            </p>
          )}
          <AnotherCard card={card} />
        </>
      )}
      {rules.telephone !== null && (
        <p class="quiet">
          <Calling text={words.report.callUs} telephone={rules.telephone} />
        </p>
      )}
    </>
  );
}

function Start({ card, room, isReadyOffline }: { card: OpenedCard; room: Room; isReadyOffline: boolean }) {
  return (
    <>
      <IsThisYours card={card} room={room} sentence={say.notOpen} />
      <p>{say.lede}</p>
      <p>{words.report.lede}</p>
      <PractiseLater card={card} room={room} />
      {isReadyOffline && <p class="soft">{shared.readyOffline}</p>}
      <WeakerKey held={card.held} />
    </>
  );
}

/** An entry that waits for the chair's report is in order. One that differs, or may differ, is not. */
const ENTRY_LOOK = { ...LOOK, unknown: LOOK.sending, none: LOOK.unknown, rival: LOOK.declined };

interface EntryProps {
  entry: Report;
  isKept: boolean;
  isNewCode: boolean;
  room: Room;
}

function EntryOutcome({ entry, isKept, isNewCode, room }: EntryProps) {
  const [state, receipt] = [stateOf(entry), receiptOf(entry)];
  const [title, next = ""] = isRevoked(entry.sent) ? say.revoked : { ...words.report.states, ...say.states }[state];
  const { telephone } = room.rules;
  const differing = entry.sent.state === "received" && state === "rival" ? (entry.sent.contests ?? []) : [];
  return (
    <>
      <Panel look={ENTRY_LOOK[state]} title={title} code={receipt?.code}>
        {receipt !== null && <p>{isNewCode ? say.newCode : say.code}</p>}
      </Panel>
      {differing.map((id) => (
        <p key={id}>
          <b>{say.differsIn(partOf(room.rules, id)?.contest?.name ?? id)}</b>
        </p>
      ))}
      <p>
        <Calling text={next} telephone={telephone} />
      </p>
      <AfterReceipt report={entry} telephone={telephone} />
      <Unrecorded sent={entry.sent} isKept={isKept} telephone={telephone} />
      <OwnFigures report={entry} room={room}>
        {!isRevoked(entry.sent) && state !== "lost" && (
          <p>
            <Button class="second" text={say.correct} onClick={() => go(addressOf("check"))} />
          </p>
        )}
      </OwnFigures>
    </>
  );
}
