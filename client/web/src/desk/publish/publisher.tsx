/** What the form for a new act and a waiting proposal share. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { get, type SheetOfUnit } from "../../api.ts";
import type { Area, Totals } from "../../board/documents.ts";
import { count } from "../../board/numbers.ts";
import { Says } from "../../frame.tsx";
import { useRepeated } from "../../repeated.ts";
import type { components } from "../../schema.d.ts";
import { plannedTime } from "../../words/embargo.ts";
import { type Effect, REFRESH_MS } from "../act-effect.ts";
import type { Does } from "../current-item.ts";
import type { SigningKey } from "../keys.ts";
import { type Desk, type OpenItem, type Queue, read } from "../session.ts";
import type { Kind, Scope } from "./act.ts";
import { namesOf } from "./effect.tsx";
import { say } from "./words.ts";

export interface Publisher {
  desk: Desk;
  own: SigningKey | null;
  does: Does;
  counties: readonly Area[];
  /** What the results page shows now. */
  now: Totals;
  /** Shows the outcome of a signature. If its note is recorded, the current state follows. */
  tell: (done: string, note?: string) => void;
  /** Shows a warning that stays when its proposal has gone. */
  warn: (warning: string) => void;
  /** The notes that this desk has removed. */
  dropped: Set<string>;
}

/** The name of a scope. */
export function useName(scope: Scope, counties: readonly Area[]): string {
  const [unit, setUnit] = useState<SheetOfUnit | null>(null);
  const id = scope.of === "unit" ? scope.id : null;
  useEffect(() => {
    setUnit(null);
    if (id !== null) void get<SheetOfUnit>(`/v1/units/${encodeURIComponent(id)}/sheet`).then(setUnit, () => undefined);
  }, [id]);
  if (scope.of === "all") return say.everything;
  if (scope.of === "county") return say.countyOf(counties.find((county) => county.id === scope.id)?.name ?? "…");
  return unit === null ? "…" : [unit.name, unit.county].filter(Boolean).join(", ");
}

/** An act in words, with the counties and precincts for which the opposite stays in force. */
export function sentenceOf(kind: Kind, name: string, effect: Effect | null, named: readonly string[]): string {
  const staying = (effect?.exceptions ?? []).filter(({ scope }) => !named.includes(scope));
  return say.does[kind](staying.length === 0 ? name : say.except(name, namesOf(staying)));
}

/** Counts missing and unpublished precincts, reviews, disputes, calls and photographs, in sentences. */
function unfinished({ queues }: Desk, effect: Effect, reviews: readonly OpenItem[], disputes: number): string {
  const { units = 0, reported = 0, published = 0, under_review: review = 0 } = effect.before ?? {};
  const openIn = (name: Queue): number => {
    const { waiting = 0, held = 0 } = queues.find(({ queue }) => queue === name) ?? {};
    return waiting + held;
  };
  const open: [string, number][] = [
    [say.open.missing, units - reported],
    [say.open.unpublished, reported - published],
    // The queue also has the reviews that people have asked for, but not those that wait for a chair.
    [say.open.review, Math.max(review, openIn("review") + reviews.filter((one) => one.waits_for_chair).length)],
    [say.open.decisions, reviews.filter(({ read_by: signers }) => signers.length > 0).length],
    [say.open.disputes, disputes],
    [say.open.calls, openIn("calls")],
    [say.open.photos, openIn("photos")],
  ];
  return open.flatMap(([what, number]) => (number > 0 ? [`${what}: ${count(number)}.`] : [])).join(" ");
}

/** Null until a node has answered. Nodes of earlier releases have no list, which must not stop a certification. */
function useOpenDisputes(): number | null {
  const [open, setOpen] = useState<number | null>(null);
  const look = (): void =>
    void get<components["schemas"]["PageDisputes"]>("/v1/page/disputes", "no-cache").then(
      ({ disputes }) => setOpen(disputes.filter(({ state }) => state === "open").length),
      () => setOpen((known) => known ?? 0),
    );
  useRepeated(look, REFRESH_MS);
  return open;
}

interface Confirmation {
  isConfirmed: boolean;
  field: ComponentChildren;
}

/** What a publisher confirms who would end the embargo before its planned time, by the nodes' clock. */
function earlyRelease(desk: Desk, { first_results: planned }: Totals): string | null {
  const now = new Date(desk.time ?? Date.now());
  return planned !== null && now < new Date(planned) ? say.embargo.early(plannedTime(new Date(planned), now)) : null;
}

/** Shows those counts to a publisher who closes the night. She must confirm them to certify, and an early release. */
export function useConfirmation(
  { desk, now }: Pick<Publisher, "desk" | "now">,
  kind: Kind | undefined,
  effect: Effect | null,
): Confirmation {
  const [confirmed, setConfirmed] = useState("");
  const [reviews, setReviews] = useState<readonly OpenItem[] | null>(null);
  useRepeated(() => void read<OpenItem[]>("/v1/headquarters/reviews").then(setReviews, () => undefined), REFRESH_MS);
  const disputes = useOpenDisputes();
  const ask = (sentence: string): Confirmation => {
    const isConfirmed = confirmed === sentence;
    const field = (
      <label class="tick again">
        <input type="checkbox" checked={isConfirmed} onChange={() => setConfirmed(isConfirmed ? "" : sentence)} />
        {sentence}
      </label>
    );
    return { isConfirmed, field };
  };
  const early = kind === "publish" && effect?.before?.embargoed ? earlyRelease(desk, now) : null;
  if (early !== null) return ask(early);
  if (reviews === null || disputes === null) return { isConfirmed: kind !== "certify", field: null };
  const open = effect === null ? "" : unfinished(desk, effect, reviews, disputes);
  if (open === "" || kind !== "certify")
    return { isConfirmed: true, field: open !== "" && kind === "close" && <Says what="again">{open}</Says> };
  return ask(`${open} ${say.certifyAnyway}`);
}
