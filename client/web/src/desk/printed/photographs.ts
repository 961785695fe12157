/** Fetches an item's photographs, and finds the printed sheets in them. */
import { useEffect, useRef, useState } from "preact/hooks";
import { reasonOf } from "../../shared/api.ts";
import { type Expected, mismatchOf } from "../../shared/sheet/code.ts";
import { readImage } from "../../shared/sheet/image.ts";
import { boxesOf } from "../../shared/sheet/layout.ts";
import type { FoundSheet, Reading } from "../../shared/sheet/read.ts";
import type { Row } from "../figures.ts";
import { type Image, picture } from "../session.ts";

export interface Photograph extends Omit<Reading, "flaws"> {
  /** Valid while the item is shown. Null until the photograph is fetched and read. */
  address: string | null;
  problem: string | null;
}

export const PENDING: Photograph = { address: null, problem: null, sheets: [], hasRoomBeside: false };

/** Loads one photograph at a time, the visible one first. One that failed is tried again when `visible` changes. */
export function usePhotographs(images: readonly Image[], visible: number): Photograph[] {
  const [known, setKnown] = useState<Record<string, Photograph>>({});
  const loads = useRef<Promise<Photograph>[]>([]);
  const wanted = [images[visible], ...images].find((image) => image !== undefined && !(image.hash in known))?.hash;
  useEffect(() => {
    setKnown((all) => Object.fromEntries(Object.entries(all).filter(([, { problem }]) => problem === null)));
  }, [visible]);
  useEffect(() => {
    if (wanted === undefined) return;
    const loading = load(wanted);
    loads.current.push(loading);
    void loading.then((photograph) => setKnown((all) => ({ [wanted]: photograph, ...all })));
  }, [wanted]);
  useEffect(() => () => void Promise.all(loads.current.map(release)), []);
  return images.map(({ hash }) => known[hash] ?? PENDING);
}

async function load(hash: string): Promise<Photograph> {
  try {
    const address = await picture(hash);
    return { ...PENDING, ...(await readImage(address)), address };
  } catch (error) {
    return { ...PENDING, problem: reasonOf(error) };
  }
}

async function release(loading: Promise<Photograph>): Promise<void> {
  const { address } = await loading;
  if (address !== null) URL.revokeObjectURL(address);
}

/** The sheet to show of a photograph: its only one, or the only one that can be this precinct's. */
export function sheetToShow({ sheets }: Photograph, expected: Expected): FoundSheet | null {
  const own = sheets.length === 1 ? sheets : sheets.filter(({ code }) => mismatchOf(code, expected) === null);
  return own.length === 1 ? (own[0] ?? null) : null;
}

/**
 * The index of the photograph with this precinct's page for `row`. That is the visible one, unless its codes rule it
 * out and another fits.
 */
export function photographFor(
  all: readonly Photograph[],
  visible: number,
  expected: Expected,
  row: Row | null,
): number {
  const fits = ({ code }: FoundSheet): boolean =>
    mismatchOf(code, expected) === null && (row === null || boxesOf(code, row.rules, row.cell) !== null);
  const { sheets } = all[visible] ?? PENDING;
  if (sheets.length === 0 || sheets.some(fits)) return visible;
  const other = all.findIndex((photograph) => photograph.sheets.some(fits));
  return other === -1 ? visible : other;
}
