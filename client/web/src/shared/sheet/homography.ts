/** The projection of a flat sheet into a photograph. */

export interface Point {
  x: number;
  y: number;
}

export interface Box extends Point {
  width: number;
  height: number;
}

/** Four corners, clockwise from the top left of the sheet. */
export type Quad<Corner = Point> = readonly [Corner, Corner, Corner, Corner];

/** A 3 × 3 matrix, row by row. */
export type Homography = readonly [number, number, number, number, number, number, number, number, number];

/** The projection that takes the corners of `box` to those of a convex quadrilateral. */
export function homographyOf(box: Box, [p, q, r, s]: Quad): Homography {
  const skew = { x: p.x - q.x + r.x - s.x, y: p.y - q.y + r.y - s.y };
  const g = (skew.x * (s.y - r.y) - skew.y * (s.x - r.x)) / cross(r, q, s);
  const h = (skew.y * (q.x - r.x) - skew.x * (q.y - r.y)) / cross(r, q, s);
  /** Converts a row of the unit square's projection to the coordinates of `box`. */
  const row = (across: number, down: number, offset: number): [number, number, number] => [
    across / box.width,
    down / box.height,
    offset - (across * box.x) / box.width - (down * box.y) / box.height,
  ];
  return [
    ...row(q.x * (g + 1) - p.x, s.x * (h + 1) - p.x, p.x),
    ...row(q.y * (g + 1) - p.y, s.y * (h + 1) - p.y, p.y),
    ...row(g, h, 1),
  ];
}

export function project(m: Homography, x: number, y: number): Point {
  const depth = m[6] * x + m[7] * y + m[8];
  return { x: (m[0] * x + m[1] * y + m[2]) / depth, y: (m[3] * x + m[4] * y + m[5]) / depth };
}

/** The area to which a unit square at this point is projected. */
export const areaAt = (m: Homography, { x, y }: Point): number =>
  cross(project(m, x, y), project(m, x + 1, y), project(m, x, y + 1));

/** Twice the area of a triangle. It is positive if the corners run clockwise on a screen. */
export const cross = (p: Point, q: Point, r: Point): number => (q.x - p.x) * (r.y - p.y) - (q.y - p.y) * (r.x - p.x);

export const distance = (p: Point, q: Point): number => Math.hypot(p.x - q.x, p.y - q.y);

export const cornersOf = ({ x, y, width, height }: Box): Quad => [
  { x, y },
  { x: x + width, y },
  { x: x + width, y: y + height },
  { x, y: y + height },
];

export const padded = ({ x, y, width, height }: Box, margin: number): Box => ({
  x: x - margin,
  y: y - margin,
  width: width + 2 * margin,
  height: height + 2 * margin,
});
