/** The form for a new act. It shows the effect before the publisher signs. */
import { useMemo, useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { get, Refused, reasonOf } from "../../shared/api.ts";
import { Says } from "../../shared/frame.tsx";
import { useRepeated } from "../../shared/repeated.ts";
import { words } from "../../shared/words/index.ts";
import { type Effect, effectOf, leafToName, naming, REFRESH_MS, stopIn, useEffectOf } from "../act-effect.ts";
import { signed } from "../keys.ts";
import { plain } from "../notes.ts";
import { FindPlace } from "../place.tsx";
import { Problem } from "../problem.tsx";
import { SignButton } from "../sign-button.tsx";
import { actText, hasScope, type Kind, type Scope, scopeIn, totalsReason, written } from "./act.ts";
import { namesOf, useWarnings } from "./effect.tsx";
import { Preview } from "./preview.tsx";
import { type Publisher, sentenceOf, useName } from "./publisher.tsx";
import { say } from "./words.ts";

const OUTDATED = "outdated";

/** The reason that certifies the newest totals; `OUTDATED` if a figure has changed since, and null until a node answers. */
function useTotals(isWanted: boolean): string | null {
  const [totals, setTotals] = useState<string | null>(null);
  const look = (): void =>
    void get<components["schemas"]["NewestTotals"]>("/v1/headquarters/totals").then(
      (found) => setTotals(totalsReason(found)),
      (error: unknown) => {
        if (error instanceof Refused && error.status === 409) setTotals(OUTDATED);
      },
    );
  useRepeated(() => (isWanted ? look() : setTotals(null)), REFRESH_MS, [isWanted]);
  return totals;
}

const KINDS: readonly Kind[] = ["publish", "hold", "close", "certify"];
const SCOPES = ["all", "county", "unit"] as const satisfies readonly Scope["of"][];

/** `first` is the scope that is chosen at the start. */
export function Choose({
  publisher: { desk, own, does, counties, now, tell },
  first,
}: {
  publisher: Publisher;
  first: Scope;
}) {
  const [kind, setKind] = useState<Kind>("publish");
  const [chosenOf, setOf] = useState<Scope["of"]>(first.of);
  const isAllOnly = kind === "publish" && now.embargoed === true;
  const of = isAllOnly ? "all" : chosenOf;
  const [ids, setIds] = useState({
    county: first.of === "county" ? first.id : "",
    unit: first.of === "unit" ? first.id : "",
  });
  const [reason, setReason] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const scope: Scope | null =
    !hasScope(kind) || of === "all" ? { of: "all" } : ids[of] === "" ? null : { of, id: ids[of] };
  const name = useName(scope ?? { of: "all" }, counties);
  const [liftsHolds, setLiftsHolds] = useState(false);
  const [isSigning, setSigning] = useState(false);
  const totals = useTotals(kind === "certify");
  const why = kind === "certify" ? totals : "preview";
  // A new text after each refused signature shows the effect and the figures anew.
  const [readings, setReadings] = useState(0);
  const text = useMemo(
    () => (scope === null || why === null || why === OUTDATED ? null : actText(desk, { kind, scope }, why)),
    [kind, scope && written(scope), why, readings],
  );
  const withNamed = kind === "hold" || (kind === "publish" && liftsHolds);
  const effect = useEffectOf(text, { isNew: true, withNamed });
  const exceptions = effect?.exceptions ?? [];
  const { warnings, field, canSign } = useWarnings(effect, text);
  // The release of one precinct vouches for its figures, so it names what was on record when they appeared.
  const earliest = useMemo<{ effect: Effect | null }>(() => ({ effect: null }), [text, withNamed]);
  earliest.effect ??= effect;
  const sign = async (shown: Effect): Promise<void> => {
    setProblem(null);
    if (own === null) return setProblem(say.notConfirmed);
    if (kind !== "certify" && plain(reason) === "") {
      document.getElementById("why")?.focus();
      return setProblem(say.reasonMissing);
    }
    const releasesUnit = kind === "publish" && shown.acts.some((act) => scopeIn(act.scope).of === "unit");
    const leaf = leafToName(releasesUnit ? (earliest.effect ?? shown) : shown);
    const texts = shown.acts.map((act) =>
      naming(leaf, actText(desk, { kind, scope: scopeIn(act.scope) }, kind === "certify" ? (totals ?? "") : reason)),
    );
    setSigning(true);
    try {
      if (kind === "publish" && stopIn(await effectOf(texts[0] ?? "", { withNamed })) !== undefined) {
        setReadings(readings + 1);
        return setProblem(say.unseenRecord);
      }
      // The widest act is proposed last, so that the second publisher never sees it without the others.
      for (const one of texts.reverse())
        if ((await does({ propose: { note: await signed(one, own) } }, setProblem)) === null) return;
    } catch (error) {
      return setProblem(reasonOf(error));
    } finally {
      setSigning(false);
    }
    setReason("");
    setLiftsHolds(false);
    tell(say.secondSigns);
  };
  return (
    <section>
      <h2>{say.change}</h2>
      <div>
        <fieldset class="choices">
          <legend>{say.what}</legend>
          {KINDS.map((one) => (
            <label key={one}>
              <input type="radio" name="kind" checked={kind === one} onChange={() => setKind(one)} /> {say.kinds[one]}
            </label>
          ))}
        </fieldset>
        {isAllOnly && <p class="soft">{say.embargo.allOnly}</p>}
        {hasScope(kind) && !isAllOnly && (
          <fieldset class="choices">
            <legend>{say.where}</legend>
            {SCOPES.map((one) => (
              <label key={one}>
                <input type="radio" name="scope" checked={of === one} onChange={() => setOf(one)} /> {say.scopes[one]}
              </label>
            ))}
          </fieldset>
        )}
        {hasScope(kind) && of === "county" && (
          <p>
            <label for="county">{say.scopes.county}</label>
            <select
              id="county"
              required
              value={ids.county}
              onChange={({ currentTarget }) => setIds({ ...ids, county: currentTarget.value })}
            >
              <option value="">{say.choose}</option>
              {[...counties]
                .sort((one, other) => one.name.localeCompare(other.name))
                .map(({ id, name: called }) => (
                  <option key={id} value={id}>
                    {called}
                  </option>
                ))}
            </select>
          </p>
        )}
        {hasScope(kind) && of === "unit" && ids.unit !== "" && (
          <p>
            <strong>{name}</strong>{" "}
            <button class="plain" type="button" onClick={() => setIds({ ...ids, unit: "" })}>
              {say.another}
            </button>
          </p>
        )}
        {hasScope(kind) && of === "unit" && ids.unit === "" && (
          <FindPlace choose={(unit) => setIds({ ...ids, unit })} />
        )}
        {kind === "hold" && of === "unit" && !now.embargoed && <p class="soft">{say.corrects}</p>}
        {kind !== "certify" && (
          <p>
            <label for="why">{say.reason}</label>
            <input
              id="why"
              required
              maxLength={200}
              autocomplete="off"
              value={reason}
              onInput={({ currentTarget }) => setReason(currentTarget.value)}
            />
          </p>
        )}
        {kind === "publish" && exceptions.length > 0 && (
          <p class="choices">
            <label>
              <input type="checkbox" checked={liftsHolds} onChange={() => setLiftsHolds(!liftsHolds)} />{" "}
              {say.liftHolds(namesOf(exceptions))}
            </label>
          </p>
        )}
        {scope !== null && <h3>{sentenceOf(kind, name, effect)}</h3>}
        {why === OUTDATED ? (
          <Says what="again">{say.closeFirst}</Says>
        ) : (
          scope !== null && <Preview act={{ kind, scope }} text={text ?? ""} effect={effect} now={now} />
        )}
        <div class="row go">
          {warnings}
          {field}
          <Problem text={problem} />
          <SignButton disabled={!canSign || isSigning} sign={() => effect !== null && sign(effect)}>
            {say.sign}
          </SignButton>
          {isSigning && <p role="status">{words.waitingForNode}</p>}
        </div>
      </div>
    </section>
  );
}
