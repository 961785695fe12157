/** A chair's progress, in the words shown next to her name. */
import type { components } from "../../schema.d.ts";
import { say } from "./words.ts";

export type Chair = components["schemas"]["Chair"];

/** The lists of chairs, the most urgent first. */
export const LISTS = ["late", "unopened", "unpractised", "unreported", "missing", "all"] as const;
export type List = (typeof LISTS)[number];

/** A list, and the name of the county to which it is limited. An empty name limits nothing. */
export interface Selection { list: List; county: string }

export function isOn(list: List, { late, opened, practised, people, reported }: Chair): boolean {
  switch (list) {
    case "late": return late;
    case "unopened": return !reported && opened === null;
    case "unpractised": return !reported && practised === null;
    case "unreported": return !reported;
    case "missing": return people.length === 0;
    case "all": return true;
  }
}

export function stateOf({ late, ends, opened, practised, reported }: Chair): string {
  const card = practised !== null ? say.practised : opened !== null ? say.opened : say.unopened;
  if (reported) return say.reported;
  return late && ends !== null ? `${say.ended(ends)} · ${card}` : card;
}
