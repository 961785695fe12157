/** The state and the marks of a precinct, in words. */
import type { PrecinctSheet } from "../shared/results/documents.ts";
import { words } from "../shared/words/index.ts";

/** Figures that reviewers entered are one record until a second one agrees. "Reported once" would deny their work. */
export function stateInWords(state: string, sheet: PrecinctSheet | null): { terms: string[]; remark: string | null } {
  const marks = sheet?.marks ?? [];
  const named = (some: readonly string[]): string[] => some.map((mark) => words.mark[mark] ?? mark);
  const source = sheet?.notes.find(({ leaf }) => leaf === sheet.figures_leaf)?.kind ?? "";
  const origin = state === "received" ? words.origin[source] : undefined;
  if (origin === undefined) return { terms: [words.state[state] ?? state, ...named(marks)], remark: null };
  const others = marks.filter((mark) => !["corrected", "recanvassed", "recounted"].includes(mark));
  return { terms: [origin, ...named(others)], remark: words.countsAsReportedOnce };
}
