/** What a publisher reads of an act's effect: the nodes' warnings before she signs, and the state afterwards. */
import type { components } from "../../schema.d.ts";
import { count } from "../../shared/results/numbers.ts";
import type { Effect, Warning } from "../act-effect.ts";
import { needsConfirming, sentenceOf } from "../act-warnings/sentence.ts";
import { say } from "./words.ts";

type Exception = components["schemas"]["Exception"];

export const namesOf = (exceptions: readonly Pick<Exception, "scope" | "name">[]): string =>
  exceptions.map(({ scope, name }) => (scope.startsWith("county ") ? say.countyOf(name) : name)).join("; ");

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

export const warningIn = (warning: Warning, effect: Effect) => (
  <span data-code={warning.code}>{inWords(warning, effect)}</span>
);

/** A warning that the page takes from the totals. */
export const pointOf = (code: string, units = 0): Warning => ({
  code,
  weight: "confirm",
  count: units,
  names: [],
  time: 0,
  text: "",
});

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
