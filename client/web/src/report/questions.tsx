/** Shows one question at a time. Real reports and practice use the same questions. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { Says } from "../shared/frame.tsx";
import { words } from "../shared/words/report/index.ts";
import { addressOf, go, readAddress } from "./address.ts";
import { Delegates, Final } from "./award.tsx";
import { Contest } from "./contest.tsx";
import { Check, Counted, HasTried, People, type Room, type Step, isReadable, stepsOf } from "./steps.tsx";

const say = words.report;

/** The question with this address; null if there is none. */
export const stepAt = (room: Room, address: string): Step | null => stepsOf(room).find(({ name }) => name === readAddress(address).name) ?? null;

/** The address of the first question. */
export const firstOf = (room: Room): string => addressOf(stepsOf(room)[0]?.name ?? "");

interface Props {
  room: Room; address: string; step: Step;
  /** Shown above each question. */
  header: ComponentChildren;
  /** A note about sending, shown below each question. */
  footer?: string;
  /** Shown before the button that sends. */
  warning?: ComponentChildren;
  /** What a correction would change, shown first on the whole sheet. */
  changes?: ComponentChildren;
  isSigning?: boolean; isOvertaken?: boolean;
  send: () => void;
}

export function Questions({ room, address, step, header, footer = say.unsent, warning, changes, isSigning = false, isOvertaken = false, send }: Props) {
  const form = useRef<HTMLFormElement>(null);
  const [tried, setTried] = useState<{ address: string } | null>(null);
  useLayoutEffect(() => { if (tried !== null) form.current?.querySelector<HTMLElement>("[aria-invalid=true], a.fault")?.focus(); }, [tried]);
  // Focuses the first field. A question without fields is read aloud from its heading on.
  useLayoutEffect(() => {
    const first = form.current?.querySelector<HTMLElement>("input.count") ?? form.current?.querySelector("h1");
    first?.focus({ preventScroll: true });
    // With enlarged text the first field may be below the screen.
    if (first !== undefined && first !== null && first.getBoundingClientRect().bottom > innerHeight) first.scrollIntoView({ block: "end" });
  }, [address]);
  const asked = stepsOf(room).filter((one) => one.isAsked);
  const at = asked.findIndex(({ name }) => name === step.name);
  const next = readAddress(address).isFromCheck ? asked.at(-1) : asked[at + 1] ?? asked.at(-1);
  const isLast = step.asks === "check";
  return (
    <form ref={form} onKeyDown={onToNextField} onSubmit={(event) => {
      event.preventDefault();
      if (!isReadable(room, step)) setTried({ address });
      else if (!isLast) go(addressOf(next?.name ?? ""));
      else if (!isSigning) send();
    }}>
      {header}
      <HasTried.Provider value={tried?.address === address}>
        <Question key={step.name} step={step} room={room} changes={changes} />
      </HasTried.Provider>
      {isOvertaken && <Says what="again">{say.overtaken}</Says>}
      {isLast && warning}
      <div class="row">
        <button type="submit" disabled={isSigning}>{!isLast ? say.next : isSigning ? say.sign : say.send}</button>
        <button class="plain" type="button" onClick={() => history.back()}>{say.back}</button>
      </div>
      {at >= 0 && <small>{say.step(at + 1, asked.length)} · {footer}</small>}
    </form>
  );
}

function Question({ step, room, changes }: { step: Step; room: Room; changes: ComponentChildren }) {
  if (step.asks === "room") return <People room={room} />;
  if (step.asks === "contest") return <Contest room={room} step={step} />;
  if (step.asks !== "column") return <Check room={room} changes={changes} />;
  const { award } = room.rules;
  const { column } = step;
  if (award !== null) {
    if (award.reads.delegates.includes(column.id)) return <Delegates room={room} rules={award} />;
    if (step.isAfterMoving) return <Final room={room} rules={award} column={column} />;
  }
  return <Counted room={room} column={column} />;
}

/** Enter moves to the next field, as on a number pad. On the last field it leads to the next question. */
function onToNextField(event: KeyboardEvent & { currentTarget: HTMLFormElement }): void {
  const fields = [...event.currentTarget.querySelectorAll<HTMLInputElement>("input.count")];
  const next = fields[fields.indexOf(event.target as HTMLInputElement) + 1];
  if (event.key !== "Enter" || !fields.includes(event.target as HTMLInputElement) || next === undefined) return;
  event.preventDefault();
  next.focus();
}
