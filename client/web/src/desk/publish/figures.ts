/** Fetches the figures that a publisher reads before she signs. */
import { useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { get, ifRefused } from "../../shared/api.ts";
import { publishedIn, type Totals } from "../../shared/results/documents.ts";
import { type Effect, effectOf, stopIn } from "../act-effect.ts";
import { useFollowed, useRead } from "../reader.ts";
import { type Act, previewOf, totalsReason } from "./act.ts";

const ALL_ON_RECORD = previewOf({ kind: "publish", scope: { of: "all" } }, true);

/**
 * The results after a publish or hold, or everything on record for a close or a certification. Null until they are
 * known, and for an act that cannot be signed.
 */
export function useFigures(act: Act | null, text: string | null, effect: Effect | null, now: Totals): Totals | null {
  const wanted = effect === null || stopIn(effect) !== undefined ? null : act;
  const certified = useCertified(wanted?.kind === "certify" ? text : null);
  const address = wanted === null ? null : addressOf(wanted, (effect?.acts.length ?? 0) > 1);
  // Another act changes both columns, so the preview is fetched again with the current figures.
  const others = useTotalsAt(address, publishedIn(now.whole.progress));
  return certified ?? others;
}

function addressOf(act: Act, withNamed: boolean): string | null {
  if (act.kind === "certify") return null;
  return act.kind === "close" ? ALL_ON_RECORD : previewOf(act, withNamed);
}

/** The results that the act with this text certifies. They are taken only while they equal the signed totals. */
function useCertified(text: string | null): Totals | null {
  const [found, setFound] = useState<{ text: string; totals: Totals } | null>(null);
  const look = async (): Promise<void> => {
    if (text === null) return;
    const totals = await get<Totals>(ALL_ON_RECORD, "no-cache");
    // The check comes second, so it notices every change that these figures include.
    if (!(await effectOf(text)).totals_outdated) setFound({ text, totals });
  };
  useFollowed(look, [text]);
  return found?.text === text ? found.totals : null;
}

/** The totals at an address. Null until a node has answered for this address, so that no publisher signs other figures. */
export function useTotalsAt(address: string | null, version: unknown = null): Totals | null {
  const look = async (address: string) => ({ address, totals: await get<Totals>(address, "no-cache") });
  const found = useRead(() => (address === null ? null : look(address)), [address, version]);
  return found?.address === address ? found.totals : null;
}

export const OUTDATED = "outdated";

/** The reason that certifies the newest totals; `OUTDATED` if a figure has changed since, and null until a node answers. */
export function useTotalsReason(isWanted: boolean): string | null {
  const look = (): Promise<string> =>
    get<components["schemas"]["NewestTotals"]>("/v1/headquarters/totals").then(totalsReason, ifRefused(409, OUTDATED));
  return useRead(async () => (isWanted ? look() : null), [isWanted]);
}
