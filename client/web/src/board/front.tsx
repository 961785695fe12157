/** The front page: the headline, the candidates, the map, the counties and the corrections. */
import { useState } from "preact/hooks";
import { ARCHIVED_AT, type Area, type Counties, type Totals } from "../shared/results/documents.ts";
import { status, waitingHeadline } from "../shared/results/headline.ts";
import { count } from "../shared/results/numbers.ts";
import { ProgressBar } from "../shared/results/progress.tsx";
import { isAward } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { toldOf, withFullStops } from "../shared/words/headline.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";
import { AllEdits, NewestChanges } from "./changes.tsx";
import { CountyTable } from "./counties.tsx";
import { DelegateTable } from "./delegates.tsx";
import { byName, Places, SearchHeading } from "./lists.tsx";
import { Loading } from "./loading.tsx";
import { MapOfCounties, useOutlines } from "./map.tsx";
import { Correction } from "./outcome.tsx";
import { type Choice, Race } from "./race.tsx";
import { EmbargoLine, Holds } from "./state.tsx";

export function Front({ totals, counties, choice }: { totals: Totals; counties: Counties | null; choice: Choice }) {
  const { sentences, correction } = toldOf(totals.whole, totals.groups);
  const [lead = words.board, ...remarks] = sentences;
  const map = useOutlines(counties?.counties ?? []);
  const table = counties !== null && (
    <CountyTable totals={totals} counties={counties} set={choice.set} isNarrow={map === null} />
  );
  // The table stands where the map would. The lower part waits for the counties, because they decide its layout.
  return (
    <>
      <h1 class="lead">{lead}</h1>
      {remarks.length > 0 && <p class="remark">{withFullStops(remarks)}</p>}
      <Correction sentences={correction} />
      <p class="status">{status(totals)}</p>
      <Holds holds={totals.withheld} />
      <div class="upper">
        <Race totals={totals} area={totals.whole} choice={choice} />
        {counties === null || map === "loading" ? (
          <Loading />
        ) : map === null ? (
          table
        ) : (
          <MapOfCounties totals={totals} map={map} counties={counties} set={choice.set} />
        )}
      </div>
      <DelegateTable totals={totals} />
      <div class={counties === null ? "lower pending" : "lower"}>
        {map !== null && table}
        <NewestChanges totals={totals} />
      </div>
    </>
  );
}

/** The front page while nothing is published. */
export function Waiting({ totals, areas }: { totals: Totals; areas: readonly Area[] }) {
  const [typed, setTyped] = useState("");
  const candidates = totals.groups.filter(({ can_lead: canLead = true }) => canLead);
  return (
    <div class="waiting">
      <h1 class="lead">{waitingHeadline(totals, new Date())}</h1>
      <EmbargoLine totals={totals} />
      {ARCHIVED_AT === null && <p class="status">{words.updatesItself}</p>}
      <Holds holds={totals.withheld} />
      <div class="box">
        <ProgressBar progress={totals.whole.progress} hasCount={!totals.embargoed} />
        {totals.national > 0 && <p class="notes">{words.atStake(count(totals.national))}</p>}
      </div>
      <div class="quiet">
        <SearchHeading title={words.precincts} label={words.find} typed={typed} setTyped={setTyped} />
        <div aria-live="polite">
          <Places totals={totals} areas={areas} typed={typed} ifNone={words.noSuchPlace} />
        </div>
      </div>
      <h2>{totals.question ? contestWords.answers : words.candidates}</h2>
      <ul class="places">
        {candidates.sort(byName).map(({ id, name, withdrawn }) => (
          <li key={id}>
            <span translate={false}>{label(name)}</span>
            {withdrawn && <small class="tag">{words.withdrawn}</small>}
          </li>
        ))}
      </ul>
      <AllEdits totals={totals} />
    </div>
  );
}

/** How the figures are counted. */
export const Method = ({ totals }: { totals: Totals }) => (
  <>
    <h1>{words.howCounted}</h1>
    {[...(isAward(totals) ? words.awardMethod : []), ...words.method].map(([term, meaning]) => (
      <p key={term}>
        <b>{term}.</b> {meaning}
      </p>
    ))}
    {totals.national_rule != null && (
      <p>
        <b>{words.national}.</b> <span lang="en">{totals.national_rule}</span> {outcomeWords.partyDecides}
      </p>
    )}
    {(totals.contest ?? totals.contests) != null && <p>{contestWords.oneStanding}</p>}
  </>
);
