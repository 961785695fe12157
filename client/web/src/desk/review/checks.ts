/** Checks the figures that a review would leave in force, as a chair's page checks a report. */
import { alignmentsOf, award } from "../../shared/caucus/award.ts";
import { findings, isError } from "../../shared/caucus/findings.ts";
import type { Rules, Sheet } from "../../shared/caucus/rules.ts";
import { nameInNote } from "../../shared/report/note.ts";
import { findings as meanings } from "../../shared/words/findings.ts";
import { sayFinding } from "../../shared/words/index.ts";

export interface BrokenRule {
  code: string;
  sentence: string;
  /** The names of its figures. A finding about a whole column has none. */
  cells: string[];
}

export function brokenRules(rules: Rules, sheet: Sheet): BrokenRule[] {
  const isRoom = (column: string): boolean => rules.form.room.some(({ id }) => id === column);
  // In an award, findings name columns by their roles.
  const columnsOf = (role: string): string[] => rules.award?.reads[role as "first"] ?? [role];
  const all = findings(rules, sheet)
    .filter(isError)
    .map((finding) => {
      const names = rules.groups
        .filter(({ id }) => finding.cells.some(({ group }) => group === id))
        .map(({ name }) => name);
      const meaning =
        (finding.broken === undefined ? meanings[finding.code] : sayFinding(rules, finding)) ?? finding.code;
      const cells = finding.cells.flatMap(({ column, group }) =>
        columnsOf(column).map((one) => ({ column: one, group })),
      );
      const about = names.length > 0 ? names.join(", ") : finding.contest?.name;
      return {
        code: finding.code,
        sentence: about === undefined ? meaning : `${about}: ${meaning}`,
        cells: cells
          .filter(({ column, group }) => group !== null || isRoom(column))
          .map((cell) => nameInNote(rules, cell)),
      };
    });
  return all.filter(({ sentence }, at) => all.findIndex((other) => other.sentence === sentence) === at);
}

/** Each group's delegates by the rules, such as `3` or `2/3` before a game of chance. Undefined if the rules give none. */
export function byRules(rules: Rules, sheet: Sheet): Map<string, string> | undefined {
  const given = rules.award === null ? null : award(rules.award, alignmentsOf(rules, rules.award, sheet));
  if (given?.kind === "settled") return new Map([...given.by].map(([group, delegates]) => [group, String(delegates)]));
  if (given?.kind !== "tie") return undefined;
  const { kind, groups, soFar } = given.tie;
  return new Map(
    rules.groups.map(({ id }) => {
      const has = soFar.get(id) ?? 0;
      if (kind === "merge") return [id, ""];
      return [id, !groups.includes(id) ? String(has) : kind === "award" ? `${has}/${has + 1}` : `${has - 1}/${has}`];
    }),
  );
}
