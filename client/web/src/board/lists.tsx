/** Lists of precincts: those of a county, search results, and those that are missing or in doubt. */

import type { JSX } from "preact";
import { NameLink } from "../shared/elements.tsx";
import { addressOfArea, addressOfUnit } from "../shared/results/addresses.ts";
import {
  type Area,
  type ListedUnit,
  type Precincts,
  pathOf,
  type Totals,
  useKnown,
} from "../shared/results/documents.ts";
import { count } from "../shared/results/numbers.ts";
import { contestWords } from "../shared/words/contests.ts";
import { embargoWords } from "../shared/words/embargo.ts";
import { language, words } from "../shared/words/index.ts";
import { Loading } from "./loading.tsx";
import { searchFor } from "./search.ts";

const alphabet = new Intl.Collator(language, { numeric: true });
export const byName = (one: { name: string }, other: { name: string }): number =>
  alphabet.compare(one.name, other.name);

export const usePrecincts = (totals: Totals): Precincts | null => useKnown(pathOf("precincts"), totals);

/** Readers also look for the precincts that were closed or merged. */
export const everyUnitOf = ({ units, removed = [] }: Precincts): ListedUnit[] => [...units, ...removed];

/** `nameOf` gives the name of a county. A list of one county's precincts needs none. */
export function UnitList({ units, nameOf }: { units: readonly ListedUnit[]; nameOf?: (area: string) => string }) {
  return (
    <ul class="places">
      {units.map((unit) => (
        <li key={unit.id}>
          <span translate={false}>
            <a href={addressOfUnit(unit.id)}>{unit.name}</a> <small>{nameOf?.(unit.area)}</small>
          </span>
          <UnitState unit={unit} />
        </li>
      ))}
    </ul>
  );
}

export const UnitState = ({ unit: { state, impossible, voided } }: { unit: ListedUnit }) => (
  <small>
    <i class={`dot ${state}`} />
    {words.state[voided ? "voided" : state]}
    {impossible && "†"}
  </small>
);

interface SearchProps {
  title: string;
  label: string;
  typed: string;
  setTyped: (typed: string) => void;
}

/** The heading of a list, with the field that searches it. */
export function SearchHeading({ title, label, typed, setTyped }: SearchProps): JSX.Element {
  return (
    <div class="heading">
      <h2>{title}</h2>
      <input
        id="find"
        class="quiet"
        type="search"
        autocomplete="off"
        aria-label={label}
        placeholder={label}
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
    </div>
  );
}

/** The precincts that fit the typed words. Null if there are no words, and until the list has arrived. */
export function useFoundUnits(typed: string, totals: Totals, nameOf: (area: string) => string): ListedUnit[] | null {
  // The search runs in the page, because a cache cannot keep the answers to free text.
  const precincts = useKnown<Precincts>(typed.trim() === "" ? null : pathOf("precincts"), totals);
  if (precincts === null) return null;
  const units = everyUnitOf(precincts);
  // An id has numbers that the reader does not see, so it only counts if no name fits.
  const named = searchFor(typed, units, ({ name, area }) => `${name} ${nameOf(area)}`);
  return named.length > 0 ? named : searchFor(typed, units, ({ id, name, area }) => `${name} ${nameOf(area)} ${id}`);
}

/** The number of precincts that `Places` shows. */
const FOUND = 20;

type PlacesProps = { totals: Totals; areas: readonly Area[]; typed: string; ifNone: string | false };

/** The counties and precincts that a search finds. */
export function Places({ totals, areas, typed, ifNone }: PlacesProps): JSX.Element | null {
  const nameOf = (area: string): string => areas.find(({ id }) => id === area)?.name ?? "";
  const counties = searchFor(typed, areas, ({ name }) => name);
  const units = useFoundUnits(typed, totals, nameOf);
  if (units === null) return null;
  if (counties.length + units.length === 0) return ifNone ? <p>{ifNone}</p> : null;
  return (
    <>
      <h2>{contestWords.places}</h2>
      <ul class="places">
        {counties.map(({ id, name }) => (
          <li key={id}>
            <NameLink href={addressOfArea(id)} name={name} />
            <small>{words.county}</small>
          </li>
        ))}
      </ul>
      <UnitList units={units.slice(0, FOUND)} nameOf={nameOf} />
      {units.length > FOUND && <p class="notes">{words.moreFound(count(units.length - FOUND))}</p>}
    </>
  );
}

/** If more precincts are missing, the page lists their counties. */
const MOST_MISSING = 100;

export function OpenUnits({ totals, areas }: { totals: Totals; areas: readonly Area[] }) {
  const precincts = usePrecincts(totals);
  if (precincts === null) return <Loading />;
  const units = [...precincts.units].sort(byName);
  const nameOf = (area: string): string => areas.find(({ id }) => id === area)?.name ?? "";
  const impossible = units.filter((unit) => unit.impossible);
  const review = units.filter(({ state }) => state === "held");
  const missing = units.filter(({ state }) => state === "silent");
  return (
    <>
      <h1>{words.openTitle}</h1>
      {impossible.length > 0 && (
        <>
          <h2>† {words.impossibleTitle(count(impossible.length))}</h2>
          <p class="notes">{words.explainImpossible}</p>
          <UnitList units={impossible} nameOf={nameOf} />
        </>
      )}
      {!totals.embargoed && <h2>{words.inReview(count(review.length))}</h2>}
      <p class="notes">{totals.embargoed ? embargoWords.reviews : words.aboutReview}</p>
      <UnitList units={review} nameOf={nameOf} />
      <h2>{words.notReported(count(missing.length))}</h2>
      {missing.length === 0 && <p>{words.noneMissing}</p>}
      {missing.length <= MOST_MISSING ? (
        <UnitList units={missing} nameOf={nameOf} />
      ) : (
        <ul class="places">
          {areas
            .filter(({ progress }) => progress.not_reported > 0)
            .map(({ id, name, progress }) => (
              <li key={id}>
                <a href={addressOfArea(id)}>{name}</a>
                <small>
                  {count(progress.not_reported)} {words.afterNumber(words.state.silent ?? "", progress.not_reported)}
                </small>
              </li>
            ))}
        </ul>
      )}
    </>
  );
}
