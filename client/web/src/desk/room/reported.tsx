/** How many precincts have reported, when the last one is expected, and the counties that are furthest behind. */
import { Button } from "../../shared/elements.tsx";
import { count } from "../../shared/words/index.ts";
import type { Chair } from "../chairs/state.ts";
import type { RoomState } from "../session.ts";
import { type Column, Sorted } from "../sorted.tsx";
import { say } from "../words.ts";
import { forecastIn } from "./forecast.ts";
import type { RoomProps } from "./props.ts";

const MOST_COUNTIES = 4;

interface Props extends Pick<RoomProps, "showChairs"> {
  forecast: RoomState["forecast"];
  chairs: readonly Chair[];
}

export function Reported({ forecast, chairs, showChairs }: Props) {
  const { reported, expected } = forecast;
  const counties = countiesBehind(chairs).slice(0, MOST_COUNTIES);
  const callButton = ({ name }: County) => (
    <Button
      class="second"
      text={say.room.callChairs}
      aria-label={`${say.room.callChairs}: ${name}`}
      onClick={() => showChairs("unreported", name)}
    />
  );
  const columns: Column<County>[] = [
    { head: say.room.behind, cell: ({ name }) => <span translate={false}>{name}</span> },
    { head: say.room.haveReported, isNumber: true, cell: (one) => say.sumOf(count(one.reported), count(one.all)) },
    { head: say.room.overdue, isNumber: true, cell: ({ late }) => count(late) },
    { head: null, cell: callButton },
  ];
  return (
    <section>
      <h2>{say.room.reported(count(reported), count(expected))}</h2>
      <div class="reported-share">
        <div style={{ width: `${(100 * reported) / Math.max(expected, 1)}%` }} />
      </div>
      <p class="soft">{forecastIn(forecast, Date.now(), say.room)}</p>
      {counties.length > 0 && (
        <Sorted label={say.room.behind} columns={columns} rows={counties} keyOf={({ name }) => name} />
      )}
    </section>
  );
}

interface County {
  name: string;
  reported: number;
  late: number;
  all: number;
}

/** The counties with missing precincts, the smallest reported share first. Satellites have no county. */
function countiesBehind(chairs: readonly Chair[]): County[] {
  const counties = new Map<string, County>();
  for (const { county: name, reported, late } of chairs) {
    const county = counties.get(name) ?? { name, reported: 0, late: 0, all: 0 };
    county.reported += Number(reported);
    county.late += Number(late);
    county.all += 1;
    counties.set(name, county);
  }
  return [...counties.values()]
    .filter(({ name, reported, all }) => name !== "" && reported < all)
    .sort((one, other) => one.reported / one.all - other.reported / other.all || other.all - one.all);
}
