/** A question for which a chair is called: about an unreadable figure, or from a reviewer. */
import { useState } from "preact/hooks";
import type { SheetOfUnit } from "../shared/api.ts";
import { parseRules } from "../shared/caucus/rules.ts";
import { submitting, TextField } from "../shared/elements.tsx";
import { mostIn, readCount } from "../shared/report/count.ts";
import { useAlbum } from "./album.ts";
import { messageNote } from "./chairs/compose.tsx";
import type { CurrentItem } from "./current-item.ts";
import { Dial } from "./dial.tsx";
import { labelIn, rowOf } from "./figures.ts";
import { selectAll, selectOnPress } from "./grid.tsx";
import { Pictures } from "./pictures.tsx";
import { Problem } from "./problem.tsx";
import type { Item } from "./session.ts";
import { Station } from "./station.tsx";
import { useTyped } from "./typed.ts";
import { say } from "./words.ts";

export type Asked = Item["remarks"][number] & { question: NonNullable<Item["remarks"][number]["question"]> };

/** The first question of a call that has no answer yet. */
export const askedIn = ({ remarks }: Item): Asked | undefined =>
  remarks.find((remark): remark is Asked => remark.question !== null);

export function Question({
  current: { desk, item, own, does, told },
  asked: { by, text, question },
  unit,
  head,
}: {
  current: CurrentItem;
  asked: Asked;
  unit: SheetOfUnit;
  head: Pick<Parameters<typeof Station>[0], "place" | "about" | "actions">;
}) {
  const { about: waiting, cells, images } = question;
  const album = useAlbum(images, unit);
  const [answers, setAnswers] = useTyped<Record<string, string>>(`${item.id} ${waiting} answers`, {});
  const [said, setSaid] = useTyped(`${item.id} ${waiting} said`, "");
  const [reply, setReply] = useTyped(`${item.id} ${waiting} reply`, say.thanksForAnswer);
  const hasWritten = (item.asked ?? []).length > 0;
  const [problem, setProblem] = useState<string | null>(null);
  const rules = parseRules(unit.rules);
  const answer = async (): Promise<void> => {
    setProblem(null);
    const figures = Object.fromEntries(
      cells.flatMap((name) => {
        const read = readCount(answers[name] ?? "", mostIn(rules));
        return "count" in read && (answers[name] ?? "") !== "" ? [[name, String(read.count)]] : [];
      }),
    );
    if (Object.keys(figures).length < cells.length || (cells.length === 0 && said.trim() === ""))
      return setProblem(say.answerMissing);
    // The call stays open until her writing has a reply.
    if (hasWritten && own !== null && reply.trim() !== "") {
      const note = await messageNote(desk, { unit: unit.unit }, reply, own);
      if ((await does({ tell_chairs: { note } }, setProblem)) === null) return;
    }
    if ((await does({ answer: { item: item.id, about: waiting, figures, said } }, setProblem)) === null) return;
    for (const discard of [setAnswers, setSaid, setReply]) discard(undefined);
    told(say.answered);
  };
  return (
    <Station
      {...head}
      task={say.tasks.answer}
      source={
        <>
          <div class="talk over">
            <Dial item={item} reason={say.questionReason} withoutNumber={say.questionWithoutNumber} />
          </div>
          {images.length > 0 && <Pictures album={album} row={rowOf(rules, cells[0] ?? null)} />}
        </>
      }
      sheet={
        <form class="talk" onSubmit={submitting(answer)}>
          {cells.length === 0 && (
            <p class="say">
              “{text}” <small>{by}</small>
            </p>
          )}
          {(item.asked ?? []).map((written) => (
            <p key={written} class="again">
              {say.sheWrote} <q dir="auto">{written}</q>
            </p>
          ))}
          {cells.map((name, place) => (
            <div key={name}>
              <p class="say">
                <label for={`answer-${place}`}>{say.asksCell(labelIn(rules, name))}</label>
              </p>
              <p>
                <input
                  id={`answer-${place}`}
                  class="count"
                  onFocus={selectAll}
                  onMouseDown={selectOnPress}
                  inputmode="numeric"
                  autocomplete="off"
                  data-next={place === 0 ? "" : undefined}
                  value={answers[name] ?? ""}
                  onInput={({ currentTarget }) => setAnswers({ ...answers, [name]: currentTarget.value })}
                />
              </p>
            </div>
          ))}
          <TextField
            id="said"
            label={cells.length === 0 ? say.herAnswer : say.whatElse}
            maxLength={500}
            isNext={cells.length === 0}
            value={said}
            change={setSaid}
          />
          {hasWritten && own !== null && (
            <TextField id="reply" label={say.replyToAnswer} maxLength={250} value={reply} change={setReply} />
          )}
          <Problem text={problem} />
          <button type="submit">{say.saveAnswer}</button>
        </form>
      }
    />
  );
}
