// Pictures from other people: their size must be known before a browser draws them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { load } from "./load.mjs";

const { dimensionsOf, isDrawable } = await load(`export * from "./shared/dimensions.ts";`);

const bytes = (...parts) => Uint8Array.from(Buffer.concat(parts.map((part) => (typeof part === "string" ? Buffer.from(part, "latin1") : Buffer.from(part)))));
const wide = (number) => [number >>> 24, (number >>> 16) & 255, (number >>> 8) & 255, number & 255];
const short = (number) => [number >> 8, number & 255];

/** The headers of each file type. The rest of the file does not matter. */
const KINDS = {
  jpeg: (width, height) => bytes([0xff, 0xd8, 0xff, 0xe1, 0, 8], "Exif\0\0", [0xff, 0xff, 0xc2, 0, 17, 8], short(height), short(width), [3]),
  png: (width, height) => bytes([0x89], "PNG\r\n", [0x1a, 10, 0, 0, 0, 13], "IHDR", wide(width), wide(height)),
  webp: (width, height) => bytes("RIFF", wide(0), "WEBPVP8X", wide(0), wide(0), [(width - 1) & 255, (width - 1) >> 8, 0, (height - 1) & 255, (height - 1) >> 8, 0]),
  heic: (width, height) => bytes(wide(24), "ftypheic", wide(0), "ispe", wide(0), wide(160), wide(120), "ispe", wide(0), wide(width), wide(height)),
};

test("the size of a picture is read from its header", () => {
  for (const [kind, picture] of Object.entries(KINDS)) {
    assert.deepEqual(dimensionsOf(picture(4_000, 3_000)), [4_000, 3_000], kind);
    assert.equal(isDrawable(picture(4_000, 3_000)), true, kind);
  }
});

test("a picture that would take gigabytes is not drawn, nor is what is none", () => {
  for (const [kind, picture] of Object.entries(KINDS)) {
    assert.equal(isDrawable(picture(65_000, 65_000)), false, kind);
    for (let length = 0; length < 16; length += 1) assert.equal(isDrawable(picture(4_000, 3_000).subarray(0, length)), false, `${kind} ${length}`);
  }
  assert.equal(isDrawable(bytes("<svg xmlns='http://www.w3.org/2000/svg'/>")), false);
});
