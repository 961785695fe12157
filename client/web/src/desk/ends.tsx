/** Buttons that close an item without a report. */
import { ActButton } from "./button.tsx";
import type { CurrentItem } from "./current-item.ts";
import type { Act, Ending } from "./session.ts";
import { say } from "./words.ts";

export function Ends({ current: { item, does } }: { current: CurrentItem }) {
  const end = (ending: Ending): Act => ({ end: { item: item.id, ending } });
  const isCall = item.matter.call !== undefined;
  const ends: [string, Act][] = [
    [isCall ? say.later : say.laterPhoto, { later: { item: item.id, minutes: isCall ? 10 : 0 } }],
    [say.supervisor, { hand_over: { item: item.id, why: "" } }],
    [say.settled, end("settled")],
    ...(isCall ? [[say.press, end("press")] satisfies [string, Act]] : []),
    [isCall ? say.junk : say.junkPhoto, end("junk")],
  ];
  return (
    <section>
      <h2>{say.otherEnds}</h2>
      <ul class="plainly">{ends.map(([label, act]) => <li key={label}><ActButton does={does} act={act} kind="plain">{label}</ActButton></li>)}</ul>
    </section>
  );
}

/** People's remarks about an item. */
export const Remarks = ({ item: { remarks } }: Pick<CurrentItem, "item">) => <>{remarks.filter(({ text }) => text !== "").map(({ by, text }) => <p key={text}>{by === "" ? "" : `${by}: `}{text}</p>)}</>;
