/** The precincts under review, in the order in which reviewers get them. */
import { useState } from "preact/hooks";
import { Button } from "../../shared/elements.tsx";
import { words } from "../../shared/words/index.ts";
import type { Does } from "../current-item.ts";
import { useFollowed } from "../reader.ts";
import { type Desk, type OpenItem, read } from "../session.ts";
import { say } from "../words.ts";
import { byEffect, type HeldUnit, heldUnits } from "./held.ts";

export interface ListedReview extends HeldUnit {
  state: keyof typeof say.reviewStates;
}

/** The items that this desk has opened without proposing a decision or asking the chair. */
export const passedOver = new Set<number>();

const isFree = ({ state }: ListedReview): boolean => ["second", "open", "left"].includes(state);

function stateOf(item: OpenItem | undefined, me: Desk["me"]): ListedReview["state"] {
  if (item === undefined) return "open";
  if (item.holder !== null || (item.given_to !== null && item.given_to !== me?.number)) return "taken";
  if (item.awaits === "supervisor" && me?.role !== "supervisor") return "supervisor";
  if (item.waits_for_chair) return "chair";
  return item.read_by.length === 0 ? "left" : item.read_by.includes(me?.number ?? 0) ? "own" : "second";
}

/**
 * Decisions that need a second signature come first, then reviews that people have asked for, then the largest effects.
 * What this desk has left comes last.
 */
async function listed(desk: Desk): Promise<{ reviews: ListedReview[]; isRanked: boolean }> {
  const { me, uncounted = {}, disputed = {}, recounted = {} } = desk;
  const [{ held: inReview, isRanked }, items] = await Promise.all([
    heldUnits(),
    read<OpenItem[]>("/v1/headquarters/reviews"),
  ]);
  const named = (units: Record<string, string>): HeldUnit[] =>
    Object.entries(units).map(([unit, name]) => ({ unit, name, effect: null }));
  const waiting = [...named(uncounted), ...inReview, ...(await byEffect(named({ ...disputed, ...recounted })))];
  const held = waiting.filter(({ unit }, at) => waiting.findIndex((other) => other.unit === unit) === at);
  const others = items.flatMap(({ unit, name }) =>
    unit === null || held.some((one) => one.unit === unit) ? [] : [{ unit, name: name ?? unit, effect: null }],
  );
  const itemOf = (id: string): OpenItem | undefined => items.find(({ unit }) => unit === id);
  const all = [...others, ...held].map((one) => ({ ...one, state: stateOf(itemOf(one.unit), me) }));
  const order = Object.keys(say.reviewStates);
  const rank = ({ unit, state }: ListedReview): number =>
    order.indexOf(
      state === "left" && !items.some((item) => item.unit === unit && passedOver.has(item.id)) ? "open" : state,
    );
  return { reviews: all.sort((one, other) => rank(one) - rank(other)), isRanked };
}

/** Takes the first review of the list that no other reviewer has taken meanwhile. */
export async function nextReview(desk: Desk, does: Does): Promise<Desk | null> {
  const free = desk.given == null ? (await listed(desk).catch(() => ({ reviews: [] }))).reviews.filter(isFree) : [];
  for (const { unit } of free.slice(0, 5)) {
    const seen = await does({ review: { unit } }, () => undefined);
    if (seen !== null) return seen;
  }
  return does({ next: { queue: "review" } });
}

interface Props {
  desk: Desk;
  does: Does;
  /** How many reviews wait by the desk's count, which is read at another moment than the list. */
  waiting: number;
  /** Called with whether the list is empty. */
  tell: (isEmpty: boolean) => void;
}

/** The precincts whose chairs have reported other figures than a caller without a code. */
export function ReplacedCalls({ desk, does }: Pick<Props, "desk" | "does">) {
  return Object.entries(desk.replaced_calls ?? {}).map(([unit, name]) => (
    <p key={unit} class="again">
      {say.callReplaced(name)}{" "}
      <Button class="plain" text={say.lookAtCall} onClick={() => void does({ review: { unit } })} />
    </p>
  ));
}

export function ReviewList({ desk, does, waiting, tell }: Props) {
  const [list, setList] = useState<Awaited<ReturnType<typeof listed>> | null>(null);
  const look = async (): Promise<void> => {
    const found = await listed(desk);
    setList(found);
    tell(found.reviews.length === 0);
  };
  useFollowed(look, [Object.keys({ ...desk.uncounted, ...desk.disputed, ...desk.recounted }).join(), waiting]);
  if (list === null) return <p role="status">{words.waitingForNode}</p>;
  const { reviews, isRanked } = list;
  if (reviews.length === 0) return <p role="status">{say.nothingHeld}</p>;
  return (
    <>
      <p class="soft">{isRanked ? say.reviewLede : say.unrankedLede}</p>
      <ol class="places reviews">
        {reviews.map((one) => (
          <li key={one.unit}>
            {isFree(one) || one.state === "own" ? (
              <Button class="plain" text={one.name} onClick={() => void does({ review: { unit: one.unit } })} />
            ) : (
              <span>{one.name}</span>
            )}
            <small>
              {[
                say.reviewStates[one.state],
                one.unit in (desk.disputed ?? {}) && words.mark.disputed,
                one.unit in (desk.recounted ?? {}) && say.openCount,
                one.effect !== null && say.effect(one.effect),
              ]
                .filter(Boolean)
                .join(" · ")}
            </small>
          </li>
        ))}
      </ol>
    </>
  );
}
