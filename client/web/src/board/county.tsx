/** One county, or one pool of satellites: its candidates beside its precincts. */

import type { JSX } from "preact";
import { NameLink } from "../shared/elements.tsx";
import { addressOfArea, addressOfContest, addressOfUnit } from "../shared/results/addresses.ts";
import type { Area, ListedUnit, Totals } from "../shared/results/documents.ts";
import { headline } from "../shared/results/headline.ts";
import { count } from "../shared/results/numbers.ts";
import { ProgressBar } from "../shared/results/progress.tsx";
import { colourOf, isAward } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { listed } from "../shared/words/forms.ts";
import { withFullStops } from "../shared/words/headline.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { byName, everyUnitOf, UnitList, UnitState, usePrecincts } from "./lists.tsx";
import { Loading } from "./loading.tsx";
import { type Choice, Race } from "./race.tsx";
import { EmbargoLine, Holds } from "./state.tsx";

export function CountyPage({ totals, area, choice }: { totals: Totals; area: Area; choice: Choice }) {
  const precincts = usePrecincts(totals);
  const units = (precincts === null ? [] : everyUnitOf(precincts)).filter((unit) => unit.area === area.id).sort(byName);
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
                    <NameLink href={`${addressOfContest(id)}${addressOfArea(area.id)}`} name={name} />
                  </li>
                ))}
              </ul>
            )}
          </div>
        )}
        <section>
          <h2 class="beside-tabs">{words.precincts}</h2>
          {precincts === null ? <Loading /> : <CountyPrecincts totals={totals} units={units} />}
          {units.some(({ impossible }) => impossible) && <p class="notes">† {words.aboutImpossible}</p>}
        </section>
      </div>
    </>
  );
}

/** The precincts of one county, each with its state, its leader and the leader's votes. */
function CountyPrecincts({ totals, units }: { totals: Totals; units: readonly ListedUnit[] }): JSX.Element {
  if (units.every(({ lead }) => lead == null)) return <UnitList units={units} />;
  return (
    <>
      <p class="notes about-leads">
        {words.aboutLeads[isAward(totals) ? "people" : totals.question ? "answer" : "votes"]}
      </p>
      <ul class="places with-leads">
        {units.map((unit) => (
          <li key={unit.id}>
            <span>
              <NameLink href={addressOfUnit(unit.id)} name={unit.name} />
              <UnitState unit={unit} />
            </span>
            {unit.lead != null && <Lead totals={totals} lead={unit.lead} />}
          </li>
        ))}
      </ul>
    </>
  );
}

function Lead({ totals, lead }: { totals: Totals; lead: NonNullable<ListedUnit["lead"]> }): JSX.Element {
  const leaders = totals.groups.filter(({ id }) => lead.groups.includes(id));
  const [leader] = leaders;
  if (leader === undefined) return <span class="soft">{words.nobodyLeads}</span>;
  const isTie = leaders.length > 1;
  const names = leaders.map(({ name }) => label(name));
  return (
    <span>
      <span>
        {isTie ? `${words.tied}: ` : <i class={`dot ${colourOf(leader)}`} />}
        <span translate={false}>{listed(names, words.and)}</span>
      </span>
      <small>{(isAward(totals) ? words.ofPeople : words.ofVotes)(count(lead.value), count(lead.sum), isTie)}</small>
    </span>
  );
}
