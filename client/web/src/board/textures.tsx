/** Draws the fills of the map and of its key. `looks.ts` chooses them. */
import type { JSX } from "preact";
import { type Look, TEXTURES, type Texture } from "./looks.ts";

/** The side of a tile, in units of the map. A county of Iowa is four tiles wide. */
const TILE = 14;

const ROW = <rect y="5" width={TILE} height="3.5" />;
const COLUMN = <rect x="5" width="3.5" height={TILE} />;

const TILES: Record<Texture, JSX.Element> = {
  dots: <circle cx="7" cy="7" r="3.2" />,
  rows: ROW,
  columns: COLUMN,
  grid: (
    <>
      {ROW}
      {COLUMN}
    </>
  ),
  stripes: <rect width="5" height={TILE} />,
  specks: <circle cx="7" cy="7" r="2.2" />,
};

/** The definitions of the textures. The page needs them once. */
export const Textures = (): JSX.Element => (
  <defs>
    {Object.entries(TILES).map(([texture, tile]) => (
      <pattern
        key={texture}
        id={`texture-${texture}`}
        width={TILE}
        height={TILE}
        patternUnits="userSpaceOnUse"
        patternTransform={texture === "stripes" ? "rotate(45)" : undefined}
      >
        {tile}
      </pattern>
    ))}
  </defs>
);

/** An outline in its colour, with its texture on top. */
export function Filled({ path, look: { fill, shade } }: { path: string; look: Look }): JSX.Element {
  const texture = TEXTURES[fill];
  return (
    <>
      <path d={path} class={shade === undefined ? fill : `${fill} shade${shade}`} />
      {texture !== undefined && <path d={path} class="texture" style={{ fill: `url(#texture-${texture})` }} />}
    </>
  );
}

/** A piece of a fill for the key. */
export const Swatch = ({ look }: { look: Look }): JSX.Element => (
  <svg viewBox={`0 0 ${3 * TILE} ${2 * TILE}`} aria-hidden="true">
    <Filled path={`M0,0h${3 * TILE}v${2 * TILE}H0z`} look={look} />
  </svg>
);
