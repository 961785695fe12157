/** Hands a browser's pictures to the reader of sheets. */
import type { SheetCode } from "./code.ts";
import { greyOf, type Pixels } from "./pixels.ts";
import { type Reading, readPhotograph } from "./read.ts";

/** A file, the address of one, or an element that shows a picture. */
type Source = Blob | string | HTMLVideoElement | HTMLImageElement;

/** The longer side of a photograph in pixels, at which the digits on a whole sheet are readable. */
const LONGER_SIDE = 2_600;

/** Null if the picture cannot be loaded. Projections lead to the pixels of `pixelsOf`. */
export async function readImage(source: Source): Promise<Reading | null> {
  try {
    return readPhotograph(greyOf(await pixelsOf(source)));
  } catch {
    return null;
  }
}

/** Null unless the picture shows the code of exactly one sheet. */
export async function codeOnImage(source: Source): Promise<SheetCode | null> {
  const [sheet, other] = (await readImage(source))?.sheets ?? [];
  return sheet !== undefined && other === undefined ? sheet.code : null;
}

export async function pixelsOf(source: Source): Promise<Pixels> {
  const context = await drawn(source);
  const pixels = context.getImageData(0, 0, context.canvas.width, context.canvas.height);
  // Safari limits the memory of all canvases, and frees it late.
  context.canvas.width = 0;
  return pixels;
}

/** Draws a picture on a new white canvas, at most `LONGER_SIDE` long. */
export async function drawn(source: Source): Promise<CanvasRenderingContext2D> {
  const image = source instanceof HTMLElement ? source : await loaded(source);
  const [width, height] =
    image instanceof HTMLVideoElement
      ? [image.videoWidth, image.videoHeight]
      : [image.naturalWidth, image.naturalHeight];
  const scale = Math.min(1, LONGER_SIDE / Math.max(width, height));
  const canvas = document.createElement("canvas");
  [canvas.width, canvas.height] = [Math.round(width * scale), Math.round(height * scale)];
  const context = canvas.getContext("2d", { willReadFrequently: true });
  if (context === null) throw new TypeError("the browser could not draw the picture");
  context.fillStyle = "white";
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.drawImage(image, 0, 0, canvas.width, canvas.height);
  return context;
}

/** Every browser rotates an image element by its EXIF orientation, but few offer a function for it. */
async function loaded(source: Blob | string): Promise<HTMLImageElement> {
  if (source instanceof Blob) {
    const address = URL.createObjectURL(source);
    return loaded(address).finally(() => URL.revokeObjectURL(address));
  }
  const image = new Image();
  image.src = source;
  await image.decode();
  return image;
}
