/** Whole sheets next to each other, in the order of the paper. Their figures can only be read. */
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { ownNumbers, partsOf, wholeGroup } from "../../shared/caucus/contests.ts";
import { type Column, ofGroup, partSheet, type Rules, type Sheet } from "../../shared/caucus/rules.ts";
import { nameInNote } from "../../shared/report/note.ts";
import { count, words } from "../../shared/words/index.ts";
import { label } from "../../shared/words/labels.ts";
import { type Cells, numberIn, singleTitle, titleOf } from "../figures.ts";
import { ByRules, HowWon } from "../grid.tsx";
import { TotalCells, totalsOf, totalsTitle } from "../totals.tsx";
import { say } from "../words.ts";

export interface ShownSheet {
  key: string;
  title: string;
  /** Its time, and whether it counts. */
  notes: readonly string[];
  figures: Cells;
  sheet: Sheet;
  /** The names of the figures and totals that are in doubt. */
  marked: readonly string[];
  /** The names of the figures that it repeats from a replaced report. */
  outdated: readonly string[];
  /** Each group's delegates by the rules, for a column of their own. */
  byRules: ReadonlyMap<string, string> | undefined;
  /** The button below it. */
  choice?: ComponentChildren;
}

interface Props {
  rules: Rules;
  sheets: readonly ShownSheet[];
}

const widthOf = ({ form }: Rules, { byRules }: ShownSheet): number =>
  form.columns.length + Number(byRules !== undefined);

export function SideBySide({ rules, sheets }: Props): JSX.Element | null {
  const region = useRef<HTMLDivElement>(null);
  const marks = sheets.flatMap(({ marked }) => marked).join();
  useEffect(() => showMarked(region.current), [marks]);
  if (sheets.length === 0) return null;
  const { room, columns } = rules.form;
  const isNarrow = sheets.length === 1 && columns.length === 1;
  return (
    <div
      ref={region}
      class={isNarrow ? "side-by-side narrow" : "side-by-side"}
      tabIndex={0}
      role="region"
      aria-label={words.sheet}
    >
      <table class="fit">
        <thead>
          <tr class="records">
            <td />
            {sheets.map((one) => (
              <th key={one.key} scope="colgroup" colSpan={widthOf(rules, one)}>
                <b>{one.title}</b> <span>{one.notes.join(" · ")}</span>
                {one.outdated.length > 0 && <span>* {say.asBefore}</span>}
              </th>
            ))}
          </tr>
          <tr>
            <td />
            {sheets.flatMap(({ key, byRules }) =>
              [...columns.map(titleOf), ...(byRules === undefined ? [] : [say.byRules])].map((title) => (
                <th key={`${key} ${title}`} scope="col">
                  {title}
                </th>
              )),
            )}
          </tr>
        </thead>
        <tbody>
          {room.map((column) => (
            <Single key={column.id} rules={rules} sheets={sheets} column={column} group={null} />
          ))}
        </tbody>
        {partsOf(rules).map((part) => (
          <Part key={part.contest?.id} rules={rules} sheets={sheets} part={part} />
        ))}
        {sheets.some(({ choice }) => choice) && (
          <tfoot>
            <tr>
              <td />
              {sheets.map((one) => (
                <td key={one.key} colSpan={widthOf(rules, one)}>
                  {one.choice}
                </td>
              ))}
            </tr>
          </tfoot>
        )}
      </table>
    </div>
  );
}

/** Moves the first marked cell into the middle of the region. The page around it stays where it is. */
function showMarked(region: HTMLElement | null): void {
  const cell = region?.querySelector(".marked");
  if (region == null || cell == null) return;
  region.scrollTop += cell.getBoundingClientRect().top - region.getBoundingClientRect().top - region.clientHeight / 2;
}

function Part({ rules, sheets, part }: Props & { part: Rules }): JSX.Element {
  const { contest } = part;
  const totals = sheets.map(({ sheet }) => totalsOf(part, partSheet(part, sheet)));
  const hasSingles = totals[0]?.some(({ singles }) => singles.length > 0) === true;
  const sums = (
    <tr class="sums">
      <th scope="row">{totalsTitle(part, totals[0] ?? [])}</th>
      {sheets.map(({ key, marked, byRules }, at) => [
        <TotalCells key={key} part={part} totals={totals[at] ?? []} marked={marked} />,
        byRules !== undefined && <td key={`${key} rules`} />,
      ])}
    </tr>
  );
  return (
    <tbody>
      {contest !== null && (
        <tr class="contest">
          <th scope="rowgroup" colSpan={sheets.reduce((all, one) => all + widthOf(rules, one), 1)}>
            {contest.name}
            <HowWon part={part} />
          </th>
        </tr>
      )}
      {part.groups.map(({ id, name }) => (
        <tr key={id}>
          <th scope="row">{label(name)}</th>
          {sheets.map((shown) => (
            <Row key={shown.key} rules={rules} shown={shown} group={wholeGroup(part, id)} />
          ))}
        </tr>
      ))}
      {!hasSingles && sums}
      {ownNumbers(part).map((column) => (
        <Single key={column.id} rules={rules} sheets={sheets} column={column} group={contest?.id ?? null} />
      ))}
      {hasSingles && sums}
    </tbody>
  );
}

function Row({ rules, shown, group }: { rules: Rules; shown: ShownSheet; group: string }): JSX.Element {
  const { columns, result } = rules.form;
  return (
    <>
      {columns.map(({ id }, at) => (
        <Figure key={id} shown={shown} name={nameInNote(rules, { column: id, group })} isFirst={at === 0} />
      ))}
      {shown.byRules !== undefined && (
        <ByRules given={shown.byRules.get(group) ?? "0"} typed={ofGroup(shown.sheet, result, group)} />
      )}
    </>
  );
}

/** The row of a figure that the room or a contest has only once. */
function Single({ rules, sheets, column, group }: Props & { column: Column; group: string | null }): JSX.Element {
  const name = nameInNote(rules, { column: column.id, group });
  return (
    <tr>
      <th scope="row">{singleTitle(column)}</th>
      {sheets.map((shown) => [
        <Figure key={shown.key} shown={shown} name={name} isFirst />,
        widthOf(rules, shown) > 1 && <td key={`${shown.key} rest`} colSpan={widthOf(rules, shown) - 1} />,
      ])}
    </tr>
  );
}

function Figure({ shown, name, isFirst }: { shown: ShownSheet; name: string; isFirst: boolean }): JSX.Element {
  const isMarked = shown.marked.includes(name);
  const figure = shown.figures[name] === "-" ? say.unread : count(numberIn(shown.figures, name));
  return (
    <td class={`${isFirst ? "first" : ""} ${isMarked ? "marked" : figure === "0" ? "zero" : ""}`} data-figure={name}>
      {isMarked && <span class="sign">! </span>}
      {figure}
      {shown.outdated.includes(name) && "*"}
    </td>
  );
}
