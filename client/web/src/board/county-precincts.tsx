/** The precincts of one county, each with its state, its leader and the leader's votes. */
import type { JSX } from "preact";
import { addressOfUnit } from "../shared/results/addresses.ts";
import type { ListedUnit, Totals } from "../shared/results/documents.ts";
import { count } from "../shared/results/numbers.ts";
import { colourOf, isAward } from "../shared/results/ranking.ts";
import { listed } from "../shared/words/forms.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { UnitList, UnitState } from "./lists.tsx";

export function CountyPrecincts({ totals, units }: { totals: Totals; units: readonly ListedUnit[] }): JSX.Element {
  const hasLeads = units.some(({ lead }) => lead != null);
  return (
    <>
      {hasLeads ? (
        <>
          <p class="notes about-leads">
            {words.aboutLeads[isAward(totals) ? "people" : totals.question ? "answer" : "votes"]}
          </p>
          <ul class="places with-leads">
            {units.map((unit) => (
              <li key={unit.id}>
                <span>
                  <a href={addressOfUnit(unit.id)} translate={false}>
                    {unit.name}
                  </a>
                  <UnitState unit={unit} />
                </span>
                {unit.lead != null && <Lead totals={totals} lead={unit.lead} />}
              </li>
            ))}
          </ul>
        </>
      ) : (
        <UnitList units={units} />
      )}
      {units.some(({ impossible }) => impossible) && <p class="notes">† {words.aboutImpossible}</p>}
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
