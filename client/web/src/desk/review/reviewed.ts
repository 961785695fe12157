/** What the screens of a review share: the unit, and the checks of a decision. */
import type { ComponentChildren } from "preact";
import type { SheetOfUnit, Unit } from "../../shared/api.ts";
import { isAgainstChance } from "../../shared/caucus/award.ts";
import { type Rules, type Sheet, tiesIn } from "../../shared/caucus/rules.ts";
import { openDisputesIn } from "../../shared/disputes.ts";
import { openFindingsOf } from "../../shared/findings.ts";
import { words } from "../../shared/words/index.ts";
import type { CurrentItem } from "../current-item.ts";
import { changesOf, figuresOn, isEmpty, sheetOf, UNREAD, unfinished } from "../figures.ts";
import { paperIn } from "../paper/comparison.ts";
import { say as ofPaper } from "../paper/words.ts";
import { say } from "../words.ts";
import { type Cause, causesOf } from "./causes.ts";
import { type SheetRecord, uncountedIn } from "./records.ts";
import { SAME_COUNTS, type Twin, twinsIn } from "./twins.ts";
import { say as ofReview } from "./words.ts";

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
  /** Submits a note that has all its signatures, and returns whether it is recorded. */
  settle: (note: string) => Promise<boolean>;
  tell: (problem: string | null) => void;
  /** What `tell` has received. */
  problem: string | null;
  /** Comments, disputes and news, which every step shows. */
  notices: ComponentChildren;
  /** Signs and records the answer to the dispute with this hash, and returns whether it is recorded. */
  answer: (dispute: string, isUpheld: boolean, reason: string) => Promise<boolean>;
  twins: readonly Twin[];
  hasPicture: boolean;
  /** Shows a figure in the photograph. */
  see: (name: string) => void;
}

/** The figures that would count after a decision, with the note whose games of chance they keep. */
export type Figures = Pick<SheetRecord, "figures" | "note"> & Partial<Pick<SheetRecord, "outdated" | "isDeclined">>;

export const sheetIn = ({ rules, place }: Pick<Reviewed, "rules" | "place">, { figures, note }: Figures): Sheet => ({
  ...sheetOf(rules, figures, place),
  ties: tiesIn(note),
});

/** The figures from which a decision starts. Without a report they are those of a late report, or of the paper. */
export const startOf = ({ unit, records, report }: Reviewed): Figures =>
  (unit.head === null ? (uncountedIn(unit, records) ?? paperIn(records)) : undefined) ?? report;

/** Whether the log asks reviewers for a decision about this precinct. */
export const awaitsDecision = ({ unit, current: { desk } }: Pick<Reviewed, "unit" | "current">): boolean =>
  unit.result.standing === "held" ||
  unit.result.unit in { ...desk.uncounted, ...desk.recounted } ||
  openDisputesIn(unit).length > 0;

/** The codes of the findings that reviewers have accepted. */
export const settledIn = ({ findings }: Unit): string[] =>
  findings.filter(({ state }) => state === "settled").map(({ code }) => code);

export function openCausesOf(reviewed: Reviewed): Cause[] {
  const start = startOf(reviewed);
  return start.note === "" ? [] : causesOf(reviewed.rules, sheetIn(reviewed, start), settledIn(reviewed.unit));
}

/** Names the precincts that have the same counts. Null if there are none, or their names are not known yet. */
export function sameCountsOf({ twins, unit }: Reviewed): string | null {
  if (twins.length === 0) return null;
  const names = twins.map(({ place }) => place.name).join(", ");
  const others = twinsIn(unit).length - twins.length;
  return ofReview.sameCounts(others > 0 ? ofReview.andOthers(names, others) : names);
}

/** The open findings that no cause explains, without those whose codes are in `said`. */
export function otherFindingsOf(reviewed: Reviewed, said: readonly string[] = []): string[] {
  const { unit } = reviewed;
  const sameCounts = said.includes(SAME_COUNTS) ? null : sameCountsOf(reviewed);
  const known = [...said, ...openCausesOf(reviewed).flatMap(({ codes }) => codes), sameCounts && SAME_COUNTS];
  const others = openFindingsOf({ ...unit, findings: unit.findings.filter(({ code }) => !known.includes(code)) });
  return sameCounts === null ? others : [`${sameCounts}.`, ...others];
}

/** A decision in words. Without a current report, a correction adopts a late report or the paper. */
export function headingOf({ unit, records }: Pick<Reviewed, "unit" | "records">, decision: string): string {
  const hasRecord = uncountedIn(unit, records) !== undefined || paperIn(records) !== undefined;
  if (unit.head === null && decision === "correct" && !hasRecord) return ofReview.typePhotograph;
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

export interface Checked {
  changes: ReturnType<typeof changesOf>;
  /** The sentences that each signer must confirm, one by one. */
  findings: readonly string[];
  /** Why this cannot be signed at all. */
  refusal: string | null;
}

const inFull = ({ sentence, also }: Cause): string =>
  also.length === 0 ? sentence : `${sentence} ${ofReview.also(also.join(" "))}`;

export function checked(reviewed: Reviewed, decision: string, shown: Figures): Checked {
  const { rules, report, unit } = reviewed;
  const causes = causesOf(rules, sheetIn(reviewed, shown));
  const changes = changesOf(rules, report.figures, shown.figures);
  if (decision === "decline") return { changes: [], findings: [], refusal: null };
  if (decision === "hold" || decision === "ask") return { changes, findings: [], refusal: null };
  const ofRules =
    decision === "accept" ? [...openCausesOf(reviewed).map(inFull), ...otherFindingsOf(reviewed)] : causes.map(inFull);
  const requests = [...new Set(reviewed.requests)].join(" ");
  const findings = [
    // A call back is what the requests ask for.
    ...(decision === "phone" ? [ofReview.callBack.confirm] : requests === "" ? [] : [say.referral.ends(requests)]),
    ...doubtsOf(reviewed, decision, shown),
    ...ofRules,
  ];
  if (decision !== "correct" && decision !== "phone") return { changes, findings, refusal: null };
  const open = unfinished(shown.figures, rules) ?? figuresOn(rules).find(({ name }) => shown.figures[name] === UNREAD);
  const refusal =
    open !== undefined
      ? isEmpty(shown.figures)
        ? say.emptySheet
        : say.typeFirst(open.label)
      : causes.some(({ codes }) => codes.includes("E_over_awarded")) && changes.length > 0
        ? say.tooManyDelegates(unit.result.elects)
        : null;
  return { changes, findings, refusal };
}
