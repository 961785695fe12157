/** A table that can be sorted by its column heads. Equal rows keep their original order. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { language } from "../shared/words/index.ts";

export interface Column<Row> {
  /** The column's head; null for a column of buttons. */
  head: string | null;
  cell: (row: Row) => ComponentChildren;
  /** The value by which the column is sorted. Null values come last. */
  value?: (row: Row) => string | number | null;
  isNumber?: boolean;
}

/** The sorted column. If `isDown` is set, the order is reversed. */
export interface Sort { by: number; isDown: boolean }

const letters = new Intl.Collator(language, { numeric: true });

export function sorted<Row>(rows: readonly Row[], columns: readonly Column<Row>[], { by, isDown }: Sort): Row[] {
  const value = columns[by]?.value;
  if (value === undefined) return [...rows];
  const compare = (one: string | number, other: string | number): number =>
    (typeof one === "number" && typeof other === "number" ? one - other : letters.compare(String(one), String(other)));
  return rows.map((row) => ({ row, key: value(row) })).sort(({ key: one }, { key: other }) => {
    if (one === null || other === null) return Number(one === null) - Number(other === null);
    return isDown ? compare(other, one) : compare(one, other);
  }).map(({ row }) => row);
}

interface Props<Row> {
  label: string;
  columns: readonly Column<Row>[];
  rows: readonly Row[];
  keyOf: (row: Row) => string | number;
  /** Only for a table that has a column with a `value`. */
  sort?: Sort;
  change?: (sort: Sort) => void;
  /** Whether a row needs attention. */
  isUrgent?: (row: Row) => boolean;
}

export function Sorted<Row>({ label, columns, rows, keyOf, sort = { by: -1, isDown: false }, change, isUrgent }: Props<Row>) {
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label={label}>
      <table class="fit sorted">
        <thead><tr>
          {columns.map(({ head, value, isNumber }, at) => {
            const isSorted = sort.by === at;
            const shape = isSorted ? (sort.isDown ? " ▼" : " ▲") : "";
            return head === null ? <td key={at} /> : (
              <th key={head} scope="col" class={isNumber === true ? "number" : ""} aria-sort={isSorted ? (sort.isDown ? "descending" : "ascending") : undefined}>
                {value === undefined ? head : <button class="plain" type="button" onClick={() => change?.({ by: at, isDown: isSorted && !sort.isDown })}>{head}{shape}</button>}
              </th>
            );
          })}
        </tr></thead>
        {partsOf(sorted(rows, columns, sort)).map((part, at, { length }) => (
          <Part key={at} size={part.length} isAlone={length === 1} columns={columns.length}>
            {() => part.map((row) => (
              <tr key={keyOf(row)} class={isUrgent?.(row) === true ? "urgent" : ""}>
                {columns.map(({ head, cell, isNumber }, at) => (at === 0 ? <th key={at} scope="row">{cell(row)}</th> : <td key={at} class={isNumber === true ? "number" : head === null ? "act" : ""}>{cell(row)}</td>))}
              </tr>
            ))}
          </Part>
        ))}
      </table>
    </div>
  );
}

/**
 * The number of rows in each part of the table. A contest has thousands of rows, and a tablet renders a hundred without
 * a noticeable delay.
 */
const PART = 50;
/** The height of a row in pixels, until one has been measured. */
const ROW = 33;

const partsOf = <Row,>(rows: readonly Row[]): (readonly Row[])[] =>
  (rows.length <= 2 * PART ? [rows] : Array.from({ length: Math.ceil(rows.length / PART) }, (_, at) => rows.slice(at * PART, (at + 1) * PART)));

/** The element that scrolls this part of the page; null for the page itself. */
function scrollerOf(element: Element): Element | null {
  for (let one = element.parentElement; one !== null && one !== document.documentElement; one = one.parentElement) {
    if (one.scrollHeight > one.clientHeight + 1 && /auto|scroll/.test(getComputedStyle(one).overflowY)) return one;
  }
  return null;
}

/** A part of a long table. While it is far from the screen, it is empty but keeps its height. */
function Part({ size, isAlone, columns, children }: { size: number; isAlone: boolean; columns: number; children: () => ComponentChildren }) {
  const body = useRef<HTMLTableSectionElement>(null);
  const height = useRef(ROW);
  const [isNear, setNear] = useState(false);
  useEffect(() => {
    const part = body.current;
    if (isAlone || part === null) return;
    const watching = new IntersectionObserver((seen) => {
      // Measure the height once the rows are rendered.
      if (part.rows.length > 1) height.current = part.offsetHeight / part.rows.length;
      setNear(seen.at(-1)?.isIntersecting ?? true);
    }, { root: scrollerOf(part), rootMargin: "1000px" });
    watching.observe(part);
    return () => watching.disconnect();
  }, [isAlone]);
  return <tbody ref={body}>{isAlone || isNear ? children() : <tr style={{ height: `${size * height.current}px` }}><td colSpan={columns} /></tr>}</tbody>;
}
