/** How far the results were checked against paper. It prevents no certification: the party's rules decide. */
import { type Canvass, get } from "../../shared/api.ts";
import { say } from "../paper/words.ts";
import { useRead } from "../reader.ts";

/** Withheld precincts are certified too, so the lines include them. */
export function CanvassLines() {
  const canvass = useRead(() => get<Canvass>("/v1/canvass?unreleased=true", "no-cache"));
  if (canvass === null) return <p role="status">{say.readingCanvass}</p>;
  return (
    <p class={canvass.counts.checked === canvass.counts.units ? "done" : "again"}>
      <b>{say.summary(canvass)}</b>
      {canvass.contests?.map((contest) => (
        <span key={contest.contest}>
          <br />
          <b>{contest.contest_name}</b> – {say.outlook({ ...canvass, ...contest })}
        </span>
      )) ?? (
        <>
          <br />
          {say.outlook(canvass)}
        </>
      )}
    </p>
  );
}
