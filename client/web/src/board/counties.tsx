/** The table of counties and satellites, the largest first, and the search for a county or a precinct. */
import { useState } from "preact/hooks";
import { NameLink } from "../shared/elements.tsx";
import { addressOfArea } from "../shared/results/addresses.ts";
import { type Area, type Counties, publishedIn, type Totals } from "../shared/results/documents.ts";
import { count, margin } from "../shared/results/numbers.ts";
import { colourOf, type DataSet, type Row, rankingOf } from "../shared/results/ranking.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";
import { SearchHeading, UnitList, useFoundUnits } from "./lists.tsx";
import { areWriteInsAhead } from "./looks.ts";
import { CountyNote, shareInCounty, sumForShares } from "./outcome.tsx";
import { searchFor } from "./search.ts";

/** The number of counties that are shown at first, of candidates with a column, and of precincts that a search shows. */
const [FIRST, COLUMNS, FOUND] = [7, 4, 50];

/** The number of candidates with a column if the table has half of the page. */
const NARROW_COLUMNS = 2;

export function CountyTable({
  totals,
  counties: { counties, pools, not_met: notMet },
  set,
  isNarrow,
}: {
  totals: Totals;
  counties: Counties;
  set: DataSet;
  isNarrow: boolean;
}) {
  const [typed, setTyped] = useState("");
  const [isWhole, setWhole] = useState(false);
  const isSearch = typed.trim() !== "";
  const all = [...[...counties].sort((one, other) => other.progress.units - one.progress.units), ...pools];
  const areas = isSearch ? searchFor(typed, all, ({ name }) => name) : all;
  const nameOf = (area: string): string => all.find(({ id }) => id === area)?.name ?? "";
  const units = useFoundUnits(typed, totals, nameOf);
  const leaders = rankingOf(totals.groups, totals.whole, set.at)
    .rows.filter(({ value, can_lead: canLead }) => value > 0 && (canLead || totals.whole.outcome == null))
    .slice(0, isNarrow ? NARROW_COLUMNS : COLUMNS);
  const isCut = !isWhole && !isSearch && all.length > FIRST + 1;
  return (
    <section>
      <SearchHeading title={words.counties} label={words.find} typed={typed} setTyped={setTyped} />
      {areas.length > 0 && (
        <table class={isCut ? "counties" : "counties open"}>
          <thead>
            <tr>
              <th scope="col">{words.county}</th>
              <th scope="col" class="left">
                {set.at === 0 && totals.whole.outcome?.threshold?.answer != null
                  ? outcomeWords.againstThreshold
                  : words.leadIn(set.name)}
              </th>
              {leaders.map(({ id, name }) => (
                <th key={id} scope="col" class="wider" translate={false}>
                  {name}
                </th>
              ))}
              <th scope="col">{words.precinctsShown}</th>
            </tr>
          </thead>
          <tbody>
            {areas.map((area, at) => (
              <County key={area.id} totals={totals} area={area} set={set} columns={leaders} isFurther={at >= FIRST} />
            ))}
          </tbody>
        </table>
      )}
      {isCut && counties.length > FIRST && (
        <p class="notes on-wall">{words.largestCounties(FIRST, count(counties.length))}</p>
      )}
      {notMet && <p class="notes">{`${outcomeWords.notMet}: ${notMet.join("; ")}.`}</p>}
      {counties.length > 1 && <CountyNote {...totals} />}
      {isCut && (
        <button class="plain" type="button" onClick={() => setWhole(true)}>
          {words.showAllCounties(count(counties.length), pools.length > 0)}
        </button>
      )}
      {areas.some(({ progress }) => progress.impossible > 0) && <p class="notes">† {words.aboutImpossible}</p>}
      <div aria-live="polite" id="found">
        {units !== null && <UnitList units={units.slice(0, FOUND)} nameOf={nameOf} />}
        {units !== null && units.length > FOUND && <p class="notes">{words.moreFound(count(units.length - FOUND))}</p>}
        {units !== null && units.length + areas.length === 0 && <p>{words.noSuchPlace}</p>}
      </div>
    </section>
  );
}

function County({
  totals,
  area,
  set,
  columns,
  isFurther,
}: {
  totals: Totals;
  area: Area;
  set: DataSet;
  columns: readonly Row[];
  isFurther: boolean;
}) {
  const { rows, leaders: first, margin: lead } = rankingOf(totals.groups, area, set.at);
  const isWrittenIn = areWriteInsAhead(area);
  const leaders = isWrittenIn ? [] : first;
  const isOpposed = !area.headline?.some(({ kind }) => kind === "unopposed");
  const sum = sumForShares(rows);
  const [leader] = leaders;
  const support = set.at === 0 ? area.support : null;
  const answer = rows.find(({ id }) => id === totals.whole.outcome?.threshold?.answer);
  const totalOf = (id: string): number => rows.find((row) => row.id === id)?.value ?? 0;
  const [published, { units, unpublished, impossible }] = [publishedIn(area.progress), area.progress];
  const nothing = published > 0 ? words.noLeader : words.state[unpublished > 0 ? "unpublished" : "silent"];
  return (
    <tr class={isFurther ? "further" : ""}>
      <th scope="row">
        <NameLink href={addressOfArea(area.id)} name={area.name} />
      </th>
      <td class="left">
        {isWrittenIn ? (
          words.writeInsAhead
        ) : support != null && leader !== undefined ? (
          `${label(answer?.name ?? "")} ${support.share}%: ${outcomeWords.side[Number(support.reaches)]} ${published < units ? outcomeWords.soFar : ""}`
        ) : leader === undefined ? (
          <span class="soft">{nothing}</span>
        ) : leaders.length > 1 ? (
          `${words.tied}: ${leaders.map(({ name }) => name).join(", ")}`
        ) : (
          <>
            <i class={`dot ${colourOf(leader)}`} />
            {leader.name} {isOpposed && <b>+{margin((100 * lead) / sum)}</b>}
          </>
        )}
        {impossible > 0 && "†"}
      </td>
      {columns.map(({ id }) => (
        <td key={id} class={leaders.some((one) => one.id === id) ? "wider most" : "wider less"}>
          {sum === 0 ? "–" : shareInCounty(totals, support, id, totalOf(id), sum)}
        </td>
      ))}
      <td class="in">
        {count(published)}/{count(units)}
        <span class="wider">
          <i style={{ width: `${(100 * published) / units}%` }} />
        </span>
      </td>
    </tr>
  );
}
