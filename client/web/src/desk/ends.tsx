/** The ways to leave an item without a report. They are in one menu, and those that discard work ask first. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { Button, submitting, TextField } from "../shared/elements.tsx";
import { ActButton } from "./button.tsx";
import { type CurrentItem, hasSignature, numbersOf } from "./current-item.ts";
import { Problem } from "./problem.tsx";
import { Dialog, SureButton } from "./sure.tsx";
import { useTyped } from "./typed.ts";
import { say } from "./words.ts";

/** The time until a chair who does not answer is called again. */
const AGAIN_MINUTES = 5;

export function Ends({ current }: { current: CurrentItem }) {
  const { desk, item, does } = current;
  const { call, review } = item.matter;
  const isSigned = hasSignature(item);
  const endings = call === undefined ? (["settled", "junk"] as const) : (["settled", "press", "junk"] as const);
  const labels = { settled: say.settled, press: say.press, junk: call === undefined ? say.junkPhoto : say.junk };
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
        endings.map((ending) => (
          <SureButton
            key={ending}
            kind="plain"
            question={`${labels[ending]}? ${isSigned ? say.discardsSigned : say.recordsNothing} ${item.asked?.length ? say.dropsQuestion : ""}`.trim()}
            work={() => does({ end: { item: item.id, ending } })}
          >
            {labels[ending]}
          </SureButton>
        ))}
    </Menu>
  );
}

/** A menu of buttons. Escape or a click elsewhere closes it. */
function Menu({ name, children }: { name: ComponentChildren; children: ComponentChildren }) {
  const menu = useRef<HTMLDetailsElement>(null);
  useEffect(() => {
    const close = (event: Event): void => {
      const { current } = menu;
      const isLeft =
        event instanceof KeyboardEvent ? event.key === "Escape" : current?.contains(event.target as Node) === false;
      if (current !== null && isLeft && current.querySelector("dialog") === null) current.open = false;
    };
    for (const kind of ["pointerdown", "keydown"]) addEventListener(kind, close);
    return () => {
      for (const kind of ["pointerdown", "keydown"]) removeEventListener(kind, close);
    };
  }, []);
  return (
    <details class="menu" ref={menu}>
      <summary>{name}</summary>
      <div>{children}</div>
    </details>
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
      <Button class={kind} text={say.later} onClick={() => setAsking(true)} />
      {isAsking && (
        <Dialog title={say.later} close={() => setAsking(false)}>
          <AskNumber item={item} does={does} next={() => does(later)} />
          <Button class="plain" text={say.cancel} onClick={() => setAsking(false)} />
        </Dialog>
      )}
    </>
  );
}

export function AskNumber({ item, does, next }: Pick<CurrentItem, "item" | "does"> & { next?: () => unknown }) {
  const [phone, setPhone] = useTyped(`${item.id} phone`, "");
  const [problem, setProblem] = useState<string | null>(null);
  const reach = async (): Promise<void> => {
    if (!/\d/.test(phone)) return setProblem(say.numberMissing);
    const contact = { phone, caller: item.matter.call?.caller ?? "" };
    if ((await does({ reach: { item: item.id, contact } }, setProblem)) !== null) next?.();
  };
  return (
    <form onSubmit={submitting(reach)}>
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
    <Button class="second" text={say.elsewhere} onClick={change} />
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
