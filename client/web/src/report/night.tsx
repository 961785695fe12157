/** A chair's own report: her precinct, the questions, and the outcome of sending. */
import { useEffect, useRef, useState } from "preact/hooks";
import { hex } from "../../../verifier/src/bytes.ts";
import { Calling } from "../shared/calling.tsx";
import { parseRules } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { keep, kept } from "../shared/kept.ts";
import { useRenewal } from "../shared/renewal.ts";
import { isSecretary, isSpare } from "../shared/report/card.ts";
import { sign } from "../shared/report/note.ts";
import { reportedIn, useReported } from "../shared/report/reported.ts";
import { learnNodes } from "../shared/submission/nodes.ts";
import { showTimesIn } from "../shared/words/language.ts";
import { words } from "../shared/words/report/index.ts";
import { AddedSinceBegun, AddedSinceSigned } from "./added.tsx";
import { addressOf, useAddress } from "./address.ts";
import { Changes } from "./correction.tsx";
import { isEarly, SendEarly } from "./early.tsx";
import { WithCard } from "./embargo.tsx";
import { Entered } from "./entered.tsx";
import { say as own } from "./headquarters-words.ts";
import { ExpectedCall, FromHeadquarters, Headquarters } from "./help.tsx";
import { Leftovers, rememberChair } from "./leftovers.tsx";
import { useLine } from "./line.ts";
import { Trace, useNews, useOnNews } from "./news.ts";
import { type OpenedCard, OtherElection, PlaceLine, useReadiness, WeakerKey } from "./opened-card.tsx";
import { headFor } from "./order.ts";
import { stateOf } from "./outcome.tsx";
import { Elsewhere, isCallOpen, Own, Start, useIsCallLater } from "./overview.tsx";
import { useReports, useSheet } from "./phone.ts";
import { Camera, usePhotograph } from "./photograph.tsx";
import { Questions, stepAt } from "./questions.tsx";
import { isSignedBy, sameReport } from "./recorded.tsx";
import { Secretary } from "./secretary.tsx";
import { headBeside } from "./send.ts";
import { isWaiting, receiptOf, saysAlready, situationOf } from "./situation.ts";
import { type Room, sheetOf } from "./steps.tsx";
import { whySettled } from "./story.tsx";
import { isTrial, signingTime, Trial, useTrial } from "./trials.tsx";
import { Typed } from "./unsent.tsx";

const say = words.report;

export function Night(card: OpenedCard) {
  useElectionZone();
  return (
    <WithCard card={card}>
      {isSecretary(card.held) ? (
        <>
          <Leftovers />
          <Secretary {...card} />
        </>
      ) : (
        <Chair {...card} />
      )}
    </WithCard>
  );
}

const ZONE = "tally.zone";

/** Shows times in the election's time zone, which this phone keeps for visits without a network. */
function useElectionZone(): void {
  const [, setZone] = useState(() => applied(kept<string>(ZONE)));
  useEffect(() => {
    void learnNodes().then(
      (node) => {
        if (node === null) return;
        keep(ZONE, node.time_zone ?? null);
        setZone(applied(node.time_zone ?? null));
      },
      () => undefined,
    );
  }, []);
}

function applied(zone: string | null): string | null {
  showTimesIn(zone);
  return zone;
}

function Chair(card: OpenedCard) {
  const { held, unit, form, readForm } = card;
  const { draft, isKept, change } = useSheet(`${unit.election}.${unit.unit}`);
  const { reports: all, areRead, areKept, isPartnerWaiting, latest, add } = useReports(held, unit);
  const withoutTrials = (some: typeof all) => some.filter((report) => !isTrial(card, report));
  const reports = withoutTrials(all);
  const rules = parseRules(unit.rules);
  const room: Room = { rules, size: unit.delegates ?? unit.voters ?? null, draft, change };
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

  useEffect(readForm, [unit.unit, step === null, address === addressOf("check"), reports[0]?.sent.state]);
  useOnNews(readForm);
  const isSettled = form.settled;
  const trial = useTrial(card, all, room, step !== null);
  const [newest] = reports;
  const head = headFor(reports, unit.head);
  const isVoided = newest !== undefined && stateOf(newest) === "none";
  const isReplacing = head !== null && !isVoided;
  const send = async (): Promise<void> => {
    if (headFor(withoutTrials(await latest()), unit.head)?.leaf_hash !== head?.leaf_hash) return setOvertaken(true);
    if (
      newest !== undefined &&
      isSignedBy(held, newest.note) &&
      newest.leaf === head?.leaf_hash &&
      saysAlready(newest, { rules, sheet: sheetOf(room) })
    ) {
      location.hash = "";
      return;
    }
    const content = { ...unit, rules, sheet: sheetOf(room), head: (await headBeside(newest)) ?? head };
    const report =
      (newest === undefined ? sameReport(reported, content, held) : null) ??
      (await sign(content, held, signingTime(card)));
    add({ ...report, sent: { state: "waiting", isUntried: !navigator.onLine } });
    setCorrected(line.call?.entered?.leaf_hash);
    location.hash = "";
  };
  const place = { election: unit.election, genesis: unit.genesis, unit: unit.unit };
  useEffect(() => rememberChair(place), [unit.unit]);
  const line = useLine(held, place, [step === null, newest?.sent.state]);
  const hasReported = unit.head !== null || line.call?.entered != null || reports.some(receiptOf);
  const trace = useNews(hasReported ? unit.unit : null, true, [newest?.sent.state, line.call?.entered?.leaf_hash]);
  const needsReviewers = isReplacing ? whySettled(trace, form.certified) : own.afterCertification;
  const reported = useReported(step?.asks === "check" && isReplacing ? unit : null);
  const camera = usePhotograph(held, place, trace);
  useRenewal(() => step === null && !isSigning && isKept && areKept && !camera.isBegun && !all.some(isWaiting));
  const isCallLater = useIsCallLater(line, newest);
  const entered = isCallOpen(line) || line.call?.entered?.leaf_hash === corrected ? null : line.call?.entered;
  // Above a question, only a report that operators have recorded meanwhile is news.
  const seen = useRef<string | undefined>(undefined);
  if (step === null) seen.current = entered?.leaf_hash;
  const placeLine = <PlaceLine name={unit.name} isKept={isKept && areKept} isOffline={!isOnline && step !== null} />;
  const notices = (
    <>
      {isPartnerWaiting && <Says what="again">{own.secretaryWaits}</Says>}
      {line.isRefused && newest?.sent.state !== "refused" && (
        <Says what="again">
          <Calling text={own.cardRefused} telephone={rules.telephone} />
        </Says>
      )}
      <FromHeadquarters line={line} />
    </>
  );
  const telephone = <Headquarters line={line} label={say.help} telephone={rules.telephone} />;
  if (isOther) return <OtherElection card={card} />;
  if (!areRead && step === null) return <p role="status">{words.waitingForNode}</p>;
  if (step !== null) {
    const isSuspended = form.suspended?.includes(hex(held.id)) === true;
    const [caution] = [
      isSuspended && own.spareInUse,
      isSettled && needsReviewers,
      form.certified && own.certified,
      form.closed && own.afterClose,
    ].filter(Boolean);
    const warning = caution ? <Says what="again">{caution}</Says> : isEarly(card) && <SendEarly card={card} />;
    const header = (
      <>
        {placeLine}
        {isSuspended && step.asks !== "check" && <Says what="again">{own.spareInUse}</Says>}
        <AddedSinceBegun place={held.name} room={room} />
        {isCallOpen(line) && <p>{own.callOrPage}</p>}
        {line.call !== null && entered != null && entered.leaf_hash !== seen.current && (
          <div class={`panel ${entered.counts ? "done" : "again"}`} role="status">
            <Entered call={line.call} unit={unit.unit} />
          </div>
        )}
        {notices}
        <ExpectedCall line={line} />
      </>
    );
    return (
      <>
        <Questions
          room={room}
          address={address}
          step={step}
          header={header}
          changes={isReplacing && <Changes reported={reported} room={room} />}
          isSigning={isSigning}
          isOvertaken={isOvertaken}
          warning={
            <>
              {isReplacing && !isSettled && !isSuspended && <p>{hasReported ? say.correction : own.replacesUnsent}</p>}
              {isSpare(held) && !isSuspended && <p>{own.sendsWithSpare}</p>}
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
  // A report that operators have entered is newer than every report with a receipt on this phone.
  const isEntered = entered?.counts === true;
  const isOwnNewest = newest !== undefined && (receiptOf(newest) === null || !isEntered);
  const figures = (trace && reportedIn(trace, rules)?.sheet) ?? null;
  const told = { hasReport: (trace ?? form).head !== null || isEntered, figures, isEntered };
  const situation = situationOf({ rules, reports, draft, typed: sheetOf(room) }, told);
  const common = { card, room, line, isSettled, whySettled: whySettled(trace, form.certified) };
  const changeAfresh: Room["change"] = (edit) => change(() => edit({ cells: {}, ties: [] }));
  const elsewhere = (
    <Elsewhere {...common} room={situation.isDraftOutdated ? { ...room, change: changeAfresh } : room} />
  );
  const withoutOwn = head !== null || line.call?.entered != null ? elsewhere : <Start {...common} />;
  return (
    <Trace.Provider value={trace}>
      <Camera.Provider value={camera}>
        {notices}
        {trial === undefined || newest !== undefined
          ? situation.unsent.map((unsent) => <Typed key={unsent.kind} unsent={unsent} room={room} />)
          : null}
        {trial !== undefined && head === null && newest === undefined && (
          <Trial card={card} trial={trial} telephone={rules.telephone} />
        )}
        {isOwnNewest ? (
          <>
            {placeLine}
            <AddedSinceSigned report={newest} rules={rules} />
            <Own
              {...common}
              report={newest}
              situation={situation}
              figures={figures}
              isKept={areKept}
              isCallLater={isCallLater}
              hasEntered={entered != null && receiptOf(newest) !== null}
            />
          </>
        ) : (
          withoutOwn
        )}
        {newest !== undefined && form.closed && <p class="soft">{own.isClosed}</p>}
        {telephone}
        {newest === undefined && (
          <>
            {isStored && isKept && <p class="soft">{own.readyOffline}</p>}
            <p class="soft">{own.told}</p>
            <WeakerKey held={held} />
          </>
        )}
      </Camera.Provider>
    </Trace.Provider>
  );
}
