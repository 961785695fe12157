/** The bar above every view: the queues with their waiting items, the other views, and the signed-in person. */
import { type Desk, type Me, type Queue } from "./session.ts";
import { say as chairs } from "./chairs/words.ts";
import { together } from "./publish/act.ts";
import { say } from "./words.ts";

/** The view below the bar. */
export type View = Queue | "room" | "sheets" | "chairs" | "publish";

/**
 * The age in seconds at which a queue's oldest item is late, and the bar warns everybody. The alert
 * TallyQueueUnattended has the same limits.
 */
const LATE_SECONDS: Record<Queue, number> = { calls: 900, photos: 600, review: 600 };

export function viewsOf({ role }: Me): View[] {
  return role === "publisher" ? ["publish"]
    : role === "reviewer" ? ["review", "sheets"]
    : role === "supervisor" ? ["room", "chairs", "calls", "photos", "review", "sheets"]
    : ["calls", "photos", "chairs"];
}

export function Bar({ desk, me, view, choose, leave }: { desk: Desk; me: Me; view: View; choose: (view: View) => void; leave: () => void }) {
  const queued = (view: View) => desk.queues.find(({ queue }) => queue === view);
  const others = desk.queues.filter(({ queue }) => !viewsOf(me).includes(queue));
  const isLate = (queue: Queue, oldest: number | null): boolean => (oldest ?? 0) >= LATE_SECONDS[queue];
  return (
    <nav class="bar" aria-label={say.title}>
      {viewsOf(me).map((one) => {
        const queue = queued(one);
        const waits = queue === undefined ? null : <span class={isLate(queue.queue, queue.oldest_seconds) ? "late" : ""}>{say.waiting(queue.waiting, queue.oldest_seconds)}</span>;
        return <button key={one} type="button" aria-current={view === one ? "page" : undefined} onClick={() => choose(one)}>{one === "room" ? say.board : one === "chairs" ? chairs.title : one === "sheets" ? say.sheets.title : one === "publish" ? say.publishing(together(desk.proposals).length) : say.queues[one]} {waits}</button>;
      })}
      {others.map(({ queue, waiting, oldest_seconds: oldest }) => <span key={queue} class={isLate(queue, oldest) ? "late" : ""}>{say.queues[queue]} {say.waiting(waiting, oldest)}</span>)}
      <span class="end"><strong>{me.name}</strong> · {me.station}{me.role !== "supervisor" && ` · ${say.myCount(me.ended)}`} <button class="plain" type="button" onClick={leave}>{say.signOut}</button></span>
    </nav>
  );
}
