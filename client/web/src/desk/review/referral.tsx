/** A supervisor's request for a review. Her key signs as an operator's, so she cannot decide one herself. */
import { useState } from "preact/hooks";
import { notesOf } from "../call-notes.tsx";
import type { CurrentItem } from "../current-item.ts";
import { Problem } from "../problem.tsx";
import type { Act } from "../session.ts";
import { say } from "../words.ts";

/** Leaves a comment and a waiting review. A call is closed last, so it stays open if a step fails. */
async function refer({ item, does, drafts }: CurrentItem, unit: string, text: string): Promise<boolean> {
  for (const keep of [...drafts]) if (!(await keep())) return false;
  if ((await does({ comment: { unit, text } })) === null) return false;
  const review = (await does({ review: { unit } }))?.item ?? null;
  if (review === null) return false;
  // The call's drafts are saved, and this person no longer has the call.
  drafts.clear();
  const acts: Act[] = [{ later: { item: review.id, minutes: 0 } }];
  if (item.id !== review.id) acts.push({ open: { item: item.id } }, { end: { item: item.id, ending: "settled" } });
  for (const act of acts) if ((await does(act)) === null) return false;
  return true;
}

export function Referral({ current, place }: { current: CurrentItem; place: { unit: string; name: string } }) {
  const { item, told } = current;
  const [typed, setTyped] = useState<string | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setSending] = useState(false);
  const notes = item.queue === "calls" ? notesOf(item) : [];
  const text = typed ?? notes.map((note) => note.text).join("; ");
  const send = async (): Promise<void> => {
    if (text.trim() === "") return setProblem(say.referral.missing);
    setProblem(null);
    setSending(true);
    if (await refer(current, place.unit, text)) told(say.referral.waits(place.name));
    setSending(false);
  };
  return (
    <>
      <p>
        <label for="referral">{say.referral.question}</label>
        <input
          id="referral"
          autocomplete="off"
          maxLength={300}
          value={text}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
      </p>
      <Problem text={problem} />
      <div class="row">
        <button class="second" type="button" disabled={isSending} onClick={() => void send()}>
          {say.referral.send}
        </button>
      </div>
    </>
  );
}
