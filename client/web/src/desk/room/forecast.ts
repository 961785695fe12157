/** The expected time of the last precinct's report, as a sentence. */
import { minute } from "../../shared/words/index.ts";
import type { RoomState } from "../session.ts";
import type { RoomWords } from "./en.ts";

type Forecast = RoomState["forecast"];

/** A shorter time without a report is not worth a sentence. */
const QUIET_SECONDS = 120;

/** For how long no report has come, if some are missing and the nodes no longer give a forecast. */
export function quietSeconds({
  reported,
  expected,
  last_in_seconds: last,
  quiet_seconds: quiet,
}: Forecast): number | null {
  return reported < expected && last === null && quiet != null && quiet >= QUIET_SECONDS ? quiet : null;
}

/** `now` is in Unix milliseconds. */
export function forecastIn(forecast: Forecast, now: number, say: RoomWords): string {
  const { reported, expected, last_in_seconds: last, free_people: people, last_with_them_seconds: earlier } = forecast;
  if (reported >= expected) return say.allReported;
  if (reported === 0) return say.noneReported;
  const quiet = quietSeconds(forecast);
  if (quiet !== null) return `${say.quiet(quiet)}.`;
  if (last === null) return say.paceUnknown;
  // It is rounded up, because the current minute would read as a time that has passed.
  const at = (seconds: number): string => minute(new Date(Math.ceil((now / 1000 + seconds) / 60) * 60_000));
  // More people are only suggested if they save at least a minute.
  return earlier === null || at(earlier) === at(last)
    ? say.lastAt(at(last))
    : say.lastWithMore(at(last), people, at(earlier));
}
