/** Whether the nodes record reports, and when the mailbox was last read. */
import type { RoomState } from "../session.ts";
import { say } from "../words.ts";

type Machines = RoomState["machines"];

const isWhole = ({ nodes, answer, record }: Machines): boolean => record && answer === nodes;

/** A band above everything else, while a node does not answer. */
export function MachinesDown({ machines: { nodes, answer, record } }: { machines: Machines }) {
  if (answer >= nodes) return null;
  return (
    <p class={record ? "again band" : "wrong band"} role="alert">
      <b>
        {record ? "!" : "✕"} {say.room.down(nodes - answer, nodes)}
      </b>{" "}
      {record && say.room.stillRecorded}
    </p>
  );
}

export const MachinesUp = ({ machines, silent }: { machines: Machines; silent: number | null }) => (
  <p class="soft machines">
    {isWhole(machines) && <span>✓ {say.room.record(machines.nodes)}</span>}{" "}
    <span>{silent === null ? say.room.noMailbox : say.room.mailboxRead(silent)}</span>
  </p>
);
