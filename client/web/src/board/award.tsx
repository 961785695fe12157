/** How a precinct's delegates follow from its count: a table of the rounded shares, and a sentence for each other step. */
import type { Alignments } from "../shared/caucus/award.ts";
import type { AwardRules, Group } from "../shared/caucus/rules.ts";
import { type Mixed, worked } from "../shared/caucus/worked.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { aloud } from "../shared/words/worked.ts";

/** Two decimals, cut off, so that 4.499 does not read as a half. */
const decimals = ({ whole, rest, below }: Mixed): string =>
  `${whole}.${String(Math.floor((100 * rest) / below)).padStart(2, "0")}`;

/** Stands for the table among the sentences. */
const TABLE = "table";

export function Award({ rules, groups, sheet }: { rules: AwardRules; groups: readonly Group[]; sheet: Alignments }) {
  const rows: { name: string; people: number; share: string }[] = [];
  const steps = worked(
    rules,
    sheet,
    {
      ...aloud,
      needed: (share, people, _exact, needed) => words.needs(needed, share, people),
      rounded: (name, people, _elect, share, to, why) => {
        rows.push({
          name,
          people,
          share: (why === "at least" ? words.raisedTo : words.roundedTo)(decimals(share), to),
        });
        return TABLE;
      },
      reduced: (name, _part, _below, to) => words.givesOneUp(name, to),
      raised: (name, _part, _below, to) => words.getsOneMore(name, to),
    },
    (group) => label(groups.find(({ id }) => id === group)?.name ?? group),
  );
  return (
    <details class="award">
      <summary>{words.workedAward}</summary>
      {[...new Set(steps)].map((step) =>
        step !== TABLE ? (
          <p key={step}>
            {step.charAt(0).toUpperCase()}
            {step.slice(1)}.
          </p>
        ) : (
          <table key={step}>
            <thead>
              <tr>
                <th scope="col">{words.candidate}</th>
                <th scope="col">{words.people}</th>
                <th scope="col">{words.shareOfDelegates}</th>
              </tr>
            </thead>
            <tbody>
              {rows.map(({ name, people, share }) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  <td>{people}</td>
                  <td>{share}</td>
                </tr>
              ))}
            </tbody>
          </table>
        ),
      )}
    </details>
  );
}
