/** The table of the national delegates, part by part, so that a rules committee can check it with a pencil. */
import type { JSX } from "preact";
import { TableHead } from "../shared/elements.tsx";
import type { Totals } from "../shared/results/documents.ts";
import { delegateCount, delegatesBeingChecked } from "../shared/results/numbers.ts";
import { setsOf } from "../shared/results/ranking.ts";
import { toldOf, withFullStops } from "../shared/words/headline.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords as say } from "../shared/words/outcome.ts";

type Part = NonNullable<Totals["delegates"]>[number];

/** More lines than these would push the counties far down, so the parts begin folded. */
const MAX_OPEN_LINES = 9;

export function DelegateTable({ totals }: { totals: Totals }): JSX.Element | null {
  const { delegates: parts = [] } = totals;
  if (parts.length === 0) return null;
  const isOpen = parts.flatMap(({ lines }) => lines).length <= MAX_OPEN_LINES;
  const beingChecked = delegatesBeingChecked(totals);
  return (
    <section class="delegates">
      <h2>{words.national}</h2>
      {beingChecked > 0 && <p class="notes">{say.beingChecked(beingChecked)}</p>}
      <div>
        {parts.map((part) => (
          <PartTable key={part.part} totals={totals} part={part} isOpen={isOpen} />
        ))}
      </div>
    </section>
  );
}

function PartTable({ totals, part, isOpen }: { totals: Totals; part: Part; isOpen: boolean }): JSX.Element {
  const title = say.parts[part.part] ?? part.part.replace(/^district/, say.district);
  const rows = part.lines.map((line) => {
    const group = totals.groups.find(({ id }) => id === line.group);
    const name = label(group?.name ?? line.name);
    return { ...line, name, delegates: line.delegates ?? 0, withdrawn: group?.withdrawn };
  });
  const winners = rows.filter(({ delegates }) => delegates > 0);
  const outcome = winners.map((row) => `${row.name}\u00a0${delegateCount(row.delegates, row.can_rise)}`);
  return (
    <details open={isOpen}>
      <summary>
        {title} · {say.seats(part.seats)} <small translate={false}>{outcome.join(", ")}</small>
      </summary>
      <table>
        <TableHead titles={[words.candidate, setsOf(totals)[0]?.name ?? "", words.share, say.quota, say.delegates]} />
        <tbody>
          {rows.map(({ group, name, withdrawn, total, share, quota, delegates, can_rise }) => (
            <tr key={group}>
              <th scope="row">
                <span translate={false}>{name}</span> {withdrawn && <small class="tag">{words.withdrawn}</small>}
              </th>
              <td>{total}</td>
              <td>{share ? `${share}%` : "–"}</td>
              <td>{quota ?? "–"}</td>
              <td>{delegateCount(delegates, can_rise)}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="notes">{withFullStops(toldOf({ headline: part.notes }, totals.groups).sentences)}</p>
    </details>
  );
}
