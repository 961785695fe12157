/** The effect of an act on the results page: the current figures next to the new ones. */
import { useState } from "preact/hooks";
import { get } from "../../api.ts";
import type { Totals } from "../../board/documents.ts";
import { count } from "../../board/numbers.ts";
import { publishedIn, rank, setsOf } from "../../board/ranking.ts";
import { Says } from "../../frame.tsx";
import { useRepeated } from "../../repeated.ts";
import { words } from "../../words/index.ts";
import { type Effect, effectOf, REFRESH_MS } from "../act-effect.ts";
import { type Act, previewOf } from "./act.ts";
import { CanvassLines } from "./canvass.tsx";
import { Remarks } from "./effect.tsx";
import { say } from "./words.ts";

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

/** `named` has the scopes of the same acts that are signed together with this one. */
export function Preview({
  act,
  text,
  effect,
  named,
  now,
}: {
  act: Act;
  text: string;
  effect: Effect | null;
  named: readonly string[];
  now: Totals;
}) {
  if (effect === null) return <p role="status">{words.waitingForNode}</p>;
  if (effect.totals_outdated) return <Says what="again">{say.closeFirst}</Says>;
  const covered = effect.exceptions.filter(({ scope }) => named.includes(scope)).length;
  // A node previews the figures with all named scopes or with none.
  const hasFigures = covered === 0 || covered === effect.exceptions.length;
  return (
    <>
      <Remarks kind={act.kind} effect={effect} named={named} />
      {act.kind === "close" ? (
        <p>{say.closes}</p>
      ) : act.kind === "certify" ? (
        <Official key={text} text={text} />
      ) : (
        hasFigures && <Change act={act} withNamed={covered > 0} now={now} />
      )}
    </>
  );
}

/** The results that an act certifies: everything on record. They are shown only while they equal the signed totals. */
function Official({ text }: { text: string }) {
  const [totals, setTotals] = useState<Totals | null>(null);
  const look = async (): Promise<void> => {
    const found = await get<Totals>(previewOf({ kind: "publish", scope: { of: "all" } }, true), "no-cache");
    // The check comes second, so it notices every change that these figures include.
    if (!(await effectOf(text)).totals_outdated) setTotals(found);
  };
  useRepeated(() => void look().catch(() => undefined), REFRESH_MS);
  if (totals === null) return <p role="status">{words.waitingForNode}</p>;
  const sets = setsOf(totals);
  const rows = totals.groups
    .map((group, row) => ({ ...group, values: totals.whole.values[row] ?? [] }))
    .sort((one, other) => (other.values[0] ?? 0) - (one.values[0] ?? 0));
  return (
    <section class="scroll" tabIndex={0} aria-label={say.official}>
      {totals.paper != null && <CanvassLines />}
      <Impossible totals={totals} />
      <table class="changes">
        <thead>
          <tr>
            <th scope="col">{say.official}</th>
            {sets.map(({ id, name }) => (
              <th key={id} scope="col">
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ id, name, values }) => (
            <tr key={id}>
              <th scope="row">{name}</th>
              {sets.map((set) => (
                <td key={set.id}>{set.format(values[set.at] ?? 0)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <National totals={totals} before={totals} />
    </section>
  );
}

/** The national delegates that follow from `totals`, with the earlier number where it differs. */
function National({ totals, before }: { totals: Totals; before: Totals }) {
  const shares = [...totals.groups]
    .sort((one, other) => other.national - one.national)
    .flatMap(({ id, name, national }) => {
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
  const [set] = setsOf(now);
  if (next === null || set === undefined) return <p role="status">{words.waitingForNode}</p>;
  const [before, after] = [publishedIn(now.whole.progress), publishedIn(next.whole.progress)];
  const old = new Map(rank(now.groups, now.whole, 0).rows.map(({ id, value }) => [id, value]));
  const { rows } = rank(next.groups, next.whole, 0);
  rows.sort((one, other) => other.value - one.value || (old.get(other.id) ?? 0) - (old.get(one.id) ?? 0));
  if (before === after && rows.every(({ id, value }) => old.get(id) === value))
    return <Says what="again">{say.changesNothing}</Says>;
  return (
    <>
      <p>
        <strong>{say.precincts(count(before), count(after), count(after + next.whole.progress.unpublished))}</strong>
      </p>
      <Impossible totals={next} />
      <section class="scroll" tabIndex={0} aria-label={say.changes}>
        <table class="changes">
          <thead>
            <tr>
              <th scope="col">{set.name}</th>
              <th scope="col">{say.now}</th>
              <th scope="col">{say.afterwards}</th>
            </tr>
          </thead>
          <tbody>
            {rows
              .filter(({ id, value }) => value > 0 || old.get(id) !== 0)
              .map(({ id, name, value }) => (
                <tr key={id}>
                  <th scope="row">{name}</th>
                  <td>{set.format(old.get(id) ?? 0)}</td>
                  <td>{old.get(id) === value ? set.format(value) : <strong>{set.format(value)}</strong>}</td>
                </tr>
              ))}
          </tbody>
        </table>
      </section>
      <National totals={next} before={now} />
    </>
  );
}
