/** One county, or one pool of satellites: its candidates beside its precincts. */

import { addressOfArea, addressOfContest } from "../shared/results/addresses.ts";
import { type Area, type Precincts, pathOf, type Totals, useKnown } from "../shared/results/documents.ts";
import { headline } from "../shared/results/headline.ts";
import { ProgressBar } from "../shared/results/progress.tsx";
import { contestWords } from "../shared/words/contests.ts";
import { withFullStops } from "../shared/words/headline.ts";
import { words } from "../shared/words/index.ts";
import { CountyPrecincts } from "./county-precincts.tsx";
import { byName } from "./lists.tsx";
import { Loading } from "./loading.tsx";
import { type Choice, Race } from "./race.tsx";
import { EmbargoLine, Holds } from "./state.tsx";

export function CountyPage({ totals, area, choice }: { totals: Totals; area: Area; choice: Choice }) {
  const precincts = useKnown<Precincts>(pathOf("precincts"), totals);
  const units = (precincts?.units ?? []).filter((unit) => unit.area === area.id).sort(byName);
  const scopes = ["all", `county ${area.id}`, ...units.map(({ id }) => `unit ${id}`)];
  const hasFigures = area.values.length > 0;
  const contests = totals.contests?.filter(({ id }) => area.contests?.includes(id));
  const none = area.progress.unpublished > 0 ? `${words.nonePublished}.` : words.noFigures;
  const missing = contests === undefined ? none : contestWords.chooseForCounty;
  return (
    <>
      <h1 class="lead" translate={false}>
        {area.name}
      </h1>
      {totals.embargoed ? (
        <EmbargoLine totals={totals} />
      ) : (
        <p class="status">{hasFigures ? withFullStops(headline(totals, area)) : missing}</p>
      )}
      {area.progress.unpublished > 0 && <Holds holds={totals.withheld.filter(({ scope }) => scopes.includes(scope))} />}
      <div class="upper">
        {hasFigures ? (
          <Race totals={totals} area={area} choice={choice} />
        ) : (
          <div>
            <ProgressBar progress={area.progress} isEmbargoed={totals.embargoed} />
            {contests !== undefined && (
              <ul class="places">
                {contests.map(({ id, name }) => (
                  <li key={id}>
                    <a href={`${addressOfContest(id)}${addressOfArea(area.id)}`} translate={false}>
                      {name}
                    </a>
                  </li>
                ))}
              </ul>
            )}
          </div>
        )}
        <section>
          <h2 class="beside-tabs">{words.precincts}</h2>
          {precincts === null ? <Loading /> : <CountyPrecincts totals={totals} units={units} />}
        </section>
      </div>
    </>
  );
}
