/** The map of counties. The table has the same content as text. */
import maps, { type CountyMap } from "counties:all";
import { useEffect, useState } from "preact/hooks";
import { addressOfArea } from "../shared/results/addresses.ts";
import { type Area, type Counties, publishedIn, type Totals } from "../shared/results/documents.ts";
import { count } from "../shared/results/numbers.ts";
import { colourOf, type DataSet, type Ranking, rankingOf } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { shareInWords } from "../shared/words/method.ts";
import { outcomeWords } from "../shared/words/outcome.ts";
import { type Look, lookOf, lookOfSupport } from "./looks.ts";
import { shareInCounty } from "./outcome.tsx";
import { Filled, Swatch, Textures } from "./textures.tsx";

/** The number of large counties that are named, and the distance that their names need, in units of the map. */
const [NAMED, APART_X, APART_Y] = [4, 130, 36];

const SHADES = [0, 1, 2] as const;

interface Props {
  totals: Totals;
  map: CountyMap;
  counties: Counties;
  set: DataSet;
}

interface RankedArea {
  area: Area;
  ranking: Ranking;
  look: Look;
}

export function MapOfCounties({ totals, map, counties: { counties: areas }, set }: Props) {
  const [selected, select] = useState<string | null>(null);
  const question = set.at === 0 ? questionOf(totals) : null;
  const ranked = areas.map((area): RankedArea => {
    const ranking = rankingOf(totals.groups, area, set.at);
    const support = area.being_checked?.length ? null : area.support;
    return {
      area,
      ranking,
      look: question && support ? lookOfSupport(support, question.colours) : lookOf(area, ranking),
    };
  });
  const card = ranked.find(({ area }) => area.id === selected);
  // A finger selects a county, and the card has the link. A mouse has selected it before the click.
  const pressed = ({ pointerType, button }: PointerEvent, id: string): void => {
    if (pointerType !== "mouse") select(id === selected ? null : id);
    else if (button === 0) location.hash = addressOfArea(id);
  };
  const hovered = ({ pointerType }: PointerEvent, id: string | null): void => {
    if (pointerType === "mouse") select(id);
  };
  return (
    <figure class="atlas">
      <figcaption>
        <h2>{question ? question.title : totals.question ? contestWords.answerByCounty : words.whoLeads}</h2>
        <small class="wider quiet">{words.selectCounty}</small>
      </figcaption>
      <div class="sheet" onPointerLeave={(event) => hovered(event, null)}>
        <svg class="map" viewBox={`-2 -2 ${map.width + 4} ${map.height + 4}`} role="img" aria-label={words.mapLabel}>
          <Textures />
          {Object.entries(map.paths)
            .filter(([id]) => !areas.some((area) => outlineOf(area) === id))
            .map(([id, path]) => (
              <path key={id} d={path} class="none" />
            ))}
          {ranked.map(({ area, look }) => (
            <g
              key={area.id}
              onPointerEnter={(event) => hovered(event, area.id)}
              onPointerUp={(event) => pressed(event, area.id)}
            >
              <Filled path={map.paths[outlineOf(area)] ?? ""} look={look} />
            </g>
          ))}
          {card !== undefined && <path class="selected" d={map.paths[outlineOf(card.area)]} />}
          {named(map, areas).map(({ id, name, x, y }) => (
            <text key={id} x={x} y={y}>
              {name}
            </text>
          ))}
        </svg>
        {card !== undefined && <Card totals={totals} map={map} {...card} />}
      </div>
      <Key totals={totals} set={set} ranked={ranked} sides={question?.colours} />
    </figure>
  );
}

/** The Census Bureau's code of a county. If the nodes name none, the id may be that code. */
const outlineOf = ({ outline, id }: Area): string => outline ?? id;

/** Loads the outlines of the counties' state. Null if they have no map, or if it cannot be loaded. */
export function useOutlines(counties: readonly Area[]): CountyMap | "loading" | null {
  const [loaded, setLoaded] = useState<Partial<Record<string, CountyMap | null>>>({});
  const codes = counties.map(outlineOf);
  const state = codes.every((code) => /^\d{5}$/.test(code)) ? (codes[0]?.slice(0, 2) ?? "") : "";
  const load = maps[state];
  useEffect(() => {
    void load?.().then(
      ({ default: map }) => setLoaded({ [state]: map }),
      () => setLoaded({ [state]: null }),
    );
  }, [state]);
  if (load === undefined) return null;
  const map = loaded[state];
  if (map === undefined) return "loading";
  return map !== null && codes.every((code) => code in map.paths) ? map : null;
}

/** For a question with a threshold: the map's title, and the colours below and above the threshold. */
function questionOf({ groups, whole }: Totals): { title: string; colours: string[] } | null {
  const threshold = whole.outcome?.threshold;
  const answer = groups.find(({ id }) => id === threshold?.answer);
  if (threshold == null || answer === undefined) return null;
  const against = groups.find((group) => group !== answer && group.can_lead) ?? { colour: null };
  // An answer that has never led has no colour, and the two sides must differ.
  const other = (colour: number | null): string => (colour === 0 ? "g1" : "g0");
  const favour = answer.colour === null ? other(against.colour) : colourOf(answer);
  const colours = [against.colour === null ? other(Number(favour.slice(1))) : colourOf(against), favour];
  return { title: outcomeWords.support(label(answer.name), shareInWords(threshold)), colours };
}

/** The largest counties whose names fit. */
function named(map: CountyMap, areas: readonly Area[]): { id: string; name: string; x: number; y: number }[] {
  const names: ReturnType<typeof named> = [];
  for (const area of [...areas].sort((one, other) => other.progress.units - one.progress.units)) {
    const { id, name } = area;
    const [middle = 0, y = 0] = map.middles[outlineOf(area)] ?? [];
    const x = Math.min(Math.max(middle, 5 * name.length), map.width - 5 * name.length);
    const isFree = names.every((other) => Math.abs(other.x - x) > APART_X || Math.abs(other.y - y) > APART_Y);
    if (isFree && names.length < NAMED) names.push({ id, name, x, y });
  }
  return names;
}

function Card({ totals, map, area, ranking: { rows, sum } }: Pick<Props, "totals" | "map"> & RankedArea) {
  const [x = 0, y = 0] = map.middles[outlineOf(area)] ?? [];
  const [left, top] = [(100 * x) / map.width, (100 * y) / map.height];
  const place = {
    [left < 50 ? "left" : "right"]: `${Math.min(left, 100 - left) + 2}%`,
    [top < 50 ? "top" : "bottom"]: `${Math.min(top, 100 - top) + 5}%`,
  };
  return (
    <div class="card" style={place}>
      <p>
        <a href={addressOfArea(area.id)}>{area.name}</a>
        {area.progress.impossible > 0 && "†"}
        <small>{words.inOf(count(publishedIn(area.progress)), count(area.progress.units))}</small>
      </p>
      {rows
        .slice(0, 3)
        .filter(({ value }) => value > 0)
        .map((row) => (
          <p key={row.id}>
            <span>
              <i class={`dot ${colourOf(row)}`} />
              {row.name}
            </span>
            <b>{shareInCounty(totals, area.support, row.id, row.value, sum)}</b>
          </p>
        ))}
    </div>
  );
}

interface KeyProps {
  totals: Totals;
  set: DataSet;
  ranked: readonly RankedArea[];
  /** The colours below and above the threshold of a question. */
  sides: string[] | undefined;
}

function Key({ totals, set, ranked, sides }: KeyProps) {
  const leads = (id: string): boolean =>
    ranked.some(({ look, ranking }) => look.shade !== undefined && ranking.leaders[0]?.id === id);
  const leaders = rankingOf(totals.groups, totals.whole, set.at).rows.filter(({ id }) => leads(id));
  const uncoloured = leaders.filter(({ colour }) => colour === null).map(({ name }) => name);
  const ramps = sides?.map((colour, at) => ({ name: outcomeWords.sides[at], colour })).reverse() ?? [
    ...leaders.filter(({ colour }) => colour !== null).map((row) => ({ name: row.name, colour: colourOf(row) })),
    ...(uncoloured.length === 0 ? [] : [{ name: uncoloured.join(", "), colour: "others" }]),
  ];
  const plain = Object.entries({
    tie: words.tied,
    written: words.writeInsAhead,
    uncalled: words.noLeader,
    nobody: words.nonePublished,
  }).filter(([fill]) => ranked.some(({ look }) => look.fill === fill));
  return (
    <>
      <ul class="ramps">
        {ramps.map(({ name, colour }) => (
          <li key={colour}>
            {name}
            <span>
              {SHADES.map((shade) => (
                <Swatch key={shade} look={{ fill: colour, shade }} />
              ))}
            </span>
          </li>
        ))}
        {plain.map(([fill, meaning]) => (
          <li key={fill}>
            {meaning}
            <span>
              <Swatch look={{ fill }} />
            </span>
          </li>
        ))}
      </ul>
      <p class="notes">{sides === undefined ? words.aboutMap(set.name) : outcomeWords.aboutSupport}</p>
    </>
  );
}
