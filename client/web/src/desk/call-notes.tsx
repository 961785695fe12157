/** The notes that people write about a call. */
import { useRef, useState } from "preact/hooks";
import { plain } from "../../../verifier/src/code.ts";
import { time } from "../shared/words/index.ts";
import { type CurrentItem, type KeepDraft, useDraft } from "./current-item.ts";
import { Problem } from "./problem.tsx";
import { findCode, type Item } from "./session.ts";
import { CODE_SYMBOLS } from "./telephone-code.tsx";
import { useTyped } from "./typed.ts";
import { say } from "./words.ts";

export interface TypedNote {
  text: string;
  setText: (text: string) => void;
  save: KeepDraft;
}

export const notesOf = ({ remarks }: Item): Item["remarks"] =>
  remarks.filter(({ text, question }) => text !== "" && question === null);

/** Stray keys land in the note. A telephone code must not reach the colleagues who read it. */
async function isTelephoneCode(text: string): Promise<boolean> {
  const symbols = plain(text);
  return symbols.length === CODE_SYMBOLS && (await findCode(symbols, null).catch(() => null)) !== null;
}

/** The note that is being typed. It outlasts the screens of its call, and is saved before the call is left. */
export function useNote({ item, does, drafts }: CurrentItem): TypedNote {
  const [text, setText] = useTyped(`${item.id} note`, "");
  const latest = useRef(text);
  latest.current = text;
  const save: KeepDraft = async (tell) => {
    if (text.trim() === "") return true;
    if (!(await isTelephoneCode(text)) && (await does({ add_note: { item: item.id, text } }, tell)) === null)
      return false;
    if (latest.current.startsWith(text)) setText(latest.current.slice(text.length));
    return true;
  };
  useDraft(drafts, save);
  return { text, setText, save };
}

export function Notes({ item, note }: { item: Item; note: TypedNote }) {
  const [problem, setProblem] = useState<string | null>(null);
  const isSaving = useRef(false);
  const submit = (event: Event): void => {
    event.preventDefault();
    setProblem(null);
    if (isSaving.current) return;
    isSaving.current = true;
    void note.save(setProblem).finally(() => {
      isSaving.current = false;
    });
  };
  return (
    <section>
      <h2>{say.notes}</h2>
      {notesOf(item).map(({ by, text, at }) => (
        <p key={`${at} ${text}`}>
          {by}
          {at !== null && ` ${time(new Date(at))}`}
          {by !== "" && ": "}
          {text}
        </p>
      ))}
      <form onSubmit={submit}>
        <input
          data-notes=""
          aria-label={say.addNote}
          placeholder={say.addNote}
          autocomplete="off"
          value={note.text}
          onInput={({ currentTarget }) => note.setText(currentTarget.value)}
        />
      </form>
      <Problem text={problem} />
    </section>
  );
}
