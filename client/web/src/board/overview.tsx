/** The front page of an election with several contests: each with its leader, and a search for contests and places. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { NameLink } from "../shared/elements.tsx";
import { addressOfContest, OPEN } from "../shared/results/addresses.ts";
import {
  ARCHIVED_AT,
  type Area,
  type Contest,
  type Counties,
  hasResults,
  pathOf,
  type Totals,
  useKnown,
} from "../shared/results/documents.ts";
import { status, waitingHeadline } from "../shared/results/headline.ts";
import { count } from "../shared/results/numbers.ts";
import { ProgressBar, precinctsShown } from "../shared/results/progress.tsx";
import { colourOf, setsOf } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { toldOf, withFullStops } from "../shared/words/headline.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";
import { AllEdits, NewestChanges } from "./changes.tsx";
import { Places, SearchHeading } from "./lists.tsx";
import { MapOfCounties, useOutlines } from "./map.tsx";
import { Correction, lineUnder, rowsOfSeats, SeatTag, seatsToShow, shareOf, ThresholdMark } from "./outcome.tsx";
import { CheckedAgainstPaper } from "./paper.tsx";
import { searchFor } from "./search.ts";
import { EmbargoLine, Holds } from "./state.tsx";

/** The number of candidates that a contest shows here. */
const SHOWN = 3;

interface Props {
  totals: Totals;
  contests: readonly Contest[];
  areas: readonly Area[];
}

export function Overview({ totals, contests, areas }: Props): JSX.Element {
  const [typed, setTyped] = useState("");
  const found = searchFor(typed, contests, ({ name, candidates }) =>
    [name, ...candidates.map((candidate) => label(candidate.name))].join(" "),
  );
  const { progress } = totals.whole;
  return (
    <div class="overview">
      <Opening totals={totals} contests={contests} />
      <Holds holds={totals.withheld} />
      <ProgressBar progress={progress} hasCount={!totals.embargoed} />
      <div class="notes">
        <CheckedAgainstPaper totals={totals} />
        {progress.impossible > 0 && (
          <p>
            † <a href={OPEN}>{words.includesImpossible(progress.impossible)}</a>
          </p>
        )}
      </div>
      <SearchHeading title={contestWords.contests} label={contestWords.find} typed={typed} setTyped={setTyped} />
      <ul class="contests">
        {found.map((contest) => (
          <ContestCard key={contest.id} totals={totals} contest={contest} />
        ))}
      </ul>
      <div aria-live="polite" class="column">
        <Places totals={totals} areas={areas} typed={typed} ifNone={found.length === 0 && contestWords.nothingFound} />
      </div>
      <FirstMap totals={totals} contests={contests} areas={areas} />
      <div class="column">{hasResults(totals) ? <NewestChanges totals={totals} /> : <AllEdits totals={totals} />}</div>
    </div>
  );
}

/** The first contest with votes. The party chose the order of the contests. */
function firstOf(contests: readonly Contest[]): Contest | undefined {
  const published = contests.filter(({ released_precincts: precincts }) => precincts > 0);
  return published.find(({ candidates }) => candidates.some(({ votes }) => votes > 0)) ?? published[0];
}

/** A map shows one contest. Its documents are read only if the counties have outlines. */
function FirstMap({ totals, contests, areas }: Props): JSX.Element | null {
  const [first, map] = [firstOf(contests), useOutlines(areas)];
  const id = map === null ? undefined : first?.id;
  const own = useKnown<Totals>(id === undefined ? null : pathOf("totals", id), totals);
  const counties = useKnown<Counties>(id === undefined ? null : pathOf("counties", id), totals);
  const [set] = own === null ? [] : setsOf(own);
  if (map === null || map === "loading" || own === null || counties === null || set === undefined) return null;
  return (
    <div class="column">
      <p class="contest-name" translate={false}>
        {first?.name}
      </p>
      <MapOfCounties totals={own} map={map} counties={counties} set={set} />
    </div>
  );
}

/** The headline is that of the first contest. A changed outcome comes before it. */
function Opening({ totals, contests }: Omit<Props, "areas">): JSX.Element {
  const first = firstOf(contests);
  const told = first === undefined ? undefined : toldOf(first, first.candidates);
  const changed = contests.filter(({ announcement }) => announcement?.correction !== undefined).length;
  const ofFirst = [...(told?.sentences ?? []), ...(told?.outlook ?? [])];
  const [lead, ...remarks] = changed > 0 ? [outcomeWords.changed(changed), outcomeWords.notCertifiedYet] : ofFirst;
  return hasResults(totals) ? (
    <>
      <h1 class="lead">
        {lead !== undefined && changed === 0 && (
          <span class="contest-name" translate={false}>
            {first?.name}{" "}
          </span>
        )}
        {lead ?? words.board}
      </h1>
      {remarks.length > 0 && <p class="remark">{withFullStops(remarks)}</p>}
      <p class="status">{status(totals)}</p>
    </>
  ) : (
    <>
      <h1 class="lead">{waitingHeadline(totals, new Date())}</h1>
      <EmbargoLine totals={totals} />
      {ARCHIVED_AT === null && <p class="status">{words.updatesItself}</p>}
    </>
  );
}

function ContestCard({ totals, contest }: { totals: Totals; contest: Contest }): JSX.Element {
  const { id, name, candidates, precincts, released_precincts: published } = contest;
  const sum = candidates.reduce((all, { votes }) => all + votes, 0);
  const outcome = seatsToShow(contest);
  const full = Math.max(sum, outcome?.threshold?.base ?? 0);
  const rows = sum === 0 ? [] : candidates.slice(0, Math.max(SHOWN, rowsOfSeats(contest.outcome ?? undefined)));
  const { sentences, correction, outlook } = toldOf(contest, candidates);
  const [title = "", ...details] = sentences;
  const more = rows.length === 0 ? 0 : candidates.length - rows.length;
  return (
    <li>
      <h3>
        <NameLink href={addressOfContest(id)} name={name} />
      </h3>
      <p class="leads">{published === 0 ? words.nonePublished : title}</p>
      <Correction sentences={correction} />
      {details.length + outlook.length > 0 && <p class="details">{withFullStops([...details, ...outlook])}</p>}
      {rows.map((row, at) => (
        <p key={row.id} class={`candidate ${lineUnder(outcome, at)}`}>
          <span>
            <span translate={false}>{label(row.name)}</span>{" "}
            {row.withdrawn && <small class="tag">{words.withdrawn}</small>}
            <SeatTag outcome={outcome} at={at} />
          </span>
          <small>{count(row.votes)}</small>
          <b>{shareOf(row.share, row.votes, sum)}</b>
          <i class={colourOf(row)} style={{ width: `${(100 * row.votes) / full}%` }} />
          <ThresholdMark outcome={outcome} id={row.id} at={at} full={full} />
        </p>
      ))}
      {contest.impossible > 0 && (
        <p class="notes">
          <a href={OPEN}>† {words.includesImpossible(contest.impossible)}</a>
        </p>
      )}
      <p class="notes">
        <span>{more > 0 && contestWords.more(more)}</span>
        <span>
          {totals.embargoed
            ? contestWords.onBallot(count(precincts))
            : precinctsShown(published, precincts, totals.whole.progress.unpublished > 0)}
        </span>
      </p>
    </li>
  );
}
