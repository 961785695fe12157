/** What the parts of the supervisor's page share. */
import type { Question } from "../confirm.tsx";
import type { Does } from "../current-item.ts";
import type { Desk, Queue } from "../session.ts";

export interface RoomProps {
  desk: Desk;
  does: Does;
  confirm: (question: Question) => void;
  show: (unit: string) => void;
}

/** An operator's queue. It is the queue of calls, unless a supervisor has chosen another. */
export const queueOf = ({ queue }: Desk["stations"][number]): Queue => queue ?? "calls";
