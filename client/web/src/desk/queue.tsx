/** A queue while this person has none of its items: the button for the next item, and the one for an incoming call. */
import { useState } from "preact/hooks";
import { ActButton } from "./button.tsx";
import type { Does } from "./current-item.ts";
import { Held } from "./review.tsx";
import type { Desk, Queue } from "./session.ts";
import { say } from "./words.ts";

export function Waiting({ desk, queue, does }: { desk: Desk; queue: Queue; does: Does }) {
  const [isEmpty, setEmpty] = useState(false);
  const next = async (): Promise<void> => { const seen = await does({ next: { queue } }); setEmpty(seen !== null && seen.item === null); };
  const { waiting = 0, later = 0 } = desk.queues.find((one) => one.queue === queue) ?? {};
  return (
    <div class="view">
      <h1 tabIndex={-1}>{say.queues[queue]}</h1>
      <div class="row">
        <button type="button" autofocus onClick={() => void next()}>{say.nextOf[queue]}</button>
        {queue === "calls" && <ActButton does={does} act="take_call">{say.takeCall}</ActButton>}
      </div>
      {isEmpty && <p role="status">{waiting === 0 ? say.nothing : waiting > later ? say.forOthers(waiting - later) : ""} {later > 0 && say.forLater(later)}</p>}
      {queue === "review" && <Held choose={(unit) => void does({ review: { unit } })} />}
    </div>
  );
}
