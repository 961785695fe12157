/** Warnings about figures while a person types them. There is one sentence at a time, and its cells are marked. */
import { partOfRow } from "../shared/caucus/contests.ts";
import { type Finding, findings, isError } from "../shared/caucus/findings.ts";
import type { Cell, Rules, Sheet } from "../shared/caucus/rules.ts";
import { nameInNote } from "../shared/report/note.ts";
import { sayFinding } from "../shared/words/index.ts";
import { type Cells, type Figure, figuresOn, numberIn } from "./figures.ts";
import { say } from "./words.ts";

export interface Warning {
  sentence: string;
  cells: string[];
}

/**
 * The first contradiction between the figures that were typed so far. `isWhole` is set if the sheet is complete. Until
 * then, unfinished columns are not checked.
 */
export function warningIn(rules: Rules, cells: Cells, sheet: Sheet, isWhole: boolean): Warning | null {
  const figures = figuresOn(rules);
  const lastOf = (fits: (figure: Figure) => boolean): number =>
    figures.reduce((last, figure, at) => (fits(figure) ? at : last), -1);
  const reached = isWhole ? figures.length : lastOf(({ name }) => (cells[name] ?? "") !== "");
  const isRoom = ({ column, group }: Cell): boolean =>
    group === null && rules.form.room.some(({ id }) => id === column);
  // The row of a contest stands for its whole column.
  const covers = (row: string | null, { group }: Cell): boolean =>
    row === null || group === row || partOfRow(rules, group ?? "")?.contest?.id === row;
  const isTyped = (cell: Cell): boolean =>
    isRoom(cell) ||
    reached >= lastOf((figure) => figure.cell.column === cell.column && covers(cell.group, figure.cell));
  const finding = findings(rules, sheet).find((one) => isError(one) && one.cells.every(isTyped));
  if (reached < 1 || Object.keys(cells).length === 0 || finding === undefined) return null;
  const marked = finding.cells.filter((cell) => cell.group !== null || isRoom(cell));
  return { sentence: sentenceOf(rules, cells, finding), cells: marked.map((cell) => nameInNote(rules, cell)) };
}

/** The sentence for a finding, with its names and numbers. */
function sentenceOf(rules: Rules, cells: Cells, finding: Finding): string {
  const groups = [
    ...new Set(finding.cells.flatMap(({ group }) => (group === null || group === finding.contest?.id ? [] : [group]))),
  ];
  const [first = ""] = groups;
  const names = groups.map((group) => rules.groups.find(({ id }) => id === group)?.name ?? group);
  const number = (column: string): number => numberIn(cells, nameInNote(rules, { column, group: first }));
  const warns = say.warns[finding.code];
  if (warns !== undefined && groups.length === 1 && rules.form.columns.some(({ id }) => id === "final"))
    return warns(names[0] ?? "", number("first"), number("final"), number("delegates"));
  const sentence = sayFinding(rules, finding) ?? finding.code;
  const about = names.length > 0 ? names.join(", ") : finding.contest?.name;
  return about === undefined ? sentence : `${about}: ${sentence}`;
}
