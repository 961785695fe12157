/**
 * Finds printed sheets in the pixels of a photograph. It reads no handwriting and needs no browser.
 *
 * The marks in the corners survive more blur than the code does. So they are found first, and the code is straightened
 * and sharpened before it is decoded. If a mark is missing, the code is searched in the whole picture.
 */
import { decodeQR } from "qr/decode.js";
import { parseSheetCode, type SheetCode } from "./code.ts";
import { cornersOf, distance, type Homography, homographyOf, padded, project, type Quad } from "./homography.ts";
import { CODE, FRAME, PAPER } from "./layout.ts";
import { framesOf, hasEdge, type Mark, marksIn } from "./marks.ts";
import { evenlyLit, type Pixels, quantile, sharpened, shrunk, straightened } from "./pixels.ts";

export interface FoundSheet {
  code: SheetCode;
  /** The clockwise quarter turns that make the photograph upright. */
  turns: number;
  /** From points of the sheet to pixels of the photograph. Null unless all four marks were found. */
  projection: Homography | null;
}

/** `cut off` includes a covered corner. `blurred`: there are four marks, but no readable code. */
export type Flaw = "dark" | "cut off" | "blurred";

export interface Reading {
  sheets: FoundSheet[];
  flaws: Flaw[];
  /** Whether other paper has room beside the sheet. Straightening would hide it. */
  hasRoomBeside: boolean;
}

/** A sheet is too dark if nineteen in twenty of its pixels are darker than this. */
const DARK = 70;
/** The longer side, in pixels, at which a code without marks is searched. */
const SEARCH_SIDE = 1_300;
/** Limits the work on a picture with many spots. */
const MOST_FRAMES = 12;
/** The paper around the code that is decoded with it, in points. */
const CODE_MARGIN = 14;
/** Pixels for each point of the straightened code, and the strength of the sharpening, in the order of the attempts. */
const ATTEMPTS = [
  [2, 1],
  [2, 2.5],
  [2, 0],
  [1.5, 4],
  [2.5, 1.5],
] as const;
/** The approximate side of one square of the code, in points. */
const MODULE = 3.5;
/** How far a corner of the code may be from where the marks put it, in points. Half a row would mark the wrong one. */
const MOST_SHIFT = 8;

export function readPhotograph(grey: Pixels): Reading {
  const marks = marksIn(grey);
  const frames = framesOf(marks).slice(0, MOST_FRAMES);
  const framed = framedSheets(grey, frames);
  const sheets = framed.length > 0 ? framed : unframedSheets(grey);
  const flaws: Flaw[] = isDark(grey, sheets[0]) ? ["dark"] : [];
  if (sheets.length === 0 && frames.length > 0) flaws.push("blurred");
  else if (framed.length === 0 && (sheets.length > 0 || hasEdge(grey, marks))) flaws.push("cut off");
  return { sheets, flaws, hasRoomBeside: sheets.some((sheet) => hasRoomBeside(grey, sheet)) };
}

/** Judges the sheet, or without its marks the middle of the picture. The table may be lighter than the paper. */
function isDark(grey: Pixels, sheet: FoundSheet | undefined): boolean {
  const middle = { x: grey.width / 3, y: grey.height / 3, width: grey.width / 3, height: grey.height / 3 };
  const projection = sheet?.projection ?? homographyOf(FRAME, cornersOf(middle));
  return quantile(shrunk(straightened(grey, projection, FRAME, 0.5), 4), 0.95) < DARK;
}

/** Whether a neighbouring sheet would reach four fifths into the picture. */
function hasRoomBeside({ width, height }: Pixels, { projection }: FoundSheet): boolean {
  if (projection === null) return false;
  const neighbours = [-1.3, 1.3].flatMap((side) => [
    project(projection, FRAME.width / 2 + side * PAPER.width, FRAME.height / 2),
    project(projection, FRAME.width / 2, FRAME.height / 2 + side * PAPER.height),
  ]);
  return neighbours.some(({ x, y }) => x > 0 && y > 0 && x < width && y < height);
}

function framedSheets(grey: Pixels, frames: readonly Quad<Mark>[]): FoundSheet[] {
  const sheets: FoundSheet[] = [];
  const used = new Set<Mark>();
  for (const frame of frames) {
    const sheet = frame.some((mark) => used.has(mark)) ? null : sheetIn(grey, frame);
    if (sheet === null) continue;
    sheets.push(sheet);
    for (const mark of frame) used.add(mark);
  }
  return sheets;
}

function sheetIn(grey: Pixels, [p, q, r, s]: Quad): FoundSheet | null {
  const orientations: Quad[] = [
    [p, q, r, s],
    [q, r, s, p],
    [r, s, p, q],
    [s, p, q, r],
  ];
  for (const corners of orientations) {
    const projection = homographyOf(FRAME, corners);
    const code = codeAt(grey, projection);
    if (code !== null) return { code, turns: turnsOf(corners), projection };
  }
  return null;
}

/** The code, if it is upright and at its place in this projection. That confirms the marks. */
function codeAt(grey: Pixels, projection: Homography): SheetCode | null {
  const part = padded(CODE, CODE_MARGIN);
  const rough = straightened(grey, projection, CODE, 0.5);
  const isMostlyPaper = quantile(rough, 0.3) > 0.8 * quantile(rough, 0.9);
  if (isMostlyPaper) return null;
  for (const [scale, strength] of ATTEMPTS) {
    const lit = evenlyLit(shrunk(straightened(grey, projection, part, 2 * scale), 2), (scale * CODE.width) / 2);
    const found = decode(sharpened(lit, Math.round(scale * MODULE), strength));
    if (found === null) continue;
    const corners = found.corners.map(({ x, y }) => ({ x: part.x + x / scale, y: part.y + y / scale }));
    if (cornersOf(CODE).every((corner, at) => distance(corner, corners[at] ?? part) < MOST_SHIFT)) return found.code;
  }
  return null;
}

function unframedSheets(grey: Pixels): FoundSheet[] {
  const side = Math.max(grey.width, grey.height);
  const factor = Math.max(1, Math.round(side / SEARCH_SIDE));
  const lit = evenlyLit(shrunk(grey, factor), side / factor / 8);
  const found = decode(lit) ?? decode(sharpened(lit, 4, 1.5));
  return found === null ? [] : [{ code: found.code, turns: turnsOf(found.corners), projection: null }];
}

function decode(grey: Pixels): { code: SheetCode; corners: Quad } | null {
  const seen: { corners?: Quad } = {};
  try {
    // The effort limits the work. With a time limit, a busy desk would see another result than its neighbour.
    const text = decodeQR(grey, {
      format: "I420",
      effort: 4,
      timeLimit: Number.POSITIVE_INFINITY,
      pointsOnDetect: ({ bounds }) => {
        seen.corners = bounds;
      },
    });
    const code = parseSheetCode(text);
    return code === null || seen.corners === undefined ? null : { code, corners: seen.corners };
  } catch {
    return null;
  }
}

function turnsOf([p, q, r, s]: Quad): number {
  const angle = Math.atan2(q.y - p.y + r.y - s.y, q.x - p.x + r.x - s.x);
  return (4 - Math.round(angle / (Math.PI / 2))) % 4;
}
