/** The entry of a paper sheet, from the first figure to the receipt. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { entryText } from "../../shared/report/note.ts";
import type { AtDesk } from "../current-item.ts";
import { type Cells, figuresOn, isBlank, isEmpty, sheetOf, UNREAD, unfinished } from "../figures.ts";
import { focusFigure } from "../grid.tsx";
import { signed } from "../keys.ts";
import { useRecorder } from "../recorder.ts";
import { useUndo } from "../undo.ts";
import { say as atDesk } from "../words.ts";
import { askAgain, differingIn, NOTHING_TYPED, type Typed } from "./comparison.ts";
import { draftAt, keepDraft } from "./draft.ts";
import { type Outcome, outcomeOf, type Precinct, readPrecinct, whyUnread } from "./precinct.ts";
import { say } from "./words.ts";

export interface OpenPaper extends AtDesk {
  /** The precinct as it was when the sheet was opened. */
  first: Precinct;
  /** Returns to the search. Null if nothing was recorded. */
  close: (outcome: Outcome | null) => void;
}

type Step = "signatures" | "typing" | "comparing" | "signing" | "sending";

export interface PaperEntry {
  precinct: Precinct;
  step: Step;
  typed: Typed;
  problem: string | null;
  tell: (problem: string | null) => void;
  /** Opens every figure for typing. */
  edit: () => void;
  change: (cells: Cells) => void;
  /** Compares the figures with the newest report. It signs nothing. */
  check: () => Promise<void>;
  sign: () => Promise<void>;
}

export function usePaperEntry({ desk, own, first, close }: OpenPaper): PaperEntry {
  const id = first.place.unit;
  const [draft] = useState(() => draftAt(desk));
  const [precinct, setPrecinct] = useState(first);
  const [step, setStep] = useState<Step>(draft?.unit === id ? "typing" : "signatures");
  const [typed, setTyped] = useState(draft?.unit === id ? draft.typed : NOTHING_TYPED);
  const [problem, tell] = useState<string | null>(null);
  const recorder = useRecorder(desk.genesis, tell);
  useLayoutEffect(() => (typed === NOTHING_TYPED ? undefined : keepDraft(desk, { unit: id, typed })), [typed]);
  const isOpen = useRef(true);
  useLayoutEffect(
    () => () => {
      isOpen.current = false;
    },
    [],
  );

  const put = (cells: Cells): void => setTyped((before) => ({ ...before, cells }));
  // A figure that is asked for again must be read from the paper, so Ctrl Z does not bring it back.
  const remember = useUndo(put, typed.earlier);
  const change = (cells: Cells): void => {
    remember(typed.cells, cells);
    tell(null);
    put(cells);
  };
  const edit = (): void => {
    tell(null);
    setTyped({ ...typed, asked: [] });
    setStep("typing");
  };
  /** Null if no node answers, or if the person has left the sheet meanwhile. */
  const refresh = async (): Promise<Precinct | null> => {
    const now = await readPrecinct(id).catch((error: unknown) => void tell(whyUnread(id, error)));
    return isOpen.current ? (now ?? null) : null;
  };
  const compare = (now: Precinct): void => {
    const next = askAgain(typed, differingIn(now.rules, now.unit, typed.cells) ?? []);
    setPrecinct(now);
    setTyped(next);
    setStep(next.asked.length > 0 ? "typing" : "signing");
  };
  const check = async (): Promise<void> => {
    const gap = gapIn(precinct, typed);
    tell(gap?.sentence ?? null);
    if (gap !== null) return focusFigure(gap.name);
    setStep("comparing");
    const now = await refresh();
    return now === null ? setStep("typing") : compare(now);
  };
  const sign = async (): Promise<void> => {
    tell(own === null ? say.keyWaits : null);
    if (own === null) return;
    setStep("sending");
    const now = await refresh();
    if (now === null) return setStep("signing");
    const { place, rules, unit } = now;
    if (unit.figures_leaf !== precinct.unit.figures_leaf || place.rules !== precinct.place.rules) {
      tell(say.overtaken);
      return compare(now);
    }
    const text = entryText({ ...place, rules, sheet: sheetOf(rules, typed.cells, place) }, "paper");
    const recorded = await recorder.record(await signed(text, own));
    if (recorded !== null && "leaf" in recorded) return close(await outcomeOf(place, typed.cells, recorded.leaf));
    tell(recorded?.why ?? null);
    setStep("signing");
  };
  return { precinct, step, typed, problem, tell, edit, change, check, sign };
}

/** The first figure that keeps the sheet from being compared. Enter alone confirms no difference. */
function gapIn({ rules }: Precinct, { cells, earlier }: Typed): { name: string; sentence: string } | null {
  const figures = figuresOn(rules);
  const unread = figures.find(({ name }) => cells[name] === UNREAD);
  if (unread !== undefined) return { name: unread.name, sentence: say.unreadFigure(unread.label) };
  const empty = figures.filter(({ name }) => isBlank(cells, name));
  const open = empty.find(({ name }) => name in earlier) ?? unfinished(cells, rules);
  return open && { name: open.name, sentence: isEmpty(cells) ? atDesk.emptySheet : atDesk.typeFirst(open.label) };
}
