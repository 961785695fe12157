/** The texts that people at headquarters sign. The head of crate `receipt` defines their format. */
import { hexOf, type SheetOfUnit, type Unit } from "../shared/api.ts";
import type { Cell, Rules, Sheet } from "../shared/caucus/rules.ts";
import { base64OfHex } from "../shared/hex.ts";
import { linesNamed, valueIn } from "../shared/lines.ts";
import { headerLines, type Taken, text } from "../shared/report/note.ts";
import type { Place } from "./proof.ts";

export type Figures = Record<string, string>;

/** The first words of the lines with figures. */
const FIGURES = ["attendees", "votes", "delegates", "cell"];

/**
 * The figures of a text by their names: `attendees`, `votes 1 biden`, `delegates biden`. Other forms have names such as
 * `cell ballots -`.
 */
export function figuresOf(note: string): Figures {
  const lines = linesNamed(note, FIGURES);
  return Object.fromEntries(
    lines.map((line) => [line.slice(0, line.lastIndexOf(" ")), line.slice(line.lastIndexOf(" ") + 1)]),
  );
}

/** The hash of the report that a report corrects, in hexadecimal digits. */
export function supersededBy(note: string): string | undefined {
  const hash = valueIn(note, "supersedes");
  return hash === undefined || hash === "-" ? undefined : hexOf(hash);
}

/** Whether a note in a unit's trail is about another unit. That happens if both have reported the same counts. */
export const isOfOtherUnit = (note: string, unit: string): boolean => (valueIn(note, "unit") ?? unit) !== unit;

/** Whether two signed notes have the same figures for the same unit. Check this before adding a signature. */
export function agree(one: string, other: string): boolean {
  const said = (note: string): string => linesNamed(note, ["election", "genesis", "unit", ...FIGURES]).join("\n");
  return said(one) === said(other);
}

/** The lines that name a note's images. */
export const evidence = (images: readonly { hash: string; media_type: string; bytes: number }[]): string[] =>
  images.map(({ hash, media_type, bytes }) => `evidence ${hash} ${media_type} ${bytes}`).sort();

/** A report that operators enter for a chair. Two operators sign it. */
export const reportText = (unit: SheetOfUnit, rules: Rules, sheet: Sheet, taken: Taken): string =>
  text({ ...unit, rules, sheet, taken });

/** The text of an act: its type, the header, these lines and its reason. */
export const reasonedText = (kind: string, place: Place, lines: readonly string[], reason: string): string =>
  [`precinct-tally/${kind}/v1`, ...headerLines(place), ...lines, `reason ${plain(reason)}`, ""].join("\n");

/** The text of an act about a unit's current report. */
function headText(kind: string, unit: Unit, genesis: string, lines: readonly string[], reason: string): string {
  const head = [`unit ${unit.result.unit}`, `of ${base64OfHex(unit.head?.leaf_hash ?? "")}`];
  return reasonedText(kind, { election: unit.election, genesis }, [...head, ...lines], reason);
}

/** A whole sheet with which two reviewers replace the current figures, or which they leave uncounted. */
export const countText = (
  kind: string,
  unit: SheetOfUnit,
  figures: string[],
  reason: string,
  adopt: "yes" | "no",
): string => reasonedText(kind, unit, [`unit ${unit.unit}`, ...figures, `adopt ${adopt}`], reason);

/** A change of single cells. `was` has each of them with its number before, and `figures` the sheet afterwards. */
export function correctionText(
  unit: Unit,
  genesis: string,
  was: [Cell, string][],
  figures: string[],
  reason: string,
): string {
  const cells = was.map(([{ column, group }, number]) => `was ${column} ${group ?? "-"} ${number}`).sort();
  return headText("correction", unit, genesis, [...cells, ...figures], reason);
}

export type Decision = "accept" | "ask" | "hold" | { take: string };

/** A reviewer's decision. `findings` are the codes of the findings that it settles. */
export function reviewText(
  unit: Unit,
  genesis: string,
  decision: Decision,
  findings: readonly string[],
  reason: string,
): string {
  const decided =
    typeof decision === "string" ? [`decision ${decision}`] : ["decision take", `takes ${base64OfHex(decision.take)}`];
  const settled = [...new Set(findings)].sort().map((code) => `finding ${code}`);
  return headText("review", unit, genesis, [...decided, ...settled], reason);
}

/** A reviewer's answer to the dispute with this hash. */
export const answerText = (place: Place, dispute: string, isUpheld: boolean, reason: string): string =>
  reasonedText("answer", place, [`to ${base64OfHex(dispute)}`, `upheld ${isUpheld ? "yes" : "no"}`], reason);

/** In the log, a reason is one line of ASCII. Accents are removed, and their letters are kept. */
export const plain = (reason: string): string =>
  reason
    .normalize("NFKD")
    .replace(/[^\x20-\x7e]/g, "")
    .trim()
    .slice(0, 200);
