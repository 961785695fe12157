/** Loads the outlines of the counties' state. */
import maps, { type CountyMap } from "counties:all";
import { useEffect, useState } from "preact/hooks";
import type { Area } from "../shared/results/documents.ts";

/** The Census Bureau's code of a county. If the nodes name none, the id may be that code. */
export const outlineOf = ({ outline, id }: Area): string => outline ?? id;

/** Null if these counties have no map, or if it cannot be loaded. */
export function useOutlines(counties: readonly Area[]): CountyMap | "loading" | null {
  const [loaded, setLoaded] = useState<Partial<Record<string, CountyMap | null>>>({});
  const codes = counties.map(outlineOf);
  const state = codes.every((code) => /^\d{5}$/.test(code)) ? (codes[0]?.slice(0, 2) ?? "") : "";
  const load = maps[state];
  useEffect(() => {
    void load?.().then(
      ({ default: map }) => setLoaded({ [state]: map }),
      () => setLoaded({ [state]: null }),
    );
  }, [state]);
  if (load === undefined) return null;
  const map = loaded[state];
  if (map === undefined) return "loading";
  return map !== null && codes.every((code) => code in map.paths) ? map : null;
}
