/** What a rule file says. `rules.ts` reads it. */
import type { Method } from "./method.ts";

interface Named {
  id: string;
  name: string;
}

export type Contest = Named;
export type Group = Named;
/** A column. Those of Iowa 2020 have an empty name here, because the pages have their own texts for them. */
export type Column = Named;

/**
 * Two sums of columns that must or should agree. If all columns have a number for each group, the check applies to each
 * group.
 */
export interface Check {
  isMust: boolean;
  left: string[];
  isAtMost: boolean;
  right: string[];
}

export interface Form {
  /** Columns with one number for the whole room. */
  room: Column[];
  /** Columns with one number for each contest. */
  each: Column[];
  /** Columns with one number for each group. */
  columns: Column[];
  /** The columns whose sum ranks the groups. */
  result: string[];
  checks: Check[];
}

/** The share that makes a group viable if the unit elects at least `from` delegates. Null if the whole room elects. */
interface ViabilityStep {
  from: number;
  share: [number, number] | null;
}

/** The form's columns for each role in an award. */
export type Reads = Record<"attendees" | "first" | "final" | "delegates", string[]>;

export interface AwardRules {
  variant: "iowa-2020" | "nevada-2020";
  reads: Reads;
  viability: ViabilityStep[];
  rounding: "up" | "down";
  half: "up" | "down";
  satellites: { from: number; delegates: number }[];
}

export interface Rules {
  title: string;
  /** Headquarters' telephone number for chairs. Null if the rule file has none. */
  telephone: string | null;
  /** Whether the election begins under embargo. Only a node knows whether that has ended. */
  hasEmbargo: boolean;
  form: Form;
  /** The rules by which delegates follow from the sheet. Null in a count. */
  award: AwardRules | null;
  /** With contests each part has its own. */
  method: Method;
  /** In a part of a sheet that only some of its voters have: the number of its pair of brackets, from 1. Otherwise 0. */
  bracket: number;
  /** Ascending by id. With contests their ids and names begin with those of their contest. */
  groups: Group[];
  /** The contest, if these rules are a part. `shared` are the columns of the room that all contests have together. */
  contest: (Contest & { shared: string[] }) | null;
  /** Empty without contests, and in a part. `partsOf` serves both cases. */
  parts: readonly Rules[];
  /** The ids of the contests on each kind of sheet, split ones in brackets. Empty if every precinct has every contest. */
  sheets: ReadonlyMap<string, readonly string[]>;
}

/**
 * A cell of a sheet. `group` is null for a number of the whole room, and for a whole column. With contests it is the
 * contest's id for its `each` numbers and its whole columns.
 */
export interface Cell {
  column: string;
  group: string | null;
}
