/** The rules that a sheet breaks, with their numbers. One mistyped figure breaks several rules, but is one cause. */
import { partOf, partsOf } from "../../shared/caucus/contests.ts";
import { type Finding, findings, isError } from "../../shared/caucus/findings.ts";
import {
  type Cell,
  type Column,
  ofGroup,
  partSheet,
  type Rules,
  type Sheet,
  total,
} from "../../shared/caucus/rules.ts";
import { nameInNote } from "../../shared/report/note.ts";
import { rowTitle, titled } from "../../shared/titles.ts";
import { findings as meanings } from "../../shared/words/findings.ts";
import { count, sayFinding } from "../../shared/words/index.ts";
import { singleTitle, titleOf } from "../figures.ts";
import { totalName } from "../totals.tsx";
import { byRules, departsFrom } from "./by-rules.ts";
import { say } from "./words.ts";

export interface Cause {
  codes: string[];
  sentence: string;
  /** The other rules that the same figures break. */
  also: string[];
  /** The names of the figures and totals that are in doubt. */
  marked: string[];
}

/** These say only that the delegates are not those of the rules. Any other error explains that. */
const OF_AWARD = ["E_distribution", "E_allocation", "E_sat_allocation"];
const ABOVE_ATTENDANCE = ["E_first_gt_attendance", "E_final_gt_attendance"];

/** `settled` are the codes that reviewers have accepted already. */
export function causesOf(rules: Rules, sheet: Sheet, settled: readonly string[] = []): Cause[] {
  const errors = findings(rules, sheet).filter(isError);
  const open = withAttendance(rules, sheet, errors).filter(({ code }) => !settled.includes(code));
  const isShared = blamesRoom(rules, errors);
  const causes: Finding[][] = [];
  // A failed check of the form comes first, because it has both numbers.
  for (const finding of [...open.filter(({ broken }) => broken), ...open.filter(({ broken }) => !broken)]) {
    const follows = (cause: readonly Finding[]): boolean =>
      OF_AWARD.includes(finding.code) ||
      cause.some((other) => (isShared || other.contest?.id === finding.contest?.id) && overlap(rules, other, finding));
    const cause = causes.find(follows);
    if (cause === undefined) causes.push([finding]);
    else cause.push(finding);
  }
  // A contest without errors confirms the figures that all contests share.
  const isRoomConfirmed = rules.parts.some(
    ({ contest, bracket }) => bracket === 0 && errors.every((one) => one.contest?.id !== contest?.id),
  );
  return causes.map((all) => {
    const [first, ...others] = all.filter((one, at) => !isRepeated(one, at, all)) as [Finding, ...Finding[]];
    const isOfAll = isShared && first.broken !== undefined;
    const text = textOf(rules, first);
    const numbers = first.broken === undefined ? numbersOf(rules, sheet, first) : "";
    const marked = [first, ...others].flatMap((one) => marksOf(rules, sheet, one));
    const room = rules.form.room.map(({ id }) => nameInNote(rules, { column: id, group: null }));
    const also = others.filter(({ broken }) => !isOfAll || broken === undefined);
    return {
      codes: all.map(({ code }) => code),
      sentence: titled(isOfAll ? say.everyContest : subjectOf(rules, first), numbers ? `${text} (${numbers})` : text),
      also: [...new Set(also.map((one) => titled(groupsOf(rules, one), textOf(rules, one))))],
      marked: marked.filter((name) => (room.includes(name) ? !isRoomConfirmed : !isOfAll)),
    };
  });
}

/** If both alignments have the same total above the attendance, the attendance is in doubt too. */
function withAttendance(rules: Rules, sheet: Sheet, errors: Finding[]): Finding[] {
  const reads = rules.award?.reads;
  if (reads === undefined || total(rules, sheet, reads.first) !== total(rules, sheet, reads.final)) return errors;
  return errors.map((one) =>
    ABOVE_ATTENDANCE.includes(one.code) ? { ...one, cells: [...one.cells, { column: "attendees", group: null }] } : one,
  );
}

/** Whether several contests agree with each other, and none with the figure that they share. */
function blamesRoom({ parts, form }: Rules, errors: readonly Finding[]): boolean {
  const isShared = ({ column }: Cell): boolean => form.room.some(({ id }) => id === column);
  const found = parts.map(({ contest }) =>
    errors
      .find((one) => one.contest?.id === contest?.id && one.broken && one.cells.some(isShared))
      ?.broken?.found.join(),
  );
  return parts.length > 1 && found.every((numbers) => numbers !== undefined && numbers === found[0]);
}

const isOfGroup = ({ groups }: Rules, { group }: Cell): boolean => groups.some(({ id }) => id === group);

/** In an award, findings name columns by their roles. */
const columnsOf = ({ award }: Rules, role: string): string[] => award?.reads[role as "first"] ?? [role];

const overlap = (rules: Rules, one: Finding, other: Finding): boolean =>
  one.cells.some((cell) =>
    other.cells.some(
      (next) =>
        cell.column === next.column &&
        (cell.group === next.group || !isOfGroup(rules, cell) || !isOfGroup(rules, next)),
    ),
  );

/** Of several findings about the same cells of a group, the last is the most exact. */
function isRepeated({ code, cells, broken }: Finding, at: number, all: readonly Finding[]): boolean {
  if (OF_AWARD.includes(code)) return at > 0;
  const isOfRow = broken === undefined && cells.length > 1 && cells.every(({ group }) => group !== null);
  return isOfRow && all.slice(at + 1).some((later) => JSON.stringify(later.cells) === JSON.stringify(cells));
}

const textOf = (rules: Rules, finding: Finding): string =>
  (finding.broken === undefined ? meanings[finding.code] : sayFinding(rules, finding)) ?? finding.code;

const groupsOf = (rules: Rules, { cells }: Finding): string =>
  [...new Set(cells.filter((cell) => isOfGroup(rules, cell)).map(({ group }) => rowTitle(rules, group ?? "")))].join(
    ", ",
  );

const subjectOf = (rules: Rules, finding: Finding): string => groupsOf(rules, finding) || (finding.contest?.name ?? "");

/** The groups whose delegates are not those of the rules. */
export function departures(rules: Rules, sheet: Sheet): { group: string; delegates: number; given: string }[] {
  const all = byRules(rules, sheet);
  if (all === undefined) return [];
  return rules.groups
    .map(({ id }) => ({ group: id, delegates: ofGroup(sheet, rules.form.result, id), given: all.get(id) ?? "0" }))
    .filter(({ delegates, given }) => departsFrom(given, delegates));
}

function numbersOf(rules: Rules, sheet: Sheet, { code, cells, contest }: Finding): string {
  if (OF_AWARD.includes(code))
    return departures(rules, sheet)
      .map(({ group, delegates, given }) => say.notByRules(rowTitle(rules, group), count(delegates), given))
      .join("; ");
  const part = partOf(rules, contest?.id ?? "") ?? rules;
  const { room, columns } = part.form;
  const compared = ABOVE_ATTENDANCE.includes(code) ? "attendees" : code === "E_final_gt_first" ? "first" : null;
  const hasSeveral = new Set(cells.map(({ group }) => group)).size > 1;
  const numbers = [...cells, ...(compared === null ? [] : [{ column: compared, group: null }])].map((cell) => {
    const ids = columnsOf(rules, cell.column);
    const isRead = ({ id }: Column): boolean => ids.includes(id);
    const title = [...room.filter(isRead).map(singleTitle), ...columns.filter(isRead).map(titleOf)].join(" + ");
    if (cell.group !== null && isOfGroup(rules, cell))
      return `${hasSeveral ? `${rowTitle(rules, cell.group)}, ` : ""}${title} ${count(ofGroup(sheet, ids, cell.group))}`;
    const sum = count(total(part, partSheet(part, sheet), ids));
    return room.some(isRead) ? `${title}: ${sum}` : say.totalOf(title, sum);
  });
  const limit = sheet.size === null ? null : count(sheet.size);
  if (limit !== null && code === "E_above_roster") numbers.push(say.mayVote(limit));
  if (limit !== null && code.endsWith("er_awarded")) numbers.push(say.toElect(limit));
  return [...new Set(numbers)].join("; ");
}

function marksOf(rules: Rules, sheet: Sheet, { code, cells }: Finding): string[] {
  const departing = OF_AWARD.includes(code) ? departures(rules, sheet) : [];
  const doubted = departing.length > 0 ? departing.map(({ group }) => ({ column: "delegates", group })) : cells;
  const all = doubted.flatMap((cell) => columnsOf(rules, cell.column).map((column) => ({ ...cell, column })));
  const isTotal = (cell: Cell): boolean =>
    !isOfGroup(rules, cell) && rules.form.columns.some(({ id }) => id === cell.column);
  // A contest's total stands for its blank ballots too.
  const isInTotal = ({ column }: Cell): boolean => all.some(isTotal) && rules.form.each.some(({ id }) => id === column);
  return all
    .filter((cell) => !isInTotal(cell))
    .map((cell) => {
      const part = partsOf(rules).find(({ contest }) => contest?.id === cell.group) ?? rules;
      return isTotal(cell) ? totalName(part, cell.column) : nameInNote(rules, cell);
    });
}
