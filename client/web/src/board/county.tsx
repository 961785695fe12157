/** One county, or one pool of satellites: its candidates beside its precincts. */
import { words } from "../words/index.ts";
import { type Area, type Precincts, pathOf, type Totals, useKnown } from "./documents.ts";
import { headline } from "./headline.ts";
import { byName, UnitList } from "./lists.tsx";
import { ProgressBar } from "./progress.tsx";
import { type Choice, Race } from "./race.tsx";
import { EmbargoLine, Holds } from "./state.tsx";

export function CountyPage({ totals, area, choice }: { totals: Totals; area: Area; choice: Choice }) {
  const precincts = useKnown<Precincts>(pathOf("precincts"), totals);
  const units = (precincts?.units ?? []).filter((unit) => unit.area === area.id).sort(byName);
  const scopes = ["all", `county ${area.id}`, ...units.map(({ id }) => `unit ${id}`)];
  const hasFigures = area.values.length > 0;
  const missing = area.progress.unpublished > 0 ? `${words.nonePublished}.` : words.noFigures;
  return (
    <>
      <h1 class="lead" translate={false}>
        {area.name}
      </h1>
      {totals.embargoed ? (
        <EmbargoLine totals={totals} />
      ) : (
        <p class="status">{hasFigures ? `${headline(totals, area)}.` : missing}</p>
      )}
      {area.progress.unpublished > 0 && <Holds holds={totals.withheld.filter(({ scope }) => scopes.includes(scope))} />}
      <div class="upper">
        {hasFigures ? (
          <Race totals={totals} area={area} choice={choice} />
        ) : (
          <ProgressBar progress={area.progress} isEmbargoed={totals.embargoed} />
        )}
        <section>
          <h2 class="beside-tabs">{words.precincts}</h2>
          {precincts === null ? <p role="status">{words.waitingForNode}</p> : <UnitList units={units} />}
        </section>
      </div>
    </>
  );
}
