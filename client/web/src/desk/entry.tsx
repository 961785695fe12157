/**
 * Figures that a person types from a call or a photograph. The nodes store them while they are typed. The finished
 * report is signed and submitted.
 */
import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { SheetOfUnit } from "../shared/api.ts";
import { parseRules, type Rules, type Sheet } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { useWarningOnLeave } from "../shared/renewal.ts";
import { type CurrentItem, type KeepDraft, useDraft } from "./current-item.ts";
import { type Cells, onSheet, sheetOf } from "./figures.ts";
import { alsoSigned, type SigningKey } from "./keys.ts";
import { agree, reportText } from "./notes.ts";
import { Problem } from "./problem.tsx";
import { endRecorded, pause, useRecorder } from "./recorder.ts";
import { aboutTrials } from "./trials.tsx";
import { useTyped } from "./typed.ts";
import { useUndo } from "./undo.ts";
import { say } from "./words.ts";

/** Keystrokes are sent to the nodes after this pause in typing. */
const KEPT_AFTER_MS = 600;

/** The time between two attempts to save them. */
const AGAIN_MS = 3_000;

export interface Entry {
  rules: Rules;
  cells: Cells;
  change: (cells: Cells) => void;
  /** Replaces the whole sheet. Ctrl Z does not go back beyond it. */
  startFrom: (cells: Cells) => void;
  /** Whether the nodes have everything that was typed. */
  isKept: boolean;
  /** Whether a note of this entry is on its way or recorded. A new record of the precinct may then be that note. */
  isSent: boolean;
  sheet: () => Sheet;
  /** Why the last step has failed or still waits. */
  trouble: ComponentChildren;
  tell: (why: string | null) => void;
  /** Submits a signed note until it is recorded or refused, and then ends the item. */
  hand: (note: string) => Promise<void>;
  /** Adds a signature to another person's report, if it has the figures of this entry, and submits it. */
  signToo: (note: string | null, key: SigningKey) => Promise<void>;
  /** Makes the handler of a button that signs. If the person's key does not count yet, the work is done once it does. */
  signing: (work: (key: SigningKey) => Promise<void>) => () => void;
}

/** `recorded` receives the leaf of a note that is on record, and whether other figures go on counting. */
export function useEntry(
  { item, own, does, drafts, told }: CurrentItem,
  unit: SheetOfUnit,
  recorded: (leaf: string, isRival: boolean) => void,
): Entry {
  const rules = parseRules(unit.rules);
  // Until the nodes have them, the figures are in this tab.
  const [unsaved, setUnsaved] = useTyped<Cells | null>(`${item.id} ${unit.unit} figures`, null);
  const [cells, setCells] = useState<Cells>(() => onSheet(rules, unsaved ?? item.typed?.cells ?? {}));
  const isKept = unsaved === null;
  const [isSent, setSent] = useState(false);
  const [problem, tell] = useState<string | null>(null);
  const typed = useRef(cells);
  typed.current = cells;
  const recorder = useRecorder(unit.genesis, tell);

  const keeping = useRef<ReturnType<typeof setTimeout> | undefined>(undefined);
  const keep: KeepDraft = async (tellWhy) => {
    clearTimeout(keeping.current);
    if (isKept) return true;
    const kept = typed.current;
    if ((await does({ keep: { item: item.id, cells: kept } }, tellWhy)) === null) return false;
    if (typed.current === kept) setUnsaved(undefined);
    return true;
  };
  useDraft(drafts, keep);
  useLayoutEffect(() => {
    if (isKept) return;
    let isCurrent = true;
    const attempt = async (): Promise<void> => {
      if (!(await keep(() => undefined)) && isCurrent) keeping.current = setTimeout(attempt, AGAIN_MS);
    };
    keeping.current = setTimeout(attempt, KEPT_AFTER_MS);
    return () => {
      isCurrent = false;
      clearTimeout(keeping.current);
    };
  }, [cells, isKept]);

  useWarningOnLeave(!isKept && !isSent);

  const hand = async (note: string): Promise<void> => {
    // A draft that arrived after the end of its item would be refused.
    clearTimeout(keeping.current);
    setSent(true);
    const result = await recorder.record(note);
    if (result === null) return;
    setSent("leaf" in result);
    if ("why" in result) return tell(result.why);
    if ((await endRecorded(does, item.id, result.leaf)) === null) return;
    if (result.isTrial) told(aboutTrials.recorded);
    else recorded(result.leaf, result.isRival);
  };
  const sheet = (): Sheet => sheetOf(rules, typed.current, unit);

  const signToo = async (note: string | null, key: SigningKey): Promise<void> => {
    if (note === null) return;
    if (!agree(note, reportText(unit, rules, sheet(), { channel: "phone", voucher: null, evidence: [] })))
      return tell(say.notTheSame);
    await hand(await alsoSigned(note, key));
  };
  const [waiting, setWaiting] = useState<{ work: (key: SigningKey) => Promise<void> } | null>(null);
  const isSigning = useRef(false);
  const signing: Entry["signing"] = (work) => () => {
    if (recorder.isBusy() || isSigning.current) return;
    tell(null);
    setWaiting(own === null ? { work } : null);
    if (own === null) return;
    isSigning.current = true;
    // While a note is being submitted, the recorder decides whether another may replace it.
    void Promise.race([work(own), pause()]).finally(() => {
      isSigning.current = false;
    });
  };
  useEffect(() => {
    if (waiting !== null && own !== null) signing(waiting.work)();
  }, [own]);
  const trouble = waiting !== null ? <Says what="again">{say.sentWithKey}</Says> : <Problem text={problem} />;

  const put = (changed: Cells): void => {
    typed.current = changed;
    setWaiting(null);
    setCells(changed);
    setUnsaved(changed);
  };
  const [starts, setStarts] = useState(0);
  const remember = useUndo(put, starts);
  const change = (changed: Cells): void => {
    remember(typed.current, changed);
    put(changed);
  };
  const startFrom = (start: Cells): void => {
    setStarts(starts + 1);
    put(start);
  };
  return { rules, cells, change, startFrom, isKept, isSent, sheet, trouble, tell, hand, signToo, signing };
}
