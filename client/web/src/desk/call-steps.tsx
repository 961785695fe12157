/** What an operator says in each step of a call. */
import type { SheetOfUnit } from "../shared/api.ts";
import { ownNumbers, partOfRow, partsOf, wholeGroup } from "../shared/caucus/contests.ts";
import type { Rules } from "../shared/caucus/rules.ts";
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { typeOf, valueIn } from "../shared/lines.ts";
import { nameInNote } from "../shared/report/note.ts";
import type { Reported } from "../shared/report/reported.ts";
import { ActButton } from "./button.tsx";
import { type CurrentItem, numbersOf } from "./current-item.ts";
import { Dial } from "./dial.tsx";
import { AskNumber, CallLater } from "./ends.tsx";
import { type Cells, type Figure, figuresOn, numberIn, titleOf } from "./figures.ts";
import { NothingLeft } from "./nothing-left.tsx";
import type { Item } from "./session.ts";
import { BeforeSigning } from "./sign-button.tsx";
import { say } from "./words.ts";

export const STEPS = ["dial", "code", "figures", "back", "done"] as const;

/** The second operator has the code of the first call. */
export const Steps = ({ at, isSecond = false }: { at: (typeof STEPS)[number]; isSecond?: boolean }) => (
  <ol class="call-steps" aria-label={say.steps}>
    {STEPS.filter((step) => !isSecond || step !== "code").map((step) => (
      <li key={step} aria-current={step === at ? "step" : undefined}>
        {step === "back" && isSecond ? say.compareAndSign : say.step[step]}
      </li>
    ))}
  </ol>
);

interface GreetingProps {
  current: CurrentItem;
  answered: () => void;
  isFirst: boolean;
  hasSent?: boolean;
}

/** `hasSent`: the chair has sent a report herself since the call came in. */
export function Greeting({ current, answered, isFirst, hasSent = false }: GreetingProps) {
  const secondReason = hasSent ? say.ownReport.ask : say.secondReason;
  const { chair, matter, asked = [] } = current.item;
  // Without a number of her own, it is headquarters that wants this call.
  const isUnasked = matter.call?.phone === "" && asked.length === 0 && !current.item.for_supervisor;
  const firstReason = isUnasked && chair?.reported === false ? say.reminderReason : say.howHelp;
  const withoutNumber = asked.length > 0 ? say.replyInWriting : say.noNumber;
  const isNeedless = isFirst && isUnasked && chair?.reported === true;
  const label = isFirst || hasSent ? say.hasFigures : say.hasAnswered;
  return (
    <>
      {isNeedless ? (
        <NothingLeft current={current}>{say.noCallNeeded}</NothingLeft>
      ) : (
        <Dial item={current.item} reason={isFirst ? firstReason : secondReason} withoutNumber={withoutNumber} />
      )}
      <div class="row">
        <Button class={isNeedless ? "second" : ""} text={label} data-next="" onClick={answered} />
        <CallLater current={current} kind="second" />
      </div>
    </>
  );
}

/** The question for the figure that has the focus, and the names that follow. */
export function Asking({ rules, at }: { rules: Rules; at: string | null }) {
  const figures = figuresOn(rules);
  const figure = figures.find(({ name }) => name === at) ?? figures[0];
  const row = figure?.cell.group ?? "";
  const part = partOfRow(rules, row) ?? rules;
  const group = part.groups.find(({ id }) => wholeGroup(part, id) === row);
  const place = group === undefined ? part.groups.length : part.groups.indexOf(group) + 1;
  const later = part.groups.slice(place, place + 3);
  const own =
    group === undefined || part.contest !== null ? undefined : say.asks[figure?.cell.column ?? ""]?.(group.name);
  return (
    <>
      <p class="say">{figure?.name === "attendees" ? say.askPeople : (own ?? `${figure?.label ?? ""}?`)}</p>
      {later.length > 0 && (
        <p class="soft">
          {say.following} {later.map(({ name }) => name).join(", ")}
        </p>
      )}
    </>
  );
}

/** The figures in words, to read aloud to the caller: all, or `only` those that change. */
export function ReadBack({ rules, cells, only }: { rules: Rules; cells: Cells; only: readonly Figure[] | null }) {
  const figures = figuresOn(rules);
  return (
    <>
      <p>{say.readThis}</p>
      <BeforeSigning>
        {(only ?? figures.filter(({ cell }) => cell.group === null)).map(({ name, label }) => (
          <p key={name}>
            {label}: <b>{numberIn(cells, name)}</b>
          </p>
        ))}
        {only !== null ? (
          <p>{say.restUnchanged}</p>
        ) : (
          partsOf(rules).map((part) => <ReadBackPart key={part.contest?.id} rules={rules} part={part} cells={cells} />)
        )}
      </BeforeSigning>
    </>
  );
}

/** The figures of one contest, or of the only list of candidates. */
function ReadBackPart({ rules, part, cells }: { rules: Rules; part: Rules; cells: Cells }) {
  const { contest, groups } = part;
  const number = (column: string, group: string): number => numberIn(cells, nameInNote(rules, { column, group }));
  return (
    <>
      {contest !== null && <p class="contest">{contest.name}</p>}
      {rules.form.columns.map((column) => {
        const all = groups.map(({ id, name }) => ({ id, name, figure: number(column.id, wholeGroup(part, id)) }));
        const said = all.filter(({ figure }) => figure > 0);
        return (
          <p key={column.id}>
            {titleOf(column)}:{" "}
            {said.map(({ id, name, figure }, place) => (
              <span key={id}>
                {place > 0 && ", "}
                {name} <b>{figure}</b>
              </span>
            ))}
            {said.length < groups.length && `${said.length > 0 ? "; " : ""}${say.restNone}`}.
          </p>
        );
      })}
      {contest !== null &&
        ownNumbers(part).map(({ id, name }) => (
          <p key={id}>
            {name}: <b>{number(id, contest.id)}</b>
          </p>
        ))}
    </>
  );
}

interface DoneProps {
  current: CurrentItem;
  isSecond: boolean;
  edit: () => void;
}

/** The end of a call whose figures need another operator's signature. The caller does not wait for that. */
export function Done({ current: { item, does, told }, isSecond, edit }: DoneProps) {
  const leave = async (): Promise<void> => {
    if ((await does({ later: { item: item.id, minutes: 0 } })) !== null)
      told(isSecond ? say.otherSigns : say.secondCalls);
  };
  if (!isSecond && numbersOf(item).length === 0) {
    return (
      <>
        <AskNumber item={item} does={does} />
        <Button
          class="plain"
          text={say.noNumberLeft}
          onClick={() => void does({ hand_over: { item: item.id, why: say.noNumberLeft } })}
        />
      </>
    );
  }
  return (
    <>
      <p class="say">{isSecond ? say.saySettled : say.sayCallBack}</p>
      <div class="row">
        <Button text={say.endCall} data-next="" onClick={() => void leave()} />
        <Button class="second" text={say.changeFigure} onClick={edit} />
      </div>
    </>
  );
}

/** Whether the current report is the chair's own, and the operator who signed first did not know it. */
export const isSentSince = ({ matter, corrects }: Item, { head }: SheetOfUnit, { note }: Reported): boolean =>
  matter.call !== undefined &&
  corrects != null &&
  corrects !== head?.leaf_hash &&
  typeOf(note) === "submission" &&
  valueIn(note, "channel") === undefined;

/**
 * For a chair who tired of waiting for the second call, and has sent her report from her page. The call may have
 * corrected this very report, so she decides. Closing can be undone.
 */
export const OwnReport = ({ current: { item, does }, at }: { current: CurrentItem; at: string }) => (
  <div class="own-report">
    <Says what="again">{say.ownReport.sent(at)}</Says>
    <ActButton does={does} act={{ end: { item: item.id, ending: "settled" } }}>
      {say.ownReport.end}
    </ActButton>
  </div>
);
