/** What each of the two reviewers sees before she signs: the changes, the broken rules, and the effect on the totals. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { Says } from "../../shared/frame.tsx";
import { words } from "../../shared/words/index.ts";
import { type Effect, stopIn } from "../act-effect.ts";
import { needsConfirming, sentenceOf } from "../act-warnings/sentence.ts";
import type { changesOf } from "../figures.ts";
import { SignButton } from "../sign-button.tsx";
import { say } from "../words.ts";

interface Props {
  changes: ReturnType<typeof changesOf>;
  /** The sentences that the signer must confirm, one by one. */
  findings: readonly string[];
  /** Why this cannot be signed at all. */
  refusal: string | null;
  /** Whether there is an act to sign yet, and its effect once a node has answered. */
  hasAct: boolean;
  effect: Effect | null;
  label: string;
  sign: (effect: Effect) => unknown;
  /** Shown above the buttons, and beside the one that signs. */
  children?: ComponentChildren;
  other: ComponentChildren;
}

export function Signing({ changes, findings: own, refusal, hasAct, effect, label, sign, children, other }: Props) {
  // The page has the broken rules in the reader's language, one by one.
  const warnings = (effect?.warnings ?? []).filter(({ code }) => code !== "breaks_rule" || own.length === 0);
  const findings = [...own, ...(effect?.refusal === "" ? warnings.filter(needsConfirming).map(sentenceOf) : [])];
  // A confirmation is for these very figures: any change asks again.
  const figures = changes.map(({ name, is }) => `${name} ${is}`).join();
  const [confirmed, setConfirmed] = useState<readonly string[]>([]);
  const keyOf = (finding: string): string => `${figures}\n${finding}`;
  const isConfirmed = (finding: string): boolean => confirmed.includes(keyOf(finding));
  const toggle = (finding: string): void =>
    setConfirmed(
      isConfirmed(finding) ? confirmed.filter((key) => key !== keyOf(finding)) : [...confirmed, keyOf(finding)],
    );
  const canSign = refusal === null && effect?.refusal === "" && stopIn(effect) === undefined;
  return (
    <>
      {changes.length > 0 && (
        <ul class="changed-figures">
          {changes.map(({ name, label: figure, was, is }) => (
            <li key={name}>{say.changed(figure, was, is)}</li>
          ))}
        </ul>
      )}
      {refusal !== null && <Says what="wrong">{refusal}</Says>}
      {refusal === null && hasAct && <OnTotals effect={effect} hasNewFigures={changes.length > 0} />}
      {refusal === null && findings.length > 0 && (
        <fieldset id="accepted" class="again">
          <legend>{say.confirmEach}</legend>
          {findings.map((finding) => (
            <label key={finding} class="tick">
              <input type="checkbox" checked={isConfirmed(finding)} onChange={() => toggle(finding)} />
              {finding}
            </label>
          ))}
        </fieldset>
      )}
      {children}
      <div class="row">
        <SignButton sign={() => effect !== null && sign(effect)} disabled={!canSign || !findings.every(isConfirmed)}>
          {label}
        </SignButton>
        {other}
      </div>
    </>
  );
}

/** State delegates have four decimals, of which two tell enough. */
const shown = (total: string): string =>
  Number(total).toLocaleString("en-US", {
    minimumFractionDigits: total.includes(".") ? 2 : 0,
    maximumFractionDigits: 2,
  });

function OnTotals({ effect, hasNewFigures }: { effect: Effect | null; hasNewFigures: boolean }) {
  if (effect === null) return <p role="status">{words.waitingForNode}</p>;
  const stop = stopIn(effect);
  if (stop !== undefined || effect.refusal !== "")
    return <Says what="wrong">{stop === undefined ? effect.refusal : sentenceOf(stop)}</Says>;
  const { totals, leads, units, after: night } = effect;
  const certified = effect.before?.certification === "corrected" ? say.restoresCertified : say.keepsCertified;
  const entersReview = hasNewFigures ? say.entersReview : say.isPutInReview;
  const wasHeld = units[0]?.standing_before === "held";
  return (
    <section class="effect">
      <h3>{say.onTotals}</h3>
      {totals.length === 0 && <p>{say.noTotalChanges}</p>}
      {totals.map(({ name, before, after }) => (
        <p key={name}>{say.totalChanges(name, shown(before), shown(after), after.includes("."))}</p>
      ))}
      {totals
        .filter((one) => one.national_before !== one.national_after)
        .map(({ name, national_before: before, national_after: after }) => (
          <Says key={name} what="again">
            {say.nationalChanges(name, before, after)}
          </Says>
        ))}
      {leads.map(({ area, before, after }) => (
        <Says key={area} what="again">
          {say.leadChanges(area, before.join(" = "), after.join(" = "))}
        </Says>
      ))}
      {night?.certification === "certified" && <Says what="again">{certified}</Says>}
      {effect.warnings.map((one) => one.weight === "note" && <p key={one.code}>{sentenceOf(one)}</p>)}
      {units[0]?.standing_after === "held" ? (
        <p>{wasHeld ? say.staysInReview : entersReview}</p>
      ) : (
        wasHeld && <p>{say.leavesReview}</p>
      )}
    </section>
  );
}
