/** The votes, shares and national delegates of each district. */
import type { JSX } from "preact";
import type { Counties, Totals } from "../shared/results/documents.ts";
import { setsOf } from "../shared/results/ranking.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";

/** More lines than these would push the counties far down, so their tables begin folded. */
const MAX_OPEN_LINES = 8;

export const Districts = ({
  totals,
  districts = [],
}: Pick<Counties, "districts"> & { totals: Totals }): JSX.Element => (
  <div class="districts">
    {districts.map(({ id, seats, lines }) => (
      <details key={id} open={districts.length * lines.length <= MAX_OPEN_LINES}>
        <summary>
          {outcomeWords.district} {id} · {words.national}: {seats}
        </summary>
        <table class="counties open">
          <thead>
            <tr>
              <td />
              {[setsOf(totals)[0]?.name, words.share, outcomeWords.delegates].map((heading) => (
                <th key={heading} scope="col">
                  {heading}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {lines.map(({ name, total, share, delegates }) => (
              <tr key={name}>
                <th scope="row" translate={false}>
                  {label(name)}
                </th>
                <td>{total}</td>
                <td>{share && `${share}%`}</td>
                <td>{delegates ?? "–"}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </details>
    ))}
  </div>
);
