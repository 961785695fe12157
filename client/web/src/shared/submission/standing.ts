/** Whether a recorded report counts for its precinct. Only a majority of the nodes can say so. */
import type { components } from "../../schema.d.ts";
import { isMajority, members } from "./nodes.ts";

/**
 * `counts`: it is the current report. `verified`: it is the current report, and a second person agrees. `review`: it is
 * the current report, and headquarters must look at it. `same`, `rival`: another report counts, with the same figures
 * or with different ones. `declined`: a rival against which reviewers have decided. `replaced`: a later report
 * corrected it. `none`: no report counts for the precinct.
 */
export const STANDINGS = ["counts", "verified", "review", "same", "rival", "declined", "replaced", "none"] as const;
export type Standing = (typeof STANDINGS)[number];

/** The report that a correction has to name. */
export interface Head {
  leaf_hash: string;
  seq: number;
}

/** A report or a secretary's entry on record. `leaf` is its leaf's hash, `index` its position in the log. */
export interface Recorded {
  unit: string;
  leaf: string;
  index: number;
  isEntry: boolean;
}

type Current = components["schemas"]["Standing"];

/** How long to wait for a node's answer. */
const PATIENCE_MS = 10_000;

/** Derives a report's standing from a node's answer. Null if the node has not reached the report's leaf yet. */
export function standingIn(current: Current | null, { leaf, index }: Recorded): Standing | null {
  if (current === null) return "none";
  if (current.leaf_hash === leaf || current.figures_leaf === index) {
    return current.standing === "held" ? "review" : current.standing === "verified" ? "verified" : "counts";
  }
  const beside = current.beside.find(({ leaf_hash: other }) => other === leaf)?.standing;
  if (beside === undefined || beside === "superseded") return current.index > index ? "replaced" : null;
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
  // Nodes of earlier releases list no entries.
  const { secretary_entries: entries = [], standing } = current;
  const own = entries.find(({ leaf_index: other }) => other === index);
  if (own === undefined) return entries.some(({ leaf_index: other }) => other > index) ? "replaced" : null;
  if (own.differs) return standing === "held" ? "rival" : "declined";
  return standing === "held" ? "review" : standing === "verified" ? "verified" : "same";
}

/**
 * The standing on which a majority of the nodes agrees; null without a majority. `head` is the current report according
 * to the same nodes.
 */
export async function standingOf(
  report: Recorded,
  quorum: number,
): Promise<{ standing: Standing; head: Head | null } | null> {
  const asked = members().map(async (node) => {
    const answer = await fetch(`${node}/v1/units/${encodeURIComponent(report.unit)}/head`, {
      signal: AbortSignal.timeout(PATIENCE_MS),
    });
    if (!answer.ok && answer.status !== 404) throw new Error(answer.statusText);
    const current = answer.ok ? ((await answer.json()) as Current) : null;
    return { node, standing: (report.isEntry ? entryStandingIn : standingIn)(current, report), head: current };
  });
  const answers: Awaited<(typeof asked)[number]>[] = [];
  // The answer that completes a majority ends the wait, because a dead machine answers only with a timeout.
  return Promise.any(
    asked.map(async (one) => {
      const { standing, head } = await one;
      answers.push(await one);
      const alike = answers.filter((other) => other.standing === standing && other.head?.leaf_hash === head?.leaf_hash);
      if (
        standing === null ||
        !isMajority(
          alike.map(({ node }) => node),
          quorum,
        )
      )
        throw new Error("no majority yet");
      return { standing, head: head === null ? null : { leaf_hash: head.leaf_hash, seq: head.seq } };
    }),
  ).catch(() => null);
}
