/** The chair of an item's precinct: her number, her progress, and the questions from her page. */
import { useState } from "preact/hooks";
import { Says } from "../../shared/frame.tsx";
import type { CurrentItem } from "../current-item.ts";
import { NothingLeft } from "../nothing-left.tsx";
import { Compose } from "./compose.tsx";
import { say } from "./words.ts";

/** The digits to dial. An extension begins with a letter or `#`, and the caller dials it later. */
export const dialled = (phone: string): string => (/[\d+][^\p{L}#]*/u.exec(phone)?.[0] ?? "").replace(/[^\d+]/g, "");

/** Names and telephone numbers. The first person should be called first. */
export const People = ({ people }: { people: readonly { name: string; phone: string }[] }) =>
  people.length === 0 ? <span class="soft">{say.noNumber}</span> : (
    <ul class="people" translate={false}>{people.map(({ name, phone }) => <li key={`${name} ${phone}`}>{name} <a href={`tel:${dialled(phone)}`}>{phone}</a></li>)}</ul>
  );

/** The chair's questions, with a field for an answer that appears on her page. */
export function Questions({ current }: { current: CurrentItem }) {
  const { desk, item, own, does, told } = current;
  const [isAnswered, setAnswered] = useState(false);
  const asked = item.asked ?? [];
  if (asked.length === 0 && isAnswered && item.matter.call?.phone) return <Says what="again">{say.answered} {say.alsoCall}</Says>;
  if (asked.length === 0) return isAnswered ? <NothingLeft current={current}>{say.answered}</NothingLeft> : null;
  return (
    <section class="asked">
      {isAnswered && <p role="status">{say.answered}</p>}
      <h2>{say.asks}</h2>
      {asked.map((question) => <blockquote key={question} dir="auto">{question}</blockquote>)}
      {item.unit !== null && <Compose desk={desk} to={{ unit: item.unit }} label={say.answer} own={own} does={does} sent={(after) => (after.item === null ? told(say.answered) : setAnswered(true))} />}
    </section>
  );
}
