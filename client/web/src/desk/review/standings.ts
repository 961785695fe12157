/** What a decision does to the standing of its precinct, and of precincts with the same counts. */
import { listed } from "../../shared/words/forms.ts";
import { words } from "../../shared/words/index.ts";
import type { Effect } from "../act-effect.ts";
import { say } from "../words.ts";
import { say as ofReview } from "./words.ts";

type Changed = Effect["units"][number];

const wasHeld = ({ standing_before: before }: Changed): boolean => before === "held";
const isHeld = ({ standing_after: after }: Changed): boolean => after === "held";

function ofOwn(own: Changed, hasNewFigures: boolean): string[] {
  if (isHeld(own) && wasHeld(own)) return [ofReview.staysInReview];
  if (isHeld(own)) return [hasNewFigures ? ofReview.entersReview : say.isPutInReview];
  const isConfirmed = own.standing_after === "verified" && own.standing_before !== "verified";
  return [wasHeld(own) && say.leavesReview, isConfirmed && ofReview.isConfirmed].filter((one) => one !== false);
}

function naming(units: readonly Changed[], sentence: (places: string) => string): string[] {
  const names = units.map(({ name }) => name);
  return names.length === 0 ? [] : [sentence(listed(names, words.and))];
}

/** The sentences about `units`, which the nodes list by id. `own` is the precinct of the decision. */
export function standingsAfter(units: readonly Changed[], own: string, hasNewFigures: boolean): string[] {
  const others = units.filter((one) => one.unit !== own && wasHeld(one) !== isHeld(one));
  return [
    ...units.flatMap((one) => (one.unit === own ? ofOwn(one, hasNewFigures) : [])),
    ...naming(others.filter(isHeld), ofReview.othersEnter),
    ...naming(others.filter(wasHeld), ofReview.othersLeave),
  ];
}
