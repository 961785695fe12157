/** Picks what to tell a chair. One mistyped figure breaks many rules, and only the first of them helps her to find it. */
import { partOfRow } from "../shared/caucus/contests.ts";
import { type Finding, isError } from "../shared/caucus/findings.ts";
import { type Cell, nameOf, partSheet, type Rules, type Sheet, total } from "../shared/caucus/rules.ts";

const ALLOWED = ["W_totals_differ", "W_zero_to_viable", "W_nonviable_remainder", "W_single_delegate_not_top"];

/** Whether the rules allow it. `W_totals_differ` also names the first column if more people were counted at the end. */
export const isAllowed = ({ code, cells }: Finding): boolean =>
  ALLOWED.includes(code) && !(code === "W_totals_differ" && cells.some(({ column }) => column === "first"));

/** Whether a finding is about whole columns and not about a group. */
export const isOfColumn = ({ cells }: Finding): boolean => cells.every(({ group }) => group === null);

/** The one finding to show of these. If the rules allow them all, all are shown, as information. */
export function firstCause(found: readonly Finding[]): Finding[] {
  const errors = found.filter(isError);
  // A failed check gives its two numbers.
  const first = errors.find(({ broken }) => broken !== undefined) ?? errors[0] ?? found.find((it) => !isAllowed(it));
  return first === undefined ? [...found] : [first];
}

/** The first cause in each contest, and in what they have in common. */
export function firstCauses(rules: Rules, found: readonly Finding[]): Finding[] {
  const contestOf = (finding: Finding): string => (isOfColumn(finding) ? "" : (finding.contest?.id ?? ""));
  const causes = [...new Set(found.map(contestOf))].flatMap((id) =>
    firstCause(found.filter((finding) => contestOf(finding) === id)),
  );
  // If all contests have the same wrong sum, the number of the room is the one to look at.
  const [first] = causes;
  const isShared = ({ broken, contest }: Finding): boolean =>
    contest !== undefined && broken !== undefined && broken.found.join() === first?.broken?.found.join();
  const ofRoom = first?.cells.filter(({ group }) => group === null) ?? [];
  const isOfRoom = causes.length > 1 && causes.length === rules.parts.length && causes.every(isShared);
  return first !== undefined && isOfRoom && ofRoom.length > 0 ? [{ ...first, cells: ofRoom }] : causes;
}

/** The cells of a finding in the form's own columns. Findings about an award name columns by their role in it. */
export function cellsIn({ award }: Rules, { cells, broken }: Finding): Cell[] {
  if (award === null || broken !== undefined) return cells;
  return cells.flatMap(({ column: role, group }) =>
    award.reads[role as keyof typeof award.reads].map((column) => ({ column, group })),
  );
}

/** The names of the cells and totals to mark. A sum of many figures is more in doubt than the one that it must equal. */
export function marksOf(rules: Rules, causes: readonly Finding[]): string[] {
  return causes
    .filter((finding) => !isAllowed(finding))
    .flatMap((finding) => {
      const cells = cellsIn(rules, finding);
      const added = cells.filter(({ column }) => rules.form.columns.some(({ id }) => id === column));
      return (added.length > 0 ? added : cells).map(nameOf);
    });
}

export interface Target {
  /** The columns that are added up. */
  columns: string[];
  sum: number;
  /** What the numbers of the whole room leave for them. */
  all: number;
  /** False if a ballot may have several marks, or if only some voters have this contest. */
  isOneEach: boolean;
}

/** The check that compares a column of this contest or count with the whole room. Null if the form has none. */
export function targetOf(rules: Rules, part: Rules, sheet: Sheet, column: string): Target | null {
  const isOfRoom = (id: string): boolean => rules.form.room.some((it) => it.id === id);
  const check = part.form.checks.find(
    ({ isMust, left, right }) => isMust && left.includes(column) && right.every(isOfRoom),
  );
  if (check === undefined) return null;
  const sumOf = (ids: readonly string[]): number => total(part, partSheet(part, sheet), ids);
  const columns = check.left.filter((id) => !isOfRoom(id));
  const all = Math.max(0, sumOf(check.right) - sumOf(check.left.filter(isOfRoom)));
  return { columns, sum: sumOf(columns), all, isOneEach: part.method.marks === 1 && part.bracket === 0 };
}

/** The most that one cell can have, by the numbers of the whole room. Null if nothing limits it. */
export function limitOf(rules: Rules, sheet: Sheet, { column, group }: Cell): number | null {
  const part = group === null ? undefined : partOfRow(rules, group);
  if (part === undefined) return null;
  if (rules.award !== null) return total(rules, sheet, rules.award.reads.attendees) || null;
  return targetOf(rules, part, sheet, column)?.all || null;
}
