/** What headquarters knows about a precinct besides its records: comments, open calls and untyped photographs. */
import type { JSX } from "preact";
import type { Unit } from "../../shared/api.ts";
import { valueIn } from "../../shared/lines.ts";
import { time } from "../../shared/words/index.ts";
import { isOfOtherUnit } from "../notes.ts";
import type { SheetNotes } from "../session.ts";
import { say } from "../words.ts";
import { say as ofReview } from "./words.ts";

type Comment = SheetNotes["comments"][number];

/**
 * `earlier` are the comments from before the last decision. `requests` came during this review, or before a decision that
 * only put it off. `came` is the start of this review.
 */
export function sortComments(
  all: readonly Comment[],
  { trail, result }: Unit,
  came: number,
): Record<"earlier" | "recent" | "requests", Comment[]> {
  const decisions = trail.filter(
    ({ type, note }) =>
      ["review", "recanvass", "recount", "correction"].includes(type) && !isOfOtherUnit(note, result.unit),
  );
  const lastAt = (putsOff: boolean): number =>
    1000 *
    (decisions.filter(({ note }) => ["hold", "ask"].includes(valueIn(note, "decision") ?? "") === putsOff).at(-1)
      ?.claimed_time ?? 0);
  const since = Math.min(lastAt(false), came);
  const recent = all.filter(({ at }) => at >= since);
  return {
    earlier: all.filter(({ at }) => at < since),
    recent,
    requests: recent.filter(({ at }) => at >= came || at < lastAt(true) + 1000),
  };
}

const lineOf = ({ by, at, text }: Comment): JSX.Element => (
  <p key={`${at} ${text}`} class="wait">
    {by} {time(new Date(at))}: {text}
  </p>
);

type Props = Pick<SheetNotes, "items"> & Record<"earlier" | "recent", Comment[]>;

export function Comments({ items, earlier, recent }: Props): JSX.Element {
  const open = items.filter(({ queue }) => queue !== "review").map(({ queue }) => say.cameAs[queue]);
  return (
    <>
      {earlier.length > 0 && (
        <details>
          <summary>{ofReview.earlierComments(earlier.length)}</summary>
          {earlier.map(lineOf)}
        </details>
      )}
      {recent.map(lineOf)}
      {open.length > 0 && <p class="soft">{say.alsoOpen(open.join(", "))}</p>}
    </>
  );
}
