/** The effect of an act as the nodes compute it: what stays, what a signer would not expect, and afterwards the state. */
import { count } from "../../board/numbers.ts";
import { Says } from "../../frame.tsx";
import type { components } from "../../schema.d.ts";
import type { Effect } from "../act-effect.ts";
import type { Act, Kind } from "./act.ts";
import { say } from "./words.ts";

type Exception = components["schemas"]["Exception"];

/** How many early reports are named. */
const MOST_NAMED = 10;

export const namesOf = (exceptions: readonly Pick<Exception, "scope" | "name">[]): string =>
  exceptions.map(({ scope, name }) => (scope.startsWith("county ") ? say.countyOf(name) : name)).join(", ");

const hasUnpublished = ({ before: night }: Effect): boolean => night != null && night.published < night.reported;

function stays(kind: Kind, exceptions: readonly Exception[]): string {
  if (exceptions.length === 0) return "";
  return (kind === "hold" ? say.staysPublic : say.staysWithheld)(namesOf(exceptions));
}

/** `named` has the scopes of the same acts that are signed together with this one. */
export function Remarks({ kind, effect, named }: { kind: Kind; effect: Effect; named: readonly string[] }) {
  const covered = effect.exceptions.filter(({ scope }) => named.includes(scope));
  const staying = stays(
    kind,
    effect.exceptions.filter(({ scope }) => !named.includes(scope)),
  );
  const early = effect.early.slice(0, MOST_NAMED).map(({ name }) => name);
  return (
    <>
      {effect.refusal !== "" && <Says what="wrong">{effect.refusal}</Says>}
      {covered.length > 0 && <p>{say.alsoByName(namesOf(covered))}</p>}
      {staying !== "" && <Says what="again">{staying}</Says>}
      {kind === "hold" && effect.before?.certification === "certified" && (
        <Says what="again">{say.isCertified.withheld}</Says>
      )}
      {kind === "certify" && effect.before?.closed === false && <Says what="again">{say.closesToo}</Says>}
      {kind === "certify" && hasUnpublished(effect) && <Says what="again">{say.certifiesUnpublished}</Says>}
      {early.length > 0 && <Says what="again">{say.early(count(effect.early.length), early.join(", "))}</Says>}
    </>
  );
}

/** What an act discloses, or fails to hide. It stands beside the button, so that no signer misses it. */
export function Disclosure({ act, effect }: { act: Act; effect: Effect | null }) {
  const sentence = effect === null ? null : disclosureOf(act, effect);
  return sentence === null ? null : <Says what="again">{sentence}</Says>;
}

function disclosureOf({ kind, scope }: Act, { before, exceptions }: Effect): string | null {
  if (!before?.embargoed) return kind === "hold" ? say.holdHidesLittle : null;
  if (kind !== "publish") return say.embargo.totalsHash;
  if (scope.of !== "all") return say.embargo.allOnly;
  const missing = before.closed ? 0 : before.units - before.reported;
  const { ends, withheldToo, stillVoting } = say.embargo;
  return [ends, exceptions.length > 0 && withheldToo, missing > 0 && stillVoting(count(missing))]
    .filter(Boolean)
    .join(" ");
}

/** The state after an act was recorded, in sentences. `official` is the status of the results page. */
export function stateOf(kind: Kind, effect: Effect, official: string): string {
  const { before: night, exceptions } = effect;
  if (night === undefined || night === null) return "";
  const phase = say.isCertified[official] ?? say.isClosed;
  const shown = say.shows(count(night.published), count(night.reported));
  const access = night.embargoed ? say.embargo.continues : hasUnpublished(effect) ? say.notSecret : say.allReadable;
  return [shown, stays(kind, exceptions), night.closed ? phase : "", access].filter(Boolean).join(" ");
}
