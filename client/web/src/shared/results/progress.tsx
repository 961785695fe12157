/** One bar that shows how many precincts are confirmed, reported once, under review, not published and not reported. */
import { embargoWords } from "../words/embargo.ts";
import { words } from "../words/index.ts";
import { OPEN } from "./addresses.ts";
import { type Progress, publishedIn } from "./documents.ts";
import { count } from "./numbers.ts";

interface Props {
  progress: Progress;
  /** Under embargo the first line counts the reported precincts, not the published ones. */
  isEmbargoed?: boolean | undefined;
  /** False if the headline already is the first line. */
  hasCount?: boolean;
}

/** How many precincts the figures include. "Are in" would be untrue while some reports are not published. */
export const precinctsShown = (published: number, all: number, isPartial: boolean): string =>
  (isPartial ? words.precinctsPublished : words.precinctsIn)(count(published), count(all));

export function ProgressBar({ progress, isEmbargoed = false, hasCount = true }: Props) {
  const all = [
    ["verified", progress.confirmed],
    ["received", progress.reported_once],
    ["held", progress.under_review],
    ["unpublished", progress.unpublished],
    ["silent", progress.not_reported ?? 0],
  ] as const;
  const parts = all.filter(([, units]) => units > 0);
  return (
    <div class="progress">
      {hasCount && (
        <p>
          <b>
            {isEmbargoed
              ? embargoWords.reported(progress.unpublished, progress.units)
              : precinctsShown(publishedIn(progress), progress.units, progress.unpublished > 0)}
          </b>
        </p>
      )}
      <div class="parts" aria-hidden="true">
        {parts.map(([state, units]) => (
          <i key={state} class={state} style={{ flexGrow: units }} />
        ))}
      </div>
      <ul class="key">
        {parts.map(([state, units]) => {
          const text = (
            <>
              <b>{count(units)}</b> {words.afterNumber(words.state[state] ?? state, units)}
            </>
          );
          return (
            <li key={state}>
              <i class={`dot ${state}`} />
              {state === "held" || state === "silent" ? <a href={OPEN}>{text}</a> : text}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
