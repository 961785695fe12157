/**
 * The release of one precinct vouches for its figures, so it lapses if a record arrives between the two signatures.
 * Wider publications do not: reports arrive all night, and are published with them.
 */
import { get, type Unit } from "../../api.ts";
import { basedOn, isBasedOn } from "../basis.ts";
import { actIn } from "./act.ts";

async function releasedBy(text: string): Promise<Unit | null> {
  const act = actIn(text);
  if (act?.kind !== "publish" || act.scope.of !== "unit") return null;
  return await get<Unit>(`/v1/units/${encodeURIComponent(act.scope.id)}`);
}

/** The text for the first signature. */
export async function tiedToRecords(text: string): Promise<string> {
  const unit = await releasedBy(text);
  return unit === null ? text : basedOn(unit, text);
}

export async function hasNewRecord(note: string): Promise<boolean> {
  const unit = await releasedBy(note);
  return unit !== null && !isBasedOn(unit, note);
}
