/** Compares typed figures with a precinct's records. Nothing that this returns contains a figure of the report. */
import type { Unit } from "../../shared/api.ts";
import type { Rules } from "../../shared/caucus/rules.ts";
import { type Cells, changesOf, numberIn } from "../figures.ts";
import { recordsOf, type SheetRecord } from "../review/records.ts";

export interface Typed {
  cells: Cells;
  /** The last number that was typed for each figure that the page has asked for again. */
  earlier: Record<string, number>;
  /** The figures that the page asks for now. */
  asked: string[];
}

export const NOTHING_TYPED: Typed = { cells: {}, earlier: {}, asked: [] };

/** The names of the figures that differ from the current report. Null if there is no report. */
export function differingIn(rules: Rules, unit: Unit, cells: Cells): string[] | null {
  const report = recordsOf(unit).find(({ isCurrent }) => isCurrent);
  return report === undefined ? null : changesOf(rules, report.figures, cells).map(({ name }) => name);
}

/** Empties each differing figure and asks for it, unless it was typed the same twice in a row. */
export function askAgain({ cells, earlier }: Typed, differing: readonly string[]): Typed {
  const asked = differing.filter((name) => earlier[name] !== numberIn(cells, name));
  return {
    cells: { ...cells, ...Object.fromEntries(asked.map((name) => [name, ""])) },
    earlier: { ...earlier, ...Object.fromEntries(asked.map((name) => [name, numberIn(cells, name)])) },
    asked,
  };
}

/** The newest record that was typed from paper. */
export const paperIn = (records: readonly SheetRecord[]): SheetRecord | undefined =>
  records.filter(({ kind }) => kind.endsWith(" paper")).at(-1);

/** Whether the person with this number has signed the current figures. Her entry would then verify nothing. */
export function hasSignedReport({ election, head, trail, figures_leaf: figures }: Unit, person: number): boolean {
  const signers = head === null ? [] : (trail.find(({ leaf_index: index }) => index === figures)?.signers ?? []);
  return ["person", "desk"].some((naming) => signers.includes(`${election}/${naming}/${person}`));
}
