/** The sheets of all precincts, with filters and sorting. The open sheet is next to the list. */
import { useEffect, useMemo, useState } from "preact/hooks";
import { count, words } from "../../shared/words/index.ts";
import type { Does } from "../current-item.ts";
import { say as paper, stateName } from "../paper/words.ts";
import { LONG_LIST, useRead } from "../reader.ts";
import { type Desk, type SheetRow, read } from "../session.ts";
import { type Column, Sorted } from "../sorted.tsx";
import { say } from "../words.ts";
import { type Filter, channelOf, filterIn, filtered, keep, leave, sortOf } from "./filter.ts";
import { Sheet } from "./sheet.tsx";

const STATES = ["silent", "received", "held", "verified"] as const satisfies readonly SheetRow["standing"][];
const CHANNELS = ["web", "phone", "photo", "paper"] as const;
/** Choices for how long a sheet has been in its current state, in minutes. */
const AGES = ["15", "30", "60", "120"];

export function Sheets({ desk, does }: { desk: Desk; does: Does }) {
  const [filter, setFilter] = useState<Filter>(() => filterIn(location.search));
  const rows = useRead(() => read<SheetRow[]>("/v1/headquarters/sheets"), [], LONG_LIST);
  const [hadFilters] = useState([filter.county, filter.age, filter.channel, filter.person, filter.paper].some(Boolean));
  useEffect(() => keep(filter), [filter]);
  useEffect(() => leave, []);
  const change = (part: Partial<Filter>): void => setFilter((before) => ({ ...before, ...part }));
  const shown = useMemo(() => filtered(rows ?? [], filter, Date.now()), [rows, filter]);
  // The page gets new data every two seconds. A long list is only rendered again if its rows have changed.
  const table = useMemo(() => (
    <Sorted label={say.sheets.title} columns={columns((unit) => change({ sheet: unit }))} rows={shown} keyOf={({ unit }) => unit} sort={sortOf(filter)}
      change={({ by, isDown }) => change({ by: String(by), down: isDown ? "1" : "" })} isUrgent={({ unit }) => unit === filter.sheet} />
  ), [shown]);
  if (rows === null) return <div class="view"><h1 tabIndex={-1}>{say.sheets.title}</h1><p role="status">{words.waitingForNode}</p></div>;
  const choices = (of: (row: SheetRow) => readonly string[]): [string, string][] =>
    [...new Set(rows.flatMap(of))].filter((one) => one !== "").sort().map((one) => [one, one]);
  const selects: [keyof Filter, string, [string, string][]][] = [
    ["county", say.sheets.county, choices(({ county }) => [county])],
    ["age", say.sheets.age, AGES.map((age) => [age, say.sheets.older(say.minutes(Number(age) * 60))])],
    ["channel", say.sheets.channel, CHANNELS.map((channel) => [channel, say.sheets.channels[channel]])],
    ["person", say.person, choices(({ people }) => people)],
  ];
  selects.push(["paper", paper.tab, Object.entries(paper.states)]);
  return (
    <div class={filter.sheet === "" ? "sheets" : "sheets open"}>
      <section>
        <h1 tabIndex={-1}>{say.sheets.title} <small role="status">{say.sheets.shown(count(shown.length), count(rows.length))}</small></h1>
        <div class="row lists" role="group" aria-label={say.sheets.state}>
          {["", ...STATES].map((state) => (
            <button key={state} class="second" type="button" aria-pressed={filter.state === state} onClick={() => change({ state })}>
              {state === "" ? say.sheets.anyState : words.state[state]} <strong>{count(rows.filter(({ standing }) => state === "" || standing === state).length)}</strong>
            </button>
          ))}
        </div>
        <form role="search" onSubmit={(event) => event.preventDefault()}>
          <input type="search" aria-label={say.precinct} placeholder={say.precinct} autocomplete="off" value={filter.search} onInput={({ currentTarget }) => change({ search: currentTarget.value })} />
          <details open={hadFilters}>
            <summary>{say.sheets.moreFilters}</summary>
            <div class="filter">
              {selects.map(([key, label, options]) => (
                <label key={key}>{label} <select value={filter[key]} onChange={({ currentTarget }) => change({ [key]: currentTarget.value })}>
                  <option value="">{say.sheets.any}</option>
                  {options.map(([value, name]) => <option key={value} value={value}>{name}</option>)}
                </select></label>
              ))}
              <button class="plain" type="button" onClick={() => setFilter({ ...filterIn(""), sheet: filter.sheet })}>{say.sheets.all}</button>
            </div>
          </details>
        </form>
        {shown.length === 0 ? <p>{say.sheets.none}</p> : table}
      </section>
      {filter.sheet !== "" && <Sheet key={filter.sheet} unit={filter.sheet} desk={desk} does={does} close={() => change({ sheet: "" })} />}
    </div>
  );
}

const PAPER: Column<SheetRow> = { head: paper.tab, value: (row) => Object.keys(paper.states).indexOf(row.paper), cell: (row) => stateName(row.paper) };

function columns(open: (unit: string) => void): Column<SheetRow>[] {
  const since = ({ since: at }: SheetRow): number | null => (at === null ? null : Date.now() / 1000 - at);
  const channel = (row: SheetRow): string => { const by = channelOf(row); return by in say.sheets.channels ? say.sheets.channels[by as keyof typeof say.sheets.channels] : by; };
  return [
    { head: say.precinct, value: ({ name, county }) => `${county} ${name}`, cell: ({ unit, name }) => <button class="plain" type="button" onClick={() => open(unit)}>{name}</button> },
    { head: say.sheets.county, value: ({ county }) => county, cell: ({ county }) => county },
    { head: say.sheets.state, value: ({ standing }) => STATES.indexOf(standing), cell: ({ standing }) => words.state[standing] ?? standing },
    { head: say.room.since, value: since, isNumber: true, cell: (row) => { const age = since(row); return age === null ? "" : say.minutes(age); } },
    { head: say.sheets.channel, value: channel, cell: channel },
    { head: say.person, value: ({ people }) => people[0] ?? null, cell: ({ people }) => people.join(", ") },
    { head: say.sheets.comments, value: ({ comments }) => comments, isNumber: true, cell: ({ comments }) => (comments === 0 ? "" : comments) },
    PAPER,
  ];
}
