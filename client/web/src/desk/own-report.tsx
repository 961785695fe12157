/** A chair who tired of waiting for the second call, and has sent her report from her page. */
import type { SheetOfUnit } from "../shared/api.ts";
import { Says } from "../shared/frame.tsx";
import { typeOf, valueIn } from "../shared/lines.ts";
import type { Reported } from "../shared/report/reported.ts";
import { ActButton } from "./button.tsx";
import type { CurrentItem } from "./current-item.ts";
import type { Item } from "./session.ts";
import { say } from "./words.ts";

/** Whether the current report is the chair's own, and the operator who signed first did not know it. */
export const isSentSince = ({ matter, corrects }: Item, { head }: SheetOfUnit, { note }: Reported): boolean =>
  matter.call !== undefined &&
  corrects != null &&
  corrects !== head?.leaf_hash &&
  typeOf(note) === "submission" &&
  valueIn(note, "channel") === undefined;

/** The call may have corrected this very report, so the chair decides. Closing can be undone. */
export const OwnReport = ({ current: { item, does }, at }: { current: CurrentItem; at: string }) => (
  <div class="own-report">
    <Says what="again">{say.ownReport.sent(at)}</Says>
    <ActButton does={does} act={{ end: { item: item.id, ending: "settled" } }}>
      {say.ownReport.end}
    </ActButton>
  </div>
);
