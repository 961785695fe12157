/** The votes, shares and national delegates of each district. */
import type { JSX } from "preact";
import type { Counties, Totals } from "../shared/results/documents.ts";
import { setsOf } from "../shared/results/ranking.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";

export const Districts = ({
  totals,
  districts = [],
}: Pick<Counties, "districts"> & { totals: Totals }): JSX.Element => (
  <div class="districts">
    {districts.map(({ id, seats, lines }) => (
      <table key={id} class="counties open">
        <thead>
          <tr>
            {[
              `${outcomeWords.district} ${id}`,
              setsOf(totals)[0]?.name,
              words.share,
              `${words.national} (${seats})`,
            ].map((heading) => (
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
    ))}
  </div>
);
