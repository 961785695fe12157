/** The line above a headline: how official the figures are, and how old. */

import { ARCHIVED_AT, hasResults, type Lag, type Totals } from "../shared/results/documents.ts";
import { areOld, type Live, serverTime } from "../shared/results/live.ts";
import { embargoStatus, embargoWords } from "../shared/words/embargo.ts";
import { day, time, words } from "../shared/words/index.ts";

const TAGS: Partial<Record<string, string>> = words.tag;

/** The time and the age are those of the oldest document on the page. */
export function State({ totals, live, lags }: { totals: Totals; live: Live; lags: readonly (Lag | null)[] }) {
  const at = lags.reduce<Date>((oldest, lag) => (lag instanceof Date && lag < oldest ? lag : oldest), live.at);
  const seconds = live.seconds + Math.floor((live.at.getTime() - at.getTime()) / 1000);
  const { isPolling } = live;
  const isOld = areOld({ seconds, isPolling });
  const tag = tagOf(totals, isOld || lags.some((lag) => lag instanceof Date));
  const recovered = totals.recovered == null ? null : new Date(1000 * totals.recovered);
  return (
    <p class="state">
      <b class={`tag ${tag}`}>{totals.embargoed ? embargoWords.tag : (TAGS[tag] ?? words.tag.unofficial)}</b>
      <span class="updated">
        {(ARCHIVED_AT === null ? words.updated : words.archived)(time(at), day(at))}
        {isPolling && !isOld && ` · ${words.ago(seconds)}`}
      </span>
      {isOld && <Outdated text={words.old(seconds)} />}
      {recovered !== null && <span>{words.recovered(time(recovered), day(recovered))}</span>}
      {lags.includes("missing") && <Outdated text={words.partMissing} />}
    </p>
  );
}

const Outdated = ({ text }: { text: string }) => (
  <strong class="old" role="status">
    ! {text}
  </strong>
);

function tagOf(totals: Totals, isOld: boolean): string {
  const { official = "unofficial", withheld } = totals;
  // Old totals may have been withheld since, and a document that is older than them may have other figures.
  if (official === "certified" && isOld) return "copy";
  if (official !== "unofficial" || hasResults(totals)) return official;
  return withheld.some(({ units }) => units > 0) ? "unpublished" : "none";
}

/** When the figures are expected, if they are under embargo. */
export const EmbargoLine = ({ totals }: { totals: Totals }) =>
  totals.embargoed ? (
    <p class="status embargo">{embargoStatus(totals.first_results, ARCHIVED_AT ?? serverTime())}</p>
  ) : null;

/** The results that publishers withhold, and why. Under embargo there are no reasons, which might quote figures. */
export function Holds({ holds }: { holds: Totals["withheld"] }) {
  // An emergency stop is also signed for each place that an earlier act has named.
  const stop = holds.find(({ scope }) => scope === "all");
  const ofStop = holds.filter(({ reason }) => stop !== undefined && reason === stop.reason);
  const others = holds.filter((hold) => !ofStop.includes(hold) && hold.units > 0);
  const stopped = ofStop.reduce((sum, { units }) => sum + units, 0);
  const shown = stop === undefined ? others : [{ ...stop, units: stopped }, ...others];
  return shown.map(({ scope, name, reason, units }) => (
    <p key={scope} class="hold">
      <b>{words.withheld(name, units)}</b>{" "}
      {reason && (
        <>
          {words.theirReason} <q>{reason}</q>
        </>
      )}
    </p>
  ));
}
