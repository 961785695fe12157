/** Reads the precinct of a paper sheet from the nodes, before and after its entry. */
import { formOf, Refused, reasonOf, type SheetOfUnit, type Unit, unitAt } from "../../shared/api.ts";
import { parseRules, type Rules } from "../../shared/caucus/rules.ts";
import type { Cells } from "../figures.ts";
import { pause } from "../recorder.ts";
import { differingIn } from "./comparison.ts";
import { say } from "./words.ts";

export interface Precinct {
  place: SheetOfUnit;
  rules: Rules;
  unit: Unit;
}

/** What became of a sheet, and on which pile it belongs. */
export interface Outcome {
  pile: "checked" | "reviewers";
  sentence: string;
}

export async function readPrecinct(id: string): Promise<Precinct> {
  const [place, unit] = await Promise.all([formOf(id, "no-cache"), unitAt(id, "no-cache")]);
  return { place, rules: parseRules(place.rules), unit };
}

export const whyUnread = (id: string, error: unknown): string =>
  error instanceof Refused && error.status === 404 ? say.unknownPrecinct(id) : reasonOf(error);

export const nameOf = ({ name, county }: Pick<SheetOfUnit, "name" | "county">): string =>
  county === "" ? name : `${name} (${county})`;

/** This page's node may lag behind the one that issued the receipt. */
const ATTEMPTS = 4;

/** The state of a precinct once it has the entry `leaf` with these figures. */
export async function outcomeOf(place: SheetOfUnit, cells: Cells, leaf: string): Promise<Outcome> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const now = await readPrecinct(place.unit).catch(() => null);
    if (now?.unit.trail.some(({ leaf_hash: hash }) => hash === leaf)) return outcomeIn(now, cells);
    await pause();
  }
  return { pile: "reviewers", sentence: say.notCompared(nameOf(place)) };
}

function outcomeIn({ place, rules, unit }: Precinct, cells: Cells): Outcome {
  const [name, differing] = [nameOf(place), differingIn(rules, unit, cells)];
  if (differing === null) return { pile: "reviewers", sentence: say.onlyPaper(name) };
  if (differing.length > 0) return { pile: "reviewers", sentence: say.differs(name) };
  if (unit.result.standing === "held") return { pile: "reviewers", sentence: say.agreesInReview(name) };
  return { pile: "checked", sentence: say.agrees(name) };
}
