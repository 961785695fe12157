/** The page of a first signature: what the act concerns, its figures, each point to confirm, and the button. */
import { useMemo, useRef, useState } from "preact/hooks";
import { Button, TextField } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import type { Area } from "../../shared/results/documents.ts";
import { words } from "../../shared/words/index.ts";
import { type Effect, effectOf, leafToName, naming, stopIn, useEffectOf } from "../act-effect.ts";
import { signed } from "../keys.ts";
import { plain } from "../notes.ts";
import { FindPlace } from "../place.tsx";
import { Problem, useAttempt } from "../problem.tsx";
import { useReasonCheck } from "../public-reason.tsx";
import { SignButton } from "../sign-button.tsx";
import { aboutTrials, OPENING_REASON } from "../trials.tsx";
import { useTyped } from "../typed.ts";
import { actText, hasScope, type Scope, scopeIn, written } from "./act.ts";
import { namesOf } from "./effect.tsx";
import { OUTDATED, useFigures, useTotalsReason } from "./figures.ts";
import { SigningPage } from "./page.tsx";
import { usePoints } from "./points.tsx";
import { Preview } from "./preview.tsx";
import { type NewAct, type Publisher, sentenceOf, useName } from "./publisher.tsx";
import { say } from "./words.ts";

export function Choose({ start, publisher }: { start: NewAct; publisher: Publisher }) {
  const { desk, own, does, counties, now, open } = publisher;
  const { kind, opensNight = false } = start;
  const isAllOnly = kind === "publish" && now.all_or_nothing === true;
  const [scope, setScope] = useState<Scope | null>(start.scope ?? (kind === "hold" ? null : { of: "all" }));
  const [reason, setReason] = useTyped(`${kind} ${opensNight} reason`, opensNight ? OPENING_REASON : "");
  const leave = (): void => {
    setReason(undefined);
    publisher.leave();
  };
  const { problem, setProblem, isBusy, attempt } = useAttempt();
  const name = useName(scope ?? { of: "all" }, counties);
  const [liftsHolds, setLiftsHolds] = useState(false);
  const totals = useTotalsReason(kind === "certify");
  // The nodes must see the reason that opens the night, to say what it does.
  const previewed = plain(reason) === OPENING_REASON ? OPENING_REASON : "preview";
  const why = kind === "certify" ? totals : previewed;
  // A new text after each refused signature shows the effect and the figures anew.
  const [readings, setReadings] = useState(0);
  const text = useMemo(
    () => (scope === null || why === null || why === OUTDATED ? null : actText(desk, { kind, scope }, why)),
    [scope && written(scope), why, readings],
  );
  const withNamed = kind === "hold" || (kind === "publish" && liftsHolds);
  const effect = useEffectOf(text, { isNew: true, withNamed });
  const figures = useFigures(scope && { kind, scope }, text, effect, now);
  const { points, isConfirmed } = usePoints(kind, text, effect, figures);
  // The box keeps its place and the focus while the effect of a tick is fetched.
  const exceptions = useRef<Effect["exceptions"]>([]);
  exceptions.current = scope === null ? [] : (effect?.exceptions ?? exceptions.current);
  // The release of one precinct vouches for its figures, so it names what was on record when they appeared.
  const earliest = useMemo<{ effect: Effect | null }>(() => ({ effect: null }), [text, withNamed]);
  earliest.effect ??= effect;
  const reasonCheck = useReasonCheck(reason, scope?.of === "unit" ? scope.id : null, does);
  const sign = async (shown: Effect): Promise<void> => {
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
    if (kind !== "certify" && !(await reasonCheck.passes(texts[0] ?? ""))) return;
    if (kind === "publish" && stopIn(await effectOf(texts[0] ?? "", { withNamed })) !== undefined) {
      setReadings(readings + 1);
      return setProblem(say.unseenRecord);
    }
    // The widest act is proposed last, so that the second publisher never sees it without the others.
    for (const one of texts.reverse())
      if ((await does({ propose: { note: await signed(one, own) } }, setProblem)) === null) return;
    leave();
  };
  const title = scope === null ? say.kinds[kind] : sentenceOf(kind, name, effect);
  return (
    <SigningPage title={opensNight ? aboutTrials.title : title} leave={leave} isUnsigned={!isBusy}>
      {isAllOnly && <p class="soft">{say.embargo.allOnly}</p>}
      {hasScope(kind) && !isAllOnly && start.scope === undefined && (
        <ScopeFields scope={scope} name={name} counties={counties} choose={setScope} />
      )}
      {kind === "hold" && scope?.of === "unit" && !now.all_or_nothing && <p class="soft">{say.corrects}</p>}
      {kind === "publish" && exceptions.current.length > 0 && (
        <p class="choices">
          <label>
            <input type="checkbox" checked={liftsHolds} onChange={() => setLiftsHolds(!liftsHolds)} />{" "}
            {say.liftHolds(namesOf(exceptions.current))}
          </label>
        </p>
      )}
      {why === OUTDATED && (
        <>
          <Says what="again">{say.closeFirst}</Says>
          <Button text={say.begin.close} onClick={() => open({ kind: "close" })} />
        </>
      )}
      {why !== OUTDATED && scope !== null && <Preview kind={kind} effect={effect} now={now} figures={figures} />}
      {points}
      {figures !== null && kind !== "certify" && !opensNight && (
        <TextField id="why" label={say.reason} required maxLength={200} value={reason} change={setReason} />
      )}
      {reasonCheck.notice}
      <Problem what="again" text={problem} />
      {figures !== null && effect !== null && (
        <div class="row">
          <SignButton disabled={!isConfirmed || isBusy} sign={() => attempt(() => sign(effect))}>
            {say.sign}
          </SignButton>
          <small role="status">
            {isBusy ? words.waitingForNode : isConfirmed ? say.secondSigns : say.confirmFirst}
          </small>
        </div>
      )}
    </SigningPage>
  );
}

const SCOPES = ["all", "county", "unit"] as const satisfies readonly Scope["of"][];

interface ScopeProps {
  /** Null while no county or precinct is chosen. */
  scope: Scope | null;
  name: string;
  counties: readonly Area[];
  choose: (scope: Scope | null) => void;
}

/** The fields that choose what a publish or hold concerns. */
function ScopeFields({ scope, name, counties, choose }: ScopeProps) {
  const [of, setOf] = useState<Scope["of"]>(scope?.of ?? "county");
  const change = (next: Scope["of"]): void => {
    setOf(next);
    choose(next === "all" ? { of: next } : null);
  };
  return (
    <div class="scope-fields">
      <fieldset class="choices">
        <legend>{say.where}</legend>
        {SCOPES.map((one) => (
          <label key={one}>
            <input type="radio" name="scope" checked={of === one} onChange={() => change(one)} /> {say.scopes[one]}
          </label>
        ))}
      </fieldset>
      {of === "county" && (
        <select
          aria-label={say.county}
          required
          value={scope?.of === "county" ? scope.id : ""}
          onChange={({ currentTarget: { value: id } }) => choose(id === "" ? null : { of, id })}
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
      )}
      {of === "unit" && scope === null && <FindPlace choose={(id) => choose({ of, id })} />}
      {of === "unit" && scope !== null && (
        <p>
          <strong>{name}</strong> <Button class="plain" text={say.another} onClick={() => choose(null)} />
        </p>
      )}
    </div>
  );
}
