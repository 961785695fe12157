/**
 * Checks one sheet against the rules. Findings have the codes of crate `caucus` and come in its order. Each names the
 * cells that it concerns.
 */
import { type Alignments, type Row, alignmentsOf, openAward, permits, threshold, toElect, whole } from "./award.ts";
import { hasContests, wholeCell } from "./contests.ts";
import { type Contest } from "./types.ts";
import { leastBallots } from "./method.ts";
import { type AwardRules, type Cell, type Check, type Reads, type Rules, type Sheet, ofGroup, partSheet, total } from "./rules.ts";

/**
 * `broken` is a check of the form that failed, with the two numbers that do not agree. `contest` is set in the findings
 * about a sheet with contests. `areBallots` marks the sides whose number is that of the ballots behind their votes.
 * `together` has the names of split contests whose ballots were added.
 */
export interface Finding { code: string; cells: Cell[]; contest?: Contest; broken?: Check & { found: [left: number, right: number]; areBallots?: boolean[]; together?: string[] } }

export const isError = ({ code }: Finding): boolean => code.startsWith("E_");

/** With contests the rules must be those of the sheet's unit. Each contest is checked by itself. */
export function findings(rules: Rules, sheet: Sheet): Finding[] {
  if (hasContests(rules)) return [...rules.parts.flatMap((part) => ofPart(part, sheet)), ...together(rules, sheet)];
  return [...(rules.award === null ? ofCount(rules, sheet) : ofAward(rules.award, alignmentsOf(rules, rules.award, sheet))), ...brokenIn(rules, sheet)];
}

/** The findings about one contest, with the cells of the whole sheet. */
function ofPart(part: Rules, sheet: Sheet): Finding[] {
  const { id = "", name = "" } = part.contest ?? {};
  return findings(part, partSheet(part, sheet)).map((finding) => ({ ...finding, cells: finding.cells.map((cell) => wholeCell(part, cell)), contest: { id, name } }));
}

/** No voter has two contests of one pair of brackets, so together they have no more ballots than the room. */
function together({ form, parts }: Rules, sheet: Sheet): Finding[] {
  const isOfRoom = (column: string): boolean => form.room.some(({ id }) => id === column);
  const checks = form.checks.filter(({ isMust, left, right }) => isMust && right.every(isOfRoom) && !left.some(isOfRoom));
  return [...new Set(parts.map(({ bracket }) => bracket))].filter(Boolean).flatMap((bracket) => checks.flatMap((check): Finding[] => {
    const own = parts.filter((part) => part.bracket === bracket);
    const each = own.map((part) => rangeOf(part, partSheet(part, sheet), check.left).least);
    const [all, room] = [each.reduce((sum, ballots) => sum + ballots, 0), check.right.reduce((sum, id) => sum + (sheet.numbers.get(id) ?? 0), 0)];
    if (all <= room || each.some((ballots) => ballots > room)) return [];
    const cells = [...own.flatMap((part) => check.left.map((column) => wholeCell(part, { column, group: null }))), ...check.right.map((column) => ({ column, group: null }))];
    return [{ code: "E_must", cells, broken: { ...check, isAtMost: true, found: [all, room], areBallots: [true, false], together: own.map(({ contest }) => contest?.name ?? "") } }];
  }));
}

/** Findings in a count, apart from the form's own checks. */
function ofCount(rules: Rules, sheet: Sheet): Finding[] {
  const { result } = rules.form;
  const counted = total(rules, sheet, result);
  const cells = result.map((column) => ({ column, group: null }));
  if (sheet.size !== null && ballotsBehind(rules, sheet, result) > sheet.size) return [{ code: "E_above_roster", cells }];
  // Without a number for the whole room, an empty sheet does not mean that nobody attended.
  const isSaid = rules.form.room.length > 0;
  return counted === 0 && (!isSaid || [...sheet.numbers.values()].some((number) => number > 0)) ? [{ code: "W_no_votes", cells }] : [];
}

const ballotsBehind = ({ method, groups }: Rules, sheet: Sheet, votes: readonly string[]): number =>
  leastBallots(method, groups.map(({ id }) => [id, ofGroup(sheet, votes, id)]));

/** The numbers that a sum of totals may stand for. With several marks, or in a split contest, votes give a range of ballots. */
function rangeOf(rules: Rules, sheet: Sheet, sum: readonly string[]): { least: number; most: number; isRange: boolean } {
  const [all, votes] = [total(rules, sheet, sum), sum.filter((id) => rules.form.result.includes(id))];
  const isRange = votes.length > 0 && (rules.method.marks > 1 || rules.bracket > 0);
  return { least: isRange ? all - total(rules, sheet, votes) + ballotsBehind(rules, sheet, votes) : all, most: isRange && rules.bracket > 0 ? Infinity : all, isRange };
}

/** The form's own checks that the sheet fails. */
function brokenIn(rules: Rules, sheet: Sheet): Finding[] {
  const { form: { checks, columns }, groups } = rules;
  return checks.flatMap((check) => {
    const named = [...check.left, ...check.right];
    const isOfGroups = named.every((id) => columns.some((column) => column.id === id));
    return (isOfGroups ? groups.map(({ id }) => id) : [null]).flatMap((group): Finding[] => {
      const side = (sum: string[]) => (group === null ? rangeOf(rules, sheet, sum) : { least: ofGroup(sheet, sum, group), most: ofGroup(sheet, sum, group), isRange: false });
      const [left, right] = [side(check.left), side(check.right)];
      const isLarger = left.least > right.most;
      if (!isLarger && (check.isAtMost || right.least <= left.most)) return [];
      const found: [number, number] = isLarger ? [left.least, right.most] : [left.most, right.least];
      const ranges = left.isRange || right.isRange ? { areBallots: [left.isRange, right.isRange] } : {};
      return [{ code: check.isMust ? "E_must" : "W_should", cells: named.map((column) => ({ column, group })), broken: { ...check, found, ...ranges } }];
    });
  });
}

/** Findings in an award. Cells name columns by their role in the award. */
export function ofAward(rules: AwardRules, sheet: Alignments): Finding[] {
  type Column = keyof Reads;
  const all = (column: Column): Cell[] => [{ column, group: null }];
  const of = (group: string, ...columns: Column[]): Cell[] => columns.map((column) => ({ column, group }));
  const found: Finding[] = [];
  const note = (code: string, cells: Cell[]): void => void found.push({ code, cells });
  const rows = [...sheet.rows].map(([group, row]) => ({ group, ...row }));
  const sum = (column: keyof Row): number => rows.reduce((people, row) => people + row[column], 0);
  const { attendees } = sheet;
  const [first, final, given] = [sum("first"), sum("final"), sum("delegates")];
  const planned = toElect(rules, sheet);
  const needed = threshold(rules, planned, attendees);
  const isViable = (people: number): boolean => needed !== null && people >= needed.people;
  // In Nevada each viable group gets a delegate, even if the total is then higher than planned.
  const isOpen = rules.variant === "nevada-2020";
  const elect = isOpen ? Math.max(planned, rows.filter((row) => isViable(row.final)).length) : planned;

  // Missing columns.
  if (first === 0 && final === 0 && given === 0 && attendees > 0) note("E_empty_row", all("attendees"));
  if (first === 0 && final > 0) note("E_first_missing", all("first"));
  if (first > 0 && final === 0) note("E_final_missing", all("final"));
  if (final > 0 && given === 0) note("E_sde_missing", all("delegates"));

  // Totals.
  if (first > attendees) note("E_first_gt_attendance", all("first"));
  if (final > attendees) note("E_final_gt_attendance", all("final"));
  if (first < attendees && first > 0) note("W_first_lt_attendance", all("first"));
  if (first > 0 && final > 0) {
    if (final > first) note("E_final_gt_first", all("final"));
    // If the final count is lower, people have left. If it is higher, one of the two columns is wrong.
    if (final !== first && given > 0) note("W_totals_differ", final > first ? [...all("first"), ...all("final")] : all("final"));
    if (final * 10 < first * 9) note("W_drop_over_10pct", all("final"));
  }

  if (needed === null) {
    single();
  } else {
    swapped(needed.people);
    alignment(needed.people);
    if (given > 0) {
      sums();
      split(needed.people);
    }
  }
  chance();
  return found;

  function sums(): void {
    if (given > elect) note("E_over_awarded", all("delegates"));
    if (given < elect) note("E_under_awarded", all("delegates"));
  }

  /** Finds people of one group in another group's row. */
  function swapped(people: number): void {
    for (const from of rows.filter((row) => row.first >= people && row.final === 0)) {
      const into = rows.find((row) => row.first === 0 && row.final >= from.first);
      if (into !== undefined) note("E_column_swap", [...of(from.group, "first", "final"), ...of(into.group, "first", "final")]);
    }
  }

  function alignment(people: number): void {
    if (final === 0) return;
    // If there are more viable groups than delegates, the smallest must realign and may lose people.
    const locked = isOpen || rows.filter((row) => row.first >= people).length <= elect;
    for (const row of rows) {
      const cells = of(row.group, "first", "final");
      if (locked && row.first >= people && row.final < row.first) {
        note("E_viable_lost_votes", cells);
        if (row.final === 0) note("E_viable_to_zero", cells);
      }
      if (first > 0 && row.first === 0 && row.final >= people) note("W_zero_to_viable", cells);
      if (row.final > 0 && row.final < people) note("W_nonviable_remainder", cells);
    }
    const viable = rows.filter((row) => row.final >= people).length;
    if (viable > elect) note("W_more_groups_than_dels", all("final"));
    else if (viable === 0) note("E_no_viable_group", all("final"));
  }

  /** Checks which groups got delegates. Applies only if there are any. */
  function split(people: number): void {
    const before = found.length;
    const viable = rows.filter((row) => row.final >= people);
    for (const row of rows) {
      const cells = of(row.group, "final", "delegates");
      if (row.delegates > 0 && row.final < people) {
        note("E_nonviable_awarded", cells);
        if (viable.length > 0 && isOneShort(row.final)) note("E_threshold_rounded_down", cells);
        if (row.final === 0) note("E_award_without_votes", cells);
      }
      if (viable.length <= elect && row.final >= people && row.delegates === 0) note("E_viable_unrewarded", cells);
    }
    const isRightGroups = found.length === before;
    for (const larger of viable) {
      const smaller = viable.find((row) => row.final < larger.final && row.delegates > larger.delegates);
      if (smaller !== undefined) {
        note("E_order_inversion", [...of(larger.group, "final", "delegates"), ...of(smaller.group, "final", "delegates")]);
      }
    }
    if (permits(openAward(rules, sheet), sheet)) return;
    if (isRightGroups && given === elect) note("E_distribution", all("delegates"));
    note(sheet.elects === null ? "E_sat_allocation" : "E_allocation", all("delegates"));
  }

  /** Whether a group is too small, and its size is exactly the threshold's share rounded down. */
  function isOneShort(size: number): boolean {
    if (needed === null || size === 0 || size >= needed.people) return false;
    const [above, below] = needed.share;
    return whole(attendees * above, below) === size;
  }

  /**
   * Checks a room that elects one delegate. The room may choose any group, so a delegate for a smaller group is only a
   * warning.
   */
  function single(): void {
    if (given > elect) sums();
    const most = Math.max(0, ...rows.map((row) => row.final));
    for (const row of rows.filter(({ delegates }) => delegates > 0)) {
      const cells = of(row.group, "final", "delegates");
      if (row.final === 0) note("E_award_without_votes", cells);
      if (row.final < most) note("W_single_delegate_not_top", cells);
    }
  }

  function chance(): void {
    const open = openAward(rules, sheet);
    const groups = open.kind === "tie" ? open.tie.groups
      : open.kind === "one delegate" && open.largest.length > 1 ? open.largest : [];
    if (groups.length > 0) note("I_game_of_chance", groups.flatMap((group) => of(group, "final", "delegates")));
  }
}
