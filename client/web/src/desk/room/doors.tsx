/**
 * People without a card who ask to be let in. Their code is only on their own screen, so a supervisor must speak to
 * them first.
 */
import { useState } from "preact/hooks";
import type { Desk, Role } from "../session.ts";
import { say } from "../words.ts";
import type { RoomProps } from "./props.ts";

/** The roles that a supervisor may give to such a person. */
const GUESTS = ["operator", "reviewer"] as const satisfies readonly Role[];

/** Nodes compare the names of guests in the same way. */
const plainName = (name: string): string => name.replace(/\s/g, "").toLowerCase();

export function Door({ door: { name, station, key }, desk, does, confirm }: RoomProps & { door: Desk["doors"][number] }) {
  const earlier = desk.stations.find((one) => one.admission !== null && !one.dismissed && plainName(one.name) === plainName(name));
  const [code, setCode] = useState("");
  return (
    <li class="door">
      <p>{name} · {station}<small>{say.knockingHint} {earlier !== undefined && <b>{say.returns(earlier.number)}</b>}</small></p>
      <input class="count" inputmode="numeric" autocomplete="off" aria-label={say.codeOf(name)} placeholder={say.codeHere} value={code} onInput={({ currentTarget }) => setCode(currentTarget.value.trim())} />
      {GUESTS.filter((role) => role === (earlier?.role ?? role)).map((role) => (
        <button key={role} class="second" type="button" disabled={!/^\d{3,8}$/.test(code)}
          onClick={() => confirm({ what: say.letsIn(name), work: () => does({ admit: { code, role, key } }) })}>{say.letIn[role]}</button>
      ))}
    </li>
  );
}
