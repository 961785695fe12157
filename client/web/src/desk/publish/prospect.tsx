/** Whether the open precincts matter, as the nodes compute it from everything on record. */
import { useState } from "preact/hooks";
import { get, type Outlook } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import { useRepeated } from "../../shared/repeated.ts";
import { withContest } from "../../shared/results/addresses.ts";
import type { Totals } from "../../shared/results/documents.ts";
import { REFRESH_MS } from "../act-effect.ts";
import { partsOf } from "./contests.tsx";
import { say } from "./words.ts";

/** `open` is the number of precincts that are missing or under review. */
export function Prospect({ totals, open }: { totals: Totals; open: number }) {
  /** The names of the undecided contests. The only count of an election has an empty name. */
  const [undecided, setUndecided] = useState<readonly string[] | null>(null);
  const look = async (): Promise<void> => {
    const found = await Promise.all(
      partsOf(totals).map(async ({ contest = null, contest_name: name }) => {
        const { contests } = await get<Outlook>(withContest("/v1/outlook?unreleased=true", contest));
        const whole = contests.find(({ id }) => id === "state");
        const isSafe = whole !== undefined && (whole.outcome_decided ?? whole.decided);
        return isSafe ? [] : [name ?? ""];
      }),
    );
    setUndecided(found.flat());
  };
  useRepeated(() => void look().catch(() => setUndecided(null)), 3 * REFRESH_MS, [open]);
  if (undecided === null) return null;
  if (undecided.length === 0) return <p class="soft">{say.decided}</p>;
  return <Says what="again">{say.undecided(undecided.filter(Boolean))}</Says>;
}
