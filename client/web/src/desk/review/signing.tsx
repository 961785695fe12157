/** The page of a reviewer's signature: the figures, the reason, the effect on the totals, each point to confirm, then the button. */
import type { ComponentChildren, JSX } from "preact";
import type { Rules } from "../../shared/caucus/rules.ts";
import { List } from "../../shared/elements.tsx";
import { Says, Warnings } from "../../shared/frame.tsx";
import { titled } from "../../shared/titles.ts";
import { listed } from "../../shared/words/forms.ts";
import { minute, words } from "../../shared/words/index.ts";
import { label as translated } from "../../shared/words/labels.ts";
import { type Effect, stopIn } from "../act-effect.ts";
import { needsConfirming, sentenceOf } from "../act-warnings/sentence.ts";
import { changesOf } from "../figures.ts";
import { SignButton, useTicks } from "../sign-button.tsx";
import { say } from "../words.ts";
import type { SheetRecord } from "./records.ts";
import { type Checked, type Figures, headingOf, type Reviewed } from "./reviewed.ts";
import { recordTitle, sheetsOf } from "./sheets.ts";
import { SideBySide } from "./side-by-side.tsx";
import { standingsAfter } from "./standings.ts";
import { Step } from "./step.tsx";
import { say as ofReview } from "./words.ts";

interface PageProps {
  reviewed: Reviewed;
  decision: string;
  /** The figures that would count, and the record that the decision takes. */
  shown: Figures;
  taken: SheetRecord | undefined;
  lede?: ComponentChildren;
  back?: () => void;
  children: ComponentChildren;
}

export function SigningPage({ reviewed, decision, shown, taken, children, ...step }: PageProps): JSX.Element {
  const { rules, report, unit } = reviewed;
  const heading = headingOf(reviewed, decision);
  const isChosen = !["hold", "ask", "decline"].includes(decision);
  // Without a report every figure is new, and the table has them all.
  const changes = isChosen && unit.head !== null ? changesOf(rules, report.figures, shown.figures) : [];
  return (
    <Step
      {...step}
      reviewed={reviewed}
      title={taken === undefined ? heading : `${heading} ${recordTitle(taken)}, ${minute(taken.at)}`}
    >
      {changes.length > 0 && (
        <List class="changed-figures" items={changes.map(({ label, was, is }) => say.changed(label, was, is))} />
      )}
      <SideBySide rules={rules} sheets={sheetsOf(reviewed, isChosen ? shown : undefined)} />
      {children}
    </Step>
  );
}

interface Props extends Checked {
  reviewed: Reviewed;
  /** Null until a node has answered. */
  effect: Effect | null;
  label: string;
  sign: (effect: Effect) => unknown;
  /** Shown above the effect, and beside the button that signs. */
  children?: ComponentChildren;
  other: ComponentChildren;
}

export function Signing(props: Props): JSX.Element {
  const { reviewed, changes, findings: own, refusal, effect, label, sign, children, other } = props;
  // The page has the broken rules in the reader's language, one by one.
  const warnings = (effect?.warnings ?? []).filter(({ code }) => code !== "breaks_rule" || own.length === 0);
  const findings = [...own, ...(effect?.refusal === "" ? warnings.filter(needsConfirming).map(sentenceOf) : [])];
  // A confirmation is for these very figures: any change asks again.
  const figures = changes.map(({ name, is }) => `${name} ${is}`).join();
  const { isTicked, toggle } = useTicks((finding: string) => `${figures}\n${finding}`);
  const canSign = refusal === null && effect?.refusal === "" && stopIn(effect) === undefined;
  return (
    <>
      {children}
      {refusal !== null && <Says what="wrong">{refusal}</Says>}
      {refusal === null && <OnTotals reviewed={reviewed} effect={effect} hasNewFigures={changes.length > 0} />}
      {refusal === null && findings.length > 0 && (
        <fieldset>
          <legend>{ofReview.confirmEach}</legend>
          {own.length > 0 && <small>{ofReview.countAnyway}</small>}
          {findings.map((finding) => (
            <label key={finding} class="tick again">
              <input type="checkbox" checked={isTicked(finding)} onChange={() => toggle(finding)} />
              {finding}
            </label>
          ))}
        </fieldset>
      )}
      <div class="row">
        <SignButton sign={() => effect !== null && sign(effect)} disabled={!canSign || !findings.every(isTicked)}>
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

/** Nodes put a contest's name before those of its candidates. Returns it, and the names without it. */
function apart({ parts }: Rules, names: readonly string[]): [contest: string, names: string] {
  const contest = parts.map((part) => part.contest?.name ?? "").find((name) => names[0]?.startsWith(`${name}: `));
  const own = names.map((name) => translated(contest === undefined ? name : name.replace(`${contest}: `, "")));
  return [contest ?? "", listed(own, words.and)];
}

function leadChange(rules: Rules, { area, before, after }: Effect["leads"][number]): string {
  const [[contest, was], [same, is]] = [apart(rules, before), apart(rules, after)];
  const { seats, threshold } = (rules.parts.find((part) => part.contest?.name === (contest || same)) ?? rules).method;
  // With seats or a threshold, the nodes mark ties in the names.
  const lead = (names: readonly string[], text: string): string =>
    seats === 1 && threshold === null && names.length > 1 ? ofReview.tieOf(text) : text;
  return titled(contest || same, say.leadChanges(area, lead(before, was), lead(after, is)));
}

type OnTotalsProps = Pick<Props, "reviewed" | "effect"> & { hasNewFigures: boolean };

function OnTotals({ reviewed: { rules, place }, effect, hasNewFigures }: OnTotalsProps) {
  if (effect === null) return <p role="status">{words.waitingForNode}</p>;
  const stop = stopIn(effect);
  if (stop !== undefined || effect.refusal !== "")
    return <Says what="wrong">{stop === undefined ? effect.refusal : sentenceOf(stop)}</Says>;
  const { totals, leads, units, after: night } = effect;
  const certified = effect.before?.certification === "corrected" ? say.restoresCertified : say.keepsCertified;
  const national = totals.flatMap(({ name, national_before: before, national_after: after }) =>
    before === after ? [] : say.nationalChanges(name, before, after),
  );
  if (national.length > 0 && totals.some((total) => total.counts_doubtful_sheets)) national.push(say.countsDoubtful);
  return (
    <section class="effect">
      <h3>{say.onTotals}</h3>
      {totals.length === 0 && <p>{say.noTotalChanges}</p>}
      {totals
        .filter(({ before, after }) => before !== after)
        .map(({ name, before, after }) => (
          <p key={name}>
            {say.totalChanges(titled(...apart(rules, [name])), shown(before), shown(after), after.includes("."))}
          </p>
        ))}
      <Warnings sentences={national} />
      <Warnings sentences={leads.map((lead) => leadChange(rules, lead))} />
      {night?.certification === "certified" && <Says what="again">{certified}</Says>}
      {standingsAfter(units, place.unit, hasNewFigures).map((sentence) => (
        <p key={sentence}>{sentence}</p>
      ))}
      {effect.warnings.map((one) => one.weight === "note" && <p key={one.code}>{sentenceOf(one)}</p>)}
    </section>
  );
}
