/** All figures of an act, for every contest. A publish or hold has the current figures next to the new ones. */

import { answeringHost } from "../../shared/anywhere.ts";
import { type Canvass, get } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import { hasResults, type Precincts, publishedIn, type Totals } from "../../shared/results/documents.ts";
import { count, delegateCount, delegatesBeingChecked } from "../../shared/results/numbers.ts";
import { type DataSet, rankingOf, setsOf } from "../../shared/results/ranking.ts";
import { words } from "../../shared/words/index.ts";
import { outcomeWords } from "../../shared/words/outcome.ts";
import { type Effect, stopIn } from "../act-effect.ts";
import { say as ofPaper } from "../paper/words.ts";
import { useFetched, useRead } from "../reader.ts";
import { hasScope, type Kind } from "./act.ts";
import { Headline, labelOf, partsOf } from "./contests.tsx";
import { exceptionsIn, namesOf, warningIn } from "./effect.tsx";
import { say } from "./words.ts";

interface Props {
  kind: Kind;
  effect: Effect | null;
  now: Totals;
  /** From `useFigures`. */
  figures: Totals | null;
}

/** For an act that cannot be signed, it says only why. */
export function Preview({ kind, effect, now, figures }: Props) {
  const stop = stopIn(effect);
  if (effect !== null && stop !== undefined) return <Says what="again">{warningIn(stop, effect)}</Says>;
  if (effect === null || figures === null) return <p role="status">{words.waitingForNode}</p>;
  const unshown = now.whole.progress.unpublished;
  const covered = exceptionsIn(effect, true);
  return (
    <>
      {covered.length > 0 && (
        <p>
          {say.alsoByName(namesOf(covered))} {kind === "hold" && say.staysNamed}
        </p>
      )}
      {kind === "close" && unshown > 0 && <p>{say.includesUnshown(unshown)}</p>}
      {hasScope(kind) ? (
        <Change now={now} next={figures} />
      ) : (
        partsOf(figures).map((part) => (
          <OnRecord key={part.contest} totals={part} heading={kind === "close" ? say.recorded : say.official} />
        ))
      )}
      {kind === "certify" && <FinalWords effect={effect} />}
      <National totals={figures} before={hasScope(kind) ? now : figures} />
      {figures.whole.progress.impossible > 0 && <Impossible units={figures.whole.progress.impossible} />}
      {kind === "certify" && figures.paper != null && <CanvassLines />}
    </>
  );
}

/** The outcomes as the statement will print them. It is in English. */
const FinalWords = ({ effect: { summaries = [] } }: { effect: Effect }) => (
  <section>
    <h2>{say.statementSays}</h2>
    <p class="soft">{say.oneNodeSays(answeringHost())}</p>
    {summaries.map(({ contest_name: name, outcome }) => (
      <p key={name} lang="en">
        {name !== "" && <b>{name}: </b>}
        {outcome?.text}
      </p>
    ))}
  </section>
);

function OnRecord({ totals, heading }: { totals: Totals; heading: string }) {
  const { progress } = totals.whole;
  const precincts = say.included(count(publishedIn(progress)), count(progress.units));
  const columns = inReadingOrder(totals).map((set) => ({ totals, set }));
  return (
    <>
      <Headline totals={totals} before={totals} precincts={precincts} />
      <Table heading={heading} ranked={totals} columns={columns} />
    </>
  );
}

/** One count before and after an act. */
interface Pair {
  now: Totals;
  next: Totals;
}

function Change({ now, next }: Pair) {
  const parts = partsOf(next).map((part, at) => ({ next: part, now: partsOf(now)[at] ?? part }));
  const said = parts.length > 1 ? precinctsOf({ now, next }) : "";
  return (
    <>
      {parts.every(isSame) && <Says what="again">{say.changesNothing}</Says>}
      {said !== "" && <p>{said}</p>}
      {parts.map((part) => (
        <PartChange key={part.next.contest} {...part} said={said} />
      ))}
    </>
  );
}

const isSame = ({ now, next }: Pair): boolean =>
  publishedIn(now.whole.progress) === publishedIn(next.whole.progress) &&
  now.whole.values.join() === next.whole.values.join();

function precinctsOf({ now, next }: Pair): string {
  const [before, after] = [publishedIn(now.whole.progress), publishedIn(next.whole.progress)];
  return say.precincts(count(before), count(after), count(after + next.whole.progress.unpublished));
}

/** `said` is the sentence about all precincts, which a contest does not repeat. */
function PartChange({ now, next, said }: Pair & { said: string }) {
  const precincts = precinctsOf({ now, next });
  const others = inReadingOrder(next);
  const deciding = others.pop();
  if (deciding === undefined) return null;
  // An act that hides every figure leaves the rows in their current order.
  const ranked = hasResults(next) ? next : now;
  const columns = [
    ...others.map((set) => ({ totals: next, set, when: say.afterwards })),
    { totals: now, set: deciding, when: say.now },
    { totals: next, set: deciding, when: say.afterwards },
  ];
  return (
    <>
      <Headline totals={next} before={now} precincts={precincts === said ? "" : precincts} />
      {hasResults(ranked) && <Table heading={say.changes} ranked={ranked} columns={columns} />}
    </>
  );
}

/** The set that ranks the candidates comes last. Nodes list the sets of a caucus from the last to the first. */
function inReadingOrder(totals: Totals): DataSet[] {
  const sets = setsOf(totals);
  return sets[0]?.id === "result" ? [...sets.slice(1), ...sets.slice(0, 1)] : sets.reverse();
}

interface Column {
  totals: Totals;
  set: DataSet;
  when?: string;
}

const figureOf = ({ totals: { groups, whole }, set }: Column, group: string): string =>
  set.format(whole.values[groups.findIndex(({ id }) => id === group)]?.[set.at] ?? 0);

/** The rows are in the order of `ranked`. */
const Table = ({ heading, ranked, columns }: { heading: string; ranked: Totals; columns: readonly Column[] }) => (
  <section class="scroll" tabIndex={0} aria-label={labelOf(heading, ranked)}>
    <table class="changes">
      <thead>
        <tr>
          <th scope="col">{heading}</th>
          {columns.map(({ set, when }) => (
            <th key={`${set.id} ${when}`} scope="col">
              {set.name} {when !== undefined && <b>{when}</b>}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rankingOf(ranked.groups, ranked.whole, 0).rows.map(({ id, name }) => (
          <tr key={id}>
            <th scope="row">{name}</th>
            {columns.map((column) => (
              <td key={`${column.set.id} ${column.when}`}>{figureOf(column, id)}</td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  </section>
);

/** The national delegates that follow from `totals`, with the earlier number where it differs. */
function National({ totals, before }: { totals: Totals; before: Totals }) {
  const beingChecked = delegatesBeingChecked(totals);
  const shares = rankingOf(totals.groups, totals.whole, 0).rows.flatMap(({ id, name, national }) => {
    const was = before.groups.find((group) => group.id === id)?.national ?? 0;
    const share = `${name} ${delegateCount(national, beingChecked > 0)}`;
    if (was !== national) return [`${share} (${say.now} ${delegateCount(was, delegatesBeingChecked(before) > 0)})`];
    return national > 0 ? [share] : [];
  });
  const sentences = shares.length === 0 ? [] : [`${say.nationalAfterwards} ${shares.join(", ")}.`];
  if (beingChecked > 0) sentences.push(outcomeWords.beingChecked(beingChecked));
  return sentences.length === 0 ? null : <p>{sentences.join(" ")}</p>;
}

/** Nodes mark only published precincts as impossible, so the names appear only if those are all of them. */
function Impossible({ units }: { units: number }) {
  const found = useFetched(() => get<Precincts>("/v1/page/precincts", "no-cache"), [units]);
  const names = found?.units.filter(({ impossible }) => impossible).map(({ name }) => name) ?? [];
  return (
    <Says what="again">
      {words.includesImpossible(units)} {names.length === units ? `${names.join(" · ")}.` : say.reviewersKnow}
    </Says>
  );
}

/**
 * How far the results were checked against paper. It prevents no certification: the party's rules decide. Withheld
 * precincts are certified too, so the lines include them.
 */
function CanvassLines() {
  const canvass = useRead(() => get<Canvass>("/v1/canvass?unreleased=true", "no-cache"));
  if (canvass === null) return <p role="status">{ofPaper.readingCanvass}</p>;
  return (
    <p class={canvass.counts.checked === canvass.counts.units ? "done" : "again"}>
      <b>{ofPaper.summary(canvass)}</b>
      {canvass.contests?.map((contest) => (
        <span key={contest.contest}>
          <br />
          <b>{contest.contest_name}</b> – {ofPaper.outlook({ ...canvass, ...contest })}
        </span>
      )) ?? (
        <>
          <br />
          {ofPaper.outlook(canvass)}
        </>
      )}
    </p>
  );
}
