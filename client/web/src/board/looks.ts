/** How the map fills a county. Eight colours in three shades are too many for colour-blind readers, so five have a texture. */
import type { Area } from "../shared/results/documents.ts";
import { colourOf, type Ranking } from "../shared/results/ranking.ts";

export type Texture = "dots" | "rows" | "columns" | "grid" | "stripes" | "specks";

/** The textures by the class of a fill. A test checks that fills with the same texture, or with none, differ in colour. */
export const TEXTURES: Partial<Record<string, Texture>> = {
  g3: "dots",
  g4: "dots",
  g5: "rows",
  g6: "rows",
  g7: "columns",
  others: "grid",
  tie: "stripes",
  written: "specks",
};

export interface Look {
  /** The class of a leader's colour, or `tie`, `written`, `uncalled` or `nobody`. */
  fill: string;
  /** From 0 to 2, for a leader. */
  shade?: number;
}

export function lookOf(area: Area, { leaders: [leader, tied], margin, sum }: Ranking): Look {
  if (areWriteInsAhead(area)) return { fill: "written" };
  if (leader === undefined) return { fill: sum === 0 ? "nobody" : "uncalled" };
  if (tied !== undefined) return { fill: "tie" };
  // A lead of 5 points has the second shade, and one of 10 the third.
  return { fill: colourOf(leader), shade: Number(20 * margin >= sum) + Number(10 * margin >= sum) };
}

/** In a question with a threshold, a county has the colour of the answer in favour only if that reaches it there. */
export function lookOfSupport({ reaches, points }: NonNullable<Area["support"]>, colours: readonly string[]): Look {
  return { fill: colours[Number(reaches)] ?? "others", shade: Number(points >= 5) + Number(points >= 10) };
}

/** Whether the node's headline says that write-ins have more votes than the first candidate. */
export const areWriteInsAhead = ({ headline }: Area): boolean =>
  (headline ?? []).some(({ kind }) => ["write_ins_ahead", "only_write_ins", "only_unnamed"].includes(kind));
