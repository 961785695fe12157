/** One sheet: its figures and open findings, headquarters' notes about it, and its history. */
import { useState } from "preact/hooks";
import { reasonOf, type SheetOfUnit, type Unit, unitAt } from "../../shared/api.ts";
import { parseRules } from "../../shared/caucus/rules.ts";
import { openDisputesIn } from "../../shared/disputes.ts";
import { Button, submitting } from "../../shared/elements.tsx";
import { openFindingsOf } from "../../shared/findings.ts";
import { Says, Warnings } from "../../shared/frame.tsx";
import { kindForPeople } from "../../shared/lines.ts";
import { Events } from "../../shared/story/events.tsx";
import { time, words } from "../../shared/words/index.ts";
import { ActButton } from "../button.tsx";
import { type Does, useUnit } from "../current-item.ts";
import { type Cells, sheetOf } from "../figures.ts";
import { Grid } from "../grid.tsx";
import { isOfOtherUnit } from "../notes.ts";
import { paperIn } from "../paper/comparison.ts";
import { say as paper } from "../paper/words.ts";
import { Problem, useAttempt } from "../problem.tsx";
import { useFollowed } from "../reader.ts";
import { OpenDisputes } from "../review/disputes.tsx";
import { recordsOf } from "../review/records.ts";
import { type Desk, type OpenItem, type SheetNotes, sheetNotesOf } from "../session.ts";
import { useTyped } from "../typed.ts";
import { say } from "../words.ts";

export function Sheet({ unit: id, desk, does, close }: { unit: string; desk: Desk; does: Does; close: () => void }) {
  const [unit, setUnit] = useState<Unit | null>(null);
  const [notes, setNotes] = useState<SheetNotes | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const fail = (error: unknown): never => {
    setProblem(reasonOf(error));
    throw error;
  };
  useFollowed(() => Promise.all([unitAt(id).then(setUnit), sheetNotesOf(id).then(setNotes)]).catch(fail));
  const place = useUnit({ unit: id });
  if (unit === null || notes === null)
    return (
      <section class="sheet">
        <p role="status">{problem ?? words.waitingForNode}</p>
      </section>
    );
  const open = openFindingsOf(unit);
  const figures = recordsOf(unit).find(({ isCurrent }) => isCurrent)?.figures;
  const isOnlyPaper = figures === undefined && paperIn(recordsOf(unit)) !== undefined;
  const isHeld = unit.result.standing === "held" || openDisputesIn(unit).length > 0;
  const reviews = desk.me?.role === "reviewer" || desk.me?.role === "supervisor";
  const nameOf = (key: string): string =>
    notes.people[key.split("/").at(-1) ?? ""] ??
    (key.split("/")[1] === unit.result.unit ? say.roomsCard : key.split("/").slice(1).join(" "));
  return (
    <section class="sheet" aria-label={unit.result.name}>
      <h2>
        {unit.result.name} <small>{place?.county}</small>{" "}
        <Button class="plain" text={say.sheets.close} onClick={close} />
      </h2>
      <p>
        <strong>
          {!unit.result.released && unit.result.standing !== "silent" && `${words.state.unpublished} · `}
          {words.state[unit.result.standing]}
        </strong>
      </p>
      <Warnings sentences={open} />
      {notes.items.map((item) => (
        <p key={item.id}>
          <Open item={item} desk={desk} people={notes.people} does={does} />
        </p>
      ))}
      {place !== null && <OpenDisputes unit={unit} rules={parseRules(place.rules)} />}
      {isOnlyPaper && <Says what="again">{paper.adoptHint}</Says>}
      {open.length === 0 && !isHeld && !isOnlyPaper && notes.items.length === 0 && <p>{say.sheets.nothingOpen}</p>}
      {reviews && (figures !== undefined || isOnlyPaper) && (
        <ActButton does={does} act={{ review: { unit: id } }}>
          {desk.me?.role === "supervisor"
            ? say.referral.open
            : isHeld || isOnlyPaper
              ? say.sheets.review
              : say.sheets.correct}
        </ActButton>
      )}
      {figures !== undefined && place !== null && <Figures place={place} cells={figures} />}
      <h3>{say.sheets.comments}</h3>
      {notes.comments.map(({ by, at, text }) => (
        <p key={at}>
          <strong>{by}</strong> <small>{time(new Date(at))}</small>
          <br />
          {text}
        </p>
      ))}
      <Write unit={id} does={does} />
      <h3>{say.sheets.history}</h3>
      {unit.trail.length === 0 && <p>{words.noReportYet}</p>}
      {unit.story != null && place !== null && <Events story={unit.story} rules={parseRules(place.rules)} />}
      {unit.trail.length > 0 && <h3>{words.record}</h3>}
      <ol class="plainly" reversed>
        {[...unit.trail].reverse().map(({ leaf_index: leaf, type, claimed_time: at, signers, note }) => (
          <li key={leaf}>
            <details>
              <summary>
                {time(new Date(at * 1000))} {words.note[kindForPeople(type, note)] ?? type}
                {isOfOtherUnit(note, id) && ` (${say.ofOtherUnit})`}
                {signers.length > 0 && ` · ${signers.map(nameOf).join(" + ")}`}
              </summary>
              <pre tabIndex={0}>{note}</pre>
            </details>
          </li>
        ))}
      </ol>
    </section>
  );
}

function Figures({ place, cells }: { place: SheetOfUnit; cells: Cells }) {
  const rules = parseRules(place.rules);
  return <Grid rules={rules} cells={cells} change={null} marked={[]} sheet={sheetOf(rules, cells, place)} />;
}

/** An open call, photograph or review of this precinct, with a button that opens it. */
function Open({
  item: { id, kind, came, holder },
  desk,
  people,
  does,
}: {
  item: OpenItem;
  desk: Desk;
  people: SheetNotes["people"];
  does: Does;
}) {
  const since = say.minutes(((desk.time ?? Date.now()) - came) / 1000);
  const by = holder === null ? null : (people[String(holder)] ?? "");
  return (
    <>
      {say.room.kinds[kind]("")}, {since}
      {by === null ? "" : ` · ${by}`}{" "}
      {by === null && desk.me?.role === "supervisor" && (
        <ActButton does={does} act={{ open: { item: id } }} kind="plain">
          {say.room.open}
        </ActButton>
      )}
    </>
  );
}

function Write({ unit, does }: { unit: string; does: Does }) {
  const [text, setText] = useTyped(`${unit} comment`, "");
  const { problem, setProblem, isBusy, attempt } = useAttempt();
  const write = async (): Promise<void> => {
    if ((await does({ comment: { unit, text } }, setProblem)) !== null) setText(undefined);
  };
  return (
    <form onSubmit={submitting(() => attempt(write))}>
      <label>
        {say.sheets.comment}{" "}
        <input
          required
          maxLength={300}
          autocomplete="off"
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
      </label>
      <button class="second" type="submit" disabled={isBusy}>
        {say.sheets.write}
      </button>
      <Problem text={problem} />
    </form>
  );
}
