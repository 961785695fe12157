/** The records of a sheet, and where they differ. */
import type { Unit } from "../../shared/api.ts";
import { type Rules, tiesIn } from "../../shared/caucus/rules.ts";
import { linesOf, valueIn, valuesIn } from "../../shared/lines.ts";
import { type Figure, figuresOn } from "../figures.ts";
import { type Figures, figuresOf, isOfOtherUnit, supersededBy } from "../notes.ts";
import { say } from "../words.ts";

/** `kind` is a submission or an attestation, with its channel. */
export interface SheetRecord {
  leaf: string;
  kind: string;
  at: Date;
  figures: Figures;
  note: string;
  isCurrent: boolean;
  /** Whether the nodes find its figures equal to those that count, and it has no other game of chance. */
  isEqual: boolean;
  /** Whether the precinct's spare card has signed it. */
  isOfSpare: boolean;
  /** Whether reviewers have chosen other figures since. The ledger compares it again with each new report. */
  isDeclined: boolean;
  /** The names of the figures that it repeats from the report that it corrects, although others count by now. */
  outdated: string[];
  /** Whether it is a count that is shown with the corrections that came after it. */
  hasCorrections?: boolean;
}

const WITH_FIGURES = ["submission", "attest", "recount", "recanvass", "correction"];

/** The ledger compares no report with one of these standings, and no review can take it. */
const SET_ASIDE = ["voided", "superseded", "repeated", "stray"];

/** The lines with which reviewers choose between records. */
const CHOOSES = ["decision take", "adopt yes", "finding E_rival_differs", "finding E_attest_differs"];
const chooses = (note: string): boolean => linesOf(note).some((line) => CHOOSES.includes(line));

/** The records of a unit whose figures can be compared. */
export function recordsOf(unit: Unit): SheetRecord[] {
  const compared = unit.beside.filter(({ standing }) => !SET_ASIDE.includes(standing));
  const beside = new Set(compared.map(({ leaf_hash: leaf }) => leaf));
  const notes = unit.trail.filter(
    ({ type, leaf_hash: leaf, leaf_index: index }) =>
      WITH_FIGURES.includes(type) && (beside.has(leaf) || index === unit.figures_leaf),
  );
  const counting = notes.find(({ leaf_index: index }) => index === unit.figures_leaf)?.note ?? "";
  const current = figuresOf(counting);
  const equal = compared.filter(({ standing }) => ["agrees", "attestation, agrees"].includes(standing));
  // A second entry records no game of chance.
  const hasOtherTies = (note: string): boolean =>
    tiesIn(note).length > 0 && JSON.stringify(tiesIn(note)) !== JSON.stringify(tiesIn(counting));
  const choices = unit.trail.filter(({ note }) => chooses(note) && !isOfOtherUnit(note, unit.result.unit));
  const chosenAt = choices.at(-1)?.leaf_index ?? 0;
  return notes.map(({ type, note, leaf_hash: leaf, leaf_index: index, claimed_time: at, signers }) => {
    const figures = figuresOf(note);
    const superseded = supersededBy(note);
    const replaced = figuresOf(unit.trail.find(({ leaf_hash: other }) => other === superseded)?.note ?? "");
    const differing = Object.keys(figures).filter((name) => figures[name] !== current[name]);
    return {
      leaf,
      kind: `${type} ${valueIn(note, "channel") ?? ""}`.trim(),
      at: new Date(Number(at) * 1000),
      figures,
      note,
      isCurrent: index === unit.figures_leaf,
      isEqual: equal.some(({ leaf_hash: other }) => other === leaf) && !hasOtherTies(note),
      isOfSpare: signers.some((name) => name.endsWith(`/${unit.result.unit}/b`)),
      isDeclined: index < chosenAt && differing.some((name) => figures[name] !== "-"),
      outdated: differing.filter((name) => figures[name] === replaced[name]),
    };
  });
}

/** The hash of a unit's newest record. The screen of a review is outdated when it changes. */
export function newestRecordOf({ trail, result }: Unit): string {
  const isRecord = (type: string): boolean => [...WITH_FIGURES, "review", "void"].includes(type);
  const records = trail.filter(({ type, note }) => isRecord(type) && !isOfOtherUnit(note, result.unit));
  return records.at(-1)?.leaf_hash ?? "";
}

/** The newest report of a unit that has no current one. It came after the certification. */
export const uncountedIn = (unit: Unit, records: readonly SheetRecord[]): SheetRecord | undefined =>
  unit.head === null ? records.filter(({ kind }) => kind.startsWith("submission")).at(-1) : undefined;

/** Whether a record is a recanvass or recount that reviewers have neither adopted nor overruled. */
export const isOpenCount = ({ kind, isCurrent }: SheetRecord): boolean =>
  !isCurrent && ["recanvass", "recount"].includes(kind);

/** A count with the `current` figures in the cells that were corrected after it. Adopting it then undoes no correction. */
export function withLaterCorrections({ trail }: Unit, rules: Rules, count: SheetRecord, current: Figures): SheetRecord {
  const later = trail.slice(trail.findIndex(({ leaf_hash: leaf }) => leaf === count.leaf) + 1);
  const lines = later.flatMap(({ note }) => valuesIn(note, "was"));
  const isCorrected = ({ name, cell }: Figure): boolean =>
    count.figures[name] !== current[name] &&
    lines.some((line) => line.startsWith(`${cell.column} ${cell.group ?? "-"} `));
  const corrected = figuresOn(rules)
    .filter(isCorrected)
    .map(({ name }): [string, string] => [name, current[name] ?? "0"]);
  return {
    ...count,
    hasCorrections: corrected.length > 0,
    figures: { ...count.figures, ...Object.fromEntries(corrected) },
  };
}

export const isDisputed = (records: readonly Pick<SheetRecord, "figures">[], name: string): boolean =>
  new Set(records.map(({ figures }) => figures[name]).filter((figure) => figure !== undefined && figure !== "-")).size >
  1;

/** Whether every figure of a record could be read. */
export const isWhole = ({ figures }: SheetRecord): boolean => !Object.values(figures).includes("-");

export const differingIn = (rules: Rules, records: readonly SheetRecord[]): Figure[] =>
  figuresOn(rules).filter(({ name }) => isDisputed(records, name));

/** For example: "Biden, final: the phone report says 60, the chair's own says 40." */
export const differencesIn = (rules: Rules, records: readonly SheetRecord[]): string[] =>
  differingIn(rules, records).map(
    ({ name, label }) =>
      `${label}: ${records
        .filter(({ figures }) => (figures[name] ?? "-") !== "-")
        .map(({ kind, figures }) => (say.recordSays[kind] ?? say.otherSays)(figures[name] ?? ""))
        .join(", ")}.`,
  );
