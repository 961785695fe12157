/** One bar that shows how many precincts are confirmed, reported once, under review and not in. */
import { words } from "../words/index.ts";
import { OPEN } from "./addresses.ts";
import type { Progress } from "./documents.ts";
import { count } from "./numbers.ts";
import { missingIn, publishedIn } from "./ranking.ts";

interface Props {
  progress: Progress;
  hasLinks?: boolean;
  /** Under embargo the first line counts the reported precincts, not the published ones. */
  isEmbargoed?: boolean | undefined;
}

export function ProgressBar({ progress, hasLinks = true, isEmbargoed = false }: Props) {
  const all = [
    ["verified", progress.confirmed],
    ["received", progress.reported_once],
    ["held", progress.under_review],
    ["unpublished", progress.unpublished],
    ["silent", missingIn(progress)],
  ] as const;
  const parts = all.filter(([, units]) => units > 0);
  return (
    <div class="progress">
      <p>
        <b>
          {words.precinctsOf(count(isEmbargoed ? progress.unpublished : publishedIn(progress)), count(progress.units))}
        </b>
      </p>
      <div class="parts" aria-hidden="true">
        {parts.map(([state, units]) => (
          <i key={state} class={state} style={{ flexGrow: units }} />
        ))}
      </div>
      <ul class="key">
        {parts.map(([state, units]) => {
          const text = (
            <>
              <b>{count(units)}</b> {words.progress[state]}
            </>
          );
          return (
            <li key={state}>
              <i class={`dot ${state}`} />
              {hasLinks && (state === "held" || state === "silent") ? <a href={OPEN}>{text}</a> : text}
            </li>
          );
        })}
      </ul>
    </div>
  );
}
