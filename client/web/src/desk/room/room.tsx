/** The supervisor's view of the room: what to do next, the queues, the missing reports, and the people. */
import { useMemo } from "preact/hooks";
import { Button } from "../../shared/elements.tsx";
import { count, words } from "../../shared/words/index.ts";
import { ageOfOldest } from "../bar.tsx";
import type { Chair } from "../chairs/state.ts";
import { LONG_LIST, oldSince, TIMED, useRead } from "../reader.ts";
import { type OpenItem, type RoomState, read } from "../session.ts";
import { say } from "../words.ts";
import { Door } from "./doors.tsx";
import { Headline } from "./headline.tsx";
import { Items, OpenButton, whatOf } from "./items.tsx";
import { isForSupervisor, lockedOut, nextStep } from "./next-step.ts";
import { People } from "./people.tsx";
import { placeOf } from "./place.ts";
import type { RoomProps } from "./props.ts";
import { type Staffed, staffedQueues } from "./queues.ts";
import { Reported } from "./reported.tsx";

/** The list is also requested at once after each of the last reports, which a supervisor follows one by one. */
const LAST_PRECINCTS = 20;

/** `isSilent`: the last request for the desk has failed. */
export function Room({ isSilent, ...props }: RoomProps & { isSilent: boolean }) {
  const { desk } = props;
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
          <Items {...props} items={items} countyOf={countyOf} />
        </section>
        <section>
          <People {...props} items={items} />
        </section>
      </div>
      {!isOld && <MachinesUp machines={machines} silent={desk.mailbox_silent_seconds} />}
    </div>
  );
}

interface ForYouProps extends RoomProps {
  items: readonly OpenItem[];
  countyOf: (unit: string | null) => string;
}

/** What only a supervisor can do: items that were handed over, people at the door, and locked cards. */
function ForYou({ items, countyOf, ...props }: ForYouProps) {
  const { desk, does, confirm, show } = props;
  const [handed, locked] = [items.filter((item) => isForSupervisor(item, desk)), lockedOut(desk)];
  const now = desk.time ?? Date.now();
  const unlock = (person: number, name: string): void =>
    confirm({ what: say.unlocks(name), work: () => does({ unlock: { person } }) });
  return (
    <section class="for-you">
      <h2>{say.room.forYou}</h2>
      {handed.length + locked.length + desk.doors.length === 0 && <p class="soft">{say.room.nothingForYou}</p>}
      <ul class="plainly">
        {handed.map((item) => (
          <li key={item.id}>
            <p>
              {[placeOf(item), countyOf(item.unit)].filter(Boolean).join(" · ")}
              <small>{`${whatOf({ item }, desk)} · ${say.minutes((now - item.came) / 1000)}`}</small>
            </p>
            <OpenButton item={item} does={does} show={show} />
          </li>
        ))}
        {desk.doors.map((door) => (
          <Door key={`${door.key} ${door.name} ${door.station}`} {...props} door={door} />
        ))}
        {locked.map(({ number, name, locked_seconds: seconds }) => (
          <li key={number}>
            <p>
              {name}
              <small>{say.pinLocked(seconds ?? 0)}</small>
            </p>
            <Button
              class="second unlock"
              text={say.unlock}
              aria-label={`${say.unlock} ${name}`}
              onClick={() => unlock(number, name)}
            />
          </li>
        ))}
      </ul>
    </section>
  );
}

/** One card for each queue: what waits, for how long, and who works on it. Old figures get no verdict. */
const Cards = ({ queues, isOld }: { queues: readonly Staffed[]; isOld: boolean }) => (
  <div class="queue-cards">
    {queues.map(({ queue, state, waiting, later, oldest_seconds: oldest, people, free }) => {
      const age = ageOfOldest(queue, oldest);
      return (
        <div key={queue} data-queue={queue}>
          <h2>{say.queues[queue]}</h2>
          {!isOld && <span class={`tag ${state}`}>{say.room.verdicts[state]}</span>}
          <strong>{say.room.waiting(count(waiting))}</strong>
          <small>
            {age !== null && say.room.oldest(age)} {later > 0 && say.forLater(later)}
          </small>
          <p>{say.room.staff(queue === "review", people.length, free.length)}</p>
        </div>
      );
    })}
  </div>
);

type Machines = RoomState["machines"];

const isWhole = ({ nodes, answer, record }: Machines): boolean => record && answer === nodes;

/** A band above everything else, while a node does not answer. */
function MachinesDown({ machines: { nodes, answer, record } }: { machines: Machines }) {
  if (answer >= nodes) return null;
  return (
    <p class={record ? "again band" : "wrong band"} role="alert">
      <b>
        {record ? "!" : "✕"} {say.room.down(nodes - answer, nodes)}
      </b>{" "}
      {record && say.room.stillRecorded}
    </p>
  );
}

const MachinesUp = ({ machines, silent }: { machines: Machines; silent: number | null }) => (
  <p class="soft machines">
    {isWhole(machines) && <span>✓ {say.room.record(machines.nodes)}</span>}{" "}
    <span>{silent === null ? say.room.noMailbox : say.room.mailboxRead(silent)}</span>
  </p>
);
