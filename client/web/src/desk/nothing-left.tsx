/** Says that a call needs no more work, beside the button that closes it. */
import type { JSX } from "preact";
import { Says } from "../shared/frame.tsx";
import { ActButton } from "./button.tsx";
import { type CurrentItem, hasSignature } from "./current-item.ts";
import { say } from "./words.ts";

export function NothingLeft({ current, children }: { current: CurrentItem; children: string }): JSX.Element {
  const { item, does } = current;
  const hasFigures = hasSignature(item) || item.typed !== null;
  return (
    <Says what="done">
      {children}{" "}
      {!hasFigures && (
        <ActButton does={does} act={{ end: { item: item.id, ending: "settled" } }}>
          {say.closeCall}
        </ActButton>
      )}
    </Says>
  );
}
