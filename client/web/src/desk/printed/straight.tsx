/** A printed sheet, drawn from its photograph as if seen from straight above. The file is not changed. */
import { useEffect, useRef, useState } from "preact/hooks";
import { type Box, type Homography, padded } from "../../shared/sheet/homography.ts";
import { pixelsOf } from "../../shared/sheet/image.ts";
import { type CellBoxes, FRAME, PAPER } from "../../shared/sheet/layout.ts";
import { greyOf, quantile, straightened } from "../../shared/sheet/pixels.ts";

/** Pixels for each point: about as many as the largest photographs have. */
const SCALE = 3;
/** The brightness to which the lightest paper is raised. It stays below white, so that pencil remains visible. */
const LIT_PAPER = 235;
/** The outline of a cell keeps this distance from it, so that it covers no digit. In points. */
const CLEARANCE = 2;

interface Props {
  address: string;
  projection: Homography;
  name: string;
  zoom: string;
  /** A value of the CSS property. */
  filter: string;
  typed: CellBoxes | null;
  /** Called if the browser cannot draw the sheet. */
  failed: () => void;
}

export function StraightSheet({ address, projection, name, zoom, filter, typed, failed }: Props) {
  const canvas = useRef<HTMLCanvasElement>(null);
  const cell = useRef<HTMLElement>(null);
  const [gain, setGain] = useState<number | null>(null);
  useEffect(() => {
    if (canvas.current !== null) void draw(canvas.current, address, projection).then(setGain, failed);
  }, [address, projection]);
  useEffect(() => {
    if (cell.current !== null) keepInSight(cell.current);
  }, [typed?.cell.x, typed?.cell.y, zoom]);
  return (
    <div class={`paper straight zoom-${zoom}`} style={`--ratio: ${PAPER.width / PAPER.height}`}>
      <canvas
        ref={canvas}
        role="img"
        aria-label={name}
        hidden={gain === null}
        style={`filter: brightness(${gain ?? 1}) ${filter}`}
      />
      {typed !== null && <i class="now" style={styleOf(typed.row)} />}
      {typed !== null && <i class="typed" ref={cell} style={styleOf(padded(typed.cell, CLEARANCE))} />}
    </div>
  );
}

/** Returns the factor by which a dim sheet must be brightened. */
async function draw(canvas: HTMLCanvasElement, address: string, projection: Homography): Promise<number> {
  const photograph = await pixelsOf(address);
  const { width, height, data } = straightened(photograph, projection, PAPER, SCALE);
  const context = Object.assign(canvas, { width, height }).getContext("2d");
  if (context === null) throw new TypeError("the browser could not draw the sheet");
  context.putImageData(new ImageData(data, width, height), 0, 0);
  const paper = quantile(greyOf(straightened(photograph, projection, FRAME, 0.2)), 0.98);
  return Math.max(1, LIT_PAPER / (paper + 1));
}

function styleOf({ x, y, width, height }: Box): Record<string, string> {
  const across = (points: number): string => `${(100 * points) / PAPER.width}%`;
  const down = (points: number): string => `${(100 * points) / PAPER.height}%`;
  return { left: across(x - PAPER.x), top: down(y - PAPER.y), width: across(width), height: down(height) };
}

/** Scrolls the picture as little as shows the cell and its neighbours. `scrollIntoView` would also move the page. */
function keepInSight(cell: HTMLElement): void {
  const region = cell.closest(".picture");
  if (region === null) return;
  const [outer, inner] = [region.getBoundingClientRect(), cell.getBoundingClientRect()];
  const margin = Math.min(inner.height, outer.height / 4);
  const overhang = (start: "left" | "top", end: "right" | "bottom"): number =>
    Math.min(0, inner[start] - margin - outer[start]) + Math.max(0, inner[end] + margin - outer[end]);
  region.scrollBy(overhang("left", "right"), overhang("top", "bottom"));
}
