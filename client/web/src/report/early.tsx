/** Warnings for a live election that has not opened. A report that is sent then is a trial, or counts like any other. */
import { Says } from "../shared/frame.tsx";
import { date, time, words } from "../shared/words/report/index.ts";
import { say } from "./headquarters-words.ts";
import type { OpenedCard } from "./opened-card.tsx";
import { isTrialTime } from "./trials.tsx";

interface Props {
  card: OpenedCard;
  /** The warning that it counts, from the time at which the election opens. */
  sentence?: (opens: string) => string;
}

function NotOpen({ card, sentence = say.notOpen }: Props) {
  const at = new Date((card.form.opens ?? 0) * 1000);
  return <Says what="again">{(isTrialTime(card) ? say.isTrial : sentence)(`${date(at)}, ${time(at)}`)}</Says>;
}

export const isEarly = (card: OpenedCard): boolean =>
  ((card.form.early_seconds ?? 0) > 0 && Date.now() < card.opensAt) || isTrialTime(card);

/** Leads to the practice, before the first question. */
export const PractiseFirst = ({ practice, ...props }: Props & { practice: string }) => (
  <>
    <NotOpen {...props} />
    <p>
      <a class="button" href={practice}>
        {words.report.practise}
      </a>
    </p>
  </>
);

/** Stands before the button that sends. A report that would count is not sent until the box is ticked. */
export const SendEarly = (props: Props) => (
  <>
    <NotOpen {...props} />
    {!isTrialTime(props.card) && (
      <p>
        <label class="tick">
          <input type="checkbox" required /> {say.areReal}
        </label>
      </p>
    )}
  </>
);
