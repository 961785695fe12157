/** The question about one contest: its columns, then the numbers that it has once, as on the paper. */
import { wholeGroup } from "../shared/caucus/contests.ts";
import { type Finding, findings } from "../shared/caucus/findings.ts";
import { type Column, nameOf, partSheet, type Rules, total } from "../shared/caucus/rules.ts";
import { count, words } from "../shared/words/report/index.ts";
import { Count, cellsAsked, Found, HowWon, Name, type Room, type Step, Sum, sheetOf, typedIn } from "./steps.tsx";

const say = words.report;

export function Contest({ room, step }: { room: Room; step: Step & { asks: "contest" } }) {
  const { rules, draft } = room;
  const { part, contest } = step;
  const isBegun = cellsAsked(rules, step).some((cell) => typedIn(draft, nameOf(cell)).trim() !== "");
  const found = isBegun ? findings(rules, sheetOf(room)) : [];
  return (
    <>
      <h1 tabIndex={-1} class="contest">
        <Name>{contest.name}</Name>
      </h1>
      <HowWon part={part} />
      <p>{say.columnHint}</p>
      {part.form.columns.map((column) => (
        <Votes key={column.id} room={room} part={part} column={column} found={found} />
      ))}
      {rules.form.each.length > 0 && (
        <ul class="groups counted">
          {rules.form.each.map(({ id, name }) => (
            <li key={id}>
              <Count room={room} cell={nameOf({ column: id, group: contest.id })} label={<Name>{name}</Name>} />
            </li>
          ))}
        </ul>
      )}
      <Found rules={rules} says={found.filter(({ cells }) => cells.some(({ group }) => group === contest.id))} />
    </>
  );
}

/** One column of the contest. A finding about a candidate stands below the last field that it concerns. */
function Votes({ room, part, column, found }: { room: Room; part: Rules; column: Column; found: Finding[] }) {
  const { columns } = part.form;
  const lastOf = ({ cells }: Finding): Column | undefined =>
    columns.filter(({ id }) => cells.some((cell) => cell.column === id)).pop();
  const saysOf = (row: string): Finding[] =>
    found.filter((finding) => lastOf(finding) === column && finding.cells.some(({ group }) => group === row));
  return (
    <section>
      <h2 class="contest">
        <Name>{column.name}</Name>
      </h2>
      <Sum>{say.sum(count(total(part, partSheet(part, sheetOf(room)), [column.id])))}</Sum>
      <ul class="groups counted">
        {part.groups.map(({ id, name }) => {
          const group = wholeGroup(part, id);
          const cell = nameOf({ column: column.id, group });
          return (
            <li key={id}>
              <Count room={room} cell={cell} label={<Name>{name}</Name>} says={saysOf(group)} />
            </li>
          );
        })}
      </ul>
    </section>
  );
}
