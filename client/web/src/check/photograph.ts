/** Reads the square code in a photograph, with the browser's own detector or else with a library. */
import { decodeQR } from "qr/decode.js";

interface Detector { detect(image: ImageBitmap): Promise<{ rawValue: string }[]> }
type Detectors = (new (options: { formats: string[] }) => Detector) & { getSupportedFormats(): Promise<string[]> };

/**
 * Longer sides, in pixels, at which the library searches. Photographs have 12 megapixels or more, but a tenth of that
 * is enough for a code.
 */
const SIDES = [1200, 2400];

/** The longest search at one size. */
const PATIENCE_MS = 3_000;

/** The text of the code; null if none is found. */
export async function textOnPhotograph(file: Blob): Promise<string | null> {
  const image = await createImageBitmap(file).catch(() => null);
  if (image === null) return null;
  try {
    return (await detected(image).catch(() => null)) ?? (await decoded(image));
  } finally {
    image.close();
  }
}

async function detected(image: ImageBitmap): Promise<string | null> {
  const { BarcodeDetector: Detector } = window as { BarcodeDetector?: Detectors };
  if (Detector === undefined || !(await Detector.getSupportedFormats()).includes("qr_code")) return null;
  return (await new Detector({ formats: ["qr_code"] }).detect(image))[0]?.rawValue ?? null;
}

async function decoded(image: ImageBitmap): Promise<string | null> {
  for (const side of SIDES) {
    const scale = Math.min(1, side / Math.max(image.width, image.height));
    const [width, height] = [Math.round(image.width * scale), Math.round(image.height * scale)];
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    const context = canvas.getContext("2d");
    if (context === null) return null;
    context.drawImage(image, 0, 0, width, height);
    try {
      return decodeQR(context.getImageData(0, 0, width, height), { timeLimit: PATIENCE_MS, effort: 4 });
    } catch {
      // There is no code at this size.
    }
    if (scale === 1) return null;
  }
  return null;
}
