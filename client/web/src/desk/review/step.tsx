/** One step of a review, beside the photograph. */
import type { ComponentChildren, JSX } from "preact";
import { Button } from "../../shared/elements.tsx";
import { useFocus } from "../focus.ts";
import { Problem } from "../problem.tsx";
import type { Reviewed } from "./reviewed.ts";
import { say } from "./words.ts";

interface Props {
  reviewed: Reviewed;
  title: string;
  lede?: ComponentChildren;
  back?: () => void;
  /** The buttons that are always on screen. A step with a signature has none: its button follows the figures. */
  footer?: ComponentChildren;
  /** Whether a field or button takes the focus instead of the title. */
  hasNext?: boolean;
  children: ComponentChildren;
}

export function Step({ reviewed, title, lede, back, footer, hasNext = false, children }: Props): JSX.Element {
  useFocus();
  const problem = <Problem text={reviewed.problem} />;
  return (
    <>
      <div class={footer === undefined ? "step signing" : "step"}>
        {back !== undefined && <Button class="plain" text={say.back} onClick={back} />}
        <h2 tabIndex={-1} data-next={hasNext ? undefined : ""}>
          {title}
        </h2>
        {lede && <p class="lede">{lede}</p>}
        {reviewed.notices}
        {children}
        {footer === undefined && problem}
      </div>
      {footer !== undefined && (
        <div class="choices">
          {problem}
          {footer}
        </div>
      )}
    </>
  );
}
