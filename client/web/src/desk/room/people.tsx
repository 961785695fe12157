/** The people and their work. A supervisor can move an operator to the other queue, or take a card out of use. */
import { useState } from "preact/hooks";
import { count, time } from "../../shared/words/index.ts";
import { ActButton } from "../button.tsx";
import type { Does } from "../current-item.ts";
import type { OpenItem, Queue } from "../session.ts";
import { type Column, type Sort, Sorted } from "../sorted.tsx";
import { say } from "../words.ts";
import { Move } from "./move.tsx";
import { placeOf } from "./place.ts";
import type { RoomProps } from "./props.ts";
import type { Person } from "./queues.ts";

const other = (queue: Queue): "calls" | "photos" => (queue === "photos" ? "calls" : "photos");

/** Publishers sign acts, and take no items from a queue. */
const takesItems = ({ role }: Person): boolean => role !== "publisher";

interface Props extends Pick<RoomProps, "desk" | "does" | "confirm" | "show"> { items: readonly OpenItem[] }

export function People({ desk, items, does, confirm, show }: Props) {
  const [sort, setSort] = useState<Sort>({ by: 1, isDown: false });
  const [chosen, choose] = useState<number | null>(null);
  const people = desk.stations.filter(({ dismissed, role }) => !dismissed && role !== "mailbox");
  const itemOf = (person: Person): OpenItem | undefined => items.find(({ id }) => id === person.item);
  const columns: Column<Person>[] = [
    { head: say.person, value: ({ name }) => name, cell: (person) => (
      <><button class="plain" type="button" aria-expanded={chosen === person.number} onClick={() => choose(chosen === person.number ? null : person.number)}>{person.name}</button>
        {!person.proven && <small> {say.unproven}</small>}</>
    ) },
    { head: say.room.now, value: (person) => rank(person), cell: (person) => <Now person={person} item={itemOf(person)} show={show} /> },
    { head: say.done, value: ({ ended }) => ended, isNumber: true, cell: (person) => (takesItems(person) ? count(person.ended) : "") },
    { head: null, cell: (person) => <Action person={person} does={does} /> },
  ];
  const shown = people.find(({ number }) => number === chosen);
  const gone = desk.stations.filter(({ dismissed }) => dismissed);
  return (
    <>
      <h2>{say.room.people}</h2>
      {shown !== undefined && <About person={shown} isMe={shown.number === desk.me?.number} does={does} confirm={confirm} />}
      <Sorted label={say.room.people} columns={columns} rows={people} keyOf={({ number }) => number} sort={sort} change={setSort} isUrgent={(person) => person.locked_seconds !== null || (person.station !== null && person.item === null && takesItems(person))} />
      <Move desk={desk} does={does} />
      {gone.length > 0 && (
        <details>
          <summary>{say.dismissed}</summary>
          <ul>{gone.map(({ number, name, dismissal }) => <li key={number}>{number} {name}{dismissal !== null && ` · ${say.dismissedBy(dismissal.name, at(dismissal))}`}</li>)}</ul>
        </details>
      )}
    </>
  );
}

const at = (decision: { at: number }): string => time(new Date(decision.at));

/** The order of people: locked cards, free people (the longest first), busy people, and people who are not here. */
function rank({ station, item, for_seconds: seconds, locked_seconds: locked }: Person): number {
  const group = locked !== null ? 0 : station === null ? 3 : item === null ? 1 : 2;
  return group * 1e9 - (seconds ?? 0);
}

function Now({ person, item, show }: { person: Person; item: OpenItem | undefined; show: (unit: string) => void }) {
  const { station, item: held, for_seconds: seconds, locked_seconds: locked } = person;
  const since = say.minutes(seconds ?? 0);
  if (locked !== null) return <strong>{say.pinLocked(locked)}</strong>;
  if (station === null) return <span class="soft">{say.away}</span>;
  if (!takesItems(person)) return <>{say.room.signedIn}</>;
  if (held === null) return <strong class="free">{say.room.freeFor(since)}</strong>;
  if (item === undefined) return <>{since}</>;
  const { unit } = item;
  const what = `${say.room.busy[item.kind]}: ${placeOf(item)}, ${since}`;
  return unit === null ? <>{what}</> : <button class="plain" type="button" onClick={() => show(unit)}>{what}</button>;
}

function Action({ person: { number, name, role, station, ...person }, does }: { person: Person; does: Does }) {
  if (role !== "operator" || station === null) return null;
  const queue = other(person.queue ?? "calls");
  return <ActButton does={does} act={{ assign: { people: [number], queue } }} label={say.room.sends(name, say.queues[queue])}>{say.room.to[queue]}</ActButton>;
}

/** Details of a person that are seldom needed. */
function About({ person: { number, name, role, station, queue, admission }, isMe, does, confirm }: { person: Person; isMe: boolean; does: Does; confirm: RoomProps["confirm"] }) {
  const facts = [say.room.card(number), say.roles[role], station, queue === null ? null : say.queues[queue], admission === null ? null : say.letInBy(admission.name, at(admission))];
  return (
    <div class="choice" role="group" aria-label={name}>
      <p><strong>{name}</strong> · {facts.filter((fact) => fact !== null).join(" · ")}</p>
      {!isMe && <button class="second" type="button" onClick={() => confirm({ what: say.dismisses(name), work: () => does({ dismiss: { person: number } }) })}>{say.dismiss}</button>}
    </div>
  );
}
