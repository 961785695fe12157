/** The state of each queue, and the people who work on it. */
import type { Desk, OpenItem, Queue } from "../session.ts";

export type Person = Desk["stations"][number];

/**
 * The age in seconds at which a queue's oldest item is late, and the bar warns everybody. The alert
 * TallyQueueUnattended has the same limits.
 */
const LATE_SECONDS: Record<Queue, number> = { calls: 900, photos: 600, review: 600 };

export const isLate = ({ queue, oldest_seconds: oldest }: Desk["queues"][number]): boolean =>
  (oldest ?? 0) >= LATE_SECONDS[queue];

/** An operator's queue. It is the queue of calls, unless a supervisor has chosen another. */
export const queueOf = ({ queue }: Person): Queue => queue ?? "calls";

export type Staffed = Desk["queues"][number] & {
  state: "good" | "late" | "unattended";
  people: readonly Person[];
  /** Those of the people who have no item, the longest free first. */
  free: readonly Person[];
};

/** A person who has an item counts for that item's queue. */
export function staffedQueues({ queues, stations }: Desk, items: readonly OpenItem[]): Staffed[] {
  const here = stations.filter(
    ({ station, role, dismissed }) => station !== null && !dismissed && (role === "operator" || role === "reviewer"),
  );
  const worksOn = (person: Person): Queue =>
    items.find(({ id }) => id === person.item)?.queue ?? (person.role === "reviewer" ? "review" : queueOf(person));
  return queues.map((queue) => {
    const people = here.filter((person) => worksOn(person) === queue.queue);
    const free = people.filter(({ item }) => item === null);
    free.sort((one, other) => (other.for_seconds ?? 0) - (one.for_seconds ?? 0));
    const isUnattended = people.length === 0 && queue.held === 0 && queue.waiting > queue.later;
    return { ...queue, people, free, state: isLate(queue) ? "late" : isUnattended ? "unattended" : "good" };
  });
}

/** The free operators whom the other queue can spare for this one. One person always stays there. */
export function spareFor(needy: Staffed, queues: readonly Staffed[]): readonly Person[] {
  const other = queues.find(({ queue }) => queue !== needy.queue && queue !== "review");
  if (needy.queue === "review" || needy.free.length > 0 || other?.state !== "good") return [];
  return other.free.slice(0, Math.max(0, Math.min(other.people.length - 1, needy.waiting - needy.later)));
}
