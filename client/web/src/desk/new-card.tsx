/** The card that this desk has made for a person without one. It is shown until she has written it down. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import { heldCard, holdCard } from "./held-card.ts";
import { say } from "./words.ts";

export function NewCard({ written }: { written?: () => void }): JSX.Element | null {
  const [, redraw] = useState({});
  const card = heldCard();
  if (card?.isNew !== true) return null;
  const confirm = (): void => {
    holdCard(card.number, card.code, false);
    redraw({});
    written?.();
  };
  return (
    <div class="panel again" role="status">
      <p>{say.writeDownCard(card.number)}</p>
      <p class="code new-card">{card.code}</p>
      <Button class="second" text={say.writtenDown} onClick={confirm} />
    </div>
  );
}
