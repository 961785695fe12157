/** A whole sheet in the layout of the paper. */
import type { JSX } from "preact";
import { hasContests, ownNumbers, partsOf, wholeCell } from "../shared/caucus/contests.ts";
import { type Cell, type Column, nameOf, partSheet, type Rules, type Sheet, total } from "../shared/caucus/rules.ts";
import { Games } from "../shared/games.tsx";
import { titleOf } from "../shared/titles.ts";
import { label } from "../shared/words/labels.ts";
import { count, rowsHeading, words } from "../shared/words/report/index.ts";
import { addressOf } from "./address.ts";

const say = words.report;

/** If a sheet has more columns than this, the column heads are numbers, because the names do not fit on a phone. */
const MOST_NAMED = 3;

interface Props {
  rules: Rules;
  sheet: Sheet;
  /** Whether each column or contest has a link to its question. */
  isOpen?: boolean;
  /** The names of the cells and totals to look at again. */
  marks?: readonly string[];
  /** Tells the tables from those of another sheet on the page. */
  title?: string;
}

/** A name from the paper sheet. Browsers do not translate it. */
export const Name = ({ children }: { children: string }): JSX.Element => (
  <span translate={false}>{label(children)}</span>
);

export function Figures({ rules, sheet, isOpen = false, marks = [], title = "" }: Props): JSX.Element {
  const line = (column: Column, group: string | null): JSX.Element => {
    const cell = nameOf({ column: column.id, group });
    return (
      <p key={cell}>
        {column.name === "" ? say.peopleHere : <Name>{column.name}</Name>}:{" "}
        <strong>
          <Figure number={sheet.numbers.get(cell) ?? 0} isMarked={marks.includes(cell)} />
        </strong>{" "}
        {isOpen && group === null && <Change step="people" of={titleOf(column)} />}
      </p>
    );
  };
  return (
    <>
      {rules.form.room.map((column) => line(column, null))}
      {partsOf(rules).map((part) => (
        <section key={part.contest?.id}>
          {part.contest !== null && (
            <p class="row contest">
              <strong translate={false}>{part.contest.name}</strong>
              {isOpen && <Change step={`contest-${part.contest.id}`} of={part.contest.name} />}
            </p>
          )}
          <Table
            rules={part}
            sheet={partSheet(part, sheet)}
            isOpen={isOpen && !hasContests(rules)}
            marks={marks}
            title={title}
          />
          {ownNumbers(part).map((column) => line(column, part.contest?.id ?? null))}
        </section>
      ))}
      <Games rules={rules} ties={sheet.ties} />
    </>
  );
}

const Figure = ({ number, isMarked }: { number: number; isMarked: boolean }): JSX.Element | string =>
  isMarked ? <mark>! {count(number)}</mark> : count(number);

/** A link from the whole sheet to a question. `of` tells the links apart for screen readers. */
const Change = ({ step, of }: { step: string; of: string }): JSX.Element => (
  <a href={addressOf(step, true)} aria-label={`${say.change}: ${of.replaceAll("\u00ad", "")}`}>
    {say.change}
  </a>
);

/** The groups of a sheet without contests, or of one contest. */
function Table({ rules, sheet, isOpen, marks, title }: Required<Props>): JSX.Element {
  const { columns } = rules.form;
  const isNumbered = columns.length > MOST_NAMED;
  const head = (column: Column): JSX.Element => (
    <>
      {/* Without this break, a narrow head would divide a word that fits on the next line. */}
      {column.name === "" ? titleOf(column).replace(" ", "\n") : titleOf(column)}{" "}
      {isOpen && <Change step={`column-${column.id}`} of={titleOf(column)} />}
    </>
  );
  const cells = (group: string | null): JSX.Element[] =>
    columns.map((column) => {
      const cell: Cell = { column: column.id, group };
      const number = group === null ? total(rules, sheet, [column.id]) : (sheet.numbers.get(nameOf(cell)) ?? 0);
      return (
        <td key={column.id} data-column={columns.length > 1 ? titleOf(column) : undefined}>
          <Figure number={number} isMarked={marks.includes(nameOf(wholeCell(rules, cell)))} />
        </td>
      );
    });
  return (
    <>
      {isNumbered && (
        <ol>
          {columns.map((column) => (
            <li key={column.id}>{head(column)}</li>
          ))}
        </ol>
      )}
      <section class="scroll" tabIndex={0} aria-label={`${title} ${rules.contest?.name ?? words.sheet}`.trim()}>
        <table class="sheet">
          <thead>
            <tr>
              <th>{rowsHeading(rules)}</th>
              {columns.map((column, at) => (
                <th key={column.id}>{isNumbered ? at + 1 : head(column)}</th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rules.groups.map(({ id, name }) => (
              <tr key={id}>
                <th scope="row">
                  <Name>{name}</Name>
                </th>
                {cells(id)}
              </tr>
            ))}
            <tr class="total">
              <th scope="row">{say.total}</th>
              {cells(null)}
            </tr>
          </tbody>
        </table>
      </section>
    </>
  );
}

/** A sheet that was sent. A caucus has many groups without people, which are left out. */
export function SentFigures({ rules, ...others }: Props): JSX.Element {
  const isCounted = (group: string): boolean =>
    rules.form.columns.some(({ id }) => (others.sheet.numbers.get(nameOf({ column: id, group })) ?? 0) > 0);
  const groups = rules.award === null ? rules.groups : rules.groups.filter(({ id }) => isCounted(id));
  return (
    <>
      <Figures rules={{ ...rules, groups }} {...others} />
      {groups.length < rules.groups.length && <p class="soft">{say.othersZero}</p>}
    </>
  );
}
