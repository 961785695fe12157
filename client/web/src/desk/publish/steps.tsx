/** The four steps of the night, each with its state in words. */
import { publishedIn, type Totals } from "../../shared/results/documents.ts";
import { momentOf } from "../../shared/results/headline.ts";
import { count } from "../../shared/results/numbers.ts";
import type { NightProgress } from "./night.ts";
import { say } from "./words.ts";

export function Steps({ night, totals }: { night: NightProgress; totals: Totals }) {
  const { whole, paper, certified } = totals;
  const { unpublished, not_reported: missing } = whole.progress;
  const { steps } = say;
  const shown = unpublished > 0 ? steps.notShown(count(unpublished)) : steps.allShown;
  const open = missing > 0 ? steps.missing(count(missing)) : steps.allReported;
  // A hold also writes the totals into the log, and then no second close is needed.
  const closed = totals.official === "corrected" ? steps.closedWithChanges : steps.closed;
  const signers = night.forKeyHolders === undefined ? steps.needsTwo : steps.needsKeyHolders;
  const uncertified = totals.official === "corrected" ? steps.changed : signers;
  const all = [
    {
      id: "publish",
      name: say.kinds.publish,
      isDone: night.isPublished,
      state: publishedIn(whole.progress) + unpublished === 0 ? steps.nothingShown : shown,
    },
    {
      id: "close",
      name: say.kinds.close,
      isDone: night.isClosed && !night.isOutdated,
      state: night.isOutdated ? steps.changed : night.isClosed ? closed : open,
    },
    {
      id: "paper",
      name: steps.paper,
      isDone: paper != null && paper.checked === paper.units,
      state: paper == null ? steps.noPaper : steps.checked(count(paper.checked), count(paper.units)),
    },
    {
      id: "certify",
      name: steps.certify,
      isDone: night.isCertified,
      state: night.isCertified ? (certified === null ? "" : momentOf(certified.time)) : uncertified,
    },
  ];
  return (
    <ol class="night-steps" aria-label={steps.title}>
      {all.map(({ id, name, isDone, state }, at) => (
        <li key={id} class={isDone ? "finished" : ""} aria-current={id === night.next ? "step" : undefined}>
          <i>{isDone ? "✓" : at + 1}</i>
          <span>
            <b>{name}</b>
            <br />
            <small>{state}</small>
          </span>
        </li>
      ))}
    </ol>
  );
}
