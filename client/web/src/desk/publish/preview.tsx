/** The effect of an act on the results page: the current figures next to the new ones. */
import { useState } from "preact/hooks";
import { get } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import { useRepeated } from "../../shared/repeated.ts";
import type { Totals } from "../../shared/results/documents.ts";
import { hasResults, publishedIn } from "../../shared/results/documents.ts";
import { count } from "../../shared/results/numbers.ts";
import { type Row, rankingOf, setsOf } from "../../shared/results/ranking.ts";
import { words } from "../../shared/words/index.ts";
import { type Effect, effectOf, REFRESH_MS, stopIn } from "../act-effect.ts";
import { type Act, previewOf } from "./act.ts";
import { CanvassLines } from "./canvass.tsx";
import { Headline, labelOf, partsOf } from "./contests.tsx";
import { exceptionsIn, namesOf } from "./effect.tsx";
import { say } from "./words.ts";

const ALL_ON_RECORD = previewOf({ kind: "publish", scope: { of: "all" } }, true);

/** The totals at an address. Null until a node has answered for this very address, so that nobody signs other figures. */
export function useTotalsAt(address: string | null, version: unknown = null): Totals | null {
  const [found, setFound] = useState<{ address: string; totals: Totals } | null>(null);
  const look = (): void => {
    if (address === null) return;
    get<Totals>(address, "no-cache").then(
      (totals) => setFound({ address, totals }),
      () => undefined,
    );
  };
  useRepeated(look, REFRESH_MS / 2, [address, version]);
  return found?.address === address ? found.totals : null;
}

/** Shows nothing for an act that cannot be signed; the warning beside the button says why. */
export function Preview({ act, text, effect, now }: { act: Act; text: string; effect: Effect | null; now: Totals }) {
  if (effect === null) return <p role="status">{words.waitingForNode}</p>;
  if (stopIn(effect) !== undefined) return null;
  const covered = exceptionsIn(effect, true);
  // A node previews the figures with all named scopes or with none.
  const hasFigures = covered.length === 0 || covered.length === effect.exceptions.length;
  return (
    <>
      {covered.length > 0 && <p>{say.alsoByName(namesOf(covered))}</p>}
      {act.kind === "close" ? (
        <>
          <p>{say.closes}</p>
          <Recorded />
        </>
      ) : act.kind === "certify" ? (
        <Official key={text} text={text} />
      ) : (
        hasFigures && <Change act={act} withNamed={covered.length > 0} now={now} />
      )}
    </>
  );
}

/** The results that an act certifies: everything on record. They are shown only while they equal the signed totals. */
function Official({ text }: { text: string }) {
  const [totals, setTotals] = useState<Totals | null>(null);
  const look = async (): Promise<void> => {
    const found = await get<Totals>(ALL_ON_RECORD, "no-cache");
    // The check comes second, so it notices every change that these figures include.
    if (!(await effectOf(text)).totals_outdated) setTotals(found);
  };
  useRepeated(() => void look().catch(() => undefined), REFRESH_MS);
  if (totals === null) return <p role="status">{words.waitingForNode}</p>;
  return (
    <section class="scroll" tabIndex={0} aria-label={say.official}>
      {totals.paper != null && <CanvassLines />}
      <Impossible totals={totals} />
      <Tables totals={totals} heading={say.official} />
      <National totals={totals} before={totals} />
    </section>
  );
}

/** Everything on record, of which a close writes the totals into the log. */
function Recorded() {
  const totals = useTotalsAt(ALL_ON_RECORD);
  if (totals === null) return <p role="status">{words.waitingForNode}</p>;
  return (
    <section class="scroll" tabIndex={0} aria-label={say.recorded}>
      <Tables totals={totals} heading={say.recorded} />
    </section>
  );
}

const Tables = ({ totals, heading }: { totals: Totals; heading: string }) => (
  <>
    {partsOf(totals).map((part) => (
      <Table key={part.contest} totals={part} heading={heading} />
    ))}
  </>
);

function Table({ totals, heading }: { totals: Totals; heading: string }) {
  const sets = setsOf(totals);
  const { rows } = rankingOf(totals.groups, totals.whole, 0);
  const rowOf = (id: string) => totals.whole.values[totals.groups.findIndex((group) => group.id === id)] ?? [];
  const { progress } = totals.whole;
  const precincts = say.included(count(publishedIn(progress)), count(progress.units));
  return (
    <>
      <Headline totals={totals} before={totals} precincts={precincts} />
      <table class="changes">
        <thead>
          <tr>
            <th scope="col">{heading}</th>
            {sets.map(({ id, name }) => (
              <th key={id} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ id, name }) => (
            <tr key={id}>
              <th scope="row">{name}</th>
              {sets.map((set) => (
                <td key={set.id}>{set.format(rowOf(id)[set.at] ?? 0)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </>
  );
}

/** The national delegates that follow from `totals`, with the earlier number where it differs. */
function National({ totals, before }: { totals: Totals; before: Totals }) {
  const shares = rankingOf(totals.groups, totals.whole, 0).rows.flatMap(({ id, name, national }) => {
    const was = before.groups.find((group) => group.id === id)?.national ?? 0;
    if (was !== national) return [`${name} ${national} (${say.now} ${was})`];
    return national > 0 ? [`${name} ${national}`] : [];
  });
  return shares.length === 0 ? null : <p>{`${say.nationalAfterwards} ${shares.join(", ")}.`}</p>;
}

const Impossible = ({ totals: { whole } }: { totals: Totals }) =>
  whole.progress.impossible === 0 ? null : (
    <Says what="again">{words.includesImpossible(whole.progress.impossible)}</Says>
  );

function Change({ act, withNamed, now }: { act: Act; withNamed: boolean; now: Totals }) {
  // Another act changes both columns, so the preview is fetched again with the current figures.
  const next = useTotalsAt(previewOf(act, withNamed), publishedIn(now.whole.progress));
  if (next === null) return <p role="status">{words.waitingForNode}</p>;
  const parts = partsOf(next).map((part, at) => ({ next: part, now: partsOf(now)[at] ?? part }));
  if (parts.every(isSame)) return <Says what="again">{say.changesNothing}</Says>;
  return (
    <>
      <p>
        <strong>{precinctsOf({ now, next })}</strong>
      </p>
      <Impossible totals={next} />
      {parts.map((part) => (
        <PartChange key={part.next.contest} {...part} />
      ))}
      <National totals={next} before={now} />
    </>
  );
}

/** One count before and after an act. */
interface Pair {
  now: Totals;
  next: Totals;
}

function isSame({ now, next }: Pair): boolean {
  const old = valuesOf(now);
  return (
    publishedIn(now.whole.progress) === publishedIn(next.whole.progress) &&
    [...valuesOf(next)].every(([id, value]) => old.get(id) === value)
  );
}

const valuesOf = ({ groups, whole }: Totals): Map<string, number> =>
  new Map(rankingOf(groups, whole, 0).rows.map(({ id, value }) => [id, value]));

/** The rows in their order after the act, or in their current order if the act hides every figure. */
function rowsOf({ now, next }: Pair): Row[] {
  const { groups, whole } = hasResults(next) ? next : now;
  return rankingOf(groups, whole, 0).rows;
}

function precinctsOf({ now, next }: Pair): string {
  const [before, after] = [publishedIn(now.whole.progress), publishedIn(next.whole.progress)];
  return say.precincts(count(before), count(after), count(after + next.whole.progress.unpublished));
}

function PartChange({ now, next }: Pair) {
  const [set] = setsOf(now);
  if (set === undefined) return null;
  const [old, values] = [valuesOf(now), valuesOf(next)];
  const rows = rowsOf({ now, next }).map((row) => ({ ...row, value: values.get(row.id) ?? 0 }));
  const shown = rows.filter(({ id, value }) => value > 0 || old.get(id) !== 0);
  const name = next.contest_name;
  return (
    <>
      <Headline totals={next} before={now} precincts={precinctsOf({ now, next })} />
      {(name == null || shown.length > 0) && (
        <section class="scroll" tabIndex={0} aria-label={labelOf(say.changes, next)}>
          <table class="changes">
            <thead>
              <tr>
                <th scope="col">{set.name}</th>
                <th scope="col">{say.now}</th>
                <th scope="col">{say.afterwards}</th>
              </tr>
            </thead>
            <tbody>
              {shown.map(({ id, name, value }) => (
                <tr key={id}>
                  <th scope="row">{name}</th>
                  <td>{set.format(old.get(id) ?? 0)}</td>
                  <td>{old.get(id) === value ? set.format(value) : <strong>{set.format(value)}</strong>}</td>
                </tr>
              ))}
            </tbody>
          </table>
        </section>
      )}
    </>
  );
}
