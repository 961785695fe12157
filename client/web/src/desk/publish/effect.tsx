/** What a publisher reads of an act's effect: the nodes' warnings before she signs, and the state afterwards. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { Says } from "../../shared/frame.tsx";
import { count } from "../../shared/results/numbers.ts";
import { type Effect, stopIn, type Warning } from "../act-effect.ts";
import { needsConfirming, say as ofWarnings, sentenceOf } from "../act-warnings/sentence.ts";
import { say } from "./words.ts";

type Exception = components["schemas"]["Exception"];

export const namesOf = (exceptions: readonly Pick<Exception, "scope" | "name">[]): string =>
  exceptions.map(({ scope, name }) => (scope.startsWith("county ") ? say.countyOf(name) : name)).join(", ");

/** The counties and precincts that earlier acts have named: those that are signed for too, or those that stay. */
export const exceptionsIn = ({ exceptions, acts }: Effect, areSigned: boolean): Exception[] =>
  exceptions.filter(({ scope }) => acts.some((act) => act.scope === scope) === areSigned);

/** The nodes name places with their ids, which a publisher does not know. */
function inWords(warning: Warning, effect: Effect): string {
  const isOfPlaces = warning.code === "stays_public" || warning.code === "stays_withheld";
  return sentenceOf(isOfPlaces ? { ...warning, names: [namesOf(exceptionsIn(effect, false))] } : warning);
}

/** The codes that a publisher confirms. Their counts may change meanwhile, because reports keep arriving. */
export const codesToConfirm = (effect: Effect | null): string[] =>
  (effect?.warnings ?? []).filter(needsConfirming).map(({ code }) => code);

interface Warned {
  /** They stand beside the button, so that no signer misses them. */
  warnings: ComponentChildren;
  /** The box to tick, if a warning needs one. */
  field: ComponentChildren;
  canSign: boolean;
}

/** `act` is the text of the act. A tick counts for no other act. */
export function useWarnings(effect: Effect | null, act: string | null): Warned {
  const [confirmed, setConfirmed] = useState<readonly string[]>([]);
  const codes = codesToConfirm(effect).map((code) => `${code} ${act}`);
  // A warning that goes away, for example after a review, does not ask for the tick again.
  const isConfirmed = codes.every((code) => confirmed.includes(code));
  const stop = stopIn(effect);
  const warnings = effect !== null && effect.warnings.length > 0 && (
    <div class="act-warnings">
      <Says what={stop === undefined ? "again" : "wrong"}>
        {effect.warnings.map((warning) => (
          <span key={warning.code} data-code={warning.code}>
            {inWords(warning, effect)}{" "}
          </span>
        ))}
      </Says>
    </div>
  );
  const field = codes.length > 0 && (
    <label class="tick again">
      <input type="checkbox" checked={isConfirmed} onChange={() => setConfirmed(isConfirmed ? [] : codes)} />
      {ofWarnings.confirm}
    </label>
  );
  return { warnings, field, canSign: effect !== null && stop === undefined && isConfirmed };
}

/** The state after an act was recorded, in sentences. `official` is the status of the results page. */
export function stateOf(effect: Effect, official: string): string {
  const night = effect.before;
  if (night === undefined || night === null) return "";
  const phase = say.isCertified[official] ?? say.isClosed;
  const shown = say.shows(count(night.published), count(night.reported));
  const stays = effect.warnings.map((warning) => inWords(warning, effect));
  const hasUnpublished = night.published < night.reported;
  const access = night.embargoed ? say.embargo.continues : hasUnpublished ? say.notSecret : say.allReadable;
  return [shown, ...stays, night.closed ? phase : "", access].filter(Boolean).join(" ");
}
