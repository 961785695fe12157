/** Warnings for a live election that has not opened. A report that is sent then is a trial, or counts like any other. */
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { date, time, words } from "../shared/words/report/index.ts";
import { say } from "./headquarters-words.ts";
import { Begin, type OpenedCard, practiceOf } from "./opened-card.tsx";
import type { Room } from "./steps.tsx";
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

/** The first question. Before the night it leads to the practice, and "Yes" is not the primary button. */
export function IsThisYours({ room, ...props }: Props & { room: Room }) {
  const { unit, leave } = props.card;
  const isBeforeNight = isEarly(props.card);
  return (
    <>
      <p>{words.report.isThisYours}</p>
      <h1 translate={false}>{unit.name}</h1>
      {!unit.name.includes(unit.county) && <p translate={false}>{unit.county}</p>}
      {isBeforeNight && <NotOpen {...props} />}
      {isBeforeNight && (
        <p>
          <a class="button" href={practiceOf(room)}>
            {words.report.practise}
          </a>
        </p>
      )}
      <div class="row">
        <Begin room={room} look={isBeforeNight ? "button second" : "button"}>
          {words.report.yes}
        </Begin>
        <Button class="second" text={words.report.no} onClick={leave} />
      </div>
    </>
  );
}

/** The link to the practice, if the first question has none. */
export const PractiseLater = ({ card, room }: { card: OpenedCard; room: Room }) =>
  isEarly(card) ? null : (
    <p>
      <a href={practiceOf(room)}>{words.report.practise}</a>
    </p>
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
