/** A button for an act at headquarters. If the act is refused, the reason appears next to the button. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Does } from "./current-item.ts";
import { Problem } from "./problem.tsx";
import type { Act } from "./session.ts";

export function ActButton({ does, act, kind = "second", label, children }: { does: Does; act: Act; kind?: "second" | "plain" | ""; label?: string; children: ComponentChildren }) {
  const [why, setWhy] = useState<string | null>(null);
  const press = (): void => { setWhy(null); void does(act, setWhy); };
  return (
    <>
      <button class={kind} type="button" aria-label={label} onClick={press}>{children}</button>
      <Problem text={why} />
    </>
  );
}
