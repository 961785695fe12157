/** The table of candidates for the whole election or for one area, with the tabs for its data sets. */
import { useState } from "preact/hooks";
import { METHOD, OPEN } from "../shared/results/addresses.ts";
import type { Area, Totals } from "../shared/results/documents.ts";
import { count, delegateCount, delegatesBeingChecked } from "../shared/results/numbers.ts";
import { ProgressBar } from "../shared/results/progress.tsx";
import { colourOf, type DataSet, type Row, rankingOf, setsOf } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";
import {
  lineUnder,
  OutcomeNote,
  rowsOfSeats,
  SeatTag,
  SplitNote,
  seatsToShow,
  shareOf,
  sumForShares,
  ThresholdMark,
} from "./outcome.tsx";
import { CheckedAgainstPaper } from "./paper.tsx";

/** The number of candidates on the first screen. */
const LEADERS = 5;

export interface Choice {
  set: DataSet;
  choose: (id: string) => void;
}

export function Race({ totals, area, choice }: { totals: Totals; area: Area; choice: Choice }) {
  const { set } = choice;
  const sets = setsOf(totals);
  const isWhole = area === totals.whole;
  const national = isWhole ? rankingOf(totals.groups, area, 0).rows.filter((group) => group.national > 0) : [];
  const beingChecked = isWhole ? delegatesBeingChecked(totals) : 0;
  const hasNational = national.length + beingChecked > 0;
  const delegates = national.map((group) => `${group.name} ${delegateCount(group.national, group.national_can_rise)}`);
  const { impossible } = area.progress;
  const panel = sets.length > 1 ? { role: "tabpanel" as const, "aria-labelledby": `tab-${set.id}` } : {};
  return (
    <section class="race">
      {sets.length > 1 && <Tabs sets={sets} choice={choice} />}
      <div id="set" {...panel}>
        <Table totals={totals} area={area} set={set} hasNational={hasNational} />
      </div>
      <OutcomeNote outcome={outcomeIn(area, set)} />
      <ProgressBar progress={area.progress} />
      <div class="notes">
        {isWhole && totals.contest == null && <CheckedAgainstPaper totals={totals} />}
        {hasNational && (
          <p>
            <span class="wider">* {words.ofNational(count(totals.national))} </span>
            <span class="narrower">
              {delegates.length > 0 && `${words.nationalAre(count(totals.national))} ${delegates.join(", ")}. `}
            </span>
            {beingChecked > 0 && <b>{outcomeWords.beingChecked(beingChecked)} </b>}
            <a href={METHOD}>{words.howCounted}</a>
          </p>
        )}
        {isWhole &&
          totals.room.map(({ name, value, impossible: part }) => (
            <p key={name}>
              {label(name)}: <b>{count(value)}</b>
              {part > 0 && `† ${words.ofThemImpossible(count(part))}`}
            </p>
          ))}
        {isWhole && totals.not_met && <p>{`${outcomeWords.notMet}: ${count(totals.not_met)}`}</p>}
        {isWhole && <SplitNote {...totals} />}
        {impossible > 0 && (
          <p>
            † <a href={OPEN}>{words.includesImpossible(impossible)}</a>
            {totals.contest != null && ` ${contestWords.oneStanding}`}
          </p>
        )}
      </div>
    </section>
  );
}

/** Seats belong to the result, and to no other data set. None are shown while a precinct that decides them is checked. */
const outcomeIn = (area: Area, { at }: DataSet) => (at === 0 ? seatsToShow(area) : undefined);

function Tabs({ sets, choice: { set, choose } }: { sets: readonly DataSet[]; choice: Choice }) {
  const pressed = ({ key }: KeyboardEvent): void => {
    const to = { ArrowRight: (set.at + 1) % sets.length, ArrowLeft: set.at - 1, Home: 0, End: -1 }[key];
    const next = to === undefined ? undefined : sets.at(to);
    if (next === undefined) return;
    choose(next.id);
    document.getElementById(`tab-${next.id}`)?.focus();
  };
  return (
    <div class="tabs" role="tablist" aria-label={words.dataSets}>
      {sets.map(({ id, name }) => (
        <button
          key={id}
          role="tab"
          id={`tab-${id}`}
          aria-controls="set"
          aria-selected={id === set.id}
          tabIndex={id === set.id ? 0 : -1}
          type="button"
          onClick={() => choose(id)}
          onKeyDown={pressed}
        >
          {name}
        </button>
      ))}
    </div>
  );
}

/** As in wall.css. A table of more seats gets smaller rows there. */
const ROWS_ON_WALL = 5;

function Table({ totals, area, set, hasNational }: { totals: Totals; area: Area; set: DataSet; hasNational: boolean }) {
  const [isOpen, setOpen] = useState(false);
  const { rows } = rankingOf(totals.groups, area, set.at);
  const outcome = outcomeIn(area, set);
  const shown = Math.max(LEADERS, rowsOfSeats(area.outcome ?? undefined));
  const others = rows.length > shown + 1 ? rows.slice(shown) : [];
  const most = Math.max(1, outcome?.threshold?.votes ?? 0, ...rows.map(({ value }) => value));
  const added = (of: Row[], column: "value" | "national"): number => of.reduce((all, row) => all + row[column], 0);
  const canRise = (of: Row[]): boolean => of.some((row) => row.national_can_rise);
  const printedShare = ({ share }: Row) => (share === "" || (area === totals.whole && set.at === 0) ? share : null);
  const sum = outcome?.threshold?.base ?? sumForShares(rows);
  const figures = (of: Row[], printed?: string | null) => (
    <>
      <td class="value">{set.format(added(of, "value"))}</td>
      <td class="share">{shareOf(printed, added(of, "value"), sum)}</td>
      {hasNational && <td class="wider">{delegateCount(added(of, "national"), canRise(of))}</td>}
    </>
  );
  return (
    <table class={`bars ${isOpen ? "open" : ""} ${rowsOfSeats(outcome) > ROWS_ON_WALL ? "seats" : ""}`}>
      <thead>
        <tr>
          <th scope="col">{totals.question ? contestWords.answer : words.candidate}</th>
          <th scope="col">
            {set.name}
            {area.progress.impossible > 0 && "†"}
          </th>
          <th scope="col">{words.share}</th>
          {hasNational && (
            <th scope="col" class="wider">
              {words.national}*
            </th>
          )}
        </tr>
      </thead>
      <tbody>
        {rows.map((row, at) => (
          <tr key={row.id} class={others.includes(row) ? "further" : lineUnder(outcome, at)}>
            <th scope="row">
              <span translate={false}>{row.name}</span> {row.withdrawn && <small class="tag">{words.withdrawn}</small>}
              <SeatTag outcome={outcome} at={at} />
              <i class={colourOf(row)} style={{ width: `${(96 * row.value) / most}%` }} />
              <ThresholdMark outcome={outcome} id={row.id} at={at} full={most / 0.96} />
            </th>
            {figures([row], printedShare(row))}
          </tr>
        ))}
        {others.length > 0 && (
          <tr class="rest">
            <th scope="row" colSpan={isOpen ? 3 + Number(hasNational) : 1}>
              <button class="plain" type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
                {isOpen ? words.fewer : words.otherCandidates(others.length)}
              </button>
            </th>
            {!isOpen && figures(others)}
          </tr>
        )}
      </tbody>
    </table>
  );
}
