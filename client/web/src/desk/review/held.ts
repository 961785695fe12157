/** The precincts that the ledger has under review. */
import { get, type Outlook, type UnitRow } from "../../shared/api.ts";

export interface HeldUnit {
  unit: string;
  name: string;
  /** The most by which it can change the lead. */
  effect: string | null;
}

/** `isRanked`: the largest effect comes first. Effects on different contests cannot be compared. */
export async function heldUnits(): Promise<{ held: readonly HeldUnit[]; isRanked: boolean }> {
  const outlook = await get<Outlook & { contest?: string }>("/v1/outlook?question=held");
  if (outlook.contest === undefined) return { held: outlook.contests[0]?.units ?? [], isRanked: true };
  // An outlook has only the precincts of one contest.
  const units = await get<UnitRow[]>("/v1/units?standing=held");
  return { held: units.map(({ unit, name }) => ({ unit, name, effect: null })), isRanked: false };
}

/** These precincts in the order of the outlook, which lists those first that matter most. */
export async function byEffect(units: HeldUnit[]): Promise<HeldUnit[]> {
  const listed = units.length > 1 ? ((await get<Outlook>("/v1/outlook")).contests[0]?.units ?? []) : [];
  const place = ({ unit }: HeldUnit): number => [...listed, { unit }].findIndex((one) => one.unit === unit);
  return units.sort((one, other) => place(one) - place(other));
}
