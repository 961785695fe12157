/** The disputes of a precinct. */
import type { Unit } from "./api.ts";

type Dispute = Unit["disputes"][number];

export const openDisputesIn = ({ disputes }: Unit): Dispute[] => disputes.filter(({ state }) => state === "open");

/** The upheld disputes of the report that still counts. */
export const upheldIn = ({ disputes, head }: Unit): Dispute[] =>
  disputes.filter(({ state, leaf_index: leaf }) => state === "upheld" && head !== null && leaf > head.index);
