/** Warnings for a live election that has not opened. A report that is sent then counts like any other. */
import type { SheetOfUnit } from "../shared/api.ts";
import { Says } from "../shared/frame.tsx";
import { date, time, words } from "../shared/words/report/index.ts";
import { say } from "./headquarters-words.ts";

interface Props {
  unit: SheetOfUnit;
  /** The warning, from the time at which the election opens. */
  sentence?: (opens: string) => string;
}

function opening({ opens = 0 }: SheetOfUnit): string {
  const at = new Date(opens * 1000);
  return `${date(at)}, ${time(at)}`;
}

/** Leads to the practice, before the first question. */
export const PractiseFirst = ({ unit, practice, sentence = say.notOpen }: Props & { practice: string }) => (
  <>
    <Says what="again">{sentence(opening(unit))}</Says>
    <p>
      <a class="button" href={practice}>
        {words.report.practise}
      </a>
    </p>
  </>
);

/** Stands before the button that sends. The form is not sent until the box is ticked. */
export const SendEarly = ({ unit, sentence = say.notOpen }: Props) => (
  <>
    <Says what="again">{sentence(opening(unit))}</Says>
    <p>
      <label class="tick">
        <input type="checkbox" required /> {say.areReal}
      </label>
    </p>
  </>
);
