/** Figures of an election with contests are shown for each contest, because only its own rows can be compared. */
import type { ComponentChildren } from "preact";
import { ofRows, partsOf } from "../shared/caucus/contests.ts";
import type { Rules } from "../shared/caucus/rules.ts";

interface Props {
  rules: Rules;
  /** The ids of the rows in the signed text. A contest without any is left out. */
  rows: readonly string[];
  /** The element of the contests' headings. */
  as: "h2" | "h3";
  children: (part: Rules) => ComponentChildren;
}

/** Calls `children` for each contest, in the order of the paper. Without contests there is one call and no heading. */
export function ByContest({ rules, rows, as: Heading, children }: Props) {
  return partsOf(ofRows(rules, rows)).map((part) =>
    part.contest === null ? (
      children(part)
    ) : (
      <section key={part.contest.id}>
        <Heading class="contest" translate={false}>
          {part.contest.name}
        </Heading>
        {children(part)}
      </section>
    ),
  );
}
