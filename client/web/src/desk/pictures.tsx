/** Photographs of a sheet. If one person rotates, brightens or enlarges a picture, everybody sees it that way. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { reasonOf } from "../api.ts";
import { Says } from "../frame.tsx";
import type { Does } from "./current-item.ts";
import type { Row } from "./rows.ts";
import { type Image, type Item, type Shown, picture } from "./session.ts";
import { say } from "./words.ts";

const TURNS: readonly Shown["turn"][] = ["none", "right", "over", "left"];
const ZOOMS: readonly Shown["zoom"][] = ["whole", "double", "triple", "quadruple"];
/**
 * The number of steps for brightness and contrast, and the size of each. After the last step, the original picture is
 * shown.
 */
const [STEPS, BRIGHTER, MORE_CONTRAST] = [5, 0.25, 0.35];

const ICONS = {
  left: "M3 3v5h5M3.5 8A7 7 0 1 1 4 13.5", right: "M17 3v5h-5M16.5 8A7 7 0 1 0 16 13.5",
  zoom: "M8.5 2.5a6 6 0 1 0 .01 0M13 13l4.5 4.5M6 8.5h5M8.5 6v5", sun: "M10 6.5a3.5 3.5 0 1 0 .01 0M10 1.5v2M10 16.5v2M1.5 10h2M16.5 10h2",
  half: "M10 2.5a7.5 7.5 0 1 0 .01 0M10 2.5v15M10 7h6M10 13h6", rows: "M2.5 3.5h15M2.5 16.5h15M2.5 7.5h15v5h-15z",
};

/** Pictures, the index of the visible one, and its settings. */
export interface Album { images: readonly Image[]; at: number; shown: Shown; change: (part: Partial<Shown>) => void; next: () => void }

/** `keep` stores an image's settings on the nodes, for everybody. */
export function useAlbum(images: readonly Image[], keep: (image: number, shown: Shown) => void = () => undefined): Album {
  const [at, show] = useState(0);
  // This person's own changes apply immediately.
  const [adjusted, setAdjusted] = useState<Record<number, Shown>>({});
  const { turn, zoom, brightness, contrast, rows } = adjusted[at] ?? images[at] ?? { turn: "none", zoom: "whole", brightness: 0, contrast: 0, rows: null };
  const shown: Shown = { turn, zoom, brightness, contrast, rows };
  return {
    images, at, shown,
    change: (part) => {
      const changed = { ...shown, ...part };
      setAdjusted({ ...adjusted, [at]: changed });
      keep(at, changed);
    },
    next: () => show((at + 1) % Math.max(images.length, 1)),
  };
}

/** The pictures of the current item. */
export const useAlbumOf = ({ id, matter: { photo, review } }: Item, does: Does): Album =>
  useAlbum(photo?.images ?? review?.images ?? [], (image, shown) => void does({ adjust: { item: id, image, ...shown } }, () => undefined));

/** An address for an image, which is valid while the image is shown. */
function usePicture(hash: string | undefined): { address: string | null; problem: string | null } {
  const [found, setFound] = useState<{ address: string | null; problem: string | null }>({ address: null, problem: null });
  useEffect(() => {
    setFound({ address: null, problem: null });
    if (hash === undefined) return;
    let made: string | null = null;
    void picture(hash).then((address) => { made = address; setFound({ address, problem: null }); }, (error: unknown) => setFound({ address: null, problem: reasonOf(error) }));
    return () => { if (made !== null) URL.revokeObjectURL(made); };
  }, [hash]);
  return found;
}

/**
 * `row` is the row that is being typed. It remains visible once a person has marked the first and the last row. Null
 * for figures outside the table.
 */
export function Pictures({ album: { images, at, shown, change, next }, row, children }: { album: Album; row?: Row | null | undefined; children?: ComponentChildren }) {
  const { address, problem } = usePicture(images[at]?.hash);
  const [ratio, setRatio] = useState(1);
  /** The position of the first row, while the person marks the last one. Null if nobody marks rows. */
  const [marked, setMarked] = useState<{ first: number | null } | null>(null);
  const region = useRef<HTMLDivElement>(null);
  const { turn, zoom, brightness, contrast, rows } = shown;
  const isLying = turn === "right" || turn === "left";
  const height = rows === null || row == null ? 0 : (rows.last - rows.first) / 1000 / Math.max(row.of - 1, 1);
  const middle = rows === null || row == null ? null : rows.first / 1000 + row.at * height;
  useEffect(() => {
    const { current } = region;
    if (current !== null && middle !== null) current.scrollTop = middle * current.scrollHeight - current.clientHeight / 2;
  }, [middle, zoom, address, ratio]);

  const mark = ({ clientY, currentTarget }: MouseEvent & { currentTarget: HTMLElement }): void => {
    if (marked === null) return;
    const { top, height: whole } = currentTarget.getBoundingClientRect();
    const place = Math.round((1000 * (clientY - top)) / whole);
    if (marked.first === null) return setMarked({ first: place });
    setMarked(null);
    change({ rows: { first: Math.min(marked.first, place), last: Math.max(marked.first, place) } });
    document.querySelector<HTMLElement>(".grid [data-next]")?.focus();
  };
  const name = say.image(at + 1, images.length);
  if (images.length === 0) return <Says what="again">{say.noImage}</Says>;
  const tool = (icon: keyof typeof ICONS, label: string, work: () => void) => <button type="button" onClick={work}><svg viewBox="0 0 20 20" aria-hidden="true"><path d={ICONS[icon]} /></svg>{label}</button>;
  const turned = (steps: 1 | 3): Partial<Shown> => ({ turn: TURNS[(TURNS.indexOf(turn) + steps) % TURNS.length] ?? "none", rows: null });
  return (
    <section class="pictures" aria-label={say.queues.photos}>
      {problem !== null && <Says what="wrong">{problem}</Says>}
      <div class="picture" ref={region} tabIndex={0} role="region" aria-label={name}>
        {address !== null && (
          <div class={`paper zoom-${zoom} ${marked === null ? "" : "marking"}`} style={`--ratio: ${isLying ? 1 / ratio : ratio}`} onClick={mark}>
            <img class={`turn-${turn}`} src={address} alt={name} onLoad={({ currentTarget: image }) => setRatio(image.naturalWidth / image.naturalHeight)}
              style={`filter: brightness(${1 + BRIGHTER * brightness}) contrast(${1 + MORE_CONTRAST * contrast})`} />
            {middle !== null && <i class="now" style={`top: ${100 * (middle - height / 2)}%; height: ${100 * height}%`} />}
          </div>
        )}
      </div>
      <div class="tools">
        {marked !== null ? <strong role="status">{marked.first === null ? say.markFirst : say.markLast}</strong> : (
          <>
            {tool("left", say.turnLeft, () => change(turned(3)))}
            {tool("right", say.turnRight, () => change(turned(1)))}
            {tool("zoom", zoom === "quadruple" ? say.whole : say.zoom, () => change({ zoom: ZOOMS[ZOOMS.indexOf(zoom) + 1] ?? "whole" }))}
            {tool("sun", say.brighter, () => change({ brightness: (brightness + 1) % STEPS }))}
            {tool("half", say.contrast, () => change({ contrast: (contrast + 1) % STEPS }))}
            {row !== undefined && tool("rows", say.markRows, () => setMarked({ first: null }))}
            {images.length > 1 && <button type="button" onClick={next}>{name}</button>}
            {children}
          </>
        )}
      </div>
    </section>
  );
}
