/** A precinct's story as a list of sentences, and a table of the numbers that were changed. */
import type { JSX } from "preact";
import { partOfRow } from "../caucus/contests.ts";
import type { Rules } from "../caucus/rules.ts";
import { TableHead } from "../elements.tsx";
import { cellTitle, rowTitle } from "../titles.ts";
import { count, day, minute } from "../words/language.ts";
import { storyWords as say } from "../words/story.ts";
import { type Fate, isChange, type Story, type StoryCell, type StoryEvent } from "./fate.ts";

/** Kinds that have the sentence of another one. */
const SAME_WORDS: Record<string, string> = { corrected: "changed", repeated: "agrees", rival: "differs" };

/** The column is named only if a row has several. */
export function titleOf(rules: Rules, { column, group }: StoryCell): string {
  const { columns } = rules.form;
  const isOnlyColumn = group !== "" && columns.length === 1 && columns[0]?.id === column;
  const title = isOnlyColumn ? rowTitle(rules, group) : cellTitle(rules, { column, group: group || null });
  // In a sentence, a question before its answer would read as if it were asked.
  const question = partOfRow(rules, group)?.contest?.name ?? "";
  return question.endsWith("?") && title.startsWith(`${question} `)
    ? `${title.slice(question.length + 1)} (${question})`
    : title;
}

function sentenceOf(rules: Rules, { kind, by, signers, cells }: StoryEvent): string {
  const key = SAME_WORDS[kind] ?? kind;
  const variant = ["paper", "photo"].includes(by) ? "_sheet" : cells.length === 0 ? "_nothing" : "";
  const parts: Record<string, string | undefined> = {
    "@": say.who[by === "reviewers" && signers === 1 ? "reviewer" : by] ?? say.who.others,
    "#": cells.map((cell) => titleOf(rules, cell)).join("; "),
    "*": cells.map((cell) => say.change(titleOf(rules, cell), count(cell.before), count(cell.after))).join("; "),
  };
  return (say.events[key + variant] ?? say.events[key] ?? kind).replace(/[@#*]/g, (mark) => parts[mark] ?? "");
}

/** `own` is the leaf of the reader's receipt. */
export function Events({ story, rules, own }: { story: Story; rules: Rules; own?: number | undefined }): JSX.Element {
  const end = say.end[story.certification];
  return (
    <ol class="story" aria-label={say.title}>
      {story.events.map((event) => {
        const [at, isOwn] = [new Date(1000 * event.time), event.leaf_index === own];
        return (
          <li key={event.leaf_index} class={`${isChange(event) ? "change" : ""} ${isOwn ? "own" : ""}`}>
            {sentenceOf(rules, event)}
            {event.reason === "" ? "." : [`. ${say.reason} `, <q key="reason">{event.reason}</q>]}
            <small>
              {day(at)}, {minute(at)}
              {isOwn && ` · ${say.thisReceipt}`}
            </small>
          </li>
        );
      })}
      {end !== undefined && story.events.length > 0 && <li class="pending">{end}</li>}
    </ol>
  );
}

export const TitledEvents: typeof Events = (props) => (
  <>
    <h2>{say.title}</h2>
    <Events {...props} />
  </>
);

export function Reason({ fate: { reason } }: { fate: Fate }): JSX.Element | null {
  return reason === "" ? null : (
    <p>
      {say.reason} <q>{reason}</q>
    </p>
  );
}

export function ChangedNumbers({ fate: { cells }, rules }: { fate: Fate; rules: Rules }): JSX.Element | null {
  return cells.length === 0 ? null : (
    <>
      <table class="changed-numbers">
        <TableHead titles={say.columns} />
        <tbody>
          {cells.map((cell) => (
            <tr key={`${cell.group} ${cell.column}`}>
              <th scope="row">! {titleOf(rules, cell)}</th>
              <td data-column={say.columns[1]}>{count(cell.before)}</td>
              <td data-column={say.columns[2]}>{count(cell.after)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="soft">{say.othersSame}</p>
    </>
  );
}
