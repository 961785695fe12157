/** The first lines of the room: one sentence about its state, and the one thing to do next. */
import { useState } from "preact/hooks";
import { Button } from "../../shared/elements.tsx";
import { Problem } from "../problem.tsx";
import type { Act, RoomState } from "../session.ts";
import { say } from "../words.ts";
import { lockedOut, type NextStep } from "./next-step.ts";
import { placeOf } from "./place.ts";
import type { RoomProps } from "./props.ts";
import type { Staffed } from "./queues.ts";

interface Props extends RoomProps {
  step: NextStep;
  forecast: RoomState["forecast"];
  lateChairs: number;
}

/** The state, its explanation, and a button with its work. */
type Advice = [state: string, why: string, label?: string, work?: Act | (() => void)];

export function Headline(props: Props) {
  const [problem, setProblem] = useState<string | null>(null);
  const [state, why, label, work] = adviceOf(props);
  const press = (): void => {
    setProblem(null);
    if (typeof work === "function") work();
    else if (work !== undefined) void props.does(work, setProblem);
  };
  return (
    <div class="next-step">
      <div>
        <h1 tabIndex={-1}>{state}</h1>
        <p>{why}</p>
      </div>
      {label !== undefined && <Button text={label} onClick={press} />}
      <Problem text={problem} />
    </div>
  );
}

function adviceOf({ step, desk, forecast, lateChairs, show, showQueue, showChairs }: Props): Advice {
  const next = say.room.next;
  const missing = forecast.expected - forecast.reported;
  const toRequests = (): void => document.querySelector<HTMLElement>(".for-you :is(input, .unlock)")?.focus();
  switch (step.kind) {
    case "unknown":
      return [next.unknown, next.unknownWhy];
    case "not recording":
      return [next.notRecording, next.notRecordingWhy];
    case "move": {
      const { queue } = step.queue;
      const act = { assign: { people: step.people.map(({ number }) => number), queue } };
      const names = step.people.map(({ name }) => name);
      return [stateOf(step.queue), next.spare(names), next.move(names.length, say.queues[queue]), act];
    }
    case "handed over": {
      const { id, queue, unit } = step.oldest;
      const open = queue === "review" && unit !== null ? () => show(unit) : { open: { item: id } };
      return [next.handedOver(step.items), next.beginWith(placeOf(step.oldest)), next.openIt, open];
    }
    case "doors":
      return [next.doors(desk.doors.length), next.doorsWhy, next.typeCode, toRequests];
    case "locked":
      return [next.locked(lockedOut(desk).length), next.lockedWhy, next.toCard, toRequests];
    case "queue": {
      const { queue, free } = step.queue;
      const why = free.length > 0 ? next.askFree(say.nextOf[queue]) : next.findPeople[queue];
      return [stateOf(step.queue), why, next.goTo[queue], () => showQueue(queue)];
    }
    case "quiet":
      return [say.room.quiet(step.seconds), next.missing(missing), say.room.callChairs, () => showChairs("unreported")];
    case "late chairs":
      return [next.lateChairs(lateChairs), next.lateChairsWhy, say.room.callChairs, () => showChairs("late")];
    case "good":
      return [next.good, missing > 0 ? next.missing(missing) : next.noneMissing];
  }
}

const stateOf = ({ queue, state, oldest_seconds: oldest }: Staffed): string =>
  state === "late" ? say.room.next.late[queue](oldest ?? 0) : say.room.next.unattended[queue];
