/** The screen of an item: its source on two thirds of the width, and the sheet on the rest. Each part scrolls alone. */
import type { ComponentChildren } from "preact";
import type { SheetOfUnit } from "../shared/api.ts";
import { useFocus } from "./focus.ts";
import { say } from "./words.ts";

interface Props {
  /** The precinct, or the title of an item that has none. */
  place: SheetOfUnit | string;
  /** Where the item came from. */
  about: string;
  actions: ComponentChildren;
  source: ComponentChildren;
  /** What to do with the sheet: a heading and one line. */
  task: readonly [string, string];
  sheet: ComponentChildren;
  footer?: ComponentChildren;
}

export function Station({ place, about, actions, source, task: [task, hint], sheet, footer }: Props) {
  useFocus();
  const elects = typeof place === "string" || place.delegates == null ? "" : say.elects(place.delegates);
  return (
    <div class="station">
      <section class="source">
        <div class="head">
          <div>
            <h1 tabIndex={-1} data-unit={typeof place === "string" ? undefined : place.unit}>
              {typeof place === "string" ? (
                place
              ) : (
                <>
                  {place.name}
                  {place.county !== "" && <span> · {place.county}</span>}
                </>
              )}
            </h1>
            <small>{[elects, about].filter(Boolean).join(" · ")}</small>
          </div>
          {actions}
        </div>
        <div class="body">{source}</div>
      </section>
      <section class="entry">
        <div class="head">
          <div>
            <h2>{task}</h2>
            <small>{hint}</small>
          </div>
        </div>
        <div class="body">{sheet}</div>
        {footer !== undefined && <div class="foot">{footer}</div>}
      </section>
    </div>
  );
}

const Key = ({ name, children }: { name: string; children: string }) => (
  <span>
    <kbd>{name}</kbd> {children}
  </span>
);

/** The keys of the grid, and whether the nodes have what was typed. */
export const Keys = ({ isKept, hasUnread }: { isKept: boolean; hasUnread: boolean }) => (
  <small class="keys">
    <Key name="Enter">{say.nextField}</Key>
    {hasUnread && <Key name="?">{say.cannotRead}</Key>}
    <Key name="Ctrl Z">{say.undo}</Key>
    <span role="status">{isKept ? say.saved : say.notSaved}</span>
  </small>
);

/** The keys that sign after a text has got the focus. */
export const SigningKeys = () => (
  <small class="keys">
    <Key name="Tab">{say.toSignButton}</Key>
    <Key name={say.spaceBar}>{say.signsThere}</Key>
  </small>
);
