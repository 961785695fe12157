/** The expected time of the last precinct's report, as a sentence. */
import { minute } from "../../shared/words/index.ts";
import type { RoomState } from "../session.ts";
import type { RoomWords } from "./en.ts";

type Forecast = RoomState["forecast"];

/** `now` is in Unix milliseconds. */
export function forecastIn({ reported, expected, last_in_seconds: last, free_people: people, last_with_them_seconds: earlier }: Forecast, now: number, say: Pick<RoomWords, "allReported" | "paceUnknown" | "lastAt" | "lastWithMore">): string {
  if (reported >= expected) return say.allReported;
  if (last === null) return say.paceUnknown;
  const at = (seconds: number): string => minute(new Date(now + seconds * 1000));
  // More people are only suggested if they save at least a minute.
  return earlier === null || at(earlier) === at(last) ? say.lastAt(at(last)) : say.lastWithMore(at(last), people, at(earlier));
}
