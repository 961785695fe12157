/** The chairs. Before the night it shows who is ready; during the night it shows who is late, and whom to call. */
import { useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { count, words as common } from "../../shared/words/index.ts";
import { ActButton } from "../button.tsx";
import type { Does, AtDesk } from "../current-item.ts";
import { LONG_LIST, useFollowed } from "../reader.ts";
import { type Me, read } from "../session.ts";
import { People } from "./contacts.tsx";
import { Messages } from "./messages.tsx";
import { type Chair, LISTS, type List, type Selection, isOn, stateOf } from "./state.ts";
import { say } from "./words.ts";

/** The number of rows at first, and the number that each press adds. */
const ROWS = 50;

/** How many calls one press adds to the queue. One signed act may name no more precincts. */
const MOST_CALLS = 100;

export function Chairs({ selection, desk, me, own, does }: AtDesk & { selection: Selection | null; me: Me }) {
  const [board, setBoard] = useState<components["schemas"]["Chairs"] | null>(null);
  const [chosen, choose] = useState<List | null>(selection?.list ?? null);
  const [typed, setTyped] = useState(selection?.county ?? "");
  const [rows, setRows] = useState(ROWS);
  const look = (): Promise<void> => read<components["schemas"]["Chairs"]>("/v1/headquarters/chairs").then(setBoard);
  useFollowed(look, [], LONG_LIST);
  if (board === null) return <p role="status">{common.waitingForNode}</p>;
  const { chairs, messages } = board;
  const many = (list: List): number => chairs.filter((chair) => isOn(list, chair)).length;
  // Before the night nobody is late, so the list of chairs who are not ready comes first.
  const list = chosen ?? LISTS.find((one) => many(one) > 0) ?? "all";
  const words = typed.toLowerCase().split(/\s+/);
  const found = chairs.filter((chair) => {
    const text = [chair.name, chair.county, ...chair.people.flatMap(({ name, phone }) => [name, phone])].join(" ").toLowerCase();
    return isOn(list, chair) && words.every((word) => text.includes(word) || chair.unit.toLowerCase().startsWith(word));
  }).sort((one, other) => (one.ends ?? 0) - (other.ends ?? 0));
  const callable = found.filter(({ call, people }) => call === null && people.length > 0).slice(0, MOST_CALLS).map(({ unit }) => unit);
  return (
    <div class={me.role === "supervisor" ? "chairs with-messages" : "chairs"}>
      <section>
        <h1 tabIndex={-1}>{say.title}</h1>
        <p>{many("unreported") === 0 ? say.nobody.unreported : say.ready(many("unreported"), many("unreported") - many("unopened"), many("unreported") - many("unpractised"))}</p>
        <div class="row lists" role="group" aria-label={say.show}>
          {LISTS.map((one) => <button key={one} class="second" type="button" aria-pressed={one === list} onClick={() => { choose(one); setRows(ROWS); }}>{say.lists[one]} <strong>{count(many(one))}</strong></button>)}
        </div>
        <p>{list === "late" && chairs.every(({ ends }) => ends === null) ? say.noEnds : found.length === 0 && typed === "" ? say.nobody[list] : say.hints[list]}</p>
        <div class="row">
          <input type="search" aria-label={say.find} placeholder={say.find} value={typed} onInput={({ currentTarget }) => setTyped(currentTarget.value)} />
          {list !== "all" && callable.length > 1 && <ActButton does={does} act={{ call_chairs: { units: callable } }}>{say.queueAll(callable.length)}</ActButton>}
        </div>
        {found.length > 0 && (
          <div class="scroll" tabIndex={0} role="region" aria-label={say.lists[list]}>
            <table class="whole">
              <thead><tr><th scope="col">{say.precinct}</th><th scope="col">{say.people}</th><th scope="col">{say.state}</th><th scope="col">{say.call}</th></tr></thead>
              <tbody>{found.slice(0, rows).map((chair) => <Row key={chair.unit} chair={chair} does={does} />)}</tbody>
            </table>
          </div>
        )}
        {found.length > rows && <button class="second" type="button" onClick={() => setRows(rows + ROWS)}>{say.more(Math.min(ROWS, found.length - rows))}</button>}
      </section>
      {me.role === "supervisor" && <Messages desk={desk} own={own} does={does} chairs={chairs} messages={messages} look={() => void look().catch(() => undefined)} />}
    </div>
  );
}

function Row({ chair, does }: { chair: Chair; does: Does }) {
  const { unit, name, county, people, call, reported } = chair;
  return (
    <tr data-unit={unit}>
      <th scope="row" translate={false}>{name}<br /><small>{county}</small></th>
      <td><People people={people} /></td>
      <td>{stateOf(chair)}{!reported && chair.last_opened != null && <><br /><small>{say.lastOpened(chair.last_opened)}</small></>}</td>
      <td>{call !== null ? (call.by === null ? say.queued : say.calledBy(call.by)) : !reported && people.length > 0 && <ActButton does={does} act={{ call_chairs: { units: [unit] } }}>{say.queue}</ActButton>}</td>
    </tr>
  );
}
