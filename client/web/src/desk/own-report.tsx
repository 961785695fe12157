/** A chair who tired of waiting for the second call, and has sent her report from her page. */
import { Says } from "../shared/frame.tsx";
import { typeOf, valueIn } from "../shared/lines.ts";
import type { Reported } from "../shared/report/reported.ts";
import { ActButton } from "./button.tsx";
import type { CurrentItem } from "./current-item.ts";
import type { Item } from "./session.ts";
import { say } from "./words.ts";

/** A report from further in the future has the time of a wrong clock, which does not tell when it was sent. */
const CLOCK_MS = 60_000;

/** Whether the current report is the chair's own, and not older than the call. Reports have their time in seconds. */
export const isSentSince = ({ came, matter }: Item, { note, signedMs }: Reported): boolean =>
  matter.call !== undefined &&
  typeOf(note) === "submission" &&
  valueIn(note, "channel") === undefined &&
  signedMs + 1_000 > came &&
  signedMs < Date.now() + CLOCK_MS;

/** The first call may have corrected this very report, so the chair decides. Closing can be undone. */
export const OwnReport = ({ current: { item, does }, at }: { current: CurrentItem; at: string }) => (
  <div class="own-report">
    <Says what="again">{say.ownReport.sent(at)}</Says>
    <ActButton does={does} act={{ end: { item: item.id, ending: "settled" } }}>
      {say.ownReport.end}
    </ActButton>
  </div>
);
