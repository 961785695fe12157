/** Photographs of a sheet. Two people enter the figures. Neither sees the other's before both have finished. */
import { useEffect, useState } from "preact/hooks";
import type { SheetOfUnit } from "../api.ts";
import { nameOf, parseRules } from "../caucus/rules.ts";
import { Says } from "../frame.tsx";
import { ActButton } from "./button.tsx";
import { Differences } from "./differences.tsx";
import { ChairOf } from "./chairs/contacts.tsx";
import { Ends, Remarks } from "./ends.tsx";
import { useEntry } from "./entry.ts";
import { Grid, UNREAD, figuresOn, numberIn, unfinished } from "./grid.tsx";
import { type CurrentItem, useElsewhere, useUnit } from "./current-item.ts";
import { signed } from "./keys.ts";
import { Letter } from "./letter.tsx";
import { evidence, figuresOf, recordText, reportText } from "./notes.ts";
import { type Album, Pictures, useAlbumOf } from "./pictures.tsx";
import { FindPlace } from "./place.tsx";
import { type Reported, useReported } from "./reported.tsx";
import { rowOf } from "./rows.ts";
import type { Item } from "./session.ts";
import { Station } from "./station.tsx";
import { Warnings } from "./warnings.tsx";
import { say } from "./words.ts";

/** If more figures differ, they are not mistyped: the sheet belongs to another precinct. */
const MOST_MISTYPED = 6;

export function Photo({ current }: { current: CurrentItem }) {
  const { item, does } = current;
  const unit = useUnit(item);
  const reported = useReported(unit);
  const album = useAlbumOf(item, does);
  const { isElsewhere, change, choose } = useElsewhere(current);
  const [at, see] = useState<string | null>(null);
  const rules = unit === null ? null : parseRules(unit.rules);
  const isPlaced = item.unit !== null && !isElsewhere;
  return (
    <Station
      about={<>
        <h1 tabIndex={-1}>{say.queues.photos}</h1>
        {unit !== null && <p class="place"><strong>{unit.name} · {unit.county} {unit.unit}</strong></p>}
        {reported !== null && <p>{say.comparedLater(reported.at)}</p>}
        {item.unit !== null && !isElsewhere && <p><button class="plain" type="button" onClick={change}>{say.elsewhere}</button></p>}
        {item.matter.photo?.mail != null && <Letter mail={item.matter.photo.mail} />}
        <ChairOf item={item} />
        <Remarks item={item} />
        <Ends current={current} />
      </>}
      source={<Pictures album={album} row={rules === null ? undefined : rowOf(rules, at)}><Sheets current={current} /></Pictures>}
      sheet={<>
        {!isPlaced && <><OtherSheets item={item} /><FindPlace choose={choose} /></>}
        {isPlaced && unit !== null && (unit.head === null || reported !== null) && <Read key={unit.unit} current={current} unit={unit} reported={reported} album={album} see={see} />}
      </>} />
  );
}

/** The number of sheets in the picture. Each sheet has its own item. */
function Sheets({ current: { item, does } }: { current: CurrentItem }) {
  const at = item.sheets.findIndex(({ id }) => id === item.id);
  return (
    <>
      {item.sheets.length > 1 && <span>{say.sheetOf(at + 1, item.sheets.length)}</span>}
      <ActButton does={does} act={{ another_sheet: { item: item.id } }} kind="plain">{say.anotherSheet}</ActButton>
    </>
  );
}

function OtherSheets({ item }: { item: Item }) {
  const units = item.sheets.flatMap(({ id, unit }) => (id === item.id || unit === null ? [] : [unit]));
  return units.length === 0 ? null : <Says what="again">{say.otherSheets(units.join(", "))}</Says>;
}

function Read({ current, unit, reported, album, see }: { current: CurrentItem; unit: SheetOfUnit; reported: Reported | null; album: Album; see: (name: string) => void }) {
  const { item, own, does, told } = current;
  const entry = useEntry(current, unit, () => told(reported === null ? say.photoReported(unit.name) : say.photoCompared(unit.name)));
  const { rules, cells, change, tell } = entry;
  const [waitsForKey, setWaitsForKey] = useState(false);
  /** Figures that differ from the precinct's report. The reader checks them first, before another person does. */
  const [again, setAgain] = useState<Item["differences"]>([]);
  /** The kind of differences on which there is a decision. */
  const [decided, setDecided] = useState<"none" | "report" | "reader">("none");
  const figures = figuresOn(rules);

  const differsFromReport = (): Item["differences"] => figures.flatMap(({ name, cell }) => {
    const [typed, before] = [numberIn(cells, name), reported?.sheet.numbers.get(nameOf(cell)) ?? 0];
    return typed === before ? [] : [{ name, own: String(typed), other: String(before), by: say.theReport }];
  });
  const save = async (): Promise<void> => {
    if (entry.isBusy()) return;
    tell(null);
    const open = unfinished(cells, rules);
    if (open !== null) {
      tell(say.typeFirst(open.label));
      return document.querySelector<HTMLInputElement>(`.grid [name="${open.name}"]`)?.focus();
    }
    setWaitsForKey(own === null);
    if (own === null) return;
    const images = evidence(album.images);
    const text = reportText(unit, rules, entry.sheet(), { channel: "photo", voucher: null, evidence: images });
    const unread = figures.filter(({ name }) => cells[name] === UNREAD);
    const typed = { ...figuresOf(text), ...Object.fromEntries(unread.map(({ name }) => [name, UNREAD])) };
    const read = async (note: string | null): Promise<Item | null> => (await does({ read: { item: item.id, figures: typed, note } }, tell))?.item ?? null;
    if (unread.length > 0) {
      const named = unread.map(({ label }) => label).join("; ");
      if ((await read(null)) === null) return;
      const asked = await does({ ask: { item: item.id, question: say.asksChair(named), cells: unread.map(({ name }) => name), waits: true } }, tell);
      if (asked !== null) told(say.chairAsked(named));
      return;
    }
    const record = async (): Promise<void> => entry.hand(await signed(recordText(unit, rules, entry.sheet(), images), own));
    if (reported !== null && item.read_by_others === 0) {
      const differing = differsFromReport();
      // The chair's report counts as the other entry.
      if (differing.length === 0) return record();
      if (decided === "none") return setAgain(differing);
    }
    const seen = await read(reported === null ? await signed(text, own) : null);
    if (seen === null || seen.to_sign !== null || (seen.differences.length > 0 && decided !== "reader")) return;
    if (seen.read_by_others > 0 && seen.differences.length === 0) return record();
    if ((await does({ later: { item: item.id, minutes: 0 } }, tell)) !== null) told(seen.differences.length > 0 ? say.otherLooks : say.secondReads);
  };
  // If a person finishes before the signature counts, the figures are sent automatically once it does.
  useEffect(() => { if (waitsForKey && own !== null) void save(); }, [waitsForKey, own]);
  // The chosen figures are in the entry only after the next render, so saving waits for it.
  useEffect(() => { if (decided !== "none") void save(); }, [decided]);

  const fromReport = again.length > 0 && decided === "none";
  const fromReader = item.differences.length > 0 && decided !== "reader";
  const isOfOther = fromReport && again.length > MOST_MISTYPED;
  const open = fromReader ? item.differences : fromReport ? again : [];
  return (
    <>
      {open.length === 0 && <p class="soft"><small>{say.photoHint}</small></p>}
      {isOfOther && (
        <div role="group" aria-label={say.differences}>
          <Says what="again">{say.manyDiffer(again.length, unit.name)}</Says>
          <button class="second" type="button" onClick={() => setDecided("report")}>{say.sheetSaysAll}</button>
        </div>
      )}
      {open.length > 0 && !isOfOther && (
        <Differences key={fromReader ? "reader" : "report"} item={{ ...item, differences: open }} entry={entry} see={see} settled={() => setDecided(fromReader ? "reader" : "report")} />
      )}
      {Object.entries(item.answers).map(([name, answer]) => <p key={name}>{say.chairSaid(figures.find((figure) => figure.name === name)?.label ?? name, answer)}</p>)}
      <Grid rules={rules} cells={cells} marked={open.map(({ name }) => name)} change={change} sheet={entry.sheet()} see={see} done={() => void save()} />
      <Warnings item={{ ...item, differs_in: [] }} entry={entry} />
      {waitsForKey && <Says what="again">{say.sentWithKey}</Says>}
      {open.length === 0 && <div class="finish"><button type="button" onClick={() => void save()}>{say.photoDone}</button></div>}
    </>
  );
}
