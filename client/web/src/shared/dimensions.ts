/**
 * Reads the size of a picture from its header. A file of a few kilobytes can expand to gigabytes when it is drawn. So
 * pages check the size before the browser decodes a picture from another person.
 */

/** Photographs of 200 megapixels pass. The program that empties the mailbox has the same limit. */
const MOST_PIXELS = 220_000_000;

const text = (bytes: Uint8Array, at: number): string => String.fromCharCode(...bytes.subarray(at, at + 4));

/** Width and height in pixels of JPEG, PNG, WebP, HEIC and AVIF files. Null for all other files. */
export function dimensionsOf(bytes: Uint8Array): readonly [number, number] | null {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  try {
    if (view.getUint16(0) === 0xffd8) return inJpeg(view);
    if (text(bytes, 1) === "PNG\r") return [view.getUint32(16), view.getUint32(20)];
    if (text(bytes, 8) === "WEBP") return inWebp(view, text(bytes, 12));
    if (text(bytes, 4) === "ftyp") return inBoxes(bytes, view);
    return null;
  } catch {
    // The file ends within its header.
    return null;
  }
}

/** Whether the picture's size is known and small enough to draw. */
export function isDrawable(bytes: Uint8Array): boolean {
  const [width, height] = dimensionsOf(bytes) ?? [0, 0];
  return width > 0 && height > 0 && width * height <= MOST_PIXELS;
}

/** The size is in the frame header. The segments before it each state their length. */
function inJpeg(view: DataView): readonly [number, number] | null {
  for (let at = 2; ; at += 2 + view.getUint16(at + 2)) {
    while (view.getUint16(at) === 0xffff) at += 1;
    const marker = view.getUint16(at);
    if (marker < 0xffc0 || marker === 0xffda) return null;
    const isFrame = marker <= 0xffcf && ![0xffc4, 0xffc8, 0xffcc].includes(marker);
    if (isFrame) return [view.getUint16(at + 7), view.getUint16(at + 5)];
  }
}

function inWebp(view: DataView, kind: string): readonly [number, number] | null {
  const three = (at: number): number => 1 + view.getUint16(at, true) + (view.getUint8(at + 2) << 16);
  if (kind === "VP8X") return [three(24), three(27)];
  if (kind === "VP8 ") return [view.getUint16(26, true) & 0x3fff, view.getUint16(28, true) & 0x3fff];
  if (kind !== "VP8L") return null;
  const bits = view.getUint32(21, true);
  return [1 + (bits & 0x3fff), 1 + ((bits >>> 14) & 0x3fff)];
}

/** HEIC and AVIF files contain several pictures, each with an `ispe` box. Returns the largest size. */
function inBoxes(bytes: Uint8Array, view: DataView): readonly [number, number] | null {
  let largest: readonly [number, number] | null = null;
  for (let at = bytes.indexOf(0x69); at !== -1; at = bytes.indexOf(0x69, at + 1)) {
    if (text(bytes, at) !== "ispe") continue;
    const [width, height] = [view.getUint32(at + 8), view.getUint32(at + 12)];
    if (largest === null || width * height > largest[0] * largest[1]) largest = [width, height];
  }
  return largest;
}
