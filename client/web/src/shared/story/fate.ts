/** What became of the numbers of one record, by the story that the nodes tell. */
import type { components } from "../../schema.d.ts";
import { storyWords as say } from "../words/story.ts";

export type Story = components["schemas"]["PageStory"];
export type StoryEvent = Story["events"][number];
export type StoryCell = StoryEvent["cells"][number];

export interface Fate {
  kind: "certified" | "counts" | "byReviewers" | "byReport" | "others" | "none";
  title: string;
  /** The reviewers' reason for a change; empty otherwise. */
  reason: string;
  /** The cells in which other numbers count. */
  cells: readonly StoryCell[];
}

/** The kinds of events that replace figures with those of their leaves. A void replaces them with another's. */
const CHANGES = ["reported", "corrected", "changed", "cells_corrected", "upheld_and_corrected", "recounted"];

export const isChange = ({ kind, cells }: StoryEvent): boolean =>
  [...CHANGES, "voided"].includes(kind) && cells.length > 0;

/** The kinds of events whose leaves state a whole sheet. */
const SHEETS = [...CHANGES, "repeated", "rival", "uncounted", "agrees", "differs", "not_adopted"];

/** `hasReport`: whether any report counts for the precinct. Null if `own` has no figures of its own. */
export function fateOf({ events, certification }: Story, own: StoryEvent, hasReport: boolean): Fate | null {
  if (!SHEETS.includes(own.kind)) return null;
  const cells = own.outdated;
  if (!hasReport || events.some(({ kind }) => kind === "closed"))
    return { kind: "none", title: say.none, reason: "", cells: [] };
  if (cells.length === 0) {
    const kind = certification === "included" ? "certified" : "counts";
    return { kind, title: (own.by === "reviewers" ? say.ofReviewers : say)[kind], reason: "", cells };
  }
  const later = events.filter((event) => event.leaf_index > own.leaf_index && isChange(event));
  const last = later[later.length - 1];
  // Numbers that never counted were not changed.
  if (last === undefined || ["rival", "differs", "uncounted", "not_adopted"].includes(own.kind))
    return { kind: "others", title: say.others, reason: "", cells };
  const kind = last.by === "reviewers" ? "byReviewers" : "byReport";
  // Each change has its own reason, which the story gives.
  return { kind, title: say[kind](cells.length), reason: later.length === 1 ? last.reason : "", cells };
}

/** The precinct's own newest report that has counted. */
export const lastReportIn = ({ events }: Story): StoryEvent | undefined =>
  events.filter(({ kind }) => kind === "reported" || kind === "corrected").pop();
