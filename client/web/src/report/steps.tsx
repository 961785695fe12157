/** The questions in the order of the evening: the room, each column or contest, and the whole sheet for comparison. */
import { type ComponentChildren, createContext } from "preact";
import { useContext, useId } from "preact/hooks";
import { alignmentsOf, award, gamesThatApply, isAgainstChance, isCountedOnce } from "../shared/caucus/award.ts";
import { hasContests, partCell, partOfRow } from "../shared/caucus/contests.ts";
import { type Finding, findings, isError } from "../shared/caucus/findings.ts";
import {
  type Cell,
  type Column,
  cellsOf,
  isOfIowa,
  nameOf,
  partSheet,
  type Rules,
  type Sheet,
  sheetFrom,
  total,
} from "../shared/caucus/rules.ts";
import type { Contest } from "../shared/caucus/types.ts";
import { Says } from "../shared/frame.tsx";
import { countIn, mostIn, readCount } from "../shared/report/count.ts";
import type { Draft } from "../shared/report/storage.ts";
import { cellTitle, rowTitle, titled } from "../shared/titles.ts";
import { label as translated } from "../shared/words/labels.ts";
import { methodInWords } from "../shared/words/method.ts";
import { count, sayFinding, words } from "../shared/words/report/index.ts";
import { addressOf } from "./address.ts";
import { cellsIn, firstCause, firstCauses, isAllowed, isOfColumn, limitOf, marksOf, targetOf } from "./causes.ts";
import { Figures, Name } from "./figures.tsx";

/** A question. `name` is also its address. If `isAsked` is false, only the whole sheet has a link to it. */
export type Step = { name: string; isAsked: boolean } & (
  | { asks: "room" | "check" }
  | { asks: "contest"; contest: Contest; part: Rules }
  | {
      asks: "column";
      column: Column;
      /** Whether people could change groups after the previous column. */
      isAfterMoving: boolean;
    }
);

/**
 * `size` comes from the list of precincts. It is the number of delegates that the precinct elects, or in a count the
 * number of people who may vote there. With contests `rules` has only those of the precinct.
 */
export interface Room {
  rules: Rules;
  size: number | null;
  draft: Draft;
  change: (edit: (draft: Draft) => Draft) => void;
}

const say = words.report;

/** All questions for an election. */
export function stepsOf(room: Pick<Room, "rules" | "size">): Step[] {
  const { form, parts } = room.rules;
  const final = form.columns.find(({ id }) => room.rules.award?.reads.final.includes(id) === true);
  return [
    ...(form.room.length === 0 ? [] : [{ name: "people", isAsked: true, asks: "room" } as const]),
    ...parts.flatMap((part): Step[] =>
      part.contest === null
        ? []
        : [{ name: `contest-${part.contest.id}`, isAsked: true, asks: "contest", contest: part.contest, part }],
    ),
    ...(hasContests(room.rules) ? [] : form.columns).map(
      (column): Step => ({
        name: `column-${column.id}`,
        isAsked: column !== final || !isCountedOnce(room),
        asks: "column",
        column,
        isAfterMoving: column === final && !isCountedOnce(room),
      }),
    ),
    { name: "check", isAsked: true, asks: "check" },
  ];
}

export const typedIn = (draft: Draft, cell: string): string => draft.cells[cell] ?? "";

const numberIn = (draft: Draft, cell: string): number => countIn(typedIn(draft, cell));

/** The sheet with the current figures. The draft may still have the game of chance for a tie that is gone. */
export function sheetOf({ rules, size, draft }: Omit<Room, "change">): Sheet {
  const sheet = sheetFrom(rules, size, draft.ties, (cell) => numberIn(draft, nameOf(cell)));
  return { ...sheet, ties: gamesThatApply(rules, sheet) };
}

/** The cells of a question, in the order of the paper. */
export const cellsAsked = (rules: Rules, step: Step): Cell[] =>
  cellsOf(rules).filter((cell) => {
    if (step.asks === "contest") return cell.group !== null && partCell(step.part, cell) !== null;
    return step.asks === "column" ? step.column.id === cell.column : step.asks === "room" && cell.group === null;
  });

/** Why a cell cannot be sent as it is; null if it can. Numbers of the whole room must not be empty. */
function faultOf({ draft, rules }: Room, cell: Cell): string | null {
  const typed = typedIn(draft, nameOf(cell));
  const read = readCount(typed, mostIn(rules));
  if ("wrong" in read) return say.wrongNumber[read.wrong];
  if (cell.group !== null) return null;
  if (isOfIowa(rules)) return read.count === 0 ? say.peopleMissing : null;
  return typed.trim() === "" ? say.numberMissing : null;
}

/** Whether every cell of a question can be sent. The last one has all cells. */
export const isReadable = (room: Room, step: Step): boolean =>
  (step.asks === "check" ? cellsOf(room.rules) : cellsAsked(room.rules, step)).every(
    (cell) => faultOf(room, cell) === null,
  );

/** Whether she has tried to leave the current question. Until then an empty field is no mistake. */
export const HasTried = createContext(false);

/** Shows findings. The paper may really contain these numbers, so none is called wrong. */
export function Found({
  rules,
  says,
  hasNames = false,
}: {
  rules: Rules;
  says: readonly Finding[];
  hasNames?: boolean;
}) {
  return (
    <>
      {says.map((finding) => {
        const about = hasNames
          ? [...new Set(finding.cells.flatMap(({ group }) => (group === null ? [] : [rowTitle(rules, group)])))]
          : [];
        const key = `${finding.code} ${finding.cells.map(nameOf).join()}`;
        const sentence = (
          <>
            {about.length > 0 && <strong>{titled(about.join(", "), "")}</strong>}
            {sayFinding(rules, finding)}
          </>
        );
        return isAllowed(finding) ? (
          <p key={key} class="soft">
            {sentence}
          </p>
        ) : (
          <Says key={key} what="again">
            {sentence}
          </Says>
        );
      })}
    </>
  );
}

/** The seats and the threshold of a count, if it has any. */
export function HowWon({ part }: { part: Rules }) {
  const sentences = methodInWords(part.method, part.bracket > 0);
  return sentences === "" ? null : (
    <p>
      <strong>{sentences}</strong>
    </p>
  );
}

/**
 * In 2020, 26 of 1,677 precincts had more people for each delegate than this. With one digit too many, seven in ten
 * precincts would have had more.
 */
const MOST_PER_DELEGATE = 60;

/**
 * A question about a number that does not fit the precinct's size. The number may be right, so the report can still be
 * sent.
 */
function doubtOf({ rules, size }: Pick<Room, "rules" | "size">, sheet: Sheet, cell: Cell): string | null {
  const number = sheet.numbers.get(nameOf(cell)) ?? 0;
  const limit = limitOf(rules, sheet, cell);
  if (limit !== null && number > limit)
    return (rules.award === null ? say.overBallots : say.overPeople)(count(number), count(limit));
  if (rules.award === null) return size !== null && number > size ? say.overVoters(count(number), count(size)) : null;
  return cell.group === null && size !== null && number > size * MOST_PER_DELEGATE
    ? say.overSize(count(number), size)
    : null;
}

/** The figures among these that are too large by themselves. Each explains every wrong sum of its contest. */
export function tooLarge(rules: Rules, sheet: Sheet, cells: readonly Cell[]): Cell[] {
  return cells.filter((cell) => (sheet.numbers.get(nameOf(cell)) ?? 0) > (limitOf(rules, sheet, cell) ?? Infinity));
}

/** A new figure replaces the old one. Without this, a tap on 22 and the keys 2 and 4 would give 2422. */
function selectFigure({ currentTarget: field, type }: { currentTarget: HTMLInputElement; type: string }): void {
  const { value } = field;
  const select = (): void => {
    if (document.activeElement === field && field.value === value) field.setSelectionRange(0, value.length);
  };
  select();
  // Safari on iOS places its caret after the events of a tap.
  if (type === "click") setTimeout(select);
}

/** The cell that gets the same number if people are counted only once. */
function twinOf(room: Room, cell: string): string | null {
  return isCountedOnce(room) && cell.endsWith(" first") ? cell.replace(/first$/, "final") : null;
}

interface Field {
  cell: Cell;
  label: ComponentChildren;
  hint?: ComponentChildren;
  says?: readonly Finding[];
}

export const Counts = ({ room, fields }: { room: Room; fields: readonly Field[] }) => (
  <ul class="groups counted">
    {fields.map((field) => (
      <li key={nameOf(field.cell)}>
        <Count room={room} {...field} />
      </li>
    ))}
  </ul>
);

/** A field for one number, with hints and findings below it. */
function Count({ room, cell: place, label, large, hint, says = [] }: Field & { room: Room; large?: boolean }) {
  const { draft, change, rules } = room;
  const id = useId();
  const cell = nameOf(place);
  const typed = typedIn(draft, cell);
  const doubt = doubtOf(room, sheetOf(room), place);
  const isMarked = doubt !== null || !says.every(isAllowed);
  const twin = twinOf(room, cell);
  const read = readCount(typed, mostIn(rules));
  const fault = useContext(HasTried) || "wrong" in read ? faultOf(room, place) : null;
  const isOdd = "count" in read && typed.trim() !== "" && typed.trim() !== String(read.count);
  return (
    <>
      <label for={id}>{label}</label>
      <input
        id={id}
        class={`count ${large === true ? "large" : ""} ${isMarked ? "marked" : ""}`}
        inputmode="numeric"
        enterkeyhint="next"
        autocomplete="off"
        value={typed}
        aria-invalid={fault !== null}
        aria-describedby={`${id}-says`}
        onFocus={selectFigure}
        onClick={selectFigure}
        onInput={({ currentTarget }) => {
          const { value } = currentTarget;
          // If the other cell was changed separately, it keeps its value.
          change((now) => ({
            ...now,
            cells: {
              ...now.cells,
              ...(twin !== null && typedIn(now, twin) === typedIn(now, cell) ? { [twin]: value } : {}),
              [cell]: value,
            },
          }));
        }}
      />
      <div class="says" id={`${id}-says`}>
        {hint}
        {isOdd && <small>{say.readAs(count(read.count))}</small>}
        {fault !== null && <Says what="wrong">{fault}</Says>}
        {doubt !== null && "count" in read && <Says what="again">{doubt}</Says>}
        <Found rules={rules} says={says} />
      </div>
    </>
  );
}

/** The first cause to show while a column is typed. Findings about later columns are left out. */
export function saysOf(room: Room, column: string): Finding[] {
  const { rules } = room;
  const { form } = rules;
  const sheet = sheetOf(room);
  const cells = cellsOf(rules).filter((cell) => cell.column === column);
  if (tooLarge(rules, sheet, cells).length > 0) return [];
  const order = [...form.room, ...form.columns].map(({ id }) => id);
  const known = order.slice(0, order.indexOf(column) + 1);
  const early = ["E_empty_row", "E_sde_missing", "E_final_missing", "I_game_of_chance", "W_totals_differ"];
  return firstCause(
    findings(rules, sheet).filter((finding) => {
      const about = cellsIn(rules, finding).map((cell) => cell.column);
      return about.includes(column) && about.every((id) => known.includes(id)) && !early.includes(finding.code);
    }),
  );
}

/** The question about the whole room. */
export function People({ room }: { room: Room }) {
  const { form } = room.rules;
  if (!isOfIowa(room.rules)) {
    return (
      <>
        <h1 tabIndex={-1}>{say.roomTitle}</h1>
        {form.room.map(({ id, name }) => (
          <Count
            key={id}
            room={room}
            cell={{ column: id, group: null }}
            label={<Name>{name}</Name>}
            large
            says={saysOf(room, id)}
          />
        ))}
      </>
    );
  }
  return (
    <>
      <h1 tabIndex={-1}>{say.people}</h1>
      <p>{say.peopleHint}</p>
      <Count room={room} cell={{ column: "attendees", group: null }} label={say.peopleHere} large />
    </>
  );
}

/**
 * The question about one column. Like the paper it lists every group, with a field for each. The running sum stays
 * visible above the keyboard.
 */
export function Counted({
  room,
  column,
  above,
  hintOf,
}: {
  room: Room;
  column: Column;
  above?: ComponentChildren;
  hintOf?: (group: string) => ComponentChildren;
}) {
  const { rules } = room;
  const sheet = sheetOf(room);
  const says = saysOf(room, column.id);
  const sum = total(rules, sheet, [column.id]);
  const reads = rules.award?.reads;
  const alignment =
    reads === undefined ? undefined : [reads.first, reads.final].find((columns) => columns.includes(column.id));
  const isOnce = isCountedOnce(room);
  const [title, hint] = !isOfIowa(rules)
    ? [translated(column.name), say.columnHint]
    : isOnce
      ? [say.onceTitle, say.onceHint]
      : column.id === "first"
        ? [say.firstTitle, say.firstHint]
        : [say.finalTitle, say.finalHint];
  const fields = rules.groups.map(({ id, name }) => ({
    cell: { column: column.id, group: id },
    label: <Name>{name}</Name>,
    hint: hintOf?.(id),
    says: sum === 0 ? [] : says.filter(({ cells }) => cells.some(({ group }) => group === id)),
  }));
  return (
    <>
      <h1 tabIndex={-1}>{title}</h1>
      {above}
      {isOnce && <p>{say.wholeRoom}</p>}
      <HowWon part={rules} />
      <p>{hint}</p>
      {alignment === undefined || reads === undefined ? (
        <Votes room={room} part={rules} columns={[column]} />
      ) : (
        <Sum part={total(rules, sheet, alignment)} all={total(rules, sheet, reads.attendees)} say={say.counted} />
      )}
      <Counts room={room} fields={fields} />
      {sum > 0 && <Found rules={rules} says={says.filter(isOfColumn)} />}
    </>
  );
}

interface SumProps {
  contest?: string | undefined;
  part: number;
  all: number;
  say: (part: string, all: string) => string;
}

/** The running sum, which stays at the top while the list scrolls. It repeats the name of its contest. */
export function Sum({ contest, part, all, say: inWords }: SumProps) {
  const shape = part > all ? "! " : part === all && all > 0 ? "✓ " : "";
  return (
    <p class={`sum running ${part > all ? "over" : ""}`} role="status" data-contest={contest}>
      {shape}
      {inWords(count(part), count(all))}
    </p>
  );
}

/** The running sum of these columns. If it completes a check of the form, it is compared with the whole room. */
export function Votes({ room, part, columns }: { room: Room; part: Rules; columns: readonly Column[] }) {
  const [sheet, ids, contest] = [sheetOf(room), columns.map(({ id }) => id), part.contest?.name];
  const target = targetOf(room.rules, part, sheet, ids.at(-1) ?? "");
  const later = part.form.columns.slice(part.form.columns.findIndex(({ id }) => id === ids.at(-1)) + 1);
  if (target?.isOneEach === true && !later.some(({ id }) => target.columns.includes(id)))
    return <Sum contest={contest} part={target.sum} all={target.all} say={say.sumOf} />;
  return (
    <p class="sum running" role="status" data-contest={contest}>
      {say.sum(ids.map((id) => count(total(part, partSheet(part, sheet), [id]))).join(" · "))}
    </p>
  );
}

/** What to look at again on a whole sheet: the first cause in each contest, and the cells to mark for it. */
export function causesOn(
  room: Pick<Room, "rules" | "size">,
  sheet: Sheet,
  found: readonly Finding[],
): { marks: string[]; says: ComponentChildren } {
  const { rules } = room;
  const partOf = ({ group }: Cell): Rules | undefined => (group === null ? undefined : partOfRow(rules, group));
  const large = tooLarge(rules, sheet, cellsOf(rules));
  // Several such figures in one contest rather mean that the number of the room is too small.
  const alone = large.filter(
    (cell) => !large.some((other) => other.group !== cell.group && partOf(other) === partOf(cell)),
  );
  const isExplained = ({ cells }: Finding): boolean =>
    alone.some((cell) => !hasContests(rules) || cells.some((other) => partOf(other) === partOf(cell)));
  const causes = firstCauses(
    rules,
    found.filter((finding) => !isExplained(finding)),
  );
  const says = (
    <>
      {alone
        .filter((cell, at) => alone.findIndex((other) => partOf(other) === partOf(cell)) === at)
        .map((cell) => (
          <Says key={nameOf(cell)} what="again">
            <strong>{cellTitle(rules, cell)}: </strong>
            {doubtOf(room, sheet, cell)}
          </Says>
        ))}
      <Found rules={rules} says={causes} hasNames />
    </>
  );
  return { marks: [...alone.map(nameOf), ...marksOf(rules, causes)], says };
}

/** The whole sheet, for comparison with the paper. `changes` says what a correction would change. */
export function Check({ room, changes }: { room: Room; changes: ComponentChildren }) {
  const { rules, draft } = room;
  const sheet = sheetOf(room);
  const isSettled =
    rules.award !== null && award(rules.award, alignmentsOf(rules, rules.award, sheet)).kind === "settled";
  const found = findings(rules, sheet).filter(({ code }) => !isSettled || code !== "I_game_of_chance");
  const { marks, says } = causesOn(room, sheet, found);
  const faults = stepsOf(room).flatMap((step) =>
    cellsAsked(rules, step).flatMap((cell) => {
      const fault = faultOf(room, cell);
      return fault === null ? [] : { step, cell, fault };
    }),
  );
  const isEmpty = cellsOf(rules).some((cell) => typedIn(draft, nameOf(cell)).trim() === "");
  return (
    <>
      <h1 tabIndex={-1}>{say.checkTitle}</h1>
      {changes}
      <p>{say.checkHint}</p>
      {faults.map(({ step, cell, fault }) => (
        <Says key={nameOf(cell)} what="wrong">
          <strong>{cellTitle(rules, cell)}: </strong>
          {fault}{" "}
          <a class="fault" href={addressOf(step.name, true)}>
            {say.change}
          </a>
        </Says>
      ))}
      <Figures rules={rules} sheet={sheet} marks={[...marks, ...faults.map(({ cell }) => nameOf(cell))]} isOpen />
      {isAgainstChance(rules, sheet) && <Says what="again">{words.againstChance}</Says>}
      {isCountedOnce(room) && <p>{say.countedOnce}</p>}
      {says}
      {found.some(isError) && (
        <p>
          <strong>{say.paperToo}</strong>
        </p>
      )}
      {isEmpty && <p class="soft">{say.empty}</p>}
    </>
  );
}
