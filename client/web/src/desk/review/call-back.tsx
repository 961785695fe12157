/** A reviewer's call to a chair who has no card and no code. It shows only numbers that headquarters had before. */
import type { JSX } from "preact";
import { People } from "../chairs/contacts.tsx";
import type { Reviewed } from "./reviewed.ts";
import { say } from "./words.ts";

/** The reason in an election whose log has no such report, and takes the figures as a recanvass. */
export const CALL_REASON = "by telephone, without a code";

/** If it `isAsked` for by a colleague, it is only one way to check the figures that count. */
export function CallBack({ reviewed, isAsked = false }: { reviewed: Reviewed; isAsked?: boolean }): JSX.Element {
  const people = reviewed.current.item.chair?.people ?? [];
  return (
    <div class="dial">
      <p>{people.length === 0 ? say.callBack.noNumber : isAsked ? say.callBack.numbers : say.callBack.dial}</p>
      {people.length > 0 && <People people={people} />}
      {isAsked && reviewed.unit.head !== null && <p>{say.callBack.hasReport}</p>}
    </div>
  );
}
