/** What the screens of a review share: the unit, and the checks of a decision. */
import type { ComponentChildren } from "preact";
import type { SheetOfUnit, Unit } from "../../shared/api.ts";
import { isAgainstChance } from "../../shared/caucus/award.ts";
import { type Rules, type Sheet, tiesIn } from "../../shared/caucus/rules.ts";
import { openFindingsOf } from "../../shared/findings.ts";
import { words } from "../../shared/words/index.ts";
import type { CurrentItem } from "../current-item.ts";
import { type Cells, changesOf, figuresOn, sheetOf, UNREAD, unfinished } from "../figures.ts";
import { paperIn } from "../paper/comparison.ts";
import { say as ofPaper } from "../paper/words.ts";
import { say } from "../words.ts";
import { brokenRules } from "./checks.ts";
import { type SheetRecord, uncountedIn } from "./records.tsx";
import type { Signing } from "./signing.tsx";

/** The unit under review, and what both reviewers' screens do with it. */
export interface Reviewed {
  current: CurrentItem;
  /** The comments since the review began. Nothing reminds anybody of them once it has ended. */
  requests: readonly string[];
  /** Whether the paper desk has found a signature missing, and no paper was typed since. */
  isUnsigned: boolean;
  unit: Unit;
  place: SheetOfUnit;
  rules: Rules;
  records: readonly SheetRecord[];
  /** The record that counts now. */
  report: Pick<SheetRecord, "figures" | "note">;
  /** Asks a node whether the screen has all records. If not, the screen shows the new ones. */
  isCurrent: () => Promise<boolean>;
  /** Submits a note that has all its signatures. */
  settle: (note: string) => Promise<void>;
  tell: (problem: string | null) => void;
  /** The screen with this sheet in the grid, and this decision beside the photograph. */
  screen: (shown: Figures, change: ((cells: Cells) => void) | null, decision: ComponentChildren) => ComponentChildren;
}

/** The figures that would count after a decision, with the note whose games of chance they keep. */
type Figures = Pick<SheetRecord, "figures" | "note"> & Partial<Pick<SheetRecord, "outdated" | "isDeclined">>;

export const sheetIn = ({ rules, place }: Pick<Reviewed, "rules" | "place">, { figures, note }: Figures): Sheet => ({
  ...sheetOf(rules, figures, place),
  ties: tiesIn(note),
});

/** A decision in words. Without a current report, a correction adopts a late report or the paper. */
export function headingOf({ unit, records }: Pick<Reviewed, "unit" | "records">, decision: string): string {
  if (unit.head !== null || decision !== "correct") return say.decisions[decision] ?? decision;
  return uncountedIn(unit, records) === undefined ? ofPaper.adopt : say.countLate;
}

/** What speaks against these figures in the unit's records, although it breaks no rule. */
function doubtsOf(reviewed: Reviewed, decision: string, shown: Figures): string[] {
  const { rules, report } = reviewed;
  const isCorrection = decision === "correct";
  const undone = figuresOn(rules)
    .filter(({ name }) => shown.outdated?.includes(name))
    .map(({ label }) => label);
  const isOfPaper = reviewed.unit.head === null && uncountedIn(reviewed.unit, reviewed.records) === undefined;
  const adopted = isOfPaper ? paperIn(reviewed.records) : undefined;
  const altered = adopted === undefined ? [] : changesOf(rules, adopted.figures, shown.figures);
  return [
    ...altered.map(({ label, was, is }) => ofPaper.notAsTyped(say.changed(label, was, is))),
    shown.isDeclined === true && say.takesDeclined,
    undone.length > 0 && say.undoesChanges(undone.join("; ")),
    isAgainstChance(rules, sheetIn(reviewed, isCorrection ? { ...shown, note: report.note } : shown)) &&
      (isCorrection ? `${words.againstChance} ${say.dropsChance}` : words.againstChance),
  ].filter((doubt) => doubt !== false);
}

/** Checks a decision. Returns its changes, the findings that each reviewer must confirm, and any reason to refuse it. */
export function checked(
  reviewed: Reviewed,
  decision: string,
  shown: Figures,
): Pick<Parameters<typeof Signing>[0], "changes" | "findings" | "refusal"> {
  const { rules, report, unit } = reviewed;
  const broken = brokenRules(rules, sheetIn(reviewed, shown));
  const changes = changesOf(rules, report.figures, shown.figures);
  if (decision === "decline") return { changes: [], findings: [], refusal: null };
  if (decision === "hold" || decision === "ask") return { changes, findings: [], refusal: null };
  const ofRules = decision === "accept" ? openFindingsOf(unit) : broken.map(({ sentence }) => sentence);
  const findings = [
    ...new Set(reviewed.requests.map(say.referral.ends)),
    ...doubtsOf(reviewed, decision, shown),
    ...ofRules,
  ];
  if (decision !== "correct") return { changes, findings, refusal: null };
  const open = unfinished(shown.figures, rules) ?? figuresOn(rules).find(({ name }) => shown.figures[name] === UNREAD);
  const refusal =
    open !== undefined
      ? say.typeFirst(open.label)
      : broken.some(({ code }) => code === "E_over_awarded") && changes.length > 0
        ? say.tooManyDelegates(unit.result.elects)
        : null;
  return { changes, findings, refusal };
}
