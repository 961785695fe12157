/** Finds the black squares in the corners of a printed sheet. */
import { areaAt, cornersOf, cross, distance, homographyOf, type Point, type Quad } from "./homography.ts";
import { FRAME, MARK_SIDE } from "./layout.ts";
import { evenlyLit, type Pixels, shrunk, WHITE } from "./pixels.ts";

/** A solid dark spot on light ground: its centre and its area, in pixels of the photograph. */
export interface Mark extends Point {
  area: number;
}

/** The longer side at which marks are searched. A mark then has about 12 × 12 pixels. */
const SEARCH_SIDE = 900;
/** No mark is wider than this share of the picture's longer side. */
const WIDEST = 1 / 18;
/** A sheet that is cut off is near, so its marks are wider than this share. Bold letters on other paper are not. */
const NARROWEST_NEAR = 1 / 70;
const LEAST_AREA = 16;
const INK = 0.6 * WHITE;
/** Enough for four sheets in one picture. Every four of them are tried. */
const MOST_MARKS = 24;
/** The factor by which blur and bent paper may change a mark's area. */
const AREA_TOLERANCE = 1.6;

/** The spots that may be marks, the largest first. */
export function marksIn(grey: Pixels): Mark[] {
  const side = Math.max(grey.width, grey.height);
  const factor = Math.max(1, Math.round(side / SEARCH_SIDE));
  const lit = evenlyLit(shrunk(grey, factor), (WIDEST * side) / factor);
  const unvisited = { ...lit, data: lit.data.slice() };
  const marks: Mark[] = [];
  for (let at = 0; at < lit.data.length; at++) {
    if ((unvisited.data[at] ?? WHITE) >= INK) continue;
    const mark = markOf(takeSpot(unvisited, at), lit.width);
    if (mark === null || !standsAlone(lit, mark)) continue;
    marks.push({ x: mark.x * factor, y: mark.y * factor, area: mark.area * factor ** 2 });
  }
  return marks.sort((one, other) => other.area - one.area).slice(0, MOST_MARKS);
}

/** The sets of four marks whose sizes and distances fit a sheet, the best first. Each starts at any corner. */
export function framesOf(marks: readonly Mark[]): Quad<Mark>[] {
  return subsets(marks, 4)
    .flatMap((four) => {
      const frame = clockwise(four);
      return frame === null ? [] : [{ frame, misfit: misfitOf(frame) }];
    })
    .filter(({ misfit }) => misfit < AREA_TOLERANCE)
    .sort((one, other) => one.misfit - other.misfit)
    .map(({ frame }) => frame);
}

/** Whether two of the largest marks are as far apart as those on one edge of a sheet. */
export function hasEdge({ width, height }: Pixels, marks: readonly Mark[]): boolean {
  const large = marks.filter(({ area }) => Math.sqrt(area) > NARROWEST_NEAR * Math.max(width, height));
  return subsets(large.slice(0, 3), 2).some(([one, other]) => {
    if (one === undefined || other === undefined) return false;
    const areas = [FRAME.width, FRAME.height].map((edge) => ((distance(one, other) * MARK_SIDE) / edge) ** 2);
    return areas.some((area) => Math.max(ratio(area, one.area), ratio(area, other.area)) < AREA_TOLERANCE);
  });
}

/** Erases the ink that is connected to the pixel `start`, and returns the indices of its pixels. */
function takeSpot({ width, data }: Pixels, start: number): number[] {
  const spot: number[] = [];
  const take = (at: number): void => {
    if ((data[at] ?? WHITE) >= INK) return;
    data[at] = WHITE;
    spot.push(at);
  };
  take(start);
  for (const at of spot) {
    if (at % width > 0) take(at - 1);
    if (at % width < width - 1) take(at + 1);
    take(at - width);
    take(at + width);
  }
  return spot;
}

/** Null unless the spot is solid and at most twice as long as wide. */
function markOf(spot: readonly number[], width: number): Mark | null {
  const area = spot.length;
  if (area < LEAST_AREA) return null;
  const mean = (value: (column: number, row: number) => number): number =>
    spot.reduce((sum, at) => sum + value((at % width) + 0.5, Math.floor(at / width) + 0.5), 0) / area;
  const [x, y] = [mean((column) => column), mean((_, row) => row)];
  const [across, down] = [mean((column) => (column - x) ** 2), mean((_, row) => (row - y) ** 2)];
  const spread = Math.sqrt(across * down - mean((column, row) => (column - x) * (row - y)) ** 2);
  // The area of every parallelogram is 12 times its spread. Letters and rings have less.
  return area > 11 * spread && across + down < 2.5 * spread ? { x, y, area } : null;
}

/** Whether there is paper on a circle just beyond the spot's corners. Spots in a code or a word have neighbours. */
function standsAlone({ width, data }: Pixels, { x, y, area }: Mark): boolean {
  const radius = 0.9 * Math.sqrt(area);
  const around = Array.from({ length: 16 }, (_, step) => {
    const angle = (step * Math.PI) / 8;
    return data[Math.floor(y + radius * Math.sin(angle)) * width + Math.floor(x + radius * Math.cos(angle))] ?? WHITE;
  });
  return around.filter((light) => light < INK).length <= 3;
}

function subsets<T>(items: readonly T[], size: number): T[][] {
  if (size === 0) return [[]];
  return items.flatMap((item, at) => subsets(items.slice(at + 1), size - 1).map((rest) => [item, ...rest]));
}

/** Null unless the marks form a convex quadrilateral. */
function clockwise(four: readonly Mark[]): Quad<Mark> | null {
  const [p, ...others] = [...four].sort((one, other) => one.y - other.y);
  if (p === undefined) return null;
  const [q, r, s] = others.sort((one, other) => cross(p, other, one));
  return q !== undefined && r !== undefined && s !== undefined && cross(q, r, s) > 0 ? [p, q, r, s] : null;
}

/** The largest factor between a mark's area and the area that it would have in that corner of a sheet. */
function misfitOf(frame: Quad<Mark>): number {
  const projection = homographyOf(FRAME, frame);
  const areas = cornersOf(FRAME).map((corner) => Math.abs(areaAt(projection, corner)) * MARK_SIDE ** 2);
  return Math.max(...frame.map(({ area }, at) => ratio(area, areas[at] ?? 0)));
}

const ratio = (one: number, other: number): number => Math.max(one / other, other / one);
