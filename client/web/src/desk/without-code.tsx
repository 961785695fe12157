/** What an operator does about a caller who has no code. Only a call back shows that she is the chair. */
import type { JSX } from "preact";
import { ActButton } from "./button.tsx";
import type { CurrentItem } from "./current-item.ts";
import { say } from "./words.ts";

export function WithoutCode({ current: { desk, item, does } }: { current: CurrentItem }): JSX.Element {
  const { noCode } = say;
  if (item.unit === null) return <p class="soft">{noCode.findFirst}</p>;
  return (
    <details>
      <summary>{noCode.open}</summary>
      <p class="say">{noCode.say}</p>
      <p>{noCode.hint}</p>
      {desk.me?.role !== "supervisor" && (
        <ActButton does={does} act={{ hand_over: { item: item.id, why: noCode.remark } }}>
          {noCode.pass}
        </ActButton>
      )}
    </details>
  );
}
