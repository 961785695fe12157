/**
 * Sends a photograph of a sheet to headquarters. The photograph stays on this phone until a majority of the nodes has
 * it. If the page is closed meanwhile, sending resumes where it stopped.
 */
import { base64, sha256 } from "../../../../verifier/src/bytes.ts";
import type { components } from "../../schema.d.ts";
import { ask, imageAt, isRefusal } from "../api.ts";
import { isDrawable } from "../dimensions.ts";
import { drawn } from "../sheet/image.ts";
import { type Photograph, photographs as waiting } from "./storage.ts";

type Received = components["schemas"]["Received"];

/** The JPEG quality at which the digits on a whole sheet are readable. */
const QUALITY = 0.82;
/** Bytes in each request. If the network fails, at most this much is sent again. */
const PART = 60_000;
/** The time between two attempts. */
const PAUSE_MS = 3_000;

/** The type of a file that this browser cannot show. */
export type Unreadable = "heic" | "pdf" | "other";

/** Recognises a file's type. Chairs choose photographs, or PDFs from apps that scan with the phone's camera. */
export function kindOf(bytes: Uint8Array): Unreadable {
  const begins = String.fromCharCode(...bytes.subarray(0, 12));
  return begins.startsWith("%PDF") ? "pdf" : /^....ftyp(he|mi|ms|av)/s.test(begins) ? "heic" : "other";
}

/**
 * The photographs in a PDF, in the file's order. Scanner apps embed the camera's JPEG files unchanged. Copiers may keep
 * the writing in a mask above a JPEG of the blank paper; such a file has none.
 */
export function photographsIn(pdf: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer>[] {
  // `latin1` gives one character for each byte.
  const text = new TextDecoder("latin1").decode(pdf);
  if (/\/(ImageMask\s*true|S?Mask\s*[\d[]|JBIG2Decode|CCITTFaxDecode)/.test(text)) return [];
  return [...text.matchAll(/stream\r?\n(?=\xff\xd8\xff)/g)].map(({ index, 0: begin }) =>
    pdf.slice(index + begin.length, text.indexOf("endstream", index + begin.length)),
  );
}

/** The pages of a chosen file: a photograph, or those of a PDF. Rejects if one cannot be shown. */
export async function pagesOf(file: Blob, unit: string): Promise<Photograph[]> {
  const chosen = new Uint8Array(await file.arrayBuffer());
  const pages = [];
  for (const picture of kindOf(chosen) === "pdf" ? photographsIn(chosen) : [chosen])
    pages.push(await upright(picture, unit));
  return pages;
}

/** Converts a photograph: upright, no larger than readable digits need, and without the camera's metadata. */
async function upright(picture: Uint8Array<ArrayBuffer>, unit: string): Promise<Photograph> {
  if (!isDrawable(picture)) throw new TypeError("the file is not a picture, or is too large to draw");
  const { canvas } = await drawn(new Blob([picture]));
  return { unit, ...(await packed(canvas)) };
}

/** Converts a canvas to a JPEG file, which contains only pixels and no metadata. */
export async function packed(canvas: HTMLCanvasElement): Promise<Pick<Photograph, "hash" | "bytes">> {
  const file = await new Promise<Blob | null>((done) => {
    canvas.toBlob(done, "image/jpeg", QUALITY);
  });
  if (file === null) throw new TypeError("the browser could not write a JPEG file");
  const bytes = new Uint8Array(await file.arrayBuffer());
  return { hash: base64(sha256(bytes)), bytes };
}

/**
 * Announces the pages of a sheet and sends them in parts. Retries until the nodes have them or one refuses them. If
 * `isKept` is false, closing the page loses them. `percent` is null after a request has failed.
 */
export async function send(
  pages: readonly Photograph[],
  announce: () => Promise<void>,
  tell: (percent: number | null, isKept: boolean) => void,
): Promise<void> {
  const isKept = (await Promise.all(pages.map(({ check: _, ...page }) => waiting.put(page)))).every(Boolean);
  tell(0, isKept);
  const failed = (): void => tell(null, isKept);
  await insist(announce, failed);
  for (const [done, page] of pages.entries())
    await sendParts(page, (percent) => tell(Math.floor((100 * done + percent) / pages.length), isKept), failed);
  for (const { hash } of pages) await waiting.remove(hash);
}

/** Sends an announced picture in parts, until a majority of the nodes has it. */
export async function sendParts(
  { hash, bytes }: Pick<Photograph, "hash" | "bytes">,
  tell: (percent: number) => void,
  failed?: () => void,
): Promise<void> {
  for (let at = 0; ;) {
    const { bytes: received, stored } = await insist(() => part(hash, at, bytes), failed);
    if (stored) return;
    at = received;
    tell(Math.floor((100 * at) / bytes.length));
  }
}

async function part(hash: string, at: number, bytes: Uint8Array<ArrayBuffer>): Promise<Received> {
  const answer = await ask(`${imageAt(hash)}/from/${at}`, {
    method: "POST",
    alone: true,
    body: bytes.slice(at, at + PART),
  });
  return (await answer.json()) as Received;
}

/** Repeats a request until a node accepts or refuses it. */
async function insist<T>(work: () => Promise<T>, failed?: () => void): Promise<T> {
  for (;;) {
    try {
      return await work();
    } catch (error) {
      if (isRefusal(error)) throw error;
      failed?.();
      await new Promise((again) => {
        setTimeout(again, PAUSE_MS);
      });
    }
  }
}
