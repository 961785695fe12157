/** What headquarters knows about a precinct besides its records: comments, open calls and untyped photographs. */
import { useState } from "preact/hooks";
import { useRepeated } from "../../shared/repeated.ts";
import { time } from "../../shared/words/index.ts";
import { REFRESH_MS } from "../act-effect.ts";
import { read, type SheetNotes } from "../session.ts";
import { say } from "../words.ts";

export function useSheetNotes(unit: string): SheetNotes | null {
  const [notes, setNotes] = useState<SheetNotes | null>(null);
  const path = `/v1/headquarters/sheets/${encodeURIComponent(unit)}`;
  useRepeated(() => void read<SheetNotes>(path).then(setNotes, () => undefined), REFRESH_MS, [path]);
  return notes;
}

export function Comments({ notes }: { notes: SheetNotes }) {
  const open = notes.items.filter(({ queue }) => queue !== "review").map(({ queue }) => say.cameAs[queue]);
  return (
    <>
      {notes.comments.map(({ by, at, text }) => (
        <p key={`${at} ${text}`} class="wait">
          {by} {time(new Date(at))}: {text}
        </p>
      ))}
      {open.length > 0 && <p class="soft">{say.alsoOpen(open.join(", "))}</p>}
    </>
  );
}
