/** The questions in the order of the evening: the room, each column or contest, and the whole sheet for comparison. */
import type { ComponentChildren } from "preact";
import { useId } from "preact/hooks";
import { isAgainstChance, isCountedOnce } from "../shared/caucus/award.ts";
import { hasContests, partCell, rowName } from "../shared/caucus/contests.ts";
import { type Contest } from "../shared/caucus/types.ts";
import { type Finding, findings, isError } from "../shared/caucus/findings.ts";
import { type Cell, type Column, type Rules, type Sheet, cellsOf, isOfIowa, nameOf, partSheet, sheetFrom, total } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { methodInWords } from "../shared/words/method.ts";
import { count, sayFinding, words } from "../shared/words/report/index.ts";
import { addressOf } from "./address.ts";
import { countIn, readCount } from "../shared/report/count.ts";
import type { Draft } from "../shared/report/storage.ts";

/** A question. `name` is also its address. If `isAsked` is false, only the whole sheet has a link to it. */
export type Step = { name: string; isAsked: boolean } & ({ asks: "room" | "check" } | { asks: "contest"; contest: Contest; part: Rules } | {
  asks: "column"; column: Column;
  /** Whether people could change groups after the previous column. */
  isAfterMoving: boolean;
});

/**
 * `size` comes from the list of precincts. It is the number of delegates that the precinct elects, or in a count the
 * number of people who may vote there. With contests `rules` has only those of the precinct.
 */
export interface Room { rules: Rules; size: number | null; draft: Draft; change: (edit: (draft: Draft) => Draft) => void }

const say = words.report;

/** All questions for an election. */
export function stepsOf(room: Pick<Room, "rules" | "size">): Step[] {
  const { form, award, parts } = room.rules;
  const final = form.columns.find(({ id }) => award?.reads.final.includes(id) === true);
  return [
    ...(form.room.length === 0 ? [] : [{ name: "people", isAsked: true, asks: "room" } as const]),
    ...parts.flatMap((part): Step[] => (part.contest === null ? [] : [{ name: `contest-${part.contest.id}`, isAsked: true, asks: "contest", contest: part.contest, part }])),
    ...(hasContests(room.rules) ? [] : form.columns).map((column): Step => (
      { name: `column-${column.id}`, isAsked: column !== final || !isCountedOnce(room), asks: "column", column, isAfterMoving: column === final && !isCountedOnce(room) })),
    { name: "check", isAsked: true, asks: "check" },
  ];
}

export const typedIn = (draft: Draft, cell: string): string => draft.cells[cell] ?? "";

const numberIn = (draft: Draft, cell: string): number => countIn(typedIn(draft, cell));

/** The sheet with the current figures. */
export const sheetOf = ({ rules, size, draft }: Room): Sheet => sheetFrom(rules, size, draft.ties, (cell) => numberIn(draft, nameOf(cell)));

/** The cells of a question, in the order of the paper. */
export const cellsAsked = (rules: Rules, step: Step): Cell[] => cellsOf(rules).filter((cell) => {
  if (step.asks === "contest") return cell.group !== null && partCell(step.part, cell) !== null;
  return step.asks === "column" ? step.column.id === cell.column : step.asks === "room" && cell.group === null;
});

/** Whether every cell of a question contains a valid number. Numbers of the whole room must not be empty. */
export function isReadable({ draft, rules }: Room, step: Step): boolean {
  return cellsAsked(rules, step).map(nameOf).every((cell) => "count" in readCount(typedIn(draft, cell))
    && (step.asks !== "room" || (isOfIowa(rules) ? numberIn(draft, cell) > 0 : typedIn(draft, cell).trim() !== "")));
}

/** Whether a finding is about whole columns and not about a group. */
export const isOfColumn = ({ cells }: Finding): boolean => cells.every(({ group }) => group === null);

/** A column's title. */
export const titleOf = ({ id, name }: Column): string => (name === "" ? words.heads[id as keyof typeof words.heads] : name);

/** Findings that the rules allow. They are shown as information, not as a warning. */
const ALLOWED = ["W_totals_differ", "W_zero_to_viable", "W_nonviable_remainder", "W_single_delegate_not_top"];

/** Shows findings. The paper may really contain these numbers, so none is called wrong. */
export function Found({ rules, says, hasNames = false }: { rules: Rules; says: readonly Finding[]; hasNames?: boolean }) {
  // A check of the room alone fails in every contest.
  const isRepeated = (finding: Finding): boolean => isOfColumn(finding) && finding.contest?.id !== rules.parts[0]?.contest?.id;
  return (
    <>
      {says.filter((finding) => !isRepeated(finding)).map((finding) => {
        const about = hasNames ? [...new Set(finding.cells.flatMap(({ group }) => (group === null ? [] : [rowName(rules, group) ?? group])))] : [];
        const key = `${finding.code} ${finding.cells.map(nameOf).join()}`;
        const sentence = <>{about.length > 0 && <strong>{about.join(", ")}: </strong>}{sayFinding(rules, finding)}</>;
        // This finding also names the first column if more people were counted at the end. The rules don't allow that.
        const isAllowed = ALLOWED.includes(finding.code) && !finding.cells.some(({ column }) => column === "first" && finding.code === "W_totals_differ");
        return isAllowed ? <p key={key} class="soft">{sentence}</p> : <Says key={key} what="again">{sentence}</Says>;
      })}
    </>
  );
}

/** The seats and the threshold of a count, if it has any. */
export function HowWon({ part }: { part: Rules }) {
  const sentences = methodInWords(part.method, part.bracket > 0);
  return sentences === "" ? null : <p><strong>{sentences}</strong></p>;
}

/** A name from the paper sheet. Browsers do not translate it. */
export const Name = ({ children }: { children: string }) => <span translate={false}>{children}</span>;

/**
 * In 2020, 26 of 1,677 precincts had more people for each delegate than this. With one digit too many, seven in ten
 * precincts would have had more.
 */
const MOST_PER_DELEGATE = 60;

/**
 * A question about a number that does not fit the precinct's size. The number may be right, so the report can still be
 * sent.
 */
function doubtOf(room: Room, cell: string): string | null {
  const { rules: { form, award }, rules, size, draft } = room;
  const number = numberIn(draft, cell);
  if (award === null) return size !== null && number > size ? say.overVoters(count(number), count(size)) : null;
  if (form.room.some(({ id }) => id === cell)) return size !== null && number > size * MOST_PER_DELEGATE ? say.overSize(count(number), size) : null;
  const here = total(rules, sheetOf(room), award.reads.attendees);
  return here > 0 && number > here ? say.overPeople(count(number), count(here)) : null;
}

/** The cell that gets the same number if people are counted only once. */
function twinOf(room: Room, cell: string): string | null {
  return isCountedOnce(room) && cell.endsWith(" first") ? cell.replace(/first$/, "final") : null;
}

/** A field for one number, with hints and findings below it. */
export function Count({ room, cell, label, large, hint, says = [] }: {
  room: Room; cell: string; label: ComponentChildren; large?: boolean; hint?: ComponentChildren; says?: readonly Finding[];
}) {
  const { draft, change, rules } = room;
  const id = useId();
  const typed = typedIn(draft, cell);
  const doubt = doubtOf(room, cell);
  const twin = twinOf(room, cell);
  const read = readCount(typed);
  const isOdd = "count" in read && typed.trim() !== "" && typed.trim() !== String(read.count);
  return (
    <>
      <label for={id}>{label}</label>
      <input
        id={id} class={`count ${large === true ? "large" : ""}`} inputmode="numeric" enterkeyhint="next" autocomplete="off" value={typed}
        aria-invalid={"wrong" in read} aria-describedby={`${id}-says`}
        onInput={({ currentTarget }) => {
          const { value } = currentTarget;
          // If the other cell was changed separately, it keeps its value.
          change((now) => ({ ...now, cells: { ...now.cells, ...(twin !== null && typedIn(now, twin) === typedIn(now, cell) ? { [twin]: value } : {}), [cell]: value } }));
        }}
      />
      <div class="says" id={`${id}-says`}>
        {hint}
        {isOdd && <small>{say.readAs(count(read.count))}</small>}
        {"wrong" in read && <Says what="wrong">{say.wrongNumber[read.wrong]}</Says>}
        {doubt !== null && <Says what="again">{doubt}</Says>}
        <Found rules={rules} says={says} />
      </div>
    </>
  );
}

/** The findings to show while a column is typed. Findings about later columns are left out. */
export function saysOf(room: Room, column: string): Finding[] {
  const { form, award } = room.rules;
  const order = [...form.room, ...form.columns].map(({ id }) => id);
  const known = order.slice(0, order.indexOf(column) + 1);
  /** Findings about an award name columns by their role in the award. This gives the form's own columns. */
  const columnsOf = (finding: Finding): string[] =>
    finding.cells.flatMap(({ column: id }) => (award === null || finding.broken !== undefined ? [id] : award.reads[id as keyof typeof award.reads]));
  const early = ["E_empty_row", "E_sde_missing", "E_final_missing", "I_game_of_chance", "W_totals_differ"];
  return findings(room.rules, sheetOf(room)).filter((finding) => {
    const about = columnsOf(finding);
    return about.includes(column) && about.every((id) => known.includes(id)) && !early.includes(finding.code);
  });
}

/** The question about the whole room. */
export function People({ room }: { room: Room }) {
  const { form } = room.rules;
  if (!isOfIowa(room.rules)) {
    return (
      <>
        <h1 tabIndex={-1}>{say.roomTitle}</h1>
        {form.room.map(({ id, name }) => <Count key={id} room={room} cell={id} label={<Name>{name}</Name>} large says={saysOf(room, id)} />)}
      </>
    );
  }
  return (
    <>
      <h1 tabIndex={-1}>{say.people}</h1>
      <p>{say.peopleHint}</p>
      <Count room={room} cell="attendees" label={say.peopleHere} large />
    </>
  );
}

/**
 * The question about one column. Like the paper it lists every group, with a field for each. The running sum stays
 * visible above the keyboard.
 */
export function Counted({ room, column, above, hintOf }: { room: Room; column: Column; above?: ComponentChildren; hintOf?: (group: string) => ComponentChildren }) {
  const { rules } = room;
  const sheet = sheetOf(room);
  const says = saysOf(room, column.id);
  const sum = total(rules, sheet, [column.id]);
  const reads = rules.award?.reads;
  const alignment = reads === undefined ? undefined : [reads.first, reads.final].find((columns) => columns.includes(column.id));
  const isOnce = isCountedOnce(room);
  const [title, hint] = !isOfIowa(rules) ? [column.name, say.columnHint]
    : isOnce ? [say.onceTitle, say.onceHint]
      : column.id === "first" ? [say.firstTitle, say.firstHint] : [say.finalTitle, say.finalHint];
  return (
    <>
      <h1 tabIndex={-1}>{title}</h1>
      {above}
      {isOnce && <p>{say.wholeRoom}</p>}
      <HowWon part={rules} />
      <p>{hint}</p>
      {alignment === undefined || reads === undefined ? <Sum>{say.sum(count(sum))}</Sum>
        : <Sum part={total(rules, sheet, alignment)} all={total(rules, sheet, reads.attendees)} say={say.counted} />}
      <ul class="groups counted">
        {rules.groups.map(({ id, name }) => (
          <li key={id}><Count room={room} cell={nameOf({ column: column.id, group: id })} label={<Name>{name}</Name>} hint={hintOf?.(id)} says={sum === 0 ? [] : says.filter(({ cells }) => cells.some(({ group }) => group === id))} /></li>
        ))}
      </ul>
      {sum > 0 && <Found rules={rules} says={says.filter(isOfColumn)} />}
    </>
  );
}

/** The running sum, which stays at the top while the list scrolls. */
export function Sum(props: { children: ComponentChildren } | { part: number; all: number; say: (part: string, all: string) => string }) {
  if ("children" in props) return <p class="sum running" role="status">{props.children}</p>;
  const { part, all } = props;
  const shape = part > all ? "! " : part === all && all > 0 ? "✓ " : "";
  return <p class={`sum running ${part > all ? "over" : ""}`} role="status">{shape}{props.say(count(part), count(all))}</p>;
}

/** If a sheet has more columns than this, the column heads are numbers, because the names do not fit on a phone. */
const MOST_NAMED = 3;

/** A sheet in the layout of the paper. If `isOpen` is set, each column or contest has a link to its question. */
export function Figures({ rules, sheet, isOpen = false }: { rules: Rules; sheet: Sheet; isOpen?: boolean }) {
  const { room, each } = rules.form;
  const line = ({ id, name }: Column, group: string | null) =>
    <p key={id}>{name === "" ? say.peopleHere : <Name>{name}</Name>}: <strong>{numberAt(sheet, id, group)}</strong> {isOpen && group === null && <Change step="people" />}</p>;
  return (
    <>
      {room.map((column) => line(column, null))}
      {!hasContests(rules) && <Table rules={rules} sheet={sheet} isOpen={isOpen} />}
      {rules.parts.map((part) => part.contest !== null && (
        <section key={part.contest.id}>
          <p class="row contest"><strong translate={false}>{part.contest.name}</strong>{isOpen && <Change step={`contest-${part.contest.id}`} of={part.contest.name} />}</p>
          <Table rules={part} sheet={partSheet(part, sheet)} isOpen={false} />
          {each.map((column) => line(column, part.contest?.id ?? null))}
        </section>
      ))}
    </>
  );
}

const numberAt = ({ numbers }: Sheet, column: string, group: string | null): string => count(numbers.get(nameOf({ column, group })) ?? 0);

/** A link from the whole sheet to a question. `of` tells several such links apart for screen readers. */
const Change = ({ step, of }: { step: string; of?: string }) => <a href={addressOf(step, true)} aria-label={of && `${say.change}: ${of}`}>{say.change}</a>;

/** The groups of a sheet without contests, or of one contest. */
function Table({ rules, sheet, isOpen }: { rules: Rules; sheet: Sheet; isOpen: boolean }) {
  const { form, groups } = rules;
  const isNumbered = form.columns.length > MOST_NAMED;
  const change = (name: string) => isOpen && <Change step={name} />;
  return (
    <>
      {isNumbered && <ol>{form.columns.map((column) => <li key={column.id}>{titleOf(column)} {change(`column-${column.id}`)}</li>)}</ol>}
      <div class="scroll" tabIndex={0} role="region" aria-label={rules.contest?.name ?? words.sheet}>
        <table>
          <thead>
            <tr>
              <th>{rules.contest !== null ? words.choice : rules.award === null ? words.candidate : words.group}</th>
              {form.columns.map((column, at) => <th key={column.id}>{isNumbered ? at + 1 : <>{titleOf(column)}{isOpen && <br />}{change(`column-${column.id}`)}</>}</th>)}
            </tr>
          </thead>
          <tbody>
            {groups.map(({ id, name }) => <tr key={id}><th scope="row"><Name>{name}</Name></th>{form.columns.map((column) => <td key={column.id}>{numberAt(sheet, column.id, id)}</td>)}</tr>)}
            <tr><th scope="row"><strong>{say.total}</strong></th>{form.columns.map((column) => <td key={column.id}><strong>{count(total(rules, sheet, [column.id]))}</strong></td>)}</tr>
          </tbody>
        </table>
      </div>
    </>
  );
}

/** The whole sheet, for comparison with the paper. */
export function Check({ room, isCorrection }: { room: Room; isCorrection: boolean }) {
  const { rules, draft } = room;
  const sheet = sheetOf(room);
  const found = findings(rules, sheet);
  const isEmpty = cellsOf(rules).some((cell) => typedIn(draft, nameOf(cell)).trim() === "");
  return (
    <>
      <h1 tabIndex={-1}>{say.checkTitle}</h1>
      <p>{say.checkHint}</p>
      {isCorrection && <Says what="again">{say.correction}</Says>}
      <Figures rules={rules} sheet={sheet} isOpen />
      {draft.ties.map(({ kind, settledFor, by }) => (
        <p key={settledFor}>{say.tieAsks[kind]} <strong translate={false}>{rules.groups.find(({ id }) => id === settledFor)?.name ?? settledFor}</strong> ({say[by]})</p>
      ))}
      {isAgainstChance(rules, sheet) && <Says what="again">{words.againstChance}</Says>}
      {draft.ties.length > 0 && <p><button class="plain" type="button" onClick={() => room.change((now) => ({ ...now, ties: [] }))}>{say.noGame}</button></p>}
      {isCountedOnce(room) && <p>{say.countedOnce}</p>}
      <Found rules={rules} says={found} hasNames />
      {found.some(isError) && <p><strong>{say.paperToo}</strong></p>}
      {isEmpty && <p class="soft">{say.empty}</p>}
    </>
  );
}
