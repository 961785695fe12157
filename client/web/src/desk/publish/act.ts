/** The texts that publishers sign. The head of crate `receipt` defines their format. */
import { kindForPeople, typeOf, valueIn } from "../../shared/lines.ts";
import { reasonedText } from "../notes.ts";
import type { Place } from "../proof.ts";

export type Kind = "publish" | "hold" | "close" | "certify";

/** The results that an act concerns: all, one county, or one precinct or satellite. */
export type Scope = { of: "all" } | { of: "county" | "unit"; id: string };

export interface Act {
  kind: Kind;
  scope: Scope;
}

/** A scope as notes and nodes write it: `all`, `county ID` or `unit ID`. */
export const written = (scope: Scope): string => (scope.of === "all" ? "all" : `${scope.of} ${scope.id}`);

export function scopeIn(text: string): Scope {
  const [of, id = ""] = text.split(" ");
  return of === "county" || of === "unit" ? { of, id } : { of: "all" };
}

/** Whether an act can concern only a part of the results. */
export const hasScope = (kind: Kind): boolean => kind === "publish" || kind === "hold";

/** The text of an act. Results are certified by a `close` whose reason names their totals: `totalsReason`. */
export const actText = (place: Pick<Place, "election" | "genesis">, { kind, scope }: Act, reason: string): string =>
  reasonedText(kind === "certify" ? "close" : kind, place, hasScope(kind) ? [`scope ${written(scope)}`] : [], reason);

export const totalsReason = ({ index, hash }: { index: number; hash: string }): string =>
  `certified totals ${index} ${hash}`;

/** The content of a note that another person has signed. Null if this page does not support its type. */
export function actIn(note: string): (Act & { reason: string }) | null {
  const kind = (["publish", "hold", "close"] as const).find((known) => known === typeOf(note));
  const reason = valueIn(note, "reason");
  const [word, id = ""] = (valueIn(note, "scope") ?? (kind === "close" ? "all" : "")).split(" ");
  const of = (["all", "county", "unit"] as const).find((known) => known === word);
  if (kind === undefined || reason === undefined || of === undefined) return null;
  return {
    kind: kindForPeople(kind, note),
    reason,
    scope: of === "all" ? { of } : { of, id },
  };
}

/** The address at which a node shows the effect of an act. */
export function previewOf({ kind, scope }: Act, withNamed: boolean): string {
  const query = new URLSearchParams({
    act: kind,
    named: String(withNamed),
    ...(scope.of === "all" ? {} : { [scope.of]: scope.id }),
  });
  return `/v1/headquarters/page?${query.toString()}`;
}

const WIDTH = { all: 2, county: 1, unit: 0 };

/** The page makes the texts of one confirmation at once. */
const TOGETHER_SECONDS = 2;

/**
 * Groups the proposals of one confirmation: the widest act, and the same act for counties and precincts by name, in the
 * order of recording.
 */
export function together<P extends { number: number; note: string }>(
  proposals: readonly P[],
): { first: P; named: P[] }[] {
  const read = proposals.flatMap((proposal) => {
    const act = actIn(proposal.note);
    return act === null ? [] : [{ proposal, act, time: Number(valueIn(proposal.note, "time")) }];
  });
  const groups: { lead: (typeof read)[number]; named: P[] }[] = [];
  for (const one of read.sort((a, b) => WIDTH[b.act.scope.of] - WIDTH[a.act.scope.of])) {
    const group = groups.find(
      ({ lead }) =>
        lead.proposal.number === one.proposal.number &&
        lead.act.kind === one.act.kind &&
        lead.act.reason === one.act.reason &&
        // An older election has one act for each district of a county.
        (WIDTH[lead.act.scope.of] > WIDTH[one.act.scope.of] || one.act.scope.of === "county") &&
        Math.abs(lead.time - one.time) <= TOGETHER_SECONDS,
    );
    if (group === undefined) groups.push({ lead: one, named: [] });
    else group.named.push(one.proposal);
  }
  return groups.map(({ lead, named }) => ({ first: lead.proposal, named }));
}
