/** Moves several operators to another queue. The longest free go first, and one operator always remains. */
import { useState } from "preact/hooks";
import type { Does } from "../current-item.ts";
import { Problem } from "../problem.tsx";
import type { Desk, Queue } from "../session.ts";
import { say } from "../words.ts";
import { queueOf } from "./queues.ts";

const QUEUES = ["calls", "photos"] as const satisfies readonly Queue[];

export function Move({ desk, does }: { desk: Desk; does: Does }) {
  const [many, setMany] = useState("1");
  const [queue, setQueue] = useState<Queue>("photos");
  const [why, setWhy] = useState<string | null>(null);
  const here = desk.stations.filter(({ station, role, dismissed }) => station !== null && role === "operator" && !dismissed);
  const isBusy = ({ item }: Desk["stations"][number]): number => (item === null ? 0 : 1);
  const others = here.filter((one) => queueOf(one) !== queue).sort((one, other) => isBusy(one) - isBusy(other) || (other.for_seconds ?? 0) - (one.for_seconds ?? 0));
  const people = others.slice(0, Math.min(Number(many), others.length - 1));
  const from = queue === "photos" ? "calls" : "photos";
  const move = (): void => { setWhy(null); void does({ assign: { people: people.map(({ number }) => number), queue } }, setWhy); };
  if (here.length < 2) return null;
  return (
    <form class="move" onSubmit={(event) => { event.preventDefault(); move(); }}>
      <h3>{say.room.moveSeveral}</h3>
      <label>{say.moveMany} <input class="count" type="number" min="1" value={many} onInput={({ currentTarget }) => setMany(currentTarget.value)} /></label>
      <label>{say.moveTo} <select value={queue} onChange={({ currentTarget }) => setQueue(currentTarget.value as Queue)}>
        {QUEUES.map((one) => <option key={one} value={one}>{say.queues[one]}</option>)}
      </select></label>
      <button class="second" type="submit" disabled={people.length === 0}>{say.move}</button>
      <p>{people.length === 0 ? say.room.staysLast(say.queues[from]) : say.room.moves(people.map(({ name }) => name).join(", "), say.queues[queue], others.length - people.length, say.queues[from])}</p>
      <Problem text={why} />
    </form>
  );
}
