/** The photographs of an item. If one person rotates, brightens or enlarges one, everybody sees it that way. */
import { useEffect, useState } from "preact/hooks";
import type { Expected } from "../shared/sheet/code.ts";
import type { CurrentItem } from "./current-item.ts";
import type { Row } from "./figures.ts";
import { PENDING, type Photograph, photographFor, usePhotographs } from "./printed/photographs.ts";
import type { Image, Shown } from "./session.ts";

/** Pictures, the index of the visible one, and its settings. */
export interface Album {
  images: readonly Image[];
  photographs: readonly Photograph[];
  expected: Expected;
  at: number;
  shown: Shown;
  change: (part: Partial<Shown>) => void;
  show: (at: number) => void;
}

/** `keep` stores an image's settings on the nodes, for everybody. */
export function useAlbum(
  images: readonly Image[],
  expected: Expected,
  keep: (image: number, shown: Shown) => void = () => undefined,
): Album {
  const [at, show] = useState(0);
  const photographs = usePhotographs(images, at);
  // This person's own changes apply immediately.
  const [adjusted, setAdjusted] = useState<Record<number, Shown>>({});
  const { turn, zoom, brightness, contrast, rows } = adjusted[at] ??
    images[at] ?? { turn: "none", zoom: "whole", brightness: 0, contrast: 0, rows: null };
  const shown: Shown = { turn, zoom, brightness, contrast, rows };
  const change = (part: Partial<Shown>): void => {
    const changed = { ...shown, ...part };
    setAdjusted({ ...adjusted, [at]: changed });
    keep(at, changed);
  };
  return { images, photographs, expected, at, shown, show, change };
}

/** The pictures of the current item. */
export function useAlbumOf({ item, desk, does }: CurrentItem): Album {
  const { photo, review } = item.matter;
  const keep = (image: number, shown: Shown): void =>
    void does({ adjust: { item: item.id, image, ...shown } }, () => undefined);
  return useAlbum(photo?.images ?? review?.images ?? [], { genesis: desk.genesis, unit: item.unit }, keep);
}

/**
 * Shows the picture that has `row`, unless a person has turned to one that the codes rule out. Returns the function
 * with which she turns to the next picture.
 */
export function usePaging({ photographs, expected, at, show }: Album, row: Row | null): () => void {
  const [isOverruled, setOverruled] = useState(false);
  const fitting = photographFor(photographs, at, expected, row);
  useEffect(() => {
    if (!isOverruled && fitting !== at) show(fitting);
  }, [fitting, at, isOverruled]);
  return () => {
    const next = (at + 1) % photographs.length;
    setOverruled(photographs[next] === PENDING || photographFor(photographs, next, expected, row) !== next);
    show(next);
  };
}
