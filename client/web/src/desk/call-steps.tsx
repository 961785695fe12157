/** What an operator says in each step of a call. */
import type { Rules } from "../caucus/rules.ts";
import { type CurrentItem, numbersOf } from "./current-item.ts";
import { AskNumber } from "./ends.tsx";
import { type Cells, type Figure, figuresOn, numberIn, titleOf } from "./figures.ts";
import { BeforeSigning } from "./sign-button.tsx";
import { say } from "./words.ts";

const STEPS = ["dial", "code", "figures", "back", "done"] as const;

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

/** The question for the figure that has the focus, and the names that follow. */
export function Asking({ rules, at }: { rules: Rules; at: string | null }) {
  const figures = figuresOn(rules);
  const figure = figures.find(({ name }) => name === at) ?? figures[0];
  const group = rules.groups.find(({ id }) => id === figure?.cell.group);
  const place = group === undefined ? rules.groups.length : rules.groups.indexOf(group) + 1;
  const later = rules.groups.slice(place, place + 3);
  const own = group === undefined ? undefined : say.asks[figure?.cell.column ?? ""]?.(group.name);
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
  const nameOf = (group: string | null): string => rules.groups.find(({ id }) => id === group)?.name ?? "";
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
          rules.form.columns.map((column) => {
            const said = figures.filter(
              ({ name, cell }) => cell.column === column.id && cell.group !== null && numberIn(cells, name) > 0,
            );
            return (
              <p key={column.id}>
                {titleOf(column)}:{" "}
                {said.map(({ name, cell }, place) => (
                  <span key={name}>
                    {place > 0 && ", "}
                    {nameOf(cell.group)} <b>{numberIn(cells, name)}</b>
                  </span>
                ))}
                {said.length < rules.groups.length && `${said.length > 0 ? "; " : ""}${say.restNone}`}.
              </p>
            );
          })
        )}
      </BeforeSigning>
    </>
  );
}

/** The end of a call whose figures need another operator's signature. Nobody waits for that. */
export function Done({
  current: { item, does, told },
  isSecond,
  edit,
}: {
  current: CurrentItem;
  isSecond: boolean;
  edit: () => void;
}) {
  const leave = async (): Promise<void> => {
    if ((await does({ later: { item: item.id, minutes: 0 } })) !== null)
      told(isSecond ? say.otherSigns : say.secondCalls);
  };
  if (!isSecond && numbersOf(item).length === 0) {
    return (
      <>
        <AskNumber item={item} does={does} />
        <button
          class="plain"
          type="button"
          onClick={() => void does({ hand_over: { item: item.id, why: say.noNumberLeft } })}
        >
          {say.noNumberLeft}
        </button>
      </>
    );
  }
  return (
    <>
      <p class="say">{isSecond ? say.saySettled : say.sayCallBack}</p>
      <div class="row">
        <button type="button" data-next="" onClick={() => void leave()}>
          {say.endCall}
        </button>
        <button class="second" type="button" onClick={edit}>
          {say.changeFigure}
        </button>
      </div>
    </>
  );
}
