/** Filters for pictures. None changes its argument. The centre of the first pixel is at (0.5, 0.5). */
import { type Box, type Homography, project } from "./homography.ts";

/** Rows of pixels. A grey picture has one byte for each pixel; a canvas has four. */
export interface Pixels {
  width: number;
  height: number;
  data: Uint8ClampedArray<ArrayBuffer>;
}

export const WHITE = 255;

export function greyOf({ width, height, data: rgba }: Pixels): Pixels {
  const data = new Uint8ClampedArray(width * height);
  for (let at = 0; at < data.length; at++) {
    data[at] = ((rgba[4 * at] ?? 0) + 2 * (rgba[4 * at + 1] ?? 0) + (rgba[4 * at + 2] ?? 0)) >> 2;
  }
  return { width, height, data };
}

/** Replaces each square of `factor` × `factor` grey pixels with its mean. */
export function shrunk(grey: Pixels, factor: number): Pixels {
  if (factor === 1) return grey;
  const [width, height] = [Math.floor(grey.width / factor), Math.floor(grey.height / factor)];
  const data = new Uint8ClampedArray(width * height);
  for (let y = 0; y < height; y++) {
    for (let x = 0; x < width; x++) {
      let sum = 0;
      for (let row = y * factor; row < (y + 1) * factor; row++) {
        const start = row * grey.width + x * factor;
        for (let at = start; at < start + factor; at++) sum += grey.data[at] ?? 0;
      }
      data[y * width + x] = sum / (factor * factor);
    }
  }
  return { width, height, data };
}

/** The brightness that this share of the grey pixels does not exceed. */
export function quantile({ data }: Pixels, share: number): number {
  return data.slice().sort()[Math.floor(share * (data.length - 1))] ?? 0;
}

/**
 * Removes shadows and dim light from a grey picture, so that paper is white everywhere. Ink stays dark if it is
 * narrower than `reach` pixels.
 */
export function evenlyLit(grey: Pixels, reach: number): Pixels {
  const factor = Math.max(1, Math.round(reach / (2 * NEIGHBOURS + 1)));
  // The maximum erases the ink. The minimum then moves the edges of shadows back to where they were.
  const paper = extremes(extremes(shrunk(grey, factor), Math.max), Math.min);
  const { width, height } = grey;
  const data = new Uint8ClampedArray(width * height);
  for (let y = 0; y < height; y++) {
    const row = Math.min(Math.floor(y / factor), paper.height - 1) * paper.width;
    for (let x = 0; x < width; x++) {
      const light = paper.data[row + Math.min(Math.floor(x / factor), paper.width - 1)] ?? 0;
      data[y * width + x] = (WHITE * ((grey.data[y * width + x] ?? 0) + 1)) / (light + 1);
    }
  }
  return { width, height, data };
}

const NEIGHBOURS = 4;

/** Replaces each pixel with the one that `pick` prefers, up to `NEIGHBOURS` pixels away. */
function extremes({ width, height, data }: Pixels, pick: (one: number, other: number) => number): Pixels {
  const along = (from: Pixels["data"], stride: number, length: number): Pixels["data"] =>
    from.map((own, at) => {
      const place = Math.floor(at / stride) % length;
      let best = own;
      for (let step = -Math.min(NEIGHBOURS, place); step <= NEIGHBOURS && place + step < length; step++) {
        best = pick(best, from[at + step * stride] ?? own);
      }
      return best;
    });
  return { width, height, data: along(along(data, 1, width), width, height) };
}

/** Subtracts from each grey pixel the blur that comes from `reach` pixels away. */
export function sharpened({ width, height, data }: Pixels, reach: number, strength: number): Pixels {
  const sharp = new Uint8ClampedArray(data.length);
  for (let at = 0; at < data.length; at++) {
    const own = data[at] ?? 0;
    const across = (data[at - reach] ?? own) + (data[at + reach] ?? own);
    const down = (data[at - reach * width] ?? own) + (data[at + reach * width] ?? own);
    sharp[at] = own + strength * (own - (across + down) / 4);
  }
  return { width, height, data: sharp };
}

/**
 * A part of the sheet as seen from straight above, with `scale` pixels for each of the sheet's points. The picture may
 * be grey or in colour. Bytes outside of it are 0.
 */
export function straightened(picture: Pixels, projection: Homography, part: Box, scale: number): Pixels {
  const channels = picture.data.length / (picture.width * picture.height);
  const [width, height] = [Math.round(part.width * scale), Math.round(part.height * scale)];
  const [from, stride] = [picture.data, picture.width * channels];
  const data = new Uint8ClampedArray(width * height * channels);
  for (let row = 0; row < height; row++) {
    for (let column = 0; column < width; column++) {
      const { x, y } = project(projection, part.x + (column + 0.5) / scale, part.y + (row + 0.5) / scale);
      const left = Math.floor(x - 0.5);
      const top = Math.floor(y - 0.5);
      if (!(left >= 0 && top >= 0 && left + 1 < picture.width && top + 1 < picture.height)) continue;
      for (let channel = 0; channel < channels; channel++) {
        const at = top * stride + left * channels + channel;
        const upper = mix(from[at] ?? 0, from[at + channels] ?? 0, x - 0.5 - left);
        const lower = mix(from[at + stride] ?? 0, from[at + stride + channels] ?? 0, x - 0.5 - left);
        data[(row * width + column) * channels + channel] = mix(upper, lower, y - 0.5 - top);
      }
    }
  }
  return { width, height, data };
}

const mix = (one: number, other: number, share: number): number => one + (other - one) * share;
