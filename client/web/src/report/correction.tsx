/**
 * A correction beside the figures that count. These may come from a call, a review or another phone, so the sheet on
 * this phone can be empty or older.
 */
import type { SheetOfUnit } from "../shared/api.ts";
import { cellsOf, nameOf, type Rules, type Sheet } from "../shared/caucus/rules.ts";
import { sheetIn } from "../shared/report/note.ts";
import { type Reported, useReported } from "../shared/report/reported.ts";
import type { Report } from "../shared/report/storage.ts";
import { count, time, words } from "../shared/words/report/index.ts";
import { addressOf, go } from "./address.ts";
import { say } from "./headquarters-words.ts";
import { cellTitle } from "./names.ts";
import { type Room, sheetOf } from "./steps.tsx";

function changesOf(rules: Rules, recorded: Sheet, own: Sheet) {
  return cellsOf(rules).flatMap((cell) => {
    const name = nameOf(cell);
    const [was = 0, is = 0] = [recorded.numbers.get(name), own.numbers.get(name)];
    return was === is ? [] : [{ name, label: cellTitle(rules, cell), was, is }];
  });
}

/** Lists the figures that count in place of those in this phone's report. */
export function Overruled({ report: { note, sent }, unit, room }: { report: Report; unit: SheetOfUnit; room: Room }) {
  const head = sent.state === "received" ? sent.head?.leaf_hash : undefined;
  const reported = useReported(head === undefined ? null : unit, head);
  if (reported === null) return null;
  const changes = changesOf(room.rules, reported.sheet, sheetIn(note, room.rules, room.size));
  const at = time(new Date(reported.signedMs));
  if (changes.length === 0) return <p>{say.sameCounts}</p>;
  return (
    <section class="next changes">
      <h2>{say.figuresThatCount(at)}</h2>
      {changes.map(({ name, label, was, is }) => (
        <p key={name}>{say.countsInstead(label, count(was), count(is))}</p>
      ))}
    </section>
  );
}

/** Lists each figure that sending would change, and lets the chair keep the recorded one. */
export function Changes({ reported, room }: { reported: Reported | null; room: Room }) {
  if (reported === null) return <p class="soft">{say.notCompared}</p>;
  const changes = changesOf(room.rules, reported.sheet, sheetOf(room));
  const at = time(new Date(reported.signedMs));
  if (changes.length === 0) return <p>{say.changesNothing(at)}</p>;
  const keep = (name: string, was: number): void =>
    room.change((draft) => ({ ...draft, cells: { ...draft.cells, [name]: String(was) } }));
  return (
    <section class="next changes">
      <h2>{say.changes(at)}</h2>
      {changes.map(({ name, label, was, is }) => (
        <p key={name} class="row">
          <span>{say.changed(label, count(was), count(is))}</span>
          <button class="second" type="button" onClick={() => keep(name, was)}>
            {say.keepFigure(count(was))}
          </button>
        </p>
      ))}
    </section>
  );
}

/** Opens the whole sheet, with the recorded figures in the cells that the chair has not typed. */
export function StartCorrection({ reported, room }: { reported: Reported | null; room: Room }) {
  if (reported === null) return null;
  const start = (): void => {
    const { numbers, ties } = reported.sheet;
    const recorded = Object.fromEntries([...numbers].map(([name, number]) => [name, String(number)]));
    room.change((draft) => ({
      cells: { ...recorded, ...draft.cells },
      ties: draft.ties.length > 0 ? draft.ties : [...ties],
    }));
    go(addressOf("check"));
  };
  return (
    <p>
      <button class="second" type="button" onClick={start}>
        {words.report.corrected}
      </button>
    </p>
  );
}
