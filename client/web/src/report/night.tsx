/**
 * A chair's own report: her precinct, the questions, and the outcome of sending. This part is loaded once a card is
 * known.
 */
import { useEffect, useState } from "preact/hooks";
import type { SheetOfUnit } from "../api.ts";
import { parseRules } from "../caucus/rules.ts";
import { Says } from "../frame.tsx";
import { useRenewal } from "../renewal.ts";
import { words } from "../words/report/index.ts";
import { addressOf, go, useAddress } from "./address.ts";
import { Changes, StartCorrection } from "./correction.tsx";
import { PractiseFirst, SendEarly } from "./early.tsx";
import { say as own } from "./headquarters-words.ts";
import { FromHeadquarters, Headquarters } from "./help.tsx";
import { useLine } from "./line.ts";
import { sign } from "./note.ts";
import { headFor } from "./order.ts";
import { Outcome } from "./outcome.tsx";
import { useReports, useSheet } from "./phone.ts";
import { Questions, firstOf, stepAt, useAwarding } from "./questions.tsx";
import { headBeside, loadSending } from "./send.ts";
import { type Room, sheetOf } from "./steps.tsx";
import { type Held, keys } from "./storage.ts";

const say = words.report;

export function Night({ held, unit, opensAt, leave }: { held: Held; unit: SheetOfUnit; opensAt: number; leave: () => void }) {
  const { draft, isKept, change } = useSheet(`${unit.election}.${unit.unit}`);
  const { reports, areKept, latest, add } = useReports(held, unit);
  const rules = parseRules(unit.rules);
  const room: Room = { rules, size: unit.delegates ?? unit.voters ?? null, draft, change };
  const awarding = useAwarding(room);
  const [isSigning, setSigning] = useState(false);
  const [isOvertaken, setOvertaken] = useState(false);
  const [isOther, setOther] = useState(false);
  const [isOnline, setOnline] = useState(navigator.onLine);
  const [isStored, setStored] = useState(false);
  /** The operators' report that she has corrected. Its code must not appear above the state of her correction. */
  const [corrected, setCorrected] = useState<string | undefined>(undefined);
  const address = useAddress(() => setOvertaken(false));
  const step = stepAt(room, address);
  useEffect(() => { document.title = `${unit.name} – ${say.title}`; }, [unit.name]);
  useEffect(() => void loadSending(held, unit.genesis).then((isOwn) => setOther(!isOwn), () => undefined), [held, unit.genesis, isOnline]);
  useEffect(() => {
    const wired = (): void => setOnline(navigator.onLine);
    for (const event of ["online", "offline"]) addEventListener(event, wired);
    void navigator.storage?.persist?.();
    return () => { for (const event of ["online", "offline"]) removeEventListener(event, wired); };
  }, []);
  // The worker is ready once it has stored every script.
  useEffect(() => void navigator.serviceWorker?.ready.then(() => keys.restore()).then(setStored), []);

  const isEarly = Date.now() < opensAt;
  const [newest] = reports;
  const head = headFor(reports, unit.head);
  const send = async (): Promise<void> => {
    if (headFor(await latest(), unit.head)?.leaf_hash !== head?.leaf_hash) return setOvertaken(true);
    const content = { election: unit.election, genesis: unit.genesis, unit: unit.unit, rules, sheet: sheetOf(room), head: (await headBeside(newest)) ?? head };
    const report = await sign(content, held, crypto.getRandomValues(new Uint8Array(16)), new Date());
    add({ ...report, sent: { state: "waiting", isUntried: !navigator.onLine } });
    setCorrected(line.call?.entered?.leaf_hash);
    location.hash = "";
  };
  useRenewal(() => step === null && !isSigning && isKept && areKept && reports.every(({ sent }) => sent.state !== "waiting"));

  const place = { election: unit.election, genesis: unit.genesis, unit: unit.unit };
  const line = useLine(held, place, [step === null, newest?.sent.state]);
  const isCallOpen = (line.call?.signatures ?? 0) > 0;
  const header = (
    <>
      <p class="row place">
        <strong translate={false}>{unit.name}</strong>
        <small>{isKept && areKept ? say.saved : say.noStorage}</small>
        {!isOnline && <small role="status">! {say.offline}</small>}
      </p>
      {isCallOpen && <Says what="again">{own.callUnfinished}</Says>}
      <FromHeadquarters line={line} corrected={corrected} />
    </>
  );
  const telephone = <Headquarters line={line} label={say.help} telephone={rules.telephone} />;
  if (isOther) return <><Says what="wrong">{say.otherElection(unit.rehearsal)}</Says><button class="second" type="button" onClick={leave}>{say.no}</button></>;
  if (step !== null) {
    const warning = unit.settled || unit.certified ? <Says what="again">{unit.settled ? own.needsReviewers : own.certified}</Says> : isEarly && <SendEarly unit={unit} />;
    return (
      <>
        <Questions room={room} address={address} step={step} awarding={awarding} header={header} isCorrection={head !== null && !unit.settled} isSigning={isSigning} isOvertaken={isOvertaken}
          warning={<>{head !== null && <Changes unit={unit} room={room} />}{warning}</>}
          send={() => {
            setSigning(true);
            void send().finally(() => setSigning(false));
          }} />
        {telephone}
      </>
    );
  }
  if (newest !== undefined) {
    return (
      <>
        {header}
        {(isCallOpen || line.call?.entered != null) && <p><b>{own.fromThisPhone}</b></p>}
        <Outcome report={newest} isKept={areKept} isCallOpen={isCallOpen} held={held} place={unit} room={room} correct={() => go(addressOf("check"))} />
        {telephone}
      </>
    );
  }
  const [first, practice] = [firstOf(room), `?practice${rules.award === null ? "=count" : ""}`];
  return (
    <>
      <FromHeadquarters line={line} />
      <p>{say.isThisYours}</p>
      <h1 translate={false}>{unit.name}</h1>
      <p translate={false}>{unit.county} {unit.unit}</p>
      {isEarly && <PractiseFirst unit={unit} practice={practice} />}
      <div class="row">
        <a class={isEarly ? "button second" : "button"} href={first} onClick={(event) => { event.preventDefault(); go(first); }}>{say.yes}</a>
        <button class="second" type="button" onClick={leave}>{say.no}</button>
      </div>
      <p>{say.lede}</p>
      {head !== null && <Says what="again">{unit.settled ? own.needsReviewers : say.correction}</Says>}
      <StartCorrection unit={unit} leaf={line.call?.entered?.leaf_hash} room={room} />
      {!isEarly && <p><a href={practice}>{say.practise}</a></p>}
      {telephone}
      {isStored && isKept && <p class="soft">{own.readyOffline}</p>}
      <p class="soft">{own.told}</p>
      {isSecureContext && held.key instanceof Uint8Array && <Says what="again">{say.weaker}</Says>}
    </>
  );
}
