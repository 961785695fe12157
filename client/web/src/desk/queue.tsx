/** A queue while this person has none of its items: what waits, and the button for the next item. */

import { useEffect, useRef, useState } from "preact/hooks";
import { ageOfOldest } from "./bar.tsx";
import { ActButton } from "./button.tsx";
import type { Does } from "./current-item.ts";
import { nextReview, ReplacedCalls, ReviewList } from "./review/list.tsx";
import type { Desk, Queue } from "./session.ts";
import { say } from "./words.ts";

export function Waiting({ desk, queue, does }: { desk: Desk; queue: Queue; does: Does }) {
  /** The state of the queue when it had no item for this person. */
  const [notMine, setNotMine] = useState<string | null>(null);
  const {
    waiting = 0,
    later = 0,
    ended = 0,
    oldest_seconds: oldest = null,
  } = desk.queues.find((one) => one.queue === queue) ?? {};
  const next = async (): Promise<void> => {
    const seen = await (queue === "review" && desk.item === null ? nextReview(desk, does) : does({ next: { queue } }));
    setNotMine(seen?.item === null ? `${waiting} ${ended}` : null);
  };
  const button = useRef<HTMLButtonElement>(null);
  useEffect(() => button.current?.focus(), []);
  const [isListEmpty, setListEmpty] = useState(false);
  const now = queue === "review" && isListEmpty ? 0 : waiting - later;
  return (
    <div class="view idle">
      <h1 tabIndex={-1}>{say.queues[queue]}</h1>
      <p role="status">
        {now <= 0
          ? say.nothing[queue]
          : notMine === `${waiting} ${ended}`
            ? say.forOthers(now)
            : say.waitingNow(now, ageOfOldest(queue, oldest))}{" "}
        {later > 0 && say.forLater(later)}
      </p>
      <div class="row">
        <button type="button" ref={button} onClick={() => void next()}>
          {say.nextOf[queue]}
        </button>
        {queue === "calls" && (
          <ActButton does={does} act="take_call">
            {say.takeCall}
          </ActButton>
        )}
      </div>
      {queue === "review" && <ReplacedCalls desk={desk} does={does} />}
      {queue === "review" && <ReviewList desk={desk} does={does} waiting={waiting} tell={setListEmpty} />}
    </div>
  );
}
