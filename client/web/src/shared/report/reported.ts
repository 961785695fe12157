/** What a precinct has already reported, and when. People always see the old report before a new one replaces it. */
import { useLayoutEffect, useState } from "preact/hooks";
import { type SheetOfUnit, type Unit, unitAt } from "../api.ts";
import { parseRules, type Rules, type Sheet } from "../caucus/rules.ts";
import { valueIn } from "../lines.ts";
import { time } from "../words/language.ts";
import { sheetIn } from "./note.ts";

/** The time between two attempts to read a report. It cannot be replaced before it was read. */
const AGAIN_MS = 3_000;

export interface Reported {
  at: string;
  sheet: Sheet;
  /** The signed text that has the figures, and the time in it. */
  note: string;
  signedMs: number;
  /** Whether the figures are those of a call without a code. */
  isCall: boolean;
  /** Whether headquarters still lacks the paper sheet and a second entry, according to one node. */
  needsPaper: boolean;
}

/** The current report of a precinct. Null if there is none, or until a node has sent it. It is read again when `head` changes. */
export function useReported(unit: SheetOfUnit | null, head = unit?.head?.leaf_hash): Reported | null {
  const [reported, setReported] = useState<Reported | null>(null);
  useLayoutEffect(() => {
    setReported(null);
    if (unit === null || head === undefined) return;
    let asking: ReturnType<typeof setTimeout> | undefined;
    let isWanted = true;
    const ask = (): void =>
      void unitAt(unit.unit)
        .then((trace) => isWanted && setReported(reportedIn(trace, parseRules(unit.rules))))
        .catch(() => {
          if (isWanted) asking = setTimeout(ask, AGAIN_MS);
        });
    ask();
    return () => {
      isWanted = false;
      clearTimeout(asking);
    };
  }, [head]);
  return reported;
}

/** The current report among a precinct's records. After a review, its figures may come from another record. */
export function reportedIn(
  { trail, figures_leaf: figures, origin, paper, result }: Unit,
  rules: Rules,
): Reported | null {
  const leaf = trail.find(({ leaf_index: index }) => index === figures);
  if (leaf === undefined) return null;
  return {
    at: time(new Date(Number(leaf.claimed_time) * 1000)),
    sheet: sheetIn(leaf.note, rules, null),
    note: leaf.note,
    signedMs: Number(leaf.claimed_time) * 1000,
    isCall: origin === "changed_call" || isCallWithoutCode(leaf.note),
    needsPaper: ["missing", ""].includes(paper ?? "") && result.standing !== "verified",
  };
}

/** Whether a note is a report that two reviewers took by telephone, without a code. */
export const isCallWithoutCode = (note: string): boolean =>
  valueIn(note, "seq") !== undefined && valueIn(note, "channel") === "phone" && valueIn(note, "voucher") === undefined;
