// Simulates photographs of a printed sheet on a table. It shares no geometry with the reader that it tests.
import { execFileSync } from "node:child_process";

const DPI = 180;

/** A generator of numbers between two bounds. The same seed gives the same numbers. */
export function seeded(seed) {
  const state = Uint32Array.of(Math.imul(seed, 0x9e3779b1));
  return (least = 0, most = 1) => {
    state[0] = Math.imul(state[0], 1664525) + 1013904223;
    return least + ((most - least) * state[0]) / 2 ** 32;
  };
}

/** A page of a PDF in grey. `scale` is the number of pixels for each point. */
export function printed(pdf, page = 1) {
  const file = execFileSync("pdftoppm", ["-gray", "-r", DPI, "-f", page, "-l", page, pdf], { maxBuffer: 1 << 26 });
  const [head, width, height] = /^P5\s(\d+) (\d+)\s255\s/.exec(file.toString("latin1", 0, 40));
  const data = new Uint8ClampedArray(file.subarray(head.length));
  return { width: Number(width), height: Number(height), scale: DPI / 72, data };
}

/** A careful photograph. Angles are degrees. */
export const CAREFUL = {
  /** The picture's longer side in pixels, and its clockwise quarter turns. */
  side: 1600,
  turns: 0,
  /** The sheet's rotation on the table, and the camera's two angles away from straight above. */
  tilt: 4,
  pitch: 8,
  yaw: -5,
  /** At 1, a corner of the paper touches the picture's edge. */
  fill: 0.95,
  /** Moves the sheet by shares of the picture's longer side. */
  right: 0,
  down: 0,
  /** How far a fold moves the middle of the paper, in points. */
  bend: 0,
  /** The brightness of lit paper, of 255. Ink, table and shadow reflect shares of it. */
  light: 220,
  ink: 0.15,
  table: 0.4,
  shadow: 1,
  /** Standard deviations: of the blur in pixels, and of the noise in levels of 255. */
  blur: 0.7,
  noise: 1,
};

/** A photograph that is tilted, in perspective, dim and blurred, all at once. */
export const careless = (random, turns) => ({
  ...CAREFUL,
  turns,
  tilt: random(-15, 15),
  pitch: random(-25, 25),
  yaw: random(-15, 15),
  fill: random(0.85, 1),
  bend: random(-3, 3),
  light: random(50, 170),
  ink: random(0.08, 0.25),
  table: random(0.1, 1),
  shadow: random(0.55, 1),
  blur: random(0.7, 1.8),
  noise: random(1, 5),
});

/** A grey photograph of the page. Its `pointAt(x, y)` is the point of the page that a pixel shows. */
export function photograph(page, shot, random = seeded(1)) {
  const [width, height] = shot.turns % 2 === 0 ? [0.75 * shot.side, shot.side] : [shot.side, 0.75 * shot.side];
  const pointAt = pinhole(page, shot, width, height);
  const edge = { x: random(0, width), y: random(0, height), across: random(-0.03, 0.03), down: random(-0.03, 0.03) };
  const scene = new Float32Array(width * height);
  for (let row = 0; row < height; row++) {
    for (let column = 0; column < width; column++) {
      const { x, y } = pointAt(column + 0.5, row + 0.5);
      const shade = Math.min(1, Math.max(0, (column - edge.x) * edge.across + (row - edge.y) * edge.down));
      scene[row * width + column] = reflected(page, shot, x, y) * shot.light * (1 - shade * (1 - shot.shadow));
    }
  }
  const soft = blurred(blurred(scene, 1, shot.blur), width, shot.blur);
  const data = new Uint8ClampedArray(soft.length);
  for (let at = 0; at < data.length; at++) data[at] = soft[at] + Math.sqrt(6) * shot.noise * (random() - random());
  return { width, height, data, pointAt };
}

/** The share of the light that a point reflects. The table has a pattern. */
function reflected({ width, height, scale, data }, { ink, table }, x, y) {
  const column = Math.floor(x * scale);
  const row = Math.floor(y * scale);
  if (column < 0 || row < 0 || column >= width || row >= height) return table * ((column ^ row) & 64 ? 1 : 0.7);
  return ink + ((1 - ink) * data[row * width + column]) / 255;
}

/** The camera's distance from the middle of the sheet in points: 30 cm. */
const DISTANCE = 850;

function pinhole(page, shot, width, height) {
  const [halfWidth, halfHeight] = [page.width, page.height].map((pixels) => pixels / page.scale / 2);
  const posed = (axis) =>
    rotated(rotated(rotated(axis, 1, 2, shot.pitch), 0, 2, shot.yaw), 0, 1, shot.tilt + 90 * shot.turns);
  const [across, down, normal] = [posed([1, 0, 0]), posed([0, 1, 0]), posed([0, 0, 1])];
  const corners = [-halfWidth, halfWidth].flatMap((x) => [-halfHeight, halfHeight].map((y) => posed([x, y, 0])));
  const limits = corners.map(([x, y, z]) => ((DISTANCE + z) * Math.min(width / Math.abs(x), height / Math.abs(y))) / 2);
  const focus = shot.fill * Math.min(...limits);
  return (column, row) => {
    const u = (column - width / 2 - shot.right * shot.side) / focus;
    const v = (row - height / 2 - shot.down * shot.side) / focus;
    const depth = (DISTANCE * normal[2]) / (u * normal[0] + v * normal[1] + normal[2]);
    const x = depth * (u * across[0] + v * across[1]) + (depth - DISTANCE) * across[2];
    const y = depth * (u * down[0] + v * down[1]) + (depth - DISTANCE) * down[2];
    const fold = shot.bend * (1 - Math.abs(y) / halfHeight);
    return { x: x + halfWidth + fold, y: y + halfHeight + fold };
  };
}

function rotated(vector, from, to, degrees) {
  const [cos, sin] = [Math.cos, Math.sin].map((of) => of((degrees * Math.PI) / 180));
  return vector.with(from, cos * vector[from] - sin * vector[to]).with(to, sin * vector[from] + cos * vector[to]);
}

/** A Gaussian blur between values that are `stride` apart. */
function blurred(values, stride, deviation) {
  const reach = Math.ceil(2.5 * deviation);
  const bell = Float64Array.from({ length: reach + 1 }, (_, step) => Math.exp(-((step / deviation) ** 2) / 2));
  const total = 2 * bell.reduce((sum, weight) => sum + weight) - 1;
  const result = values.slice();
  for (let at = reach * stride, end = values.length - at; at < end; at++) {
    let sum = values[at];
    for (let step = 1; step <= reach; step++)
      sum += bell[step] * (values[at - step * stride] + values[at + step * stride]);
    result[at] = sum / total;
  }
  return result;
}

/** One picture of two with the same width. */
export const stacked = (upper, lower) => ({
  width: upper.width,
  height: upper.height + lower.height,
  data: new Uint8ClampedArray(Buffer.concat([upper, lower].map(({ data }) => Buffer.from(data.buffer)))),
});

/** A photograph as a JPEG file, which the browser of `page` writes. */
export async function jpegOf(page, { width, height, data }) {
  const write = ([width, height, base64]) => {
    const grey = atob(base64);
    const image = new ImageData(width, height);
    for (let at = 0; at < image.data.length; at++) image.data[at] = at % 4 === 3 ? 255 : grey.charCodeAt(at >> 2);
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    canvas.getContext("2d").putImageData(image, 0, 0);
    return canvas.toDataURL("image/jpeg", 0.8).split(",")[1];
  };
  const file = await page.evaluate(write, [width, height, Buffer.from(data.buffer).toString("base64")]);
  return { name: "sheet.jpg", mimeType: "image/jpeg", buffer: Buffer.from(file, "base64") };
}
