/** The sheet that a person is typing. It is no item of a queue, so this tab stores it instead of the nodes. */
import { inTab } from "../remembered.ts";
import type { Desk } from "../session.ts";
import type { Typed } from "./comparison.ts";

interface Draft {
  unit: string;
  typed: Typed;
}

const nameOf = ({ genesis, me }: Desk): string => `tally.paper ${genesis} ${me?.number}`;

export const draftAt = (desk: Desk): Draft | null => JSON.parse(inTab.read(nameOf(desk)) ?? "null") as Draft | null;

export const keepDraft = (desk: Desk, draft: Draft): void => inTab.write(nameOf(desk), JSON.stringify(draft));

/** A receipt may arrive after the person has begun another sheet, whose draft must stay. */
export function forgetDraft(desk: Desk, unit: string): void {
  if (draftAt(desk)?.unit === unit) inTab.forget(nameOf(desk));
}
