/** The documents of the results page, and where they come from: a node, a cache in front of the nodes, or an archive. */
import { useEffect, useRef, useState } from "preact/hooks";
import { get, Refused } from "../api.ts";
import type { components } from "../schema.d.ts";

type Schemas = components["schemas"];
export type Totals = Schemas["PageTotals"];
export type Counties = Schemas["PageCounties"];
export type Area = Schemas["PageArea"];
export type Progress = Schemas["PageProgress"];
export type Group = Schemas["PageGroup"];
export type Precincts = Schemas["PagePrecincts"];
export type ListedUnit = Schemas["PageListed"];
export type Precinct = Schemas["PagePrecinct"];
export type PrecinctSheet = Schemas["PageSheet"];
export type Corrections = Schemas["PageCorrections"];
export type Change = Schemas["Change"];

const archived = document.querySelector<HTMLMetaElement>('meta[name="tally-archive"]')?.content;

/** When the log of this archive ends. Null on every other page. */
export const ARCHIVED_AT = archived === undefined ? null : new Date(1000 * Number(archived));

export const pathOf = (name: string): string => (ARCHIVED_AT === null ? `/v1/page/${name}` : `results/${name}.json`);
export const ALL_CORRECTIONS = ARCHIVED_AT === null ? "/v1/timeline" : pathOf("corrections");
export const PRESS_FILE = ARCHIVED_AT === null ? "/v1/exports/press" : "results/press.csv";

/** The time between two requests for a document while results come in. */
const PAUSE_MS = 15_000;

/** A cache may answer with a copy from before the newest totals, so a document is requested again after this time. */
const CACHED_MS = 4_000;

/**
 * A document that follows the totals. Null until it arrives, and "unknown" if no node has it. After a hold or a
 * publication it is requested at once.
 */
export function useDocument<T>(path: string | null, totals: Totals): T | "unknown" | null {
  const [found, setFound] = useState<{ path: string; document: T | "unknown" } | null>(null);
  const size = useRef(totals.tree_size);
  size.current = totals.tree_size;
  const shown = [totals.election, totals.whole.values.length, ...totals.withheld.map(({ scope }) => scope)].join();
  const isFirst = useRef(true);
  useEffect(() => {
    if (path === null) return;
    let [timer, isWanted] = [0, true];
    /** The sizes of the log at the last two answers. */
    let sizes = isFirst.current ? [-1, size.current] : [-1, -1];
    const look = async (pause: number): Promise<void> => {
      const asked = size.current;
      if (sizes.some((one) => one !== asked) && (sizes[0] === -1 || !document.hidden)) {
        const answer = await get<T>(path).catch((error: unknown) =>
          error instanceof Refused && [400, 404].includes(error.status) ? ("unknown" as const) : null,
        );
        if (answer !== null && isWanted) {
          setFound({ path, document: answer });
          sizes = [sizes[1] ?? -1, asked];
        }
      }
      if (isWanted) timer = window.setTimeout(() => void look(PAUSE_MS), sizes[0] === -1 ? CACHED_MS : pause);
    };
    isFirst.current = false;
    void look(CACHED_MS);
    return () => {
      isWanted = false;
      window.clearTimeout(timer);
    };
  }, [path, shown]);
  return found?.path === path ? found.document : null;
}

/** A document that every election has. */
export function useKnown<T>(path: string | null, totals: Totals): T | null {
  const found = useDocument<T>(path, totals);
  return found === "unknown" ? null : found;
}
