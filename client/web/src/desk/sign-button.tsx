/** The button for a signature. People press Enter after every figure, so Enter never signs: a click or the space bar does. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { say } from "./words.ts";

interface Props {
  sign: () => unknown;
  disabled?: boolean;
  kind?: "" | "second";
  children: ComponentChildren;
}

export function SignButton({ sign, disabled = false, kind = "", children }: Props) {
  const [wasEnter, setEnter] = useState(false);
  const pressed = (event: KeyboardEvent): void => {
    if (event.key !== "Enter") return;
    event.preventDefault();
    setEnter(true);
  };
  return (
    <>
      <button
        type="button"
        class={kind}
        data-signs=""
        disabled={disabled}
        onKeyDown={pressed}
        onClick={() => void sign()}
      >
        {children}
      </button>
      {wasEnter && <small role="status">{say.enterNeverSigns}</small>}
    </>
  );
}

/** The points that a person has confirmed before a signature. A tick counts for every point with the same key. */
export function useTicks<Point>(keyOf: (point: Point) => string) {
  const [keys, setKeys] = useState<readonly string[]>([]);
  const isTicked = (point: Point): boolean => keys.includes(keyOf(point));
  const toggle = (point: Point): void =>
    setKeys(isTicked(point) ? keys.filter((key) => key !== keyOf(point)) : [...keys, keyOf(point)]);
  return { isTicked, toggle };
}

/** The text that a person reads before a signature. It gets the focus instead of the button, which is one Tab further. */
export const BeforeSigning = ({ children }: { children: ComponentChildren }) => (
  <div class="say" tabIndex={-1} data-next="">
    {children}
  </div>
);
