/** The ways to leave an item without a report. They are in one menu, and those that discard work ask first. */
import { useState } from "preact/hooks";
import { ActButton } from "./button.tsx";
import { type CurrentItem, hasSignature, numbersOf } from "./current-item.ts";
import { Menu } from "./menu.tsx";
import { Problem } from "./problem.tsx";
import type { Ending } from "./session.ts";
import { Dialog, SureButton } from "./sure.tsx";
import { TextField } from "./text-field.tsx";
import { useTyped } from "./typed.ts";
import { say } from "./words.ts";

/** The time until a chair who does not answer is called again. */
const AGAIN_MINUTES = 5;

export function Ends({ current }: { current: CurrentItem }) {
  const { desk, item, does } = current;
  const { call, review } = item.matter;
  const isSigned = hasSignature(item);
  const endings: [string, Ending][] =
    call === undefined
      ? [
          [say.settled, "settled"],
          [say.junkPhoto, "junk"],
        ]
      : [
          [say.settled, "settled"],
          [say.press, "press"],
          [say.junk, "junk"],
        ];
  // Only a supervisor may discard what another person has entered.
  const mayClose = review === undefined && (!isSigned || desk.me?.role === "supervisor");
  return (
    <Menu name={say.cannotFinish}>
      {call === undefined ? (
        <ActButton does={does} act={{ later: { item: item.id, minutes: 0 } }} kind="plain">
          {say.laterPhoto}
        </ActButton>
      ) : (
        <CallLater current={current} kind="plain" />
      )}
      {desk.me?.role !== "supervisor" && (
        <ActButton does={does} act={{ hand_over: { item: item.id, why: "" } }} kind="plain">
          {say.supervisor}
        </ActButton>
      )}
      {mayClose &&
        endings.map(([label, ending]) => (
          <SureButton
            key={label}
            kind="plain"
            question={`${label}? ${isSigned ? say.discardsSigned : say.recordsNothing} ${item.asked?.length ? say.dropsQuestion : ""}`.trim()}
            work={() => does({ end: { item: item.id, ending } })}
          >
            {label}
          </SureButton>
        ))}
    </Menu>
  );
}

/** Puts a call back into the queue. Nobody could call back without a number, so it asks for one. */
export function CallLater({ current: { item, does }, kind }: { current: CurrentItem; kind: "plain" | "second" }) {
  const [isAsking, setAsking] = useState(false);
  const later = { later: { item: item.id, minutes: AGAIN_MINUTES } };
  if (numbersOf(item).length > 0 && !isAsking)
    return (
      <ActButton does={does} act={later} kind={kind}>
        {say.noAnswer}
      </ActButton>
    );
  return (
    <>
      <button class={kind} type="button" onClick={() => setAsking(true)}>
        {say.later}
      </button>
      {isAsking && (
        <Dialog title={say.later} close={() => setAsking(false)}>
          <AskNumber item={item} does={does} next={() => does(later)} />
          <button class="plain" type="button" onClick={() => setAsking(false)}>
            {say.cancel}
          </button>
        </Dialog>
      )}
    </>
  );
}

export function AskNumber({ item, does, next }: Pick<CurrentItem, "item" | "does"> & { next?: () => unknown }) {
  const [phone, setPhone] = useTyped(`${item.id} phone`, "");
  const [problem, setProblem] = useState<string | null>(null);
  const reach = async (event: Event): Promise<void> => {
    event.preventDefault();
    if (!/\d/.test(phone)) return setProblem(say.numberMissing);
    const contact = { phone, caller: item.matter.call?.caller ?? "" };
    if ((await does({ reach: { item: item.id, contact } }, setProblem)) !== null) next?.();
  };
  return (
    <form onSubmit={reach}>
      <p class="say">{say.askNumber}</p>
      <TextField id="phone" label={say.phone} inputmode="tel" value={phone} change={setPhone} isNext />
      <Problem text={problem} />
      <button type="submit">{say.goOn}</button>
    </form>
  );
}

/** Moves an item to another precinct. That discards its entries, because they were signed for this one. */
export const WrongPrecinct = ({ current: { item }, change }: { current: CurrentItem; change: () => void }) =>
  hasSignature(item) ? (
    <SureButton question={`${say.elsewhere}? ${say.discardsSigned}`} work={change}>
      {say.elsewhere}
    </SureButton>
  ) : (
    <button class="second" type="button" onClick={change}>
      {say.elsewhere}
    </button>
  );

/** People's remarks about an item. */
export const Remarks = ({ item: { remarks } }: Pick<CurrentItem, "item">) => (
  <>
    {remarks
      .filter(({ text }) => text !== "")
      .map(({ by, text }) => (
        <p key={text} class="wait">
          {by === "" ? "" : `${by}: `}
          {text}
        </p>
      ))}
  </>
);
