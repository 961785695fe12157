/** The supervisor's view of the room: what to do next, the queues, the missing reports, and the people. */
import { useMemo } from "preact/hooks";
import { words } from "../../shared/words/index.ts";
import type { Chair } from "../chairs/state.ts";
import { LONG_LIST, oldSince, TIMED, useRead } from "../reader.ts";
import { type RoomState, read } from "../session.ts";
import { say } from "../words.ts";
import { Cards } from "./cards.tsx";
import { ForYou } from "./for-you.tsx";
import { Headline } from "./headline.tsx";
import { Items } from "./items.tsx";
import { MachinesDown, MachinesUp } from "./machines.tsx";
import { nextStep } from "./next-step.ts";
import { People } from "./people.tsx";
import type { RoomProps } from "./props.ts";
import { staffedQueues } from "./queues.ts";
import { Reported } from "./reported.tsx";

/** The list is also requested at once after each of the last reports, which a supervisor follows one by one. */
const LAST_PRECINCTS = 20;

/** `isSilent`: the last request for the desk has failed. */
export function Room({ isSilent, ...props }: RoomProps & { isSilent: boolean }) {
  const { desk, does, confirm, show } = props;
  const room = useRead(() => read<RoomState>("/v1/headquarters/room"), [], TIMED);
  const missing = room && Math.min(room.forecast.expected - room.forecast.reported, LAST_PRECINCTS);
  const chairs =
    useRead(() => read<{ chairs: Chair[] }>("/v1/headquarters/chairs"), [missing], LONG_LIST)?.chairs ?? [];
  const counties = useMemo(() => new Map(chairs.map(({ unit, county }) => [unit, county])), [chairs]);
  if (room === null)
    return (
      <div class="view">
        <h1 tabIndex={-1}>{say.room.title}</h1>
        <p role="status">{oldSince() === null ? words.waitingForNode : words.noAnswer}</p>
      </div>
    );
  const { forecast, items, machines } = room;
  const countyOf = (unit: string | null): string => counties.get(unit ?? "") ?? "";
  const lateChairs = chairs.filter(({ late, call }) => late && call === null).length;
  const isOld = isSilent || oldSince() !== null;
  return (
    <div class="supervision">
      {!isOld && <MachinesDown machines={machines} />}
      <Headline
        {...props}
        step={isOld ? { kind: "unknown" } : nextStep(desk, room, lateChairs)}
        forecast={forecast}
        lateChairs={lateChairs}
      />
      <Cards queues={staffedQueues(desk, items)} isOld={isOld || !machines.record} />
      <div class="room-parts">
        <Reported forecast={forecast} chairs={chairs} showChairs={props.showChairs} />
        <ForYou {...props} items={items} countyOf={countyOf} />
        <section>
          <Items desk={desk} items={items} countyOf={countyOf} does={does} show={show} />
        </section>
        <section>
          <People desk={desk} items={items} does={does} confirm={confirm} show={show} />
        </section>
      </div>
      {!isOld && <MachinesUp machines={machines} silent={desk.mailbox_silent_seconds} />}
    </div>
  );
}
