/** One card for each queue: what waits, for how long, and who works on it. */
import { count } from "../../shared/words/index.ts";
import { ageOfOldest } from "../bar.tsx";
import { say } from "../words.ts";
import type { Staffed } from "./queues.ts";

/** Old figures get no verdict. */
export const Cards = ({ queues, isOld }: { queues: readonly Staffed[]; isOld: boolean }) => (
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
