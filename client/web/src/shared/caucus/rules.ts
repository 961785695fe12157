/** Reads an election's rule file: the columns and groups of its sheet, and the rules of its award. */
import { hasContests, joined, newPart, ofUnit, ownNumbers, partsOf, wholeCell } from "./contests.ts";
import { type Method, PLAIN, withLine } from "./method.ts";
import type { AwardRules, Cell, Column, Contest, Form, Group, Reads, Rules } from "./types.ts";
import { valuesIn } from "../lines.ts";

export type { AwardRules, Cell, Check, Column, Form, Group, Reads, Rules } from "./types.ts";

const named = (...ids: string[]): Column[] => ids.map((id) => ({ id, name: "" }));

/** The form for rule files that define none. */
const IOWA: Form = { room: named("attendees"), each: [], columns: named("first", "final", "delegates"), result: ["delegates"], checks: [] };

/** Whether the election uses the form of Iowa 2020, whose signed notes have their own line formats. */
export const isOfIowa = ({ form }: Rules): boolean => form.room[0]?.id === "attendees";

const sum = (text: string): string[] => text.split(" + ");

/** Reads the lines that a sheet needs. The nodes have already checked the rule file. */
export function parseRules(text: string): Rules {
  const form: Form = { room: [], each: [], columns: [], result: [], checks: [] };
  const reads: Reads = { attendees: ["attendees"], first: ["first"], final: ["final"], delegates: ["delegates"] };
  const award: AwardRules = { variant: "iowa-2020", reads, viability: [], rounding: "up", half: "up", satellites: [] };
  const contests: { contest: Contest; groups: Group[]; method: Method; omitted?: string }[] = [];
  const sheets = new Map<string, string[]>();
  const rules: Rules = { title: "", telephone: null, hasEmbargo: false, form, award: null, method: PLAIN, bracket: 0, groups: [], contest: null, parts: [], sheets };
  for (const line of text.split("\n")) {
    const [word = "", first = "", second = ""] = line.split(" ");
    const rest = line.slice(word.length + 1);
    const name = rest.slice(first.length + 1);
    if (word === "title") rules.title = rest;
    if (word === "telephone") rules.telephone = rest;
    if (line === "embargo") rules.hasEmbargo = true;
    if (word === "room" || word === "each" || word === "column") form[word === "column" ? "columns" : word].push({ id: first, name });
    if (word === "result") form.result = reads.delegates = sum(rest);
    if (word === "must" || word === "should") {
      const isAtMost = rest.includes(" <= ");
      const [left = "", right = ""] = rest.split(isAtMost ? " <= " : " = ");
      form.checks.push({ isMust: word === "must", left: sum(left), isAtMost, right: sum(right) });
    }
    if (word === "award") award.variant = "nevada-2020";
    if (word === "uses" && (first === "attendees" || first === "first" || first === "final")) reads[first] = sum(name);
    if (word === "viability") {
      const [above = 0, below = 1] = second.split("/").map(Number);
      award.viability.push({ from: Number(first), share: second === "whole-room" ? null : [above, below] });
    }
    if (word === "rounding" || word === "half") award[word] = first === "down" ? "down" : "up";
    if (word === "satellite") award.satellites.push({ from: Number(first), delegates: Number(second) });
    if (word === "contest") contests.push({ contest: { id: first, name }, groups: [], method: PLAIN });
    if (word === "without") Object.assign(contests[contests.length - 1] ?? {}, { omitted: first });
    const count = contests[contests.length - 1] ?? rules;
    count.method = withLine(count.method, line);
    if (word === "group") count.groups.push({ id: first, name });
    if (word === "sheet") sheets.set(first, name.split(" "));
  }
  if (award.viability.length > 0) rules.award = award;
  if (form.columns.length === 0) rules.form = IOWA;
  if (contests.length === 0) return rules;
  const whole = joined(rules, contests.map(({ contest, groups, method, omitted }) => ({ ...newPart(rules, contest, groups, omitted), method })));
  // The rules of one unit have a `sheet` line only to name their split contests.
  return sheets.size === 1 ? ofUnit(whole, [...sheets.keys()][0]) : whole;
}

export type TieKind = "award" | "reduce" | "merge";
export type Chance = "coin" | "straws" | "cards";
/** A game of chance and its outcome. */
export interface Tie { kind: TieKind; groups: string[]; settledFor: string; by: Chance }

/** The games of chance in a signed report: `tie <kind> <group>,<group> <settled for> <by>`. */
export const tiesIn = (note: string): Tie[] => valuesIn(note, "tie").map((line) => {
  const [kind, groups = "", settledFor = "", by] = line.split(" ");
  return { kind: kind as TieKind, groups: groups.split(","), settledFor, by: by as Chance };
});

/** A cell's name in the browser's storage: `ballots`, or `biden first`. */
export const nameOf = ({ column, group }: Cell): string => (group === null ? column : `${group} ${column}`);

/** A sheet with a number in every cell. */
export interface Sheet {
  /** The unit's size from the roster: the delegates that it elects, or in a count the people who may vote there. */
  size: number | null;
  numbers: ReadonlyMap<string, number>;
  ties: Tie[];
}

/** All cells in the order of the paper: the room, then for each contest its columns and its `each` numbers. */
export function cellsOf(rules: Rules): Cell[] {
  const { room, columns } = rules.form;
  const single = ({ id }: Column): Cell => ({ column: id, group: null });
  const behind = partsOf(rules).flatMap((part) => {
    const cells = [...columns.flatMap(({ id }) => part.groups.map((group) => ({ column: id, group: group.id }))), ...(hasContests(rules) ? ownNumbers(part) : []).map(single)];
    return hasContests(rules) ? cells.map((cell) => wholeCell(part, cell)) : cells;
  });
  return [...room.map(single), ...behind];
}

/** A sheet with the numbers that `read` returns for each cell. */
export const sheetFrom = (rules: Rules, size: number | null, ties: Tie[], read: (cell: Cell) => number): Sheet =>
  ({ size, ties, numbers: new Map(cellsOf(rules).map((cell) => [nameOf(cell), read(cell)])) });

/** The numbers of one contest, with the cells that `part` has. */
export const partSheet = (part: Rules, sheet: Sheet): Sheet =>
  (part.contest === null ? sheet : sheetFrom(part, sheet.size, [], (cell) => sheet.numbers.get(nameOf(wholeCell(part, cell))) ?? 0));

/** The cells that differ, in the order of the paper. */
export const changedCells = (rules: Rules, before: Sheet, after: Sheet): { cell: Cell; was: number; is: number }[] =>
  cellsOf(rules)
    .map((cell) => ({ cell, was: before.numbers.get(nameOf(cell)) ?? 0, is: after.numbers.get(nameOf(cell)) ?? 0 }))
    .filter(({ was, is }) => was !== is);

/** The sum of some columns for one group. */
export const ofGroup = ({ numbers }: Sheet, columns: readonly string[], group: string): number =>
  columns.reduce((all, column) => all + (numbers.get(nameOf({ column, group })) ?? 0), 0);

/** The sum of some columns for the whole sheet. With contests, pass a part and its sheet. */
export const total = (rules: Rules, sheet: Sheet, columns: readonly string[]): number => columns.reduce((all, column) =>
  all + (sheet.numbers.get(column) ?? rules.groups.reduce((sum, { id }) => sum + ofGroup(sheet, [column], id), 0)), 0);
