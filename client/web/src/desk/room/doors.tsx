/**
 * People without a card who ask to be let in. Their code is only on their own screen, so a supervisor must speak to
 * them first.
 */
import { useState } from "preact/hooks";
import type { Does } from "../current-item.ts";
import type { Desk, Role } from "../session.ts";
import { say } from "../words.ts";
import type { RoomProps } from "./props.ts";

/** The roles that a supervisor may give to such a person. */
const GUESTS = ["operator", "reviewer"] as const satisfies readonly Role[];

interface Props { does: Does; confirm: RoomProps["confirm"] }

export function Door({ door: { name, station, key }, does, confirm }: Props & { door: Desk["doors"][number] }) {
  const [code, setCode] = useState("");
  return (
    <li class="door">
      <p>{name} · {station}<small>{say.knockingHint}</small></p>
      <input class="count" inputmode="numeric" autocomplete="off" aria-label={say.codeOf(name)} placeholder={say.codeHere} value={code} onInput={({ currentTarget }) => setCode(currentTarget.value.trim())} />
      {GUESTS.map((role) => (
        <button key={role} class="second" type="button" disabled={!/^\d{3,8}$/.test(code)}
          onClick={() => confirm({ what: say.letsIn(name), work: () => does({ admit: { code, role, key } }) })}>{say.letIn[role]}</button>
      ))}
    </li>
  );
}
