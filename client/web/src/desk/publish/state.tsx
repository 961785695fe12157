/** What the results page shows now, and every hold with the button that proposes to end it. */
import { useMemo } from "preact/hooks";
import { Says } from "../../shared/frame.tsx";
import { CORRECTIONS } from "../../shared/results/addresses.ts";
import type { Totals } from "../../shared/results/documents.ts";
import { publishedIn } from "../../shared/results/documents.ts";
import { count } from "../../shared/results/numbers.ts";
import { ProgressBar } from "../../shared/results/progress.tsx";
import { useEffectOf } from "../act-effect.ts";
import type { Desk } from "../session.ts";
import { actText, type Scope, scopeIn } from "./act.ts";
import { BeingChecked, headlineOf, partsOf } from "./contests.tsx";
import { namesOf } from "./effect.tsx";
import { useTotalsAt } from "./preview.tsx";
import { say } from "./words.ts";

export function PublishedState({
  desk,
  totals,
  release,
}: {
  desk: Desk;
  totals: Totals;
  release: (scope: Scope) => void;
}) {
  const { election, genesis } = desk;
  // A hold of everything names the counties and precincts that were published by name.
  const effect = useEffectOf(
    useMemo(
      () => actText({ election, genesis }, { kind: "hold", scope: { of: "all" } }, "preview"),
      [election, genesis],
    ),
  );
  const { progress } = totals.whole;
  const hidesReasons = totals.embargoed && totals.withheld.length > 0;
  const { withheld } = useTotalsAt(hidesReasons ? "/v1/headquarters/published" : null) ?? totals;
  const published = publishedIn(progress);
  const byName = effect?.exceptions ?? [];
  const unreleased = progress.unpublished - withheld.reduce((sum, { units }) => sum + units, 0);
  const isCertified = totals.official === "certified" || totals.official === "withheld";
  const closed = effect?.before?.closed === true ? say.isClosed : "";
  const phase = isCertified ? say.isCertified[totals.official] : closed;
  return (
    <section class="published">
      <h2>{say.published}</h2>
      <p>
        {say.shows(count(published), count(published + progress.unpublished))} {phase}{" "}
        <a href="/" target="_blank" rel="noopener">
          {say.openPage}
        </a>
      </p>
      {isCertified && <p class="soft">{say.statement}</p>}
      {totals.official === "corrected" && (
        <Says what="again">
          {say.certifyAgain}{" "}
          <a href={`/${CORRECTIONS}`} target="_blank" rel="noopener">
            {say.whatChanged}
          </a>
        </Says>
      )}
      {partsOf(totals).map((part) => (
        <BeingChecked
          key={part.contest}
          totals={part}
          opening={[part.contest_name, headlineOf(part)].filter(Boolean).join(" – ")}
        />
      ))}
      <ProgressBar progress={progress} hasLinks={false} />
      {byName.length > 0 && <p class="soft">{say.publishedByName(namesOf(byName))}</p>}
      <h2>{say.withheld}</h2>
      {withheld.length === 0 && <p>{say.noHolds}</p>}
      {unreleased > 0 && <p>{say.neverPublished(count(unreleased))}</p>}
      <ul class="places">
        {withheld.map(({ scope, name, reason, units }) => (
          <li key={scope}>
            <span>
              <b>{scope === "all" ? say.scopes.all : namesOf([{ scope, name }])}</b>{" "}
              <small>
                {say.keepsBack(units)}{" "}
                {reason && (
                  <>
                    · <q>{reason}</q>
                  </>
                )}
              </small>
            </span>
            {!totals.embargoed && (
              <button
                class="second"
                type="button"
                aria-label={`${say.release} ${name}`.trim()}
                onClick={() => release(scopeIn(scope))}
              >
                {say.release}
              </button>
            )}
          </li>
        ))}
      </ul>
      <p class="soft">{totals.embargoed ? say.embargo.holdsLater : say.notSecret}</p>
    </section>
  );
}
