/** Whether a receipt's figures count now, according to a node. No receipt can prove it. */
import { useEffect, useState } from "preact/hooks";
import { get, Refused, type Unit } from "../api.ts";
import type { components } from "../schema.d.ts";

/** What anybody may know of a precinct under embargo. `current` is null if no report counts. */
export interface UnderEmbargo {
  current: components["schemas"]["Standing"] | null;
}

export type UnitNow = Unit | UnderEmbargo | "asking" | "offline";

export function useNow(unit: string | null): UnitNow {
  const [now, setNow] = useState<UnitNow>("asking");
  useEffect(() => {
    setNow("asking");
    if (unit !== null) void readUnit(unit).then(setNow, () => setNow("offline"));
  }, [unit]);
  return now;
}

/** Whether the figures of this leaf count, those of another, or none. */
export function whichCounts(
  now: Unit | UnderEmbargo,
  { leaf, index }: { leaf: string; index: number },
): "this" | "other" | "none" {
  if (("current" in now ? now.current : now.head) === null) return "none";
  return ("current" in now ? now.current?.figures_leaf === index : countingIn(now) === leaf) ? "this" : "other";
}

/** The hash of the leaf whose figures count. */
export const countingIn = ({ head, trail, figures_leaf: leaf }: Unit): string | undefined =>
  head === null ? undefined : (trail.find(({ leaf_index: index }) => index === leaf)?.leaf_hash ?? head.leaf_hash);

async function readUnit(unit: string): Promise<Unit | UnderEmbargo> {
  const path = `/v1/units/${encodeURIComponent(unit)}`;
  const whole = await get<Unit>(path).catch(nullIf(403));
  return whole ?? { current: await get<UnderEmbargo["current"]>(`${path}/head`).catch(nullIf(404)) };
}

function nullIf(status: number): (error: unknown) => null {
  return (error) => {
    if (error instanceof Refused && error.status === status) return null;
    throw error;
  };
}
