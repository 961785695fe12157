/** The totals of a sheet's columns, each beside the number that it should have. */
import type { JSX } from "preact";
import { type Rules, type Sheet, total } from "../shared/caucus/rules.ts";
import { count } from "../shared/words/index.ts";
import { titleOf } from "./figures.ts";
import { say as ofReview } from "./review/words.ts";
import { say } from "./words.ts";

export interface Total {
  /** Neighbouring columns have one total if only their sum is known, as with early votes and those in the room. */
  columns: string[];
  /** The single figures that it includes, such as blank ballots. */
  singles: string[];
  sum: number;
  expected: number | null;
}

/** The name under which a total is marked, like a figure. */
export const totalName = (part: Rules, column: string): string => `total ${part.contest?.id ?? ""} ${column}`;

/** `part` and `sheet` are those of one contest. */
export function totalsOf(part: Rules, sheet: Sheet): Total[] {
  const ids = part.form.columns.map(({ id }) => id);
  return ids.flatMap((id, at): Total[] => {
    const [side, expected] = equationOf(part, sheet, id) ?? [[id], null];
    const columns = ids.filter((one) => side.includes(one));
    const singles = side.filter((one) => !ids.includes(one));
    const from = ids.indexOf(columns[0] ?? id);
    const areNeighbours = columns.every((one, step) => ids[from + step] === one);
    // The row's heading names the single figures, so they must be in all of its totals.
    if (!areNeighbours || (singles.length > 0 && columns.length < ids.length))
      return [{ columns: [id], singles: [], sum: total(part, sheet, [id]), expected: null }];
    return at === from ? [{ columns, singles, sum: total(part, sheet, side), expected }] : [];
  });
}

/** The sum that contains a column, and its value if the figures of the room or the roster determine it. */
function equationOf(part: Rules, sheet: Sheet, column: string): [string[], number | null] | undefined {
  const { form, award } = part;
  if (award !== null) {
    const { delegates, first, final, attendees } = award.reads;
    if (delegates.includes(column)) return [delegates, sheet.size];
    const alignment = [first, final].find((side) => side.includes(column));
    if (alignment !== undefined) return [alignment, total(part, sheet, attendees)];
  }
  if (part.method.marks > 1 || part.bracket > 0) return undefined;
  const isRoom = (sum: readonly string[]): boolean => sum.every((id) => form.room.some((one) => one.id === id));
  const check = form.checks.find(
    ({ left, isAtMost, right }) => !isAtMost && [...left, ...right].includes(column) && [left, right].some(isRoom),
  );
  if (check === undefined) return undefined;
  const [own, other] = isRoom(check.left) ? [check.right, check.left] : [check.left, check.right];
  return [own, total(part, sheet, other)];
}

export function totalsTitle(part: Rules, [first]: readonly Total[]): string {
  const singles = part.form.room.filter(({ id }) => first?.singles.includes(id));
  return singles.length === 0 ? say.sum : ofReview.totalWith(singles.map(titleOf).join(" + "));
}

interface Props {
  part: Rules;
  totals: readonly Total[];
  marked: readonly string[];
}

/** A total that is too small is only wrong if it is marked, because its column may be unfinished. */
export function TotalCells({ part, totals, marked }: Props): JSX.Element[] {
  return totals.map(({ columns, sum, expected }) => {
    const isMarked = columns.some((column) => marked.includes(totalName(part, column)));
    const isKnown = expected !== null && expected + sum > 0;
    const isWrong = isMarked || (isKnown && sum > expected);
    const text = isKnown && sum !== expected ? say.sumOf(count(sum), count(expected)) : count(sum);
    const look = isWrong ? "differs" : !isKnown ? "" : sum === expected ? "fits" : "soft";
    return (
      <td key={columns[0]} colSpan={columns.length} class={isMarked ? `${look} marked` : look}>
        {`${isWrong ? "! " : look === "fits" ? "✓ " : ""}${text}`}
      </td>
    );
  });
}
