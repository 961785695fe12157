/** A supervisor's request for a review. Her key signs as an operator's, so she cannot decide one herself. */
import type { ComponentChildren } from "preact";
import type { SheetOfUnit } from "../../shared/api.ts";
import { Button, TextField } from "../../shared/elements.tsx";
import { time } from "../../shared/words/index.ts";
import { notesOf } from "../call-notes.tsx";
import type { CurrentItem } from "../current-item.ts";
import { Problem, useAttempt } from "../problem.tsx";
import type { Act } from "../session.ts";
import { useTyped } from "../typed.ts";
import { say } from "../words.ts";

/** A comment has at most 1,000 bytes, so a longer text becomes several. */
const PARTS = /\S.{0,240}(?=\s|$)|\S{1,240}/gu;

/** Leaves a waiting review with a comment. A call is closed last, so it stays open if a step fails. */
async function refer(
  { item, does, drafts }: CurrentItem,
  unit: string,
  request: string,
  tell: (why: string) => void,
): Promise<boolean> {
  for (const keep of [...drafts]) if (!(await keep())) return false;
  const review = (await does({ review: { unit } }, (why) => tell(say.referral.refused(why))))?.item ?? null;
  if (review === null) return false;
  // The call's drafts are saved, and this person no longer has the call.
  drafts.clear();
  const acts: Act[] = (request.match(PARTS) ?? []).map((text) => ({ comment: { unit, text } }));
  acts.push({ later: { item: review.id, minutes: 0 } });
  if (item.id !== review.id) acts.push({ open: { item: item.id } }, { end: { item: item.id, ending: "settled" } });
  for (const act of acts) if ((await does(act)) === null) return false;
  return true;
}

interface Props {
  current: CurrentItem;
  place: Pick<SheetOfUnit, "unit" | "name" | "head">;
  figures?: readonly string[];
  /** Whether it is the next step. `children` stand beside its button. */
  isNext?: boolean;
  children?: ComponentChildren;
}

/** `figures` are the changes in the sheet of a call. They are sent with the text. */
export function Referral({ current, place, figures = [], isNext = false, children }: Props) {
  const { item, told } = current;
  const [typed, setTyped] = useTyped<string | null>(`${item.id} referral`, null);
  const { problem, setProblem, isBusy, attempt } = useAttempt();
  const notes = item.queue !== "review" ? notesOf(item) : [];
  const text = typed ?? notes.map((note) => note.text).join("; ");
  const sheet = figures.length === 0 ? "" : say.referral.figures(time(new Date(item.came)), figures.join("; "));
  const question = place.head === null ? say.referral.withoutReport : say.referral.question;
  const label = item.queue === "photos" ? say.referral.ofPhotograph : question;
  const send = async (): Promise<void> => {
    const request = [text.trim(), sheet].filter(Boolean).join(" · ");
    if (request === "") return setProblem(say.referral.missing);
    if (!(await refer(current, place.unit, request, setProblem))) return;
    setTyped(undefined);
    told(say.referral.waits(place.name));
  };
  return (
    <>
      <TextField id="referral" label={label} value={text} change={setTyped} />
      {sheet !== "" && (
        <p>
          {say.referral.alsoSent} <q>{sheet}</q>
        </p>
      )}
      <Problem text={problem} />
      <div class="row">
        <Button
          class={isNext ? "" : "second"}
          text={say.referral.send}
          data-next={isNext ? "" : undefined}
          disabled={isBusy}
          onClick={() => attempt(send)}
        />
        {children}
      </div>
    </>
  );
}
