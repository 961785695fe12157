/**
 * The release of one precinct vouches for its figures, so it lapses if a record arrives between the two signatures.
 * Wider publications do not: reports arrive all night, and are published with them.
 */
import { useMemo, useState } from "preact/hooks";
import { get, type Unit } from "../../api.ts";
import { useRepeated } from "../../repeated.ts";
import { REFRESH_MS } from "../act-effect.ts";
import { basedOn, isBasedOn } from "../basis.ts";
import { type Act, actIn } from "./act.ts";

const releasedBy = (act: Act | null): string | null =>
  act?.kind === "publish" && act.scope.of === "unit" ? act.scope.id : null;

const unitOf = (id: string): Promise<Unit> => get<Unit>(`/v1/units/${encodeURIComponent(id)}`);

/**
 * The precincts that these acts release, read once for each `version`. Null until then. Show their figures only
 * afterwards, so that the figures include every record of this reading.
 */
export function useReleased(acts: readonly Act[], version: number): readonly Unit[] | null {
  const ids = acts.flatMap((act) => releasedBy(act) ?? []);
  const reading = useMemo<{ units: Unit[] | null }>(
    () => ({ units: ids.length === 0 ? [] : null }),
    [ids.join(), version],
  );
  const [, show] = useState<unknown>(null);
  const read = async (): Promise<void> => {
    const units = reading.units ?? (await Promise.all(ids.map(unitOf)));
    reading.units ??= units;
    show(reading);
  };
  useRepeated(() => void read().catch(() => undefined), REFRESH_MS, [reading]);
  return reading.units;
}

/** The text for the first signature. */
export function tiedTo(released: readonly Unit[], text: string): string {
  const unit = released.find(({ result }) => result.unit === releasedBy(actIn(text)));
  return unit === undefined ? text : basedOn(unit, text);
}

/** Whether a precinct that one of these notes releases has a record that the note is not tied to. */
export async function hasNewRecord(notes: readonly string[]): Promise<boolean> {
  const isOvertaken = async (note: string): Promise<boolean> => {
    const id = releasedBy(actIn(note));
    return id !== null && !isBasedOn(await unitOf(id), note);
  };
  return (await Promise.all(notes.map(isOvertaken))).includes(true);
}
