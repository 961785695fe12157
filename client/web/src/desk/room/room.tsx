/** The supervisor's view of the room: the expected end of the night, the queues, the people and the nodes. */
import { useEffect, useState } from "preact/hooks";
import { reasonOf } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import { count, words } from "../../shared/words/index.ts";
import { type RoomState, read } from "../session.ts";
import { say } from "../words.ts";
import { Doors } from "./doors.tsx";
import { Items } from "./items.tsx";
import { Machines } from "./machines.tsx";
import { People } from "./people.tsx";
import { forecastIn } from "./forecast.ts";
import type { RoomProps } from "./props.ts";

export function Room({ desk, does, confirm, show }: RoomProps) {
  const [room, setRoom] = useState<RoomState | null>(null);
  const [silence, setSilence] = useState<string | null>(null);
  // The room is requested repeatedly, and also after each act.
  useEffect(() => {
    let isNewest = true;
    void read<RoomState>("/v1/headquarters/room").then((seen) => { if (isNewest) { setRoom(seen); setSilence(null); } }, (error: unknown) => setSilence(reasonOf(error)));
    return () => { isNewest = false; };
  }, [desk]);
  if (room === null) return <div class="view"><h1 tabIndex={-1}>{say.room.title}</h1><p role="status">{silence ?? words.waitingForNode}</p></div>;
  const { forecast } = room;
  return (
    <div class="room">
      <section>
        <h1 tabIndex={-1}>{say.room.reported(count(forecast.reported), count(forecast.expected))}</h1>
        <p>{forecastIn(forecast, Date.now(), say.room)}</p>
        {silence !== null && <Says what="wrong">{silence}</Says>}
        <Items desk={desk} items={room.items} does={does} show={show} />
      </section>
      <section>
        <People desk={desk} items={room.items} does={does} confirm={confirm} show={show} />
        <Doors doors={desk.doors} does={does} confirm={confirm} />
      </section>
      <section>
        <Machines machines={room.machines} silent={desk.mailbox_silent_seconds} />
      </section>
    </div>
  );
}
