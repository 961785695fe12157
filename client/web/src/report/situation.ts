/** The two things that a chair always sees: what counts now, and what she has not sent. */
import { fromBase64, hex } from "../../../verifier/src/bytes.ts";
import { type Cell, changedCells, nameOf, type Rules, type Sheet } from "../shared/caucus/rules.ts";
import { codeOfHex } from "../shared/hex.ts";
import { valueIn } from "../shared/lines.ts";
import { type Content, figureLines, sheetIn } from "../shared/report/note.ts";
import { checkedLeaves, type Draft, type Received, type Report } from "../shared/report/storage.ts";
import type { Standing } from "../shared/submission/standing.ts";

export type Counting =
  /** The figures of a report from this phone. Unless `isChecked`, no majority has said so just now. */
  | { kind: "own"; report: Report; isChecked: boolean }
  /** Those of another phone, of a call or of reviewers. */
  | { kind: "other" }
  | { kind: "nothing" };

export type Unsent =
  /** It waits for its receipt, or was refused. */
  | { kind: "signed"; report: Report }
  /** `cells` differ from the `known` sheet: what she has signed last, or else what counts. */
  | { kind: "typed"; known: Sheet; cells: { cell: Cell; was: number; is: number }[] }
  /** She has begun the first sheet of her precinct. */
  | { kind: "begun" };

export interface Situation {
  counting: Counting;
  unsent: Unsent[];
  /** The code that she may have written on the paper before she got the newest one. */
  oldCode: string | null;
  /** Whether the draft is only what she signed before operators recorded other figures. */
  isDraftOutdated: boolean;
}

export interface Phone {
  rules: Rules;
  /** The newest first. */
  reports: readonly Report[];
  draft: Draft;
  /** The draft as it would be signed. */
  typed: Sheet;
}

/** What the nodes say about the precinct, besides the standings that the reports have. */
export interface Told {
  hasReport: boolean;
  /** The figures that count, if they are known. */
  figures: Sheet | null;
  /** Whether operators have recorded a report that counts, after the last one from this phone. */
  isEntered: boolean;
}

const COUNTING: Record<Standing, Counting["kind"]> = {
  counts: "own",
  verified: "own",
  review: "own",
  same: "own",
  rival: "other",
  declined: "other",
  replaced: "other",
  none: "nothing",
  lost: "nothing",
};

export const receiptOf = ({ sent }: Report): Received | null => ("receipt" in sent ? sent : null);

export const isWaiting = ({ sent }: Report): boolean => sent.state === "waiting";

export function situationOf(phone: Phone, told: Told): Situation {
  const [newest] = phone.reports;
  const [received, earlier] = phone.reports.filter(receiptOf);
  const signed = newest === received || newest === undefined ? [] : [{ kind: "signed", report: newest } as const];
  const isReceivedLast = newest !== undefined && newest === received && !told.isEntered;
  const sent = signed[0]?.report ?? (isReceivedLast ? newest : undefined);
  const known = sent === undefined ? told.figures : sheetIn(sent.note, phone.rules, null);
  // The draft outlasts its signature, and is nothing new if other figures count by now.
  const isSigned = newest !== undefined && typedSince(sheetIn(newest.note, phone.rules, null), phone).length === 0;
  const counting = countingOf(received, told);
  return {
    counting,
    unsent: [...signed, ...(isSigned || (known === null && told.hasReport) ? [] : typedSince(known, phone))],
    isDraftOutdated: isSigned && told.isEntered,
    oldCode: isReceivedLast && counting.kind === "own" ? replacedCode(newest, earlier) : null,
  };
}

/** Operators may have recorded a report between the two from this phone. */
function replacedCode({ note }: Report, earlier: Report | undefined): string | null {
  const leaf = hex(fromBase64(valueIn(note, "supersedes") ?? "") ?? new Uint8Array());
  if (leaf !== "" && leaf !== earlier?.leaf) return codeOfHex(leaf);
  return (earlier !== undefined && receiptOf(earlier)?.code) || null;
}

function countingOf(report: Report | undefined, { hasReport, isEntered }: Told): Counting {
  const receipt = report === undefined || isEntered ? null : receiptOf(report);
  if (report === undefined || receipt === null) return { kind: hasReport ? "other" : "nothing" };
  const kind = receipt.standing == null ? "own" : COUNTING[receipt.standing];
  if (kind !== "own") return { kind: receipt.head == null ? kind : "other" };
  const isChecked = checkedLeaves.has(report.leaf) && receipt.isUnchecked !== true && navigator.onLine;
  return { kind, report, isChecked };
}

function typedSince(known: Sheet | null, { rules, draft, typed }: Phone): Unsent[] {
  if (Object.values(draft.cells).every((text) => text === "")) return [];
  if (known === null) return [{ kind: "begun" }];
  const cells = changedCells(rules, known, typed).filter(({ cell }) => nameOf(cell) in draft.cells);
  return cells.length > 0 || hasOtherGames(known, typed) ? [{ kind: "typed", known, cells }] : [];
}

export const hasOtherGames = (one: Sheet, other: Sheet): boolean =>
  JSON.stringify(one.ties) !== JSON.stringify(other.ties);

/** Whether a report says exactly this, and counts or is on its way. Another one would only bring a new code. */
export function saysAlready({ note, sent }: Report, { rules, sheet }: Pick<Content, "rules" | "sheet">): boolean {
  const isCurrent = "receipt" in sent ? COUNTING[sent.standing ?? "counts"] === "own" : sent.state === "waiting";
  const hasFigures = note.includes(`\n${figureLines(rules, sheet).join("\n")}\n`);
  return isCurrent && hasFigures && !hasOtherGames(sheetIn(note, rules, null), sheet);
}

/** The draft that has these figures. */
export const draftOf = ({ numbers, ties }: Sheet): Draft => ({
  cells: Object.fromEntries([...numbers].map(([name, number]) => [name, String(number)])),
  ties: [...ties],
});
