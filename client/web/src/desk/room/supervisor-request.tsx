/** A supervisor's request to the signed-in person: to work on another queue, or to take a certain item next. */
import type { Does } from "../current-item.ts";
import { ActButton } from "../button.tsx";
import type { Desk } from "../session.ts";
import { say } from "../words.ts";
import { placeOf } from "./place.ts";

export function SupervisorRequest({ desk: { me, item, given }, does }: { desk: Desk; does: Does }) {
  const sent = me?.queue === null ? null : me?.sent;
  return (
    <>
      {me !== null && me.queue !== null && sent !== null && sent !== undefined && <p class="again" role="status">{say.room.sentBy(sent.name, say.queues[me.queue])}</p>}
      {given !== null && given !== undefined && (
        <p class="again" role="status">{say.room.givenNext(`${say.room.kinds[given.kind]("")}, ${placeOf(given)}`)} {item === null && <ActButton does={does} act={{ next: { queue: null } }}>{say.room.takeIt}</ActButton>}</p>
      )}
    </>
  );
}
