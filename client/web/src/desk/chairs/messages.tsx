/** Messages to many chairs. A supervisor writes them, and sees how many chairs have read the earlier ones. */
import { useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import type { AtDesk } from "../current-item.ts";
import { type Addressees, Compose } from "./compose.tsx";
import type { Chair } from "./state.ts";
import { say } from "./words.ts";

type Sent = components["schemas"]["SentMessage"];

interface Props extends AtDesk { chairs: readonly Chair[]; messages: readonly Sent[]; look: () => void }

export function Messages({ desk, own, does, chairs, messages, look }: Props) {
  const [to, setTo] = useState("all");
  const counties = new Map(chairs.map(({ county_id: id, county }) => [id, county]));
  const nameOf = (to: Sent["to"]): string => (to === "all" ? say.all : to === "not_reported" ? say.notReported : "unit" in to ? chairs.find(({ unit }) => unit === to.unit)?.name ?? to.unit : say.county(counties.get(to.county) ?? to.county));
  const addressees: Addressees = to === "all" || to === "not_reported" ? to : { county: to.slice("county ".length) };
  return (
    <section class="messages">
      <h2>{say.write}</h2>
      <p>
        <label for="to">{say.to}</label>
        <select id="to" value={to} onChange={({ currentTarget }) => setTo(currentTarget.value)}>
          <option value="all">{say.all}</option>
          <option value="not_reported">{say.notReported}</option>
          {[...counties].sort(([, one], [, other]) => one.localeCompare(other)).map(([id, name]) => <option key={id} value={`county ${id}`}>{say.county(name)}</option>)}
        </select>
      </p>
      <Compose desk={desk} to={addressees} label={say.text} own={own} does={does} sent={look} />
      {messages.length > 0 && <h2>{say.sent}</h2>}
      {messages.map(({ number, by, at, to, text, read, chairs: all }) => (
        <article key={number}>
          <p><strong>{say.readBy(read, all)}</strong> <span class="soft">{nameOf(to)} · {say.by(by, at)}</span></p>
          <p class="text" dir="auto">{text}</p>
        </article>
      ))}
    </section>
  );
}
