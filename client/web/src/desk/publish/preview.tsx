/** The effect of an act on the results page: the current figures next to the new ones. */
import { useState } from "preact/hooks";
import { type Results, get } from "../../api.ts";
import { Says } from "../../frame.tsx";
import { useRepeated } from "../../repeated.ts";
import { count } from "../../board/numbers.ts";
import { groupsIn, isCount, setsOf, useRules } from "../../board/sets.ts";
import { words } from "../../words/index.ts";
import { type Act, previewOf } from "./act.ts";
import { type Effect, REFRESH_MS, Remarks } from "./effect.tsx";
import { say } from "./words.ts";

/** `named` has the scopes of the same acts that are signed together with this one. */
export function Preview({ act, effect, named }: { act: Act; effect: Effect | null; named: readonly string[] }) {
  if (effect === null) return <p role="status">{words.waitingForNode}</p>;
  if (effect.totals_outdated) return <Says what="wrong">{say.outdated}</Says>;
  const covered = effect.exceptions.filter(({ scope }) => named.includes(scope)).length;
  // A node previews the figures with all named scopes or with none.
  const hasFigures = covered === 0 || covered === effect.exceptions.length;
  return (
    <>
      <Remarks kind={act.kind} effect={effect} named={named} />
      {act.kind === "close" ? <p>{say.closes}</p> : act.kind === "certify" ? <Official /> : hasFigures && <Change act={act} withNamed={covered > 0} />}
    </>
  );
}

/** The results that an act certifies: everything on record. They are shown only while they equal the signed totals. */
function Official() {
  const [results, setResults] = useState<Results | null>(null);
  const rules = useRules(results);
  useRepeated(() => void get<Results>("/v1/results?unreleased=true").then(setResults, () => undefined), REFRESH_MS);
  if (results === null) return <p role="status">{words.waitingForNode}</p>;
  const sets = setsOf(results, rules);
  const missing = results.units_total - results.units_reported;
  return (
    <>
      {missing + results.units_held > 0 && <Says what="again">{say.incomplete(count(missing), count(results.units_held))}</Says>}
      <div class="scroll" tabIndex={0} role="region" aria-label={say.official}>
        <table class="changes">
          <thead><tr><th scope="col">{say.official}</th>{sets.map(({ id, name }) => <th key={id} scope="col">{name}</th>)}</tr></thead>
          <tbody>{groupsIn(results.statewide).map((row) => <tr key={row.group}><th scope="row">{row.name}</th>{sets.map((set) => <td key={set.id}>{set.shown(row)}</td>)}</tr>)}</tbody>
        </table>
      </div>
    </>
  );
}

function Change({ act, withNamed }: { act: Act; withNamed: boolean }) {
  const [shown, setShown] = useState<{ of: string; now: Results; then: Results } | null>(null);
  const rules = useRules(shown?.now ?? null);
  const of = previewOf(act, withNamed);
  useRepeated(() => void Promise.all([get<Results>("/v1/results"), get<Results>(of)]).then(([now, then]) => setShown({ of, now, then }), () => undefined), REFRESH_MS, [of]);
  // While the preview belongs to another choice, nothing is shown. Otherwise a publisher could sign the wrong figures.
  if (shown === null || shown.of !== of) return <p role="status">{words.waitingForNode}</p>;
  const { now, then } = shown;
  // Results without a published report do not show what kind of night it is.
  const [set] = setsOf(isCount(now) ? now : then, rules);
  const difference = then.units_released - now.units_released;
  const rows = groupsIn(then.statewide).map((row) => ({ row, before: now.statewide.find(({ group }) => group === row.group) }));
  const isChanged = difference !== 0 || rows.some(({ row, before }) => before === undefined || set.shown(row) !== set.shown(before));
  if (!isChanged) return <Says what="again">{say.changesNothing}</Says>;
  return (
    <>
      <p><strong>{say.precincts(count(now.units_released), count(then.units_released), count(then.units_reported))}</strong></p>
      <div class="scroll" tabIndex={0} role="region" aria-label={say.changes}>
        <table class="changes">
          <thead><tr><th scope="col">{set.name}</th><th scope="col">{say.now}</th><th scope="col">{say.then}</th></tr></thead>
          <tbody>
            {rows.sort((one, other) => set.weight(other.row) - set.weight(one.row)).map(({ row, before }) => {
              const [old, next] = [before === undefined ? count(0) : set.shown(before), set.shown(row)];
              return <tr key={row.group}><th scope="row">{row.name}</th><td>{old}</td><td>{old === next ? next : <strong>{next}</strong>}</td></tr>;
            })}
          </tbody>
        </table>
      </div>
    </>
  );
}
