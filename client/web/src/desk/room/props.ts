/** What the parts of the supervisor's page share. */
import type { List } from "../chairs/state.ts";
import type { Question } from "../confirm.tsx";
import type { Does } from "../current-item.ts";
import type { Desk, Queue } from "../session.ts";

export interface RoomProps {
  desk: Desk;
  does: Does;
  confirm: (question: Question) => void;
  show: (unit: string) => void;
  showQueue: (queue: Queue) => void;
  showChairs: (list: List, county?: string) => void;
}
