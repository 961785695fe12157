/** A button that asks before it discards work. */
import type { ComponentChildren } from "preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import { say } from "./words.ts";

interface Props {
  /** What is lost, as a question. */
  question: string;
  work: () => unknown;
  kind?: "second" | "plain";
  disabled?: boolean;
  children: ComponentChildren;
}

export function SureButton({ question, work, kind = "second", disabled = false, children }: Props) {
  const [isAsking, setAsking] = useState(false);
  const confirm = (): void => {
    setAsking(false);
    void work();
  };
  return (
    <>
      <Button class={kind} text={children} disabled={disabled} onClick={() => setAsking(true)} />
      {isAsking && (
        <Dialog title={question} close={() => setAsking(false)}>
          {/* The first button gets the focus, so a second click or Enter discards nothing. */}
          <div class="row">
            <Button text={say.keepIt} onClick={() => setAsking(false)} />
            <Button class="second" text={say.yesDoIt} onClick={confirm} />
          </div>
        </Dialog>
      )}
    </>
  );
}

export function Dialog({ title, close, children }: { title: string; close: () => void; children: ComponentChildren }) {
  const id = useId();
  const dialog = useRef<HTMLDialogElement>(null);
  // Browsers without dialogs show this as a part of the page.
  useEffect(() => dialog.current?.showModal?.(), []);
  return (
    <dialog ref={dialog} aria-labelledby={id} onClose={close}>
      <h2 id={id}>{title}</h2>
      {children}
    </dialog>
  );
}
