/** The front page: the headline, the candidates beside the map, and the counties beside the corrections. */
import type { Outlook } from "../shared/api.ts";
import { CONTEST, withContest } from "../shared/results/addresses.ts";
import { ARCHIVED_AT, type Counties, type Totals, useKnown } from "../shared/results/documents.ts";
import { headline, status, waitingHeadline } from "../shared/results/headline.ts";
import { count } from "../shared/results/numbers.ts";
import { ProgressBar } from "../shared/results/progress.tsx";
import { contestWords } from "../shared/words/contests.ts";
import { withFullStops } from "../shared/words/headline.ts";
import { words } from "../shared/words/index.ts";
import { NewestChanges } from "./changes.tsx";
import { CountyTable } from "./counties.tsx";
import { AllEdits } from "./edits.tsx";
import { byName } from "./lists.tsx";
import { MapOfCounties } from "./map.tsx";
import { type Choice, Race } from "./race.tsx";
import { EmbargoLine, Holds } from "./state.tsx";

export function Front({ totals, counties, choice }: { totals: Totals; counties: Counties | null; choice: Choice }) {
  const outlook = useKnown<Outlook>(ARCHIVED_AT === null ? withContest("/v1/outlook", CONTEST) : null, totals);
  const [lead = words.board, ...remarks] = headline(totals);
  return (
    <>
      <h1 class="lead">{lead}</h1>
      {remarks.length > 0 && <p class="remark">{withFullStops(remarks)}</p>}
      <p class="status">{status(totals, outlook)}</p>
      <Holds holds={totals.withheld} />
      <div class="upper">
        <Race totals={totals} area={totals.whole} choice={choice} />
        {counties !== null && <MapOfCounties totals={totals} areas={counties.counties} set={choice.set} />}
      </div>
      <div class="lower">
        {counties === null ? (
          <p role="status">{words.waitingForNode}</p>
        ) : (
          <CountyTable totals={totals} counties={counties} set={choice.set} />
        )}
        <NewestChanges totals={totals} />
      </div>
    </>
  );
}

/** The front page while nothing is published. */
export function Waiting({ totals }: { totals: Totals }) {
  const candidates = totals.groups.filter(({ can_lead: canLead = true }) => canLead);
  return (
    <div class="waiting">
      <h1 class="lead">{waitingHeadline(totals, new Date())}</h1>
      <EmbargoLine totals={totals} />
      {ARCHIVED_AT === null && <p class="status">{words.updatesItself}</p>}
      <Holds holds={totals.withheld} />
      <div class="box">
        <ProgressBar progress={totals.whole.progress} isEmbargoed={totals.embargoed} />
        {totals.national > 0 && <p class="notes">{words.atStake(count(totals.national))}</p>}
      </div>
      <h2>{totals.question ? contestWords.answers : words.candidates}</h2>
      <ul class="places">
        {candidates.sort(byName).map(({ id, name, withdrawn }) => (
          <li key={id}>
            <span translate={false}>{name}</span>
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
    {[...(totals.sets[0]?.id === "result" ? [] : words.awardMethod), ...words.method].map(([term, meaning]) => (
      <p key={term}>
        <b>{term}.</b> {meaning}
      </p>
    ))}
    {(totals.contest ?? totals.contests) != null && <p>{contestWords.oneStanding}</p>}
  </>
);
