/** Shows the photographs of a sheet, with the tools that make them legible. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { hasContests } from "../shared/caucus/contests.ts";
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { isOfElection } from "../shared/sheet/code.ts";
import { boxesOf } from "../shared/sheet/layout.ts";
import { type Album, usePaging } from "./album.ts";
import type { Row } from "./figures.ts";
import { CodeWarnings } from "./printed/codes.tsx";
import { PENDING, sheetToShow } from "./printed/photographs.ts";
import { StraightSheet } from "./printed/straight.tsx";
import { say as printed } from "./printed/words.ts";
import type { Shown } from "./session.ts";
import { say } from "./words.ts";

const TURNS: readonly Shown["turn"][] = ["none", "right", "over", "left"];
const ZOOMS: readonly Shown["zoom"][] = ["whole", "double", "triple", "quadruple"];
/**
 * The number of steps for brightness and contrast, and the size of each. After the last step, the original picture is
 * shown.
 */
const [STEPS, BRIGHTER, MORE_CONTRAST] = [5, 0.25, 0.35];

const ICONS = {
  left: "M3 3v5h5M3.5 8A7 7 0 1 1 4 13.5",
  right: "M17 3v5h-5M16.5 8A7 7 0 1 0 16 13.5",
  zoom: "M8.5 2.5a6 6 0 1 0 .01 0M13 13l4.5 4.5M6 8.5h5M8.5 6v5",
  sun: "M10 6.5a3.5 3.5 0 1 0 .01 0M10 1.5v2M10 16.5v2M1.5 10h2M16.5 10h2",
  half: "M10 2.5a7.5 7.5 0 1 0 .01 0M10 2.5v15M10 7h6M10 13h6",
  rows: "M2.5 3.5h15M2.5 16.5h15M2.5 7.5h15v5h-15z",
  tilted: "M3 5l10-2.5 4.5 12L6 17.5z",
  straight: "M4.5 2.5h11v15h-11z",
};

const rotated = (turn: Shown["turn"], steps: number): Shown["turn"] =>
  TURNS[(TURNS.indexOf(turn) + steps) % TURNS.length] ?? "none";

interface Props {
  album: Album;
  /**
   * The row that is being typed. It remains visible on a printed sheet, and on any other once a person has marked the
   * first and the last row.
   */
  row?: Row | null | undefined;
  children?: ComponentChildren;
}

export function Pictures({ album, row, children }: Props) {
  const { photographs, expected, at, shown, change } = album;
  const next = usePaging(album, row ?? null);
  const marking = useMarking(change);
  const [isOriginal, setOriginal] = useState(false);
  if (photographs.length === 0) return <Says what="again">{say.noImage}</Says>;

  const photograph = photographs[at] ?? PENDING;
  const { address, problem } = photograph;
  const sheet = sheetToShow(photograph, expected);
  const projection = isOriginal ? null : (sheet?.projection ?? null);
  const isPlain = address !== null && projection === null;
  const typed =
    sheet !== null && row != null && isOfElection(sheet.code, expected.genesis)
      ? boxesOf(sheet.code, row.rules, row.cell)
      : null;
  // Without its four marks a sheet cannot be straightened, but its code shows which way is up.
  const turn = rotated(shown.turn, sheet?.projection === null ? sheet.turns : 0);
  const name = say.image(at + 1, photographs.length);
  const filter = `brightness(${1 + BRIGHTER * shown.brightness}) contrast(${1 + MORE_CONTRAST * shown.contrast})`;
  // The names of several contests are not evenly spaced, so two marks do not locate them.
  const canMark = isPlain && row !== undefined && (row === null || !hasContests(row.rules));
  const look = { name, filter, zoom: shown.zoom };
  return (
    <section class="pictures" aria-label={say.queues.photos}>
      {problem !== null && <Says what="wrong">{problem}</Says>}
      <CodeWarnings album={album} rules={row?.rules} />
      {projection !== null && photograph.hasRoomBeside && <p class="wait">{printed.showsMore}</p>}
      <div class="picture" tabIndex={0} role="region" aria-label={name}>
        {address !== null && projection !== null && (
          <StraightSheet
            key={projection}
            {...look}
            address={address}
            projection={projection}
            typed={typed}
            failed={() => setOriginal(true)}
          />
        )}
        {isPlain && (
          <PlainPicture {...look} address={address} turn={turn} band={bandOf(shown, row ?? null)} mark={marking.mark} />
        )}
      </div>
      <div class="tools">
        {marking.mark !== null && isPlain ? (
          <strong role="status">{marking.prompt}</strong>
        ) : (
          <>
            {sheet?.projection != null &&
              tool(isOriginal ? "straight" : "tilted", isOriginal ? printed.straightened : printed.original, () =>
                setOriginal(!isOriginal),
              )}
            <Adjustments album={album} canTurn={isPlain} />
            {canMark && tool("rows", say.markRows, marking.start)}
            {photographs.length > 1 && <Button text={name} onClick={next} />}
            {children}
          </>
        )}
      </div>
    </section>
  );
}

const tool = (icon: keyof typeof ICONS, label: string, work: () => void) => (
  <button type="button" onClick={work}>
    <svg viewBox="0 0 20 20" aria-hidden="true">
      <path d={ICONS[icon]} />
    </svg>
    {label}
  </button>
);

function Adjustments({ album: { shown, change }, canTurn }: { album: Album; canTurn: boolean }) {
  const { turn, zoom, brightness, contrast } = shown;
  return (
    <>
      {canTurn && tool("left", say.turnLeft, () => change({ turn: rotated(turn, 3), rows: null }))}
      {canTurn && tool("right", say.turnRight, () => change({ turn: rotated(turn, 1), rows: null }))}
      {tool("zoom", zoom === "quadruple" ? say.whole : say.zoom, () =>
        change({ zoom: ZOOMS[ZOOMS.indexOf(zoom) + 1] ?? "whole" }),
      )}
      {tool("sun", say.brighter, () => change({ brightness: (brightness + 1) % STEPS }))}
      {tool("half", say.contrast, () => change({ contrast: (contrast + 1) % STEPS }))}
    </>
  );
}

/** Takes a place in thousandths of the picture's height. Null if rows cannot be marked. */
type MarkRow = ((place: number) => void) | null;

/** A person marks the first row and then the last one. */
function useMarking(change: Album["change"]): { start: () => void; prompt: string; mark: MarkRow } {
  const [marked, setMarked] = useState<{ first: number | null } | null>(null);
  const first = marked?.first ?? null;
  const mark = (place: number): void => {
    setMarked(first === null ? { first: place } : null);
    if (first === null) return;
    change({ rows: { first: Math.min(first, place), last: Math.max(first, place) } });
    document.querySelector<HTMLElement>(".grid [data-next]")?.focus();
  };
  return {
    start: () => setMarked({ first: null }),
    prompt: first === null ? say.markFirst : say.markLast,
    mark: marked === null ? null : mark,
  };
}

/** A row's place, in shares of the picture's height. */
interface Band {
  middle: number;
  height: number;
}

function bandOf({ rows }: Shown, row: Row | null): Band | null {
  if (rows === null || row?.at == null || hasContests(row.rules)) return null;
  const height = (rows.last - rows.first) / 1000 / Math.max(row.rules.groups.length - 1, 1);
  return { middle: rows.first / 1000 + row.at * height, height };
}

interface PlainProps extends Pick<Shown, "turn" | "zoom"> {
  address: string;
  name: string;
  filter: string;
  band: Band | null;
  mark: MarkRow;
}

/** The whole photograph. */
function PlainPicture({ address, name, turn, zoom, filter, band, mark }: PlainProps) {
  const [ratio, setRatio] = useState(1);
  const paper = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const region = paper.current?.parentElement;
    if (region != null && band !== null) region.scrollTop = band.middle * region.scrollHeight - region.clientHeight / 2;
  }, [band?.middle, zoom, address, ratio]);
  const point = ({ clientY, currentTarget }: MouseEvent & { currentTarget: HTMLElement }): void => {
    const { top, height } = currentTarget.getBoundingClientRect();
    mark?.(Math.round((1000 * (clientY - top)) / height));
  };
  const isLying = turn === "right" || turn === "left";
  return (
    // biome-ignore lint/a11y: a click gives a place in the picture, and typing works without marked rows
    <div
      ref={paper}
      class={`paper zoom-${zoom} ${mark === null ? "" : "marking"}`}
      style={`--ratio: ${isLying ? 1 / ratio : ratio}`}
      onClick={point}
    >
      <img
        class={`turn-${turn}`}
        src={address}
        alt={name}
        onLoad={({ currentTarget: image }) => setRatio(image.naturalWidth / image.naturalHeight)}
        style={`filter: ${filter}`}
      />
      {band !== null && (
        <i class="now" style={`top: ${100 * (band.middle - band.height / 2)}%; height: ${100 * band.height}%`} />
      )}
    </div>
  );
}
