/** What the publishers' pages share. */
import { formOf } from "../../shared/api.ts";
import type { Area, Totals } from "../../shared/results/documents.ts";
import type { Effect } from "../act-effect.ts";
import type { AtDesk } from "../current-item.ts";
import { useFetched } from "../reader.ts";
import type { Desk } from "../session.ts";
import type { Kind, Scope } from "./act.ts";
import { exceptionsIn, namesOf } from "./effect.tsx";
import { say } from "./words.ts";

type Proposal = Desk["proposals"][number];

/** The proposals of one signature. `named` are the same act for scopes within the first. */
export interface Proposed {
  first: Proposal;
  named: readonly Proposal[];
}

/** An act without a signature. If it has no scope yet, its page asks for one. */
export interface NewAct {
  kind: Kind;
  scope?: Scope;
  /** For a hold of everything: it opens the night, because the election's date is wrong. */
  opensNight?: boolean;
}

export type Page = NewAct | Proposed | "scans";

export interface Publisher extends AtDesk {
  counties: readonly Area[];
  /** What the results page shows now. */
  now: Totals;
  proposals: readonly Proposed[];
  open: (page: Page) => void;
  leave: () => void;
  /** Returns to the overview, which says that these notes are recorded. */
  tell: (done: string, notes: readonly string[]) => Promise<void>;
  /** Shows a warning that stays when its proposal has gone. */
  warn: (warning: string) => void;
  /** The notes that this desk has removed. */
  dropped: Set<string>;
}

export function useName(scope: Scope, counties: readonly Area[]): string {
  const id = scope.of === "unit" ? scope.id : null;
  const unit = useFetched(() => (id === null ? null : formOf(id)), [id]);
  if (scope.of === "all") return say.everything;
  if (scope.of === "county") return say.countyOf(counties.find((county) => county.id === scope.id)?.name ?? "…");
  return unit === null ? "…" : [unit.name, unit.county].filter(Boolean).join(", ");
}

/** An act in words, with the counties and precincts for which the opposite stays in force. */
export function sentenceOf(kind: Kind, name: string, effect: Effect | null): string {
  const staying = effect === null ? [] : exceptionsIn(effect, false);
  const what = staying.length === 0 ? name : say.except(name, namesOf(staying));
  const endsEmbargo = effect?.warnings.some(({ code }) => code === "ends_embargo");
  if (endsEmbargo) return say.embargo.end(what);
  return kind === "hold" && name !== say.everything ? say.does.leaveOut(what) : say.does[kind](what);
}
