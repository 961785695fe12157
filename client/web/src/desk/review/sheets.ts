/** Chooses the sheets that a review shows side by side, and marks their figures. */
import { openDisputesIn, upheldIn } from "../../shared/disputes.ts";
import { minute } from "../../shared/words/index.ts";
import { changesOf, figuresOn } from "../figures.ts";
import { say as atDesk } from "../words.ts";
import { byRules } from "./by-rules.ts";
import { causesOf, departures } from "./causes.ts";
import { claimedFigures } from "./disputes.tsx";
import { differingIn, isDisputed, isWhole, type SheetRecord } from "./records.ts";
import { type Figures, type Reviewed, settledIn, sheetIn, startOf } from "./reviewed.ts";
import type { ShownSheet } from "./side-by-side.tsx";
import { say } from "./words.ts";

/**
 * All records if they differ, and otherwise one; then what disputes claim, and the other precincts with the same counts. `chosen` are the figures
 * that would count after a decision.
 */
export function sheetsOf(reviewed: Reviewed, chosen?: Figures): ShownSheet[] {
  const { rules, records, twins, unit } = reviewed;
  const start = startOf(reviewed);
  const shown = differingIn(rules, records).length > 0 ? records : records.filter((record) => record === start);
  const isChosen = (record: SheetRecord): boolean =>
    chosen !== undefined && isWhole(record) && changesOf(rules, record.figures, chosen.figures).length === 0;
  const same = shown.find((record) => record === chosen) ?? shown.find(isChosen);
  const added = chosen === undefined || same !== undefined ? [] : [chosen];
  const claims = [...openDisputesIn(unit), ...upheldIn(unit)].flatMap((dispute) => {
    const figures = claimedFigures(unit, rules, dispute);
    const isShown =
      figures === null || (chosen !== undefined && changesOf(rules, figures, chosen.figures).length === 0);
    return isShown ? [] : { key: dispute.leaf_hash, figures, note: start.note };
  });
  const differing = figuresOn(rules)
    .map(({ name }) => name)
    .filter((name) => isDisputed([...shown, ...claims, ...added], name));
  const checked = (figures: Figures, settled: readonly string[]): Omit<ShownSheet, "key" | "title" | "notes"> => {
    const sheet = sheetIn(reviewed, figures);
    // Beside other sheets there is room for the column of the rules only where it says something.
    const hasColumn =
      shown.length + claims.length + added.length + twins.length === 1 || departures(rules, sheet).length > 0;
    return {
      figures: figures.figures,
      sheet,
      marked: [...differing, ...causesOf(rules, sheet, settled).flatMap(({ marked }) => marked)],
      outdated: figures.outdated ?? [],
      byRules: hasColumn ? byRules(rules, sheet) : undefined,
    };
  };
  return [
    ...shown.map((record) => ({
      ...checked(record, record.isCurrent ? settledIn(unit) : []),
      key: record.leaf,
      title: twins.length > 0 ? `${reviewed.place.name} · ${recordTitle(record)}` : recordTitle(record),
      notes: [
        minute(record.at),
        record.isOfSpare && say.spareCard,
        record.hasCorrections === true && say.withCorrections,
        record === same ? say.countsAfter : record.isCurrent && atDesk.current,
        record.isDeclined && atDesk.declined,
        twins.length > 0 && record.isCurrent && unit.witnesses.length > 0 && say.confirmed,
      ].filter((note) => note !== false),
    })),
    ...claims.map((claim) => ({ ...checked(claim, []), key: claim.key, title: say.claimed, notes: [] })),
    ...added.map((figures) => ({
      ...checked(figures, []),
      key: "new",
      title: unit.head === null ? say.newFigures : say.corrected,
      notes: [say.countsAfter],
    })),
    ...twins.map(({ place, record, isConfirmed }) => ({
      key: place.unit,
      title: place.name,
      notes: [place.county, minute(record.at), isConfirmed ? say.confirmed : ""].filter(Boolean),
      figures: record.figures,
      sheet: sheetIn({ rules, place }, record),
      marked: [],
      outdated: [],
      byRules: undefined,
    })),
  ];
}

export const recordTitle = ({ kind }: SheetRecord): string => atDesk.records[kind] ?? kind;
