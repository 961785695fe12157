/**
 * A correction beside the figures that count. These may come from a call, a review or another phone, so the sheet on
 * this phone can be empty or older.
 */
import { changedCells } from "../shared/caucus/changes.ts";
import { nameOf } from "../shared/caucus/rules.ts";
import type { Reported } from "../shared/report/reported.ts";
import { cellTitle } from "../shared/titles.ts";
import { count, time, words } from "../shared/words/report/index.ts";
import { addressOf, go } from "./address.ts";
import { say } from "./headquarters-words.ts";
import { type Room, sheetOf } from "./steps.tsx";

/** Lists each figure that sending would change, and lets the chair keep the recorded one. */
export function Changes({ reported, room }: { reported: Reported | null; room: Room }) {
  if (reported === null) return <p class="soft">{say.notCompared}</p>;
  const changes = changedCells(room.rules, reported.sheet, sheetOf(room)).map(({ cell, was, is }) => ({
    name: nameOf(cell),
    label: cellTitle(room.rules, cell),
    was,
    is,
  }));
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
