/** A reviewer's call to a chair who has no card and no code. It shows only numbers that headquarters had before. */
import type { JSX } from "preact";
import { People } from "../chairs/contacts.tsx";
import type { Reviewed } from "./reviewed.ts";
import { say } from "./words.ts";

/** The reason in an election whose log has no such report, and takes the figures as a recanvass. */
export const CALL_REASON = "by telephone, without a code";

export function CallBack({ reviewed }: { reviewed: Reviewed }): JSX.Element {
  const people = reviewed.current.item.chair?.people ?? [];
  return (
    <div class="dial">
      <p>{people.length === 0 ? say.callBack.noNumber : say.callBack.dial}</p>
      {people.length > 0 && <People people={people} />}
    </div>
  );
}
