/** The question about one contest: its columns, then the numbers that it has once, as on the paper. */
import { ownNumbers, partOfRow, wholeGroup } from "../shared/caucus/contests.ts";
import { type Finding, findings } from "../shared/caucus/findings.ts";
import { type Column, nameOf, type Rules } from "../shared/caucus/rules.ts";
import { BLANK_HINT } from "../shared/words/method.ts";
import { words } from "../shared/words/report/index.ts";
import { firstCause } from "./causes.ts";
import { Name } from "./figures.tsx";
import type { Room, Step } from "./steps.tsx";
import { Counts, cellsAsked, Found, HowWon, sheetOf, tooLarge, typedIn, Votes } from "./steps.tsx";

const say = words.report;

export function Contest({ room, step }: { room: Room; step: Step & { asks: "contest" } }) {
  const { rules, draft } = room;
  const { part, contest } = step;
  const [sheet, cells] = [sheetOf(room), cellsAsked(rules, step)];
  const isBegun = cells.some((cell) => typedIn(draft, nameOf(cell)).trim() !== "");
  const isOwn = (finding: Finding): boolean =>
    finding.cells.some(({ group }) => group !== null && partOfRow(rules, group) === part);
  const isExplained = tooLarge(rules, sheet, cells).length > 0;
  const found = isBegun && !isExplained ? firstCause(findings(rules, sheet).filter(isOwn)) : [];
  const singles = ownNumbers(part).map(({ id, name }) => ({
    cell: { column: id, group: contest.id },
    label: <Name>{name}</Name>,
  }));
  return (
    <>
      <h1 tabIndex={-1} class="contest">
        <Name>{contest.name}</Name>
      </h1>
      <HowWon part={part} />
      <p>{say.columnHint}</p>
      <Votes room={room} part={part} columns={part.form.columns} />
      {part.form.columns.map((column) => (
        <Rows key={column.id} room={room} part={part} column={column} found={found} />
      ))}
      {singles.length > 0 && <Counts room={room} fields={singles} />}
      {part.method.marks > 1 && ownNumbers(part).some(({ id }) => id === "rejected") && <p>{BLANK_HINT}</p>}
      <Found rules={rules} says={found.filter((it) => it.cells.some(({ group }) => group === contest.id))} />
    </>
  );
}

/** One column of the contest. A finding about a candidate stands below the last field that it concerns. */
function Rows({ room, part, column, found }: { room: Room; part: Rules; column: Column; found: Finding[] }) {
  const { columns } = part.form;
  const lastOf = ({ cells }: Finding): Column | undefined =>
    columns.filter(({ id }) => cells.some((cell) => cell.column === id)).pop();
  const saysOf = (row: string): Finding[] =>
    found.filter((finding) => lastOf(finding) === column && finding.cells.some(({ group }) => group === row));
  const fields = part.groups.map(({ id, name }) => {
    const group = wholeGroup(part, id);
    return { cell: { column: column.id, group }, label: <Name>{name}</Name>, says: saysOf(group) };
  });
  return (
    <section>
      <h2 class="contest">
        <Name>{column.name}</Name>
      </h2>
      <Counts room={room} fields={fields} />
    </section>
  );
}
