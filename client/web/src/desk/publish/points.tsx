/** What stands between the figures and the button: the notes, and a box for each warning that needs one. */
import type { ComponentChildren } from "preact";
import type { Totals } from "../../shared/results/documents.ts";
import type { Effect, Warning } from "../act-effect.ts";
import { needsConfirming } from "../act-warnings/sentence.ts";
import { useTicks } from "../sign-button.tsx";
import type { Kind } from "./act.ts";
import { warningIn } from "./effect.tsx";
import { UnitList } from "./unit-list.tsx";
import { say } from "./words.ts";

interface Points {
  /** Nothing until the figures are shown. */
  points: ComponentChildren;
  isConfirmed: boolean;
}

/** `text` is the text of the act: a tick counts for no other. With `isSigned` there is nothing to tick. */
export function usePoints(
  kind: Kind,
  text: string | null,
  effect: Effect | null,
  figures: Totals | null,
  isSigned = false,
): Points {
  // Counts change while reports arrive, so a tick is for the code.
  const { isTicked, toggle } = useTicks(({ code }: Warning) => `${code} ${text}`);
  if (effect === null || figures === null) return { points: null, isConfirmed: false };
  const { warnings } = effect;
  const toConfirm = isSigned ? [] : warnings.filter(needsConfirming);
  const points = (
    <>
      {toConfirm.length > 0 && (
        <fieldset class="signing-points">
          <legend>{say.confirmEach}</legend>
          {toConfirm.map((warning) => (
            <div key={warning.code} class="again">
              <label>
                <input type="checkbox" checked={isTicked(warning)} onChange={() => toggle(warning)} />
                {warningIn(warning, effect)}
              </label>
              <UnitList warning={warning} />
            </div>
          ))}
        </fieldset>
      )}
      {warnings.map(
        (warning) => !toConfirm.includes(warning) && <p key={warning.code}>{warningIn(warning, effect)}</p>,
      )}
      {(kind === "close" || kind === "certify") && <p class="soft">{say.consequence[kind]}</p>}
    </>
  );
  return { points, isConfirmed: toConfirm.every(isTicked) };
}
