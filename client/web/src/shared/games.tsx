/** The games of chance that a sheet records. */
import type { Rules, Tie } from "./caucus/rules.ts";
import { rowTitle } from "./titles.ts";
import { words } from "./words/report/index.ts";

export const Games = ({ rules, ties }: { rules: Rules; ties: readonly Tie[] }) =>
  ties.map(({ kind, settledFor, by }) => (
    <p key={settledFor}>
      {words.report.tieAsks[kind]} <strong translate={false}>{rowTitle(rules, settledFor)}</strong> ({words.report[by]})
    </p>
  ));
