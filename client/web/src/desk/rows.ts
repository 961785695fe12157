/** The row of the paper sheet that contains a figure. */
import type { Rules } from "../caucus/rules.ts";
import { figuresOn } from "./figures.ts";

export interface Row { at: number; of: number }

/** Null for figures of the whole room, which are outside the table. */
export function rowOf({ groups, ...rules }: Rules, name: string | null): Row | null {
  const figure = figuresOn({ groups, ...rules }).find((one) => one.name === name);
  const at = groups.findIndex(({ id }) => id === figure?.cell.group);
  return at === -1 ? null : { at, of: groups.length };
}
