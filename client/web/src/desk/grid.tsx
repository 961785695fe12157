/**
 * The sheet as a grid like the paper, for every task and for use with only the keyboard. Enter moves in the order in
 * which figures are dictated.
 */
import { useEffect, useRef, useState } from "preact/hooks";
import { hasContests, ownNumbers, wholeGroup } from "../shared/caucus/contests.ts";
import { type Group, ofGroup, partSheet, type Rules, type Sheet } from "../shared/caucus/rules.ts";
import { TableHead } from "../shared/elements.tsx";
import { mostIn, readCount } from "../shared/report/count.ts";
import { nameInNote } from "../shared/report/note.ts";
import { label } from "../shared/words/labels.ts";
import { methodInWords } from "../shared/words/method.ts";
import { type Cells, figuresOn, singleTitle, titleOf, UNREAD } from "./figures.ts";
import { departsFrom } from "./review/by-rules.ts";
import { TotalCells, totalsOf, totalsTitle } from "./totals.tsx";
import { say } from "./words.ts";

/** If there are more groups, they are in two tables next to each other, so that all fit on a screen. */
const MOST_ROWS = 16;

interface Props {
  rules: Rules;
  cells: Cells;
  /** Null while the figures can only be read. */
  change: ((cells: Cells) => void) | null;
  /** The figures that can be typed, if not all. There are no sums then, because they would suggest a figure. */
  only?: readonly string[] | undefined;
  /** The figure at which typing starts, if not the first empty one. */
  first?: string | undefined;
  /** The figures and totals to look at again, and those that differ from the current report. */
  marked: readonly string[];
  changed?: readonly string[];
  /** The sheet's figures, from which the expected sums are computed. */
  sheet: Sheet;
  /** Each group's delegates by the rules, for a column of their own. */
  byRules?: ReadonlyMap<string, string> | undefined;
  /** Receives the figure that has the focus. */
  see?: (name: string) => void;
  /** Called when Enter is pressed on the last figure. It must not sign. */
  done?: () => void;
}

/** A new figure replaces the old one. Without this, a click on 3 and the key 4 would give 43. */
export const selectAll = ({ currentTarget }: { currentTarget: HTMLInputElement }): void => currentTarget.select();

/** Takes over a click into a field, because browsers would put the caret into a figure that is selected already. */
export function selectOnPress(event: MouseEvent & { currentTarget: HTMLInputElement }): void {
  event.preventDefault();
  event.currentTarget.focus();
  selectAll(event);
}

export const focusFigure = (name: string): void =>
  document.querySelector<HTMLInputElement>(`.grid [name="${name}"]`)?.focus();

export function Grid({ rules, cells, change, only, first, marked, changed = [], sheet, byRules, see, done }: Props) {
  const place = useRef<HTMLDivElement>(null);
  const figures = figuresOn(rules);
  const order = only ?? figures.map(({ name }) => name);
  const [at, setAt] = useState(first ?? order.find((name) => (cells[name] ?? "") === "") ?? order[0] ?? "");
  const fieldOf = (name: string | undefined): HTMLInputElement | null =>
    name === undefined ? null : (place.current?.querySelector(`[name="${name}"]`) ?? null);
  const isEditable = change !== null;
  useEffect(() => {
    if (isEditable) fieldOf(at)?.focus();
  }, [isEditable]);
  const go = (from: string, steps: number): boolean => {
    const field = fieldOf(order[order.indexOf(from) + steps]);
    field?.focus();
    field?.select();
    return field !== null;
  };
  const pressed = (event: KeyboardEvent, name: string): void => {
    const isTab = event.key === "Tab";
    const steps =
      event.key === "Enter" || event.key === "ArrowDown" || (isTab && !event.shiftKey)
        ? 1
        : event.key === "ArrowUp" || isTab
          ? -1
          : 0;
    if (steps !== 0) {
      // After the last figure, Tab leaves the grid.
      if (!go(name, steps) && isTab) return;
      if (event.key === "Enter" && name === order.at(-1)) done?.();
    } else if (event.key === UNREAD || event.key === "/") {
      change?.({ ...cells, [name]: UNREAD });
      go(name, 1);
    } else return;
    event.preventDefault();
  };
  /** Distributes pasted figures over the following fields. */
  const pasted = (event: ClipboardEvent, name: string): void => {
    const copied = (event.clipboardData?.getData("text") ?? "").trim().split(/[\s;]+/);
    if (copied.length < 2) return;
    event.preventDefault();
    const from = order.indexOf(name);
    change?.({
      ...cells,
      ...Object.fromEntries(
        copied.flatMap((figure, step) => {
          const into = order[from + step];
          return into === undefined ? [] : [[into, figure]];
        }),
      ),
    });
  };
  const labels = new Map(figures.map((figure) => [figure.name, figure.label]));
  const field = (column: string, group: string | null) => {
    const name = nameInNote(rules, { column, group });
    const typed = cells[name] ?? "";
    const isOpen = isEditable && order.includes(name);
    const isWrong = typed !== UNREAD && "wrong" in readCount(typed, mostIn(rules));
    const look = isWrong
      ? "invalid"
      : typed === UNREAD || marked.includes(name)
        ? "marked"
        : typed === "0"
          ? "zero"
          : "";
    return (
      <input
        class={`count ${look} ${changed.includes(name) ? "changed" : ""}`}
        style={typed.length > 4 ? { minWidth: `${Math.min(typed.length, 16) + 3}ch` } : {}}
        name={name}
        aria-label={labels.get(name) ?? name}
        inputmode="numeric"
        autocomplete="off"
        value={typed}
        readOnly={!isOpen}
        tabIndex={isOpen ? 0 : -1}
        data-next={isOpen && name === at ? "" : undefined}
        aria-invalid={isWrong || marked.includes(name)}
        onFocus={(event) => {
          selectAll(event);
          setAt(name);
          see?.(name);
        }}
        onMouseDown={selectOnPress}
        onInput={({ currentTarget }) => change?.({ ...cells, [name]: currentTarget.value })}
        onKeyDown={(event) => isOpen && pressed(event, name)}
        onPaste={(event) => isOpen && pasted(event, name)}
      />
    );
  };
  const {
    form: { room, columns, checks, result },
    groups,
  } = rules;
  const half = groups.length > MOST_ROWS && !hasContests(rules) ? Math.ceil(groups.length / 2) : groups.length;
  const current = isEditable ? figures.find(({ name }) => name === at)?.cell.group : undefined;
  const head = <TableHead titles={[...columns.map(titleOf), ...(byRules ? [say.byRules] : [])]} hasCorner />;
  const row = ({ id, name }: Group) => (
    <tr key={id} class={id === current ? "current" : ""}>
      <th scope="row">{label(name)}</th>
      {columns.map((column) => (
        <td key={column.id}>{field(column.id, id)}</td>
      ))}
      {byRules !== undefined && <ByRules given={byRules.get(id) ?? "0"} typed={ofGroup(sheet, result, id)} />}
    </tr>
  );
  const sums = (part: Rules) => {
    const totals = totalsOf(part, partSheet(part, sheet));
    return (
      <tr class="sums">
        <th scope="row">{totalsTitle(part, totals)}</th>
        <TotalCells part={part} totals={totals} marked={marked} />
        {byRules !== undefined && <td />}
      </tr>
    );
  };
  /** The rows of a contest, as on the printed sheet. */
  const contest = (part: Rules) => {
    const { id = "", name = "" } = part.contest ?? {};
    const hasSums = checks.length > 0 && only === undefined;
    const hasSingles = totalsOf(part, partSheet(part, sheet)).some(({ singles }) => singles.length > 0);
    return (
      <tbody key={id}>
        <tr class="contest">
          <th scope="rowgroup" colSpan={columns.length + 1}>
            {name}
            <HowWon part={part} />
          </th>
        </tr>
        {part.groups.map((group) => row({ ...group, id: wholeGroup(part, group.id) }))}
        {hasSums && !hasSingles && sums(part)}
        {ownNumbers(part).map((column) => (
          <tr
            key={column.id}
            class={isEditable && at === nameInNote(rules, { column: column.id, group: id }) ? "current" : ""}
          >
            <th scope="row" colSpan={columns.length}>
              {singleTitle(column)}
            </th>
            <td>{field(column.id, id)}</td>
          </tr>
        ))}
        {hasSums && hasSingles && sums(part)}
      </tbody>
    );
  };
  return (
    <div ref={place} class={half < groups.length ? "grid halves" : "grid"}>
      {room.map((column) => (
        <p key={column.id} class="whole-room">
          {singleTitle(column)}
          {field(column.id, null)}
        </p>
      ))}
      <HowWon part={rules} />
      <div class="tables">
        {hasContests(rules) ? (
          <table class="contests">
            {head}
            {rules.parts.map(contest)}
          </table>
        ) : (
          [groups.slice(0, half), groups.slice(half)].map(
            (part) =>
              part.length > 0 && (
                <table key={part[0]?.id}>
                  {head}
                  <tbody>{part.map(row)}</tbody>
                  {part.at(-1) === groups.at(-1) && only === undefined && <tfoot>{sums(rules)}</tfoot>}
                </table>
              ),
          )
        )}
      </div>
    </div>
  );
}

export function HowWon({ part }: { part: Rules }) {
  const sentences = methodInWords(part.method, part.bracket > 0);
  return sentences === "" ? null : <small class="soft"> {sentences}</small>;
}

export const ByRules = ({ given, typed }: { given: string; typed: number }) =>
  !departsFrom(given, typed) ? <td class="rules soft">{given}</td> : <td class="rules differs">! {given}</td>;
