/** What has changed since the election was signed: names, the title, the telephone number, candidates. */

import { type Corrections, pathOf, type Totals, useKnown } from "../shared/results/documents.ts";
import { day, minute, words } from "../shared/words/index.ts";

export function AllEdits({ totals }: { totals: Totals }) {
  return <Edits edits={useKnown<Corrections>(pathOf("corrections"), totals)?.edits} />;
}

export function Edits({ edits = [] }: { edits: Corrections["edits"] | undefined }) {
  if (edits.length === 0) return null;
  return (
    <>
      <h2>{words.edits}</h2>
      <ul class="changes">
        {edits.map(({ leaf, time, kind, id, contest_name: contest, unit_name: unit, before, after, reason }) => (
          <li key={`${leaf} ${kind} ${id}`}>
            <small>{`${minute(new Date(1000 * time))}, ${day(new Date(1000 * time))}`}</small>
            {(contest ?? unit) != null && <span translate={false}>{contest ?? unit} – </span>}
            {words.edit[kind] ?? kind}: <b translate={false}>{after}</b>
            {before !== null && (
              <>
                {` (${words.formerly} `}
                <span translate={false}>{before}</span>)
              </>
            )}
            . {reason && <q>{reason}</q>}
          </li>
        ))}
      </ul>
    </>
  );
}
