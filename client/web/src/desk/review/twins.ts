/** The other precincts that have reported the same counts. */
import { formOf, type SheetOfUnit, type Unit, unitAt } from "../../shared/api.ts";
import { useRead } from "../reader.ts";
import { recordsOf, type SheetRecord } from "./records.ts";

export interface Twin {
  place: SheetOfUnit;
  record: SheetRecord;
  isConfirmed: boolean;
}

/** More sheets do not fit beside the precinct's own. */
const MOST_TWINS = 2;

export const SAME_COUNTS = "E_duplicate_row";

/** Their ids. */
export function twinsIn({ findings }: Pick<Unit, "findings">): string[] {
  const finding = findings.find(({ code, state }) => code === SAME_COUNTS && state === "open");
  return [...(finding?.units ?? [])];
}

async function twinOf(id: string): Promise<Twin[]> {
  const [unit, place] = await Promise.all([unitAt(id), formOf(id)]);
  const record = recordsOf(unit).find(({ isCurrent }) => isCurrent);
  return record === undefined ? [] : [{ place, record, isConfirmed: unit.witnesses.length > 0 }];
}

/** Empty until a node has answered. */
export function useTwins(unit: Unit | null): Twin[] {
  const ids = unit === null ? [] : twinsIn(unit).slice(0, MOST_TWINS);
  const known = useRead(() => (ids.length === 0 ? null : Promise.all(ids.map(twinOf))), [ids.join()]);
  return (known ?? []).flat().filter(({ place }) => ids.includes(place.unit));
}
