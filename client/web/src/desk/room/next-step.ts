/** Chooses the one thing that a supervisor should do next. */
import type { Desk, OpenItem, RoomState } from "../session.ts";
import { quietSeconds } from "./forecast.ts";
import { type Person, type Staffed, spareFor, staffedQueues } from "./queues.ts";

export type NextStep =
  | { kind: "unknown" | "not recording" | "doors" | "locked" | "late chairs" | "good" }
  | { kind: "move"; queue: Staffed; people: readonly Person[] }
  | { kind: "queue"; queue: Staffed }
  | { kind: "handed over"; oldest: OpenItem; items: number }
  | { kind: "quiet"; seconds: number };

/** It was handed over, or two readers differ on a photograph and one of them has left. */
export function isForSupervisor({ awaits, holder, queue, read_by: readers }: OpenItem, { stations }: Desk): boolean {
  const hasLeft = ({ number, station }: Person): boolean => station === null && readers.includes(number);
  const isStuck = queue === "photos" && readers.length > 1 && stations.some(hasLeft);
  return holder === null && (awaits === "supervisor" || isStuck);
}

export const lockedOut = ({ stations }: Desk): Person[] =>
  stations.filter(({ locked_seconds: locked, dismissed }) => locked !== null && !dismissed);

/** What ends a delay with one click comes before what needs a talk. `lateChairs` counts those without a call. */
export function nextStep(desk: Desk, { machines, items, forecast }: RoomState, lateChairs: number): NextStep {
  if (!machines.record) return { kind: "not recording" };
  const queues = staffedQueues(desk, items);
  const behind = queues.filter(({ state }) => state !== "good");
  behind.sort((one, other) => Number(other.state === "late") - Number(one.state === "late"));
  for (const queue of behind) {
    const people = spareFor(queue, queues);
    const waiting = items.filter((item) => item.queue === queue.queue && item.holder === null);
    const isOnlyForHer = waiting.length > 0 && waiting.every((item) => isForSupervisor(item, desk));
    if (people.length > 0 && !isOnlyForHer) return { kind: "move", queue, people };
  }
  const handed = items.filter((item) => isForSupervisor(item, desk));
  if (handed[0] !== undefined) return { kind: "handed over", oldest: handed[0], items: handed.length };
  if (desk.doors.length > 0) return { kind: "doors" };
  if (lockedOut(desk).length > 0) return { kind: "locked" };
  if (behind[0] !== undefined) return { kind: "queue", queue: behind[0] };
  const seconds = quietSeconds(forecast);
  if (seconds !== null) return { kind: "quiet", seconds };
  return { kind: lateChairs > 0 ? "late chairs" : "good" };
}
