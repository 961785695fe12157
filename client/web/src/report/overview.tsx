/** The chair's page between the questions. It shows one state, from this phone, from the nodes or from her call. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Sheet } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { keep, kept } from "../shared/kept.ts";
import { sheetIn } from "../shared/report/note.ts";
import { useReported } from "../shared/report/reported.ts";
import type { Report } from "../shared/report/storage.ts";
import { words } from "../shared/words/report/index.ts";
import { StartCorrection } from "./correction.tsx";
import { IsThisYours, PractiseLater } from "./early.tsx";
import { Entered } from "./entered.tsx";
import { say } from "./headquarters-words.ts";
import { ExpectedCall } from "./help.tsx";
import type { Line } from "./line.ts";
import { AnotherCard, type OpenedCard, practiceOf } from "./opened-card.tsx";
import { LOOK, Outcome, OwnFigures, Panel, stateOf } from "./outcome.tsx";
import { BegunPhotograph } from "./photograph.tsx";
import { Recorded } from "./recorded.tsx";
import { receiptOf, type Situation } from "./situation.ts";
import type { Room } from "./steps.tsx";
import { Overruled } from "./story.tsx";
import { StillCounts } from "./unsent.tsx";

interface Props {
  card: OpenedCard;
  room: Room;
  line: Line;
  /** Whether a report would wait for reviewers, and the sentence that says why a correction would. */
  isSettled: boolean;
  whySettled: string;
}

export const isCallOpen = ({ call }: Line): boolean => (call?.signatures ?? 0) > 0;

/** Operators have figures that are not recorded yet. */
function OpenCall({ line }: { line: Line }): JSX.Element {
  const isSigned = (line.call?.signatures ?? 0) > 1;
  return (
    <Panel look={LOOK.unconfirmed} title={say.callNotRecorded}>
      <p>{isSigned ? say.waitForCode : say.callUnfinished}</p>
    </Panel>
  );
}

/** The precinct has no report. */
export function Start({ card, room, line, isSettled }: Props): JSX.Element {
  return (
    <>
      {isCallOpen(line) && <Says what="again">{say.callOrPage}</Says>}
      <ExpectedCall line={line} />
      <IsThisYours card={card} room={room} />
      <p>{words.report.lede}</p>
      {isSettled && <Says what="again">{say.afterCertification}</Says>}
      <PractiseLater card={card} room={room} />
      <BegunPhotograph />
    </>
  );
}

/** The current report did not come from this phone. */
export function Elsewhere(props: Props): JSX.Element {
  const { card, room, line, isSettled } = props;
  const { call } = line;
  const told = call?.entered?.leaf_hash ?? card.unit.head?.leaf_hash;
  const [moved, setMoved] = useState<{ from: string | undefined; to: string | null } | null>(null);
  const head = moved !== null && moved.from === told ? moved.to : told;
  const reported = useReported(head === null ? null : card.unit, head ?? "");
  if (head === null) return <Start {...props} />;
  const entered = call?.entered == null ? null : <Entered call={call} unit={card.unit.unit} />;
  const setAside = call?.entered?.counts === false && (
    <Panel look={LOOK.none} title={say.otherCounts}>
      {entered}
    </Panel>
  );
  return (
    <>
      <p class="place">
        <strong translate={false}>{card.unit.name}</strong>
      </p>
      <Recorded
        reported={reported}
        card={card}
        room={room}
        moved={(to) => setMoved({ from: told, to })}
        instead={isCallOpen(line) ? <OpenCall line={line} /> : setAside || null}
        entered={entered}
      >
        <ExpectedCall line={line} />
      </Recorded>
      {isSettled && <p class="soft">{props.whySettled}</p>}
      <AnotherCard card={card} />
      <p class="quiet">
        <a href={practiceOf(room)}>{words.report.practise}</a>
      </p>
    </>
  );
}

/** Whether an open call began after this report, to correct it. Otherwise she gave up the call and sent the report. */
export function useIsCallLater(line: Line, report: Report | undefined): boolean {
  const name = `tally.before-call.${line.place.genesis}.${line.place.unit}`;
  useEffect(() => {
    if (line.call !== null && !isCallOpen(line) && report !== undefined) keep(name, report.leaf);
  }, [line.call]);
  return isCallOpen(line) && kept<string>(name) === report?.leaf;
}

interface OwnProps extends Props {
  report: Report;
  situation: Situation;
  /** The figures that count, if they are not hers and the nodes have sent them. */
  figures: Sheet | null;
  isKept: boolean;
  isCallLater: boolean;
  /** Whether to mention a newer report from operators that does not count. */
  hasEntered: boolean;
}

/** The newest report came from this phone. */
export function Own(props: OwnProps): JSX.Element {
  const { card, room, line, isSettled, report, situation, figures, isCallLater, hasEntered } = props;
  const state = stateOf(report);
  const isReceived = receiptOf(report) !== null;
  if (isCallLater && isReceived) {
    return (
      <>
        <OpenCall line={line} />
        <ExpectedCall line={line} />
        <StartCorrection known={sheetIn(report.note, room.rules, room.size)} room={room} />
        <BegunPhotograph />
        <OwnFigures report={report} room={room} />
        <AnotherCard card={card} />
      </>
    );
  }
  const instead = state === "none" && isSettled ? say.reviewersDecide : null;
  const mayHaveArrived = state === "sending" || state === "unconfirmed";
  return (
    <>
      <Outcome {...props} instead={instead} isRehearsal={card.unit.rehearsal}>
        {!isReceived && (
          <StillCounts counting={situation.counting} figures={figures} mayHaveArrived={mayHaveArrived} room={room} />
        )}
        {["rival", "declined", "replaced"].includes(state) && <Overruled leaf={report.leaf} rules={room.rules} />}
        {isCallOpen(line) && isReceived && <p>{say.sentSinceCall}</p>}
        <ExpectedCall line={line} />
        {hasEntered && line.call !== null && <Entered call={line.call} unit={card.unit.unit} />}
      </Outcome>
      <AnotherCard card={card} />
    </>
  );
}
