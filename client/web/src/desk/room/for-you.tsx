/** What only a supervisor can do: items that were handed over, people at the door, and locked cards. */
import type { OpenItem } from "../session.ts";
import { say } from "../words.ts";
import { Door } from "./doors.tsx";
import { OpenButton, whatOf } from "./items.tsx";
import { isForSupervisor, lockedOut } from "./next-step.ts";
import { placeOf } from "./place.ts";
import type { RoomProps } from "./props.ts";

interface Props extends RoomProps {
  items: readonly OpenItem[];
  countyOf: (unit: string | null) => string;
}

export function ForYou({ desk, items, countyOf, does, confirm, show }: Props) {
  const [handed, locked] = [items.filter((item) => isForSupervisor(item, desk)), lockedOut(desk)];
  const now = desk.time ?? Date.now();
  const unlock = (person: number, name: string): void =>
    confirm({ what: say.unlocks(name), work: () => does({ unlock: { person } }) });
  return (
    <section class="for-you">
      <h2>{say.room.forYou}</h2>
      {handed.length + locked.length + desk.doors.length === 0 && <p class="soft">{say.room.nothingForYou}</p>}
      <ul class="plainly">
        {handed.map((item) => (
          <li key={item.id}>
            <p>
              {[placeOf(item), countyOf(item.unit)].filter(Boolean).join(" · ")}
              <small>{`${whatOf({ item }, desk)} · ${say.minutes((now - item.came) / 1000)}`}</small>
            </p>
            <OpenButton item={item} does={does} show={show} />
          </li>
        ))}
        {desk.doors.map((door) => (
          <Door
            people={desk.stations}
            key={`${door.key} ${door.name} ${door.station}`}
            door={door}
            does={does}
            confirm={confirm}
          />
        ))}
        {locked.map(({ number, name, locked_seconds: seconds }) => (
          <li key={number}>
            <p>
              {name}
              <small>{say.pinLocked(seconds ?? 0)}</small>
            </p>
            <button
              class="second unlock"
              type="button"
              aria-label={`${say.unlock} ${name}`}
              onClick={() => unlock(number, name)}
            >
              {say.unlock}
            </button>
          </li>
        ))}
      </ul>
    </section>
  );
}
