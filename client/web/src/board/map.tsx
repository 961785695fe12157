/**
 * The map of counties, shown if the counties' ids are those of the Census Bureau. The table below it has the same
 * content as text.
 */
import maps, { type CountyMap } from "counties:all";
import { useEffect, useState } from "preact/hooks";
import type { Area } from "../api.ts";
import { words } from "../words/index.ts";
import { type Looks, Spot, lookOf } from "./colours.tsx";
import { addressOf } from "./counties.tsx";
import { type DataSet, groupsIn } from "./sets.ts";

/** From these shares of a county on, a lead is clear or large and has a stronger colour. */
const [CLEAR, LARGE] = [0.05, 0.15];

/** Opacities of a narrow, a clear and a large lead. */
const STRENGTHS = [0.35, 0.65, 1];

interface Leader { group: string; name: string; strength: number }

export function MapOfCounties({ areas, looks, set }: { areas: readonly Area[]; looks: Looks; set: DataSet }) {
  const [map, setMap] = useState<CountyMap | null>(null);
  const state = areas[0]?.id.slice(0, 2) ?? "";
  useEffect(() => {
    void maps[state]?.().then(({ default: found }) => setMap(found), () => undefined);
  }, [state]);
  if (map === null || !areas.every(({ id }) => id in map.paths)) return null;
  const leaders = new Map(areas.flatMap((area) => { const leader = leaderOf(area, set); return leader === null ? [] : [[area.id, leader] as const]; }));
  const legend = new Map([...leaders.values()].map(({ group, name }) => [group, name]));
  return (
    <figure>
      <svg class="map" viewBox={`-2 -2 ${map.width + 4} ${map.height + 4}`} role="img" aria-label={words.mapLabel}>
        <defs><pattern id="stripes" width="8" height="8" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M0,0h4v8h-4z" /></pattern></defs>
        {Object.entries(map.paths).filter(([id]) => !areas.some((area) => area.id === id)).map(([id, path]) => <path key={id} d={path} class="none" />)}
        {areas.map((area) => {
          const leader = leaders.get(area.id);
          const colour = leader === undefined ? "nobody" : lookOf(looks, leader.group).colour;
          return <path key={area.id} d={map.paths[area.id]} class={colour} fill-opacity={leader?.strength} onClick={() => { location.hash = addressOf(area); }}><title>{area.name}</title></path>;
        })}
        {areas.filter((area) => leaders.has(area.id) && area.units_released < area.units_total).map(({ id }) => <path key={id} d={map.paths[id]} class="part" />)}
        {areas.map(({ id }) => {
          const [x, y] = map.middles[id] ?? [0, 0];
          return leaders.has(id) && <text key={id} x={x} y={y}>{lookOf(looks, leaders.get(id)?.group ?? "").short}</text>;
        })}
      </svg>
      <figcaption class="soft">
        <ul class="legend">{[...legend].map(([group, name]) => <li key={group}><Spot look={lookOf(looks, group)} /><b>{lookOf(looks, group).short}</b> {name}</li>)}</ul>
        {words.aboutMap}
      </figcaption>
    </figure>
  );
}

function leaderOf({ groups }: Area, set: DataSet): Leader | null {
  const sorted = groupsIn(groups).sort((a, b) => set.weight(b) - set.weight(a));
  const [first, second] = sorted;
  // In a tie no group has the county's colour.
  if (first === undefined || set.weight(first) === (second === undefined ? 0 : set.weight(second))) return null;
  const all = sorted.reduce((sum, row) => sum + set.weight(row), 0);
  const lead = (set.weight(first) - (second === undefined ? 0 : set.weight(second))) / all;
  return { group: first.group, name: first.name, strength: STRENGTHS[Number(lead >= CLEAR) + Number(lead >= LARGE)] ?? 1 };
}
