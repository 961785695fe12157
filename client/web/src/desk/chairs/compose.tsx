/** A message to chairs, signed with the author's key. The chairs' pages verify the signature before they show it. */
import { useId } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { submitting } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import { textOf } from "../../shared/report/note.ts";
import type { AtDesk } from "../current-item.ts";
import { type SigningKey, signed } from "../keys.ts";
import { Problem, useAttempt } from "../problem.tsx";
import type { Desk } from "../session.ts";
import { useTyped } from "../typed.ts";
import { say } from "./words.ts";

export type Addressees = components["schemas"]["Addressees"];

/** The longest text, in bytes. Crate `headquarters` has the same limit. */
const LONGEST = 1_000;

interface Props extends AtDesk {
  to: Addressees;
  label: string;
  sent: (after: Desk) => void;
}

export const messageNote = (
  { election, genesis, time }: Desk,
  to: Addressees,
  text: string,
  own: SigningKey,
): Promise<string> =>
  signed(
    textOf("precinct-tally/message/v1", { election, genesis, time: time ?? Date.now(), to, text: text.trim() }),
    own,
  );

export function Compose({ desk, to, label, own, does, sent }: Props) {
  const id = useId();
  const [text, setText] = useTyped(
    `message ${JSON.stringify(typeof to === "object" && "unit" in to ? to : "many")}`,
    "",
  );
  const { problem, setProblem, isBusy, attempt } = useAttempt();
  const left = LONGEST - new TextEncoder().encode(text.trim()).length;
  if (own === null) return <Says what="again">{say.noKey}</Says>;
  const send = async (): Promise<void> => {
    const note = await messageNote(desk, to, text, own);
    const after = await does({ tell_chairs: { note } }, setProblem);
    if (after === null) return;
    setText("");
    sent(after);
  };
  return (
    <form onSubmit={submitting(() => attempt(send))}>
      <p>
        <label for={id}>{label}</label>
        <textarea
          id={id}
          required
          rows={4}
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
        {left < 200 && <small role="status">{say.left(left)}</small>}
      </p>
      <Problem text={problem} />
      <button type="submit" disabled={isBusy || left < 0 || text.trim() === ""}>
        {say.send}
      </button>
    </form>
  );
}
