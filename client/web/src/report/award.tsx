/** The questions for elections that award delegates: who is viable, and how many delegates each group gets. */
import { type Alignments, alignmentsOf, award, isAgainstChance, openAward, threshold, toElect } from "../shared/caucus/award.ts";
import { type AwardRules, type Column, type Tie, type TieKind, nameOf } from "../shared/caucus/rules.ts";
import { worked } from "../shared/caucus/worked.ts";
import { Says } from "../shared/frame.tsx";
import { rowTitle } from "../shared/titles.ts";
import { count, words } from "../shared/words/report/index.ts";
import { aloud, listed } from "../shared/words/worked.ts";
import { isOfColumn } from "./causes.ts";
import { Name } from "./figures.tsx";
import { Counted, Counts, Found, type Room, Sum, saysOf, sheetOf, typedIn } from "./steps.tsx";

const say = words.report;

interface Props { room: Room; rules: AwardRules }

const read = ({ room, rules }: Props): Alignments => alignmentsOf(room.rules, rules, sheetOf(room));

/** The question for the final count. It shows how many people a group needs, and which groups had enough at first. */
export function Final({ room, rules, column }: Props & { column: Column }) {
  const sheet = read({ room, rules });
  const needed = threshold(rules, toElect(rules, sheet), sheet.attendees)?.people;
  if (needed === undefined) return <Counted room={room} column={column} above={<p>{say.wholeRoom}</p>} />;
  const atFirst = (group: string) => {
    const size = sheet.rows.get(group)?.first ?? 0;
    return size === 0 ? null : <small>{size >= needed ? `✓ ${say.viable(count(size))}` : `– ${say.notViable(count(size))}`}</small>;
  };
  return <Counted room={room} column={column} above={<p>{say.readAloud} <strong>{say.needs(count(sheet.attendees), count(needed))}</strong></p>} hintOf={atFirst} />;
}

/** The question for the delegates: the numbers by the rules, the numbers on the paper, and any game of chance. */
export function Delegates({ room, rules }: Props) {
  const { draft, change, rules: { groups } } = room;
  const sheet = read({ room, rules });
  const [column = ""] = rules.reads.delegates;
  const elect = toElect(rules, sheet);
  const given = award(rules, sheet);
  const open = openAward(rules, sheet);
  const sum = [...sheet.rows.values()].reduce((all, row) => all + row.delegates, 0);
  const says = sum === 0 ? [] : saysOf(room, column);
  const name = (group: string): string => rowTitle(room.rules, group);
  const standing = groups.filter(({ id }) => (sheet.rows.get(id)?.final ?? 0) > 0 || typedIn(draft, nameOf({ column, group: id })) !== "");
  const fields = standing.map(({ id }) => ({
    cell: { column, group: id },
    label: <Name>{name(id)}</Name>,
    hint: given.kind === "settled" && <small>{say.byRulesGets(count(given.by.get(id) ?? 0))}</small>,
    says: says.filter(({ cells }) => cells.some(({ group }) => group === id)),
  }));
  return (
    <>
      <h1 tabIndex={-1}>{say.delegatesTitle}</h1>
      <p>{given.kind === "one delegate" ? say.oneDelegate : say.delegatesHint(count(elect))}</p>
      <Sum part={sum} all={elect} say={say.given} />
      {open.kind === "tie" && Array.from({ length: open.tie.prizes }, (_, prize) => (
        <Game key={prize} tie={draft.ties[prize]} kind={open.tie.kind} groups={open.tie.groups} name={name} byCards={rules.variant === "nevada-2020"}
          settle={(tie) => change((now) => ({ ...now, ties: Array.from({ length: open.tie.prizes }, (_, at) => (at === prize ? tie : now.ties[at] ?? { ...tie, settledFor: "" })) }))} />
      ))}
      <Counts room={room} fields={fields} />
      {isAgainstChance(room.rules, sheetOf(room)) && <Says what="again">{words.againstChance}</Says>}
      <details>
        <summary>{words.workedAward}</summary>
        <ol>{worked(rules, sheet, aloud, name).map((sentence) => <li key={sentence}>{sentence}</li>)}</ol>
      </details>
      <Found rules={room.rules} says={says.filter(isOfColumn)} />
    </>
  );
}

/** The question for a game of chance: which group won it, and how it was played. */
function Game({ tie, kind, groups, name, byCards, settle }: {
  tie: Tie | undefined; kind: TieKind; groups: string[]; name: (group: string) => string; byCards: boolean; settle: (tie: Tie) => void;
}) {
  const by = byCards ? "cards" : (tie?.by ?? "coin");
  const chosen = (settledFor: string, by: Tie["by"]): void => settle({ kind, groups, settledFor, by });
  const winner = tie?.kind === kind && tie.groups.join() === groups.join() ? tie.settledFor : "";
  const tied = listed(groups.map(name));
  const question = say.tieAsks[kind];
  return (
    <fieldset class={winner === "" ? "again" : "wait"}>
      <legend>{winner === "" && "! "}{byCards ? say.tieByCards(tied) : say.tie(tied)} {question}</legend>
      <div class="row">
        <select aria-label={question} value={winner} onChange={({ currentTarget }) => chosen(currentTarget.value, by)}>
          <option value="">{say.nobody}</option>
          {groups.map((group) => <option key={group} value={group}>{name(group)}</option>)}
        </select>
        {!byCards && (
          <select aria-label={say.settledBy} value={by} onChange={({ currentTarget }) => chosen(winner, currentTarget.value === "straws" ? "straws" : "coin")}>
            <option value="coin">{say.coin}</option><option value="straws">{say.straws}</option>
          </select>
        )}
      </div>
    </fieldset>
  );
}
