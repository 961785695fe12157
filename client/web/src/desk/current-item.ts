/** The current item, and what its view can do with it. */
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { formOf, type SheetOfUnit } from "../shared/api.ts";
import type { SigningKey } from "./keys.ts";
import { useFollowed } from "./reader.ts";
import type { Act, Desk, Item } from "./session.ts";

/** Sends an act. Null if it was refused. `tell` receives the reason; without it, the reason appears below the bar. */
export type Does = (act: Act, tell?: (why: string) => void) => Promise<Desk | null>;

/** Sends what was typed and is not saved yet. False if the nodes did not take it. */
export type KeepDraft = (tell?: (why: string) => void) => Promise<boolean>;

/** What every view that can sign gets. */
export interface AtDesk {
  desk: Desk;
  /** The person's key, if its signatures count. */
  own: SigningKey | null;
  does: Does;
}

export interface CurrentItem extends AtDesk {
  item: Item;
  /** `does` calls these before an act with which the item may leave this person. */
  drafts: Set<KeepDraft>;
  /** Shows the code of the report with which the item has ended, below a sentence on how the chair gets it. */
  ended: (leaf: string, sentence: string) => void;
  /** Shows the outcome of an item that this person no longer has. */
  told: (sentence: string) => void;
  /** Whether the person has taken a call that rang, so that nobody has to be dialled. */
  hasRung: boolean;
}

/** Has `keep` called before the item leaves this person. */
export function useDraft(drafts: CurrentItem["drafts"], keep: KeepDraft): void {
  useLayoutEffect(() => {
    drafts.add(keep);
    return () => void drafts.delete(keep);
  });
}

/** Whether somebody has entered or signed the item's figures. */
export const hasSignature = ({ read, read_by_others: others }: Item): boolean => read || others > 0;

/** The numbers to call: the one that the caller has left, then those of the list of chairs. */
export function numbersOf({ matter: { call }, chair }: Item): { name: string; phone: string }[] {
  const all = [{ name: call?.caller ?? "", phone: call?.phone ?? "" }, ...(chair?.people ?? [])];
  const digits = all.map(({ phone }) => phone.replace(/\D/g, ""));
  return all.filter((_, at) => digits[at] !== "" && digits.indexOf(digits[at] ?? "") === at);
}

interface Elsewhere {
  /** Whether the person is choosing a precinct. */
  isElsewhere: boolean;
  change: () => void;
  choose: (unit: string) => void;
}

/** The choice of another precinct for an item. It ends when the item has another precinct, whichever answer says so first. */
export function useElsewhere({ item, does }: CurrentItem): Elsewhere {
  const [wrong, setWrong] = useState<string | null | undefined>(undefined);
  return {
    isElsewhere: wrong === item.unit,
    change: () => setWrong(item.unit),
    choose: (unit) => (unit === item.unit ? setWrong(undefined) : void does({ place: { item: item.id, unit } })),
  };
}

export interface OpenSheet extends SheetOfUnit {
  /** Whether the precinct has another report than at first, or its figures have been settled since. */
  isOvertaken: boolean;
  /** Moves on to the precinct's latest report. */
  catchUp: () => void;
  /** Asks a node whether the sheet is overtaken although the page does not say so yet. False without an answer. */
  hasNews: () => Promise<boolean>;
}

const overtakes = (latest: SheetOfUnit, first: SheetOfUnit): boolean =>
  latest.head?.leaf_hash !== first.head?.leaf_hash || (latest.settled && !first.settled);

/**
 * The sheet of an item's precinct. It keeps the report that was current at first, so that a person replaces no report
 * that she has not seen.
 */
export function useUnit({ unit: id }: Pick<Item, "unit">): OpenSheet | null {
  const [known, setKnown] = useState<{ first: SheetOfUnit; latest: SheetOfUnit } | null>(null);
  const wanted = useRef(id);
  wanted.current = id;
  const read = async (unit: string): Promise<SheetOfUnit> => {
    const latest = await formOf(unit);
    if (wanted.current === unit)
      setKnown((before) => ({ first: before?.first.unit === unit ? before.first : latest, latest }));
    return latest;
  };
  useFollowed(async () => (id === null ? setKnown(null) : read(id)), [id]);
  return useMemo(() => {
    if (known?.first.unit !== id) return null;
    const { first, latest } = known;
    return {
      ...first,
      certified: latest.certified,
      isOvertaken: overtakes(latest, first),
      hasNews: async () => !overtakes(latest, first) && overtakes(await read(first.unit).catch(() => first), first),
      catchUp: () => setKnown({ first: latest, latest }),
    };
  }, [known, id]);
}
