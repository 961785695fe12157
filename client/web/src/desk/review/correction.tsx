/** The step in which a reviewer types other figures. Nothing is signed here. */
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { partOfRow } from "../../shared/caucus/contests.ts";
import { Button, List } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import { type Cells, type Figure, figuresOn, isEmpty } from "../figures.ts";
import { Grid } from "../grid.tsx";
import { totalName } from "../totals.tsx";
import { say as atDesk } from "../words.ts";
import { byRules } from "./by-rules.ts";
import { CallBack } from "./call-back.tsx";
import { causesOf } from "./causes.ts";
import { Reasons } from "./overview.tsx";
import { differencesIn, differingIn } from "./records.ts";
import { checked, type Figures, headingOf, type Reviewed, sheetIn } from "./reviewed.ts";
import { Step } from "./step.tsx";
import { say } from "./words.ts";

interface Props {
  reviewed: Reviewed;
  shown: Figures;
  change: (cells: Cells) => void;
  done: () => void;
  cancel: () => void;
  /** Whether the chair reads the figures over the telephone. */
  isCall: boolean;
}

export function Correction({ reviewed, shown, change, done, cancel, isCall }: Props): JSX.Element {
  const { rules, records, unit, see } = reviewed;
  const button = useRef<HTMLButtonElement>(null);
  const sheet = sheetIn(reviewed, shown);
  const causes = causesOf(rules, sheet);
  const { changes, refusal } = checked(reviewed, "correct", shown);
  const changed = unit.head === null ? [] : changes.map(({ name }) => name);
  const isUnchanged = unit.head !== null && changes.length === 0;
  const marked = [
    ...causes.flatMap((cause) => cause.marked),
    ...differingIn(rules, records)
      .map(({ name }) => name)
      .filter((name) => !changed.includes(name)),
  ];
  const isInMarkedTotal = ({ cell: { column, group } }: Figure): boolean =>
    group !== null && marked.includes(totalName(partOfRow(rules, group) ?? rules, column));
  const figures = figuresOn(rules);
  const first = figures.find(({ name }) => marked.includes(name)) ?? figures.find(isInMarkedTotal);
  const footer = (
    <>
      {refusal === null ? (
        <Reasons sentences={causes.map(({ sentence }) => sentence)} />
      ) : (
        <Says what={isEmpty(shown.figures) ? "again" : "wrong"}>{refusal}</Says>
      )}
      <button ref={button} type="button" disabled={refusal !== null || isUnchanged} onClick={done}>
        {say.seeEffect}
      </button>
      <Button class="second" text={atDesk.cancel} onClick={cancel} />
      <small role="status">{isUnchanged && atDesk.correctHint}</small>
    </>
  );
  return (
    <Step
      reviewed={reviewed}
      title={isCall || unit.head === null ? headingOf(reviewed, isCall ? "phone" : "correct") : atDesk.correct}
      lede={!isCall && say.correctHint}
      footer={footer}
      hasNext
    >
      {(isCall || reviewed.requests.length > 0) && <CallBack reviewed={reviewed} isAsked={!isCall} />}
      <Grid
        rules={rules}
        cells={shown.figures}
        change={change}
        first={first?.name}
        marked={marked}
        changed={changed}
        sheet={sheet}
        byRules={byRules(rules, sheet)}
        see={see}
        done={() => button.current?.focus()}
      />
      <List class="plainly soft" items={differencesIn(rules, records)} />
    </Step>
  );
}
