/** What the public reads about paper sheets. There is nothing until headquarters has typed the first one. */

import type { Precinct, Totals } from "../shared/results/documents.ts";
import { count } from "../shared/results/numbers.ts";
import { language } from "../shared/words/index.ts";

export function CheckedAgainstPaper({ totals: { paper } }: { totals: Totals }) {
  return paper == null ? null : <p>{say.checked(paper.checked, count(paper.units))}</p>;
}

export function PaperOfPrecinct({ precinct, totals }: { precinct: Precinct; totals: Totals }) {
  const { paper, paper_reason: reason } = precinct;
  if (totals.paper == null || paper == null) return null;
  return (
    <p class={paper === "agrees" ? "done" : "notes"}>
      {say.states[paper]} {reason != null && <q>{reason}</q>}
    </p>
  );
}

const en = {
  checked: (checked: number, all: string) =>
    `${count(checked)} of ${all} precincts ${checked === 1 ? "was" : "were"} checked against paper.`,
  states: {
    agrees: "✓ These figures agree with the paper sheet.",
    differs: "The paper sheet differs from these figures. Reviewers have not decided yet.",
    overruled: "The paper sheet differs from these figures. A review has kept them:",
    "only-paper": "Headquarters has the paper sheet. Its figures count once two reviewers adopt them.",
    photograph: "These figures agree with a photograph of the sheet. The paper itself has not been checked.",
    missing: "The paper sheet has not been checked.",
  } as Record<string, string>,
};

const es: typeof en = {
  checked: (checked, all) =>
    `Se ${checked === 1 ? "cotejó" : "cotejaron"} con el papel ${count(checked)} de ${all} precintos.`,
  states: {
    agrees: "✓ Estas cifras coinciden con la hoja de papel.",
    differs: "La hoja de papel difiere de estas cifras. Los revisores aún no han decidido.",
    overruled: "La hoja de papel difiere de estas cifras. Una revisión las mantuvo:",
    "only-paper": "La sede tiene la hoja de papel. Sus cifras cuentan cuando dos revisores las adopten.",
    photograph: "Estas cifras coinciden con una fotografía de la hoja. El papel mismo no se ha cotejado.",
    missing: "La hoja de papel no se ha cotejado.",
  },
};

const say = language === "es" ? es : en;
