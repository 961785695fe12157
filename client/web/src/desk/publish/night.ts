/** How far the night is, and which act comes next. */
import { useMemo } from "preact/hooks";
import { hasResults, type Totals } from "../../shared/results/documents.ts";
import { useEffectOf, type Warning } from "../act-effect.ts";
import type { Desk } from "../session.ts";
import { actText, type Kind } from "./act.ts";
import { OUTDATED, useTotalsReason } from "./figures.ts";

export interface NightProgress {
  /** Whether results are shown, or the first report will be. */
  isPublished: boolean;
  isClosed: boolean;
  /** Whether a figure has changed since the close, so that a certification needs another one. */
  isOutdated: boolean;
  /** Also while results are withheld, but not after a correction. */
  isCertified: boolean;
  /** The unfinished work of which the nodes would warn before a close. */
  openWork: readonly Warning[];
  /** Precincts that are under review, published or not. A requested review is not among them. */
  underReview: number;
  next: Kind | null;
  /** The precincts that have sent trials lately. */
  trials: Warning | undefined;
  /** The nodes' word that no desk certifies in this election, or closes it now. */
  forKeyHolders: Warning | undefined;
}

/** These say nothing about work, or the overview has their figures from the totals. */
const NO_WORK = ["totals_guessable", "unreported", "trials"];
const FOR_KEY_HOLDERS = ["key_holders_certify", "key_files_only"];

/** Null until a node has answered. */
export function useNight({ election, genesis }: Desk, now: Totals): NightProgress | null {
  const text = useMemo(
    () => actText({ election, genesis }, { kind: "close", scope: { of: "all" } }, "preview"),
    [election, genesis],
  );
  const effect = useEffectOf(text, { isNew: true }, now.official);
  const isClosed = effect?.before?.closed === true;
  const isCertified = ["certified", "withheld"].includes(effect?.before?.certification || now.official);
  const isOutdated = useTotalsReason(isClosed && !isCertified) === OUTDATED;
  if (effect === null) return null;
  const afterRelease = isCertified ? null : isClosed && !isOutdated ? "certify" : "close";
  const isPublished = hasResults(now) || effect.before?.shows_reports === true;
  return {
    isPublished,
    isClosed,
    isOutdated,
    isCertified,
    openWork: effect.warnings.filter(({ code }) => ![...NO_WORK, ...FOR_KEY_HOLDERS].includes(code)),
    forKeyHolders: effect.warnings.find(({ code }) => FOR_KEY_HOLDERS.includes(code)),
    trials: effect.warnings.find(({ code }) => code === "trials"),
    underReview: effect.before?.under_review ?? 0,
    next: isPublished ? afterRelease : "publish",
  };
}
