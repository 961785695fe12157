/**
 * A correction beside the figures that count. These may come from a call, a review or another phone, so the sheet on
 * this phone can be empty or older.
 */
import { type Cell, changedCells, nameOf, type Sheet } from "../shared/caucus/rules.ts";
import { Button } from "../shared/elements.tsx";
import type { Reported } from "../shared/report/reported.ts";
import { cellTitle } from "../shared/titles.ts";
import { count, time, words } from "../shared/words/report/index.ts";
import { addressOf, go } from "./address.ts";
import { say } from "./headquarters-words.ts";
import { draftOf, hasOtherGames } from "./situation.ts";
import { type Room, sheetOf } from "./steps.tsx";

/** Lists each figure that sending would change, and lets the chair keep the recorded one. */
export function Changes({ reported, room }: { reported: Reported | null; room: Room }) {
  if (reported === null) return <p class="soft">{say.notCompared}</p>;
  const changes = changedCells(room.rules, reported.sheet, sheetOf(room));
  const at = time(new Date(reported.signedMs));
  const hasGames = hasOtherGames(reported.sheet, sheetOf(room));
  if (changes.length === 0 && !hasGames) return <p>{say.changesNothing(at)}</p>;
  const keep = (cell: Cell, was: number): void =>
    room.change((draft) => ({ ...draft, cells: { ...draft.cells, [nameOf(cell)]: String(was) } }));
  return (
    <section class="next changes">
      <h2>{say.changes(at)}</h2>
      {hasGames && <p>{say.otherGames}</p>}
      {changes.map(({ cell, was, is }) => (
        <p key={nameOf(cell)} class="row">
          <span>{say.changed(cellTitle(room.rules, cell), count(was), count(is))}</span>
          <Button class="second" text={say.keepFigure(count(was))} onClick={() => keep(cell, was)} />
        </p>
      ))}
    </section>
  );
}

/** Opens the whole sheet, with the `known` figures in the cells that the chair has not typed. */
export function correct(room: Room, known: Sheet | null): void {
  const { cells = {}, ties = [] } = known === null ? {} : draftOf(known);
  room.change((draft) => ({ cells: { ...cells, ...draft.cells }, ties: draft.ties.length > 0 ? draft.ties : ties }));
  go(addressOf("check"));
}

export const StartCorrection = ({ known, room, isNext = false }: { known: Sheet; room: Room; isNext?: boolean }) => (
  <p>
    <Button class={isNext ? "" : "second"} text={words.report.corrected} onClick={() => correct(room, known)} />
  </p>
);
