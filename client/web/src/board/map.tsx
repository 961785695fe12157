/** The map of counties, shown if their ids are those of the Census Bureau. The table has the same content as text. */
import maps, { type CountyMap } from "counties:all";
import { useEffect, useState } from "preact/hooks";
import { addressOfArea } from "../shared/results/addresses.ts";
import type { Area, Totals } from "../shared/results/documents.ts";
import { publishedIn } from "../shared/results/documents.ts";
import { count, share } from "../shared/results/numbers.ts";
import { colourOf, type DataSet, type Ranking, rankingOf } from "../shared/results/ranking.ts";
import { contestWords } from "../shared/words/contests.ts";
import { words } from "../shared/words/index.ts";

/** The number of large counties that are named, and the distance that their names need, in units of the map. */
const [NAMED, APART_X, APART_Y] = [4, 130, 36];

const SHADES = [0, 1, 2] as const;

/** A lead of 5 points has the second shade, and one of 10 the third. */
const shadeOf = ({ margin, sum }: Ranking): number => Number(20 * margin >= sum) + Number(10 * margin >= sum);

function lookOf(ranking: Ranking): string {
  const [leader, tied] = ranking.leaders;
  if (leader === undefined) return ranking.sum === 0 ? "nobody" : "uncalled";
  return tied === undefined ? `${colourOf(leader)} shade${shadeOf(ranking)}` : "tie";
}

export function MapOfCounties({ totals, areas, set }: { totals: Totals; areas: readonly Area[]; set: DataSet }) {
  const [map, setMap] = useState<CountyMap | null>(null);
  const [selected, select] = useState<string | null>(null);
  const state = areas[0]?.id.slice(0, 2) ?? "";
  useEffect(() => {
    void maps[state]?.().then(
      ({ default: found }) => setMap(found),
      () => undefined,
    );
  }, [state]);
  if (map === null || !areas.every(({ id }) => id in map.paths)) return null;
  const ranked = areas.map((area) => ({ area, ranking: rankingOf(totals.groups, area, set.at) }));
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
        <h2>{totals.question ? contestWords.answerByCounty : words.whoLeads}</h2>
        <small class="wider quiet">{words.selectCounty}</small>
      </figcaption>
      <div class="sheet" onPointerLeave={(event) => hovered(event, null)}>
        <svg class="map" viewBox={`-2 -2 ${map.width + 4} ${map.height + 4}`} role="img" aria-label={words.mapLabel}>
          {Object.entries(map.paths)
            .filter(([id]) => !areas.some((area) => area.id === id))
            .map(([id, path]) => (
              <path key={id} d={path} class="none" />
            ))}
          {ranked.map(({ area: { id }, ranking }) => (
            <path
              key={id}
              d={map.paths[id]}
              class={lookOf(ranking)}
              onPointerEnter={(event) => hovered(event, id)}
              onPointerUp={(event) => pressed(event, id)}
            />
          ))}
          {card !== undefined && <path class="selected" d={map.paths[card.area.id]} />}
          {named(map, areas).map(({ id, name, x, y }) => (
            <text key={id} x={x} y={y}>
              {name}
            </text>
          ))}
        </svg>
        {card !== undefined && <Card map={map} {...card} />}
      </div>
      <Key totals={totals} set={set} rankings={ranked.map(({ ranking }) => ranking)} />
    </figure>
  );
}

/** The largest counties whose names fit. */
function named(map: CountyMap, areas: readonly Area[]): { id: string; name: string; x: number; y: number }[] {
  const names: ReturnType<typeof named> = [];
  for (const { id, name } of [...areas].sort((one, other) => other.progress.units - one.progress.units)) {
    const [middle = 0, y = 0] = map.middles[id] ?? [];
    const x = Math.min(Math.max(middle, 5 * name.length), map.width - 5 * name.length);
    const isFree = names.every((other) => Math.abs(other.x - x) > APART_X || Math.abs(other.y - y) > APART_Y);
    if (isFree && names.length < NAMED) names.push({ id, name, x, y });
  }
  return names;
}

function Card({ map, area, ranking: { rows, sum } }: { map: CountyMap; area: Area; ranking: Ranking }) {
  const [x = 0, y = 0] = map.middles[area.id] ?? [];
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
            <b>{share(row.value, sum)}</b>
          </p>
        ))}
    </div>
  );
}

function Key({ totals, set, rankings }: { totals: Totals; set: DataSet; rankings: readonly Ranking[] }) {
  const leads = (id: string): boolean => rankings.some(({ leaders }) => leaders.length === 1 && leaders[0]?.id === id);
  const leaders = rankingOf(totals.groups, totals.whole, set.at).rows.filter(({ id }) => leads(id));
  const uncoloured = leaders.filter(({ colour }) => colour === null).map(({ name }) => name);
  const ramps = [
    ...leaders.filter(({ colour }) => colour !== null).map((row) => ({ name: row.name, colour: colourOf(row) })),
    ...(uncoloured.length === 0 ? [] : [{ name: uncoloured.join(", "), colour: "others" }]),
  ];
  const plain = Object.entries({ tie: words.tied, uncalled: words.noLeader, nobody: words.nonePublished }).filter(
    ([look]) => rankings.some((ranking) => lookOf(ranking) === look),
  );
  return (
    <>
      <ul class="ramps">
        {ramps.map(({ name, colour }) => (
          <li key={colour}>
            {name}
            <span class={colour}>
              {SHADES.map((shade) => (
                <i key={shade} class={`shade${shade}`} />
              ))}
            </span>
          </li>
        ))}
        {plain.map(([look, meaning]) => (
          <li key={look}>
            {meaning}
            <span class={look}>
              <i />
            </span>
          </li>
        ))}
      </ul>
      <p class="notes">{words.aboutMap(set.name)}</p>
    </>
  );
}
