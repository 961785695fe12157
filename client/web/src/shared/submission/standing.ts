/** Whether a recorded report counts for its precinct. Only a majority of the nodes can say so. */
import type { components } from "../../schema.d.ts";
import { byMajority, PATIENCE_MS, placeAt } from "./place.ts";

/**
 * `counts`: it is the current report. `verified`: it is the current report, and a second person agrees. `review`: it is
 * the current report, and headquarters must look at it. `same`, `rival`: another report counts, with the same figures
 * or with different ones. `declined`: a rival against which reviewers have decided. `replaced`: a later report
 * corrected it. `none`: no report counts for the precinct. `lost`: the log no longer has it.
 */
export type Standing = "counts" | "verified" | "review" | "same" | "rival" | "declined" | "replaced" | "none" | "lost";

/** The report that a correction has to name. */
export interface Head {
  leaf_hash: string;
  seq: number;
}

/** A report or a secretary's entry on record. `leaf` is its leaf's hash, `index` its position in the current log. */
export interface Recorded {
  unit: string;
  leaf: string;
  index: number;
  isEntry: boolean;
}

type Current = components["schemas"]["Standing"];

/** Derives a report's standing from a node's answer. Null if the node has not reached the report's leaf yet. */
export function standingIn(current: Current | null, { leaf, index }: Recorded): Standing | null {
  if (current === null) return "none";
  const beside = current.beside.find(({ leaf_hash: other }) => other === leaf)?.standing;
  const isRepeat = beside === "repeated" && current.index < index;
  if (current.leaf_hash === leaf || current.figures_leaf === index || isRepeat) {
    return current.standing === "held" ? "review" : current.standing === "verified" ? "verified" : "counts";
  }
  if (beside === undefined) return current.index > index ? "replaced" : null;
  if (beside === "superseded" || beside === "repeated") return "replaced";
  if (beside === "differs") return current.standing === "held" ? "rival" : "declined";
  if (beside === "agrees") return current.standing === "held" ? "review" : "same";
  return "none";
}

/**
 * The same for a secretary's entry. If it agrees with the current report, the precinct is `verified`, under `review`, or
 * neither (`same`). If it differs, it is a `rival` until reviewers have `declined` it.
 */
export function entryStandingIn(current: Current | null, { index }: Recorded): Standing | null {
  if (current === null) return "none";
  const { secretary_entries: entries = [], standing } = current;
  const own = entries.find(({ leaf_index: other }) => other === index);
  if (own === undefined) return entries.some(({ leaf_index: other }) => other > index) ? "replaced" : null;
  if (own.differs) return standing === "held" ? "rival" : "declined";
  return standing === "held" ? "review" : standing === "verified" ? "verified" : "same";
}

/** A node's answer. `head` is the current report, and `index` is absent if the log has lost this one. */
export interface Judged {
  standing: Standing;
  head: Head | null;
  index?: number;
  /** The ids of the contests in which second entries differ. */
  contests?: readonly string[];
}

/** The standing on which a majority of the nodes agrees; null without a majority. */
export const standingOf = (report: Omit<Recorded, "index">, quorum: number): Promise<Judged | null> =>
  byMajority(
    (node) => standingAt(node, report),
    ({ standing, head }) => `${standing} ${head?.leaf_hash}`,
    quorum,
  );

async function standingAt(node: string, report: Omit<Recorded, "index">): Promise<Judged> {
  let current = report.isEntry ? null : await currentAt(node, report.unit);
  const isCurrent = current?.leaf_hash === report.leaf;
  const index = (isCurrent ? current?.index : undefined) ?? (await placeAt(node, report.leaf));
  // The node may have caught up since its first answer.
  if (!isCurrent) current = await currentAt(node, report.unit);
  const head = current === null ? null : { leaf_hash: current.leaf_hash, seq: current.seq };
  if (index === "lost") return { standing: "lost", head };
  const standing = (report.isEntry ? entryStandingIn : standingIn)(current, { ...report, index });
  if (standing === null) throw new Error("This node does not know the standing yet.");
  return { standing, head, index, ...(report.isEntry ? { contests: current?.differing_contests ?? [] } : {}) };
}

/** One node's answer about a precinct. Null if no report counts. */
export async function currentAt(node: string, unit: string): Promise<Current | null> {
  const answer = await fetch(`${node}/v1/units/${encodeURIComponent(unit)}/head`, {
    signal: AbortSignal.timeout(PATIENCE_MS),
  });
  if (!answer.ok && answer.status !== 404) throw new Error(answer.statusText);
  return answer.ok ? ((await answer.json()) as Current) : null;
}
