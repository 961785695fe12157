/** The waiting items, the oldest first. A supervisor can assign each to a person, or look at it. */
import { useState } from "preact/hooks";
import { ActButton } from "../button.tsx";
import type { Does } from "../current-item.ts";
import { useRead } from "../reader.ts";
import type { Desk, OpenItem } from "../session.ts";
import { type Column, type Sort, Sorted } from "../sorted.tsx";
import { say } from "../words.ts";
import { heldUnits } from "../review/held.ts";
import { isForSupervisor } from "./next-step.ts";
import { nameOf, placeOf } from "./place.ts";

/** An item without a person, or a precinct under review that no reviewer has taken. */
type Waiting = { item: OpenItem } | { unit: string; name: string };

interface Props { desk: Desk; items: readonly OpenItem[]; countyOf: (unit: string | null) => string; does: Does; show: (unit: string) => void }

export function Items({ desk, items, countyOf, does, show }: Props) {
  const [sort, setSort] = useState<Sort>({ by: 3, isDown: true });
  const [given, give] = useState<number | null>(null);
  const held = useRead(heldUnits)?.held ?? [];
  const now = desk.time ?? Date.now();
  const open = items.filter((item) => item.holder === null && !isForSupervisor(item, desk));
  const rows: Waiting[] = [
    ...open.map((item) => ({ item })),
    ...held.filter(({ unit }) => !items.some((item) => item.queue === "review" && item.unit === unit)).map(({ unit, name }) => ({ unit, name })),
  ];
  const seconds = (row: Waiting): number | null => ("item" in row ? (now - row.item.came) / 1000 : null);
  const place = (row: Waiting): string => ("item" in row ? placeOf(row.item) : row.name);
  const unitOf = (row: Waiting): string | null => ("item" in row ? row.item.unit : row.unit);
  const columns: Column<Waiting>[] = [
    { head: say.precinct, value: place, cell: (row) => <Place name={place(row)} unit={unitOf(row)} show={show} /> },
    { head: say.sheets.county, value: (row) => countyOf(unitOf(row)), cell: (row) => <span translate={false}>{countyOf(unitOf(row))}</span> },
    { head: say.room.what, value: (row) => whatOf(row, desk), cell: (row) => whatOf(row, desk) },
    { head: say.room.since, value: seconds, isNumber: true, cell: (row) => { const age = seconds(row); return age === null ? "" : say.minutes(age); } },
    { head: null, cell: (row) => <Action row={row} give={give} show={show} place={place(row)} /> },
  ];
  const chosen = open.find(({ id }) => id === given);
  return (
    <>
      <h2>{say.room.waits}</h2>
      {chosen !== undefined && <Give item={chosen} desk={desk} does={does} close={() => give(null)} />}
      {rows.length === 0 ? <p class="soft">{say.room.nothingWaits}</p>
        : <Sorted label={say.room.waits} columns={columns} rows={rows} keyOf={(row) => ("item" in row ? row.item.id : row.unit)} sort={sort} change={setSort} />}
    </>
  );
}

/** A precinct's name, which opens its sheet. */
export const Place = ({ name, unit, show }: { name: string; unit: string | null; show: (unit: string) => void }) =>
  (unit === null ? <>{name}</> : <button class="plain" type="button" onClick={() => show(unit)}>{name}</button>);

export function whatOf(row: Waiting, desk: Desk): string {
  if (!("item" in row)) return say.room.kinds.review("");
  const { item: { kind, from, awaits, given_to: to, handed_over: handed } } = row;
  // Only the person who answers a mail sees its sender's address.
  const what = say.room.kinds[kind](from.replace(/ ?<.*>$/, ""));
  if (handed !== null) return `${what}, ${say.room.handedOver(handed.by, handed.text)}`;
  if (to !== null) return `${what}, ${say.room.givenTo(nameOf(desk, to))}`;
  return awaits === "anybody" || awaits === "supervisor" ? what : `${what}, ${say.room.awaits[awaits]}`;
}

/** The button for a row. A supervisor assigns calls and photographs, and can only look at a review. */
function Action({ row, give, show, place }: { row: Waiting; give: (id: number) => void; show: (unit: string) => void; place: string }) {
  if (!("item" in row)) return <Look unit={row.unit} place={place} show={show} />;
  const { id, queue, unit } = row.item;
  if (queue === "review" && unit !== null) return <Look unit={unit} place={place} show={show} />;
  return <button class="second" type="button" aria-label={`${say.room.assign} ${place}`} onClick={() => give(id)}>{say.room.assign}</button>;
}

const Look = ({ unit, place, show }: { unit: string; place: string; show: (unit: string) => void }) =>
  <button class="second" type="button" aria-label={`${say.room.look} ${place}`} onClick={() => show(unit)}>{say.room.look}</button>;

/** The button for an item that was handed to a supervisor. */
export const OpenButton = ({ item, does, show }: { item: OpenItem; does: Does; show: (unit: string) => void }) =>
  (item.queue === "review" && item.unit !== null ? <Look unit={item.unit} place={placeOf(item)} show={show} />
    : <ActButton does={does} act={{ open: { item: item.id } }} label={`${say.room.open} ${placeOf(item)}`}>{say.room.open}</ActButton>);

/** The people who can get an item. Those who are free come first. */
function Give({ item, desk, does, close }: { item: OpenItem; desk: Desk; does: Does; close: () => void }) {
  const works = (role: string): boolean => role === (item.queue === "review" ? "reviewer" : "operator");
  const people = desk.stations.filter(({ role, station, number }) => works(role) && station !== null && (item.read_by.length > 1 || !item.read_by.includes(number)));
  const rank = ({ item: held, for_seconds: seconds }: Desk["stations"][number]): number => (held === null ? -(seconds ?? 0) : 1);
  const done: Does = async (act, tell) => { const seen = await does(act, tell); if (seen !== null) close(); return seen; };
  return (
    <div class="choice" role="group" aria-label={say.room.whoTakes(placeOf(item))}>
      <p><strong>{say.room.whoTakes(placeOf(item))}</strong></p>
      {people.length === 0 && <p>{say.room.nobodyFits}</p>}
      {[...people].sort((one, other) => rank(one) - rank(other)).map(({ number, name, item: held }) => (
        <ActButton key={number} does={done} act={{ give: { item: item.id, person: number } }}>{name}{held === null ? ` (${say.free})` : ""}</ActButton>
      ))}
      <ActButton does={done} act={{ open: { item: item.id } }}>{say.room.openSelf}</ActButton>
      <button class="plain" type="button" onClick={close}>{say.cancel}</button>
    </div>
  );
}
