/** Photographs of a sheet. Two people enter the figures. Neither sees the other's before both have finished. */
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { entryText } from "../shared/report/note.ts";
import { type Reported, useReported } from "../shared/report/reported.ts";
import { time } from "../shared/words/index.ts";
import { type Album, useAlbumOf } from "./album.ts";
import { ActButton } from "./button.tsx";
import { type CurrentItem, type OpenSheet, useElsewhere, useUnit } from "./current-item.ts";
import { Differences } from "./differences.tsx";
import { Ends, Remarks, WrongPrecinct } from "./ends.tsx";
import { useEntry } from "./entry.tsx";
import {
  type Cells,
  cellsFrom,
  changesOf,
  figuresOn,
  isEmpty,
  labelIn,
  type Row,
  rowOf,
  UNREAD,
  unfinished,
} from "./figures.ts";
import { useNext } from "./focus.ts";
import { focusFigure, Grid } from "./grid.tsx";
import { signed } from "./keys.ts";
import { Letter } from "./letter.tsx";
import { evidence, figuresOf, reportText } from "./notes.ts";
import { Pictures } from "./pictures.tsx";
import { FindPlace } from "./place.tsx";
import { useOtherPrecincts } from "./printed/codes.tsx";
import { Referral } from "./review/referral.tsx";
import type { Item } from "./session.ts";
import { BeforeSigning, SignButton } from "./sign-button.tsx";
import { Keys, Station } from "./station.tsx";
import { warningIn } from "./warnings.ts";
import { say } from "./words.ts";

/** If more figures differ, they are not mistyped: the sheet belongs to another precinct. */
export const MOST_MISTYPED = 6;

type Screen = (
  row: Row | null | undefined,
  entry: Pick<Parameters<typeof Station>[0], "task" | "sheet" | "footer">,
  talk?: ComponentChildren,
) => ComponentChildren;

export function Photo({ current }: { current: CurrentItem }) {
  const { item, does } = current;
  const unit = useUnit(item);
  const reported = useReported(unit);
  const album = useAlbumOf(current);
  const proposed = useOtherPrecincts(album).filter(({ unit: id }) => !item.sheets.some((sheet) => sheet.unit === id));
  const { isElsewhere, change, choose } = useElsewhere(current);
  useNext([isElsewhere]);
  const mail = item.matter.photo?.mail ?? null;
  // The second reader must know if another precinct's chair has sent it.
  const move = async (to: string): Promise<void> => {
    if (mail === null && unit !== null && to !== unit.unit)
      await does({ add_note: { item: item.id, text: say.firstFiledUnder(unit.name) } });
    choose(to);
  };
  const at = item.sheets.findIndex(({ id }) => id === item.id);
  const about = [
    (mail === null ? say.fromChair : say.fromMail)(time(new Date(item.came))),
    item.sheets.length > 1 && say.sheetOf(at + 1, item.sheets.length),
  ];
  const isUnsettled = item.read ? item.differences.length > 0 : item.read_by_others > 1;
  const screen: Screen = (row, entry, talk) => (
    <Station
      place={unit ?? say.unplaced}
      about={about.filter(Boolean).join(" · ")}
      {...entry}
      actions={
        <>
          {unit !== null && !isElsewhere && <WrongPrecinct current={current} change={change} />}
          <Ends current={current} />
        </>
      }
      source={
        <>
          <div class="talk over">
            {mail !== null && <Letter mail={mail} isOpen={item.unit === null} />}
            <Remarks item={item} />
            {unit !== null && current.desk.me?.role === "supervisor" && isUnsettled && (
              <>
                {!item.read && <p class="say">{say.referral.readersDiffer}</p>}
                <Referral current={current} place={unit} isNext={!item.read} />
              </>
            )}
            {talk}
          </div>
          <Pictures album={album} row={row}>
            <ActButton does={does} act={{ another_sheet: { item: item.id } }} kind="">
              {say.anotherSheet}
            </ActButton>
          </Pictures>
        </>
      }
    />
  );
  if (item.unit === null || isElsewhere) {
    const hasOthers = item.sheets.some(({ id, unit: other }) => id !== item.id && other !== null);
    return screen(undefined, {
      task: say.tasks.findPrecinct,
      sheet: (
        <div class="talk">
          {hasOthers && <Says what="again">{say.otherSheets}</Says>}
          <FindPlace choose={(to) => void move(to)} proposed={proposed} />
        </div>
      ),
    });
  }
  if (unit === null || (unit.head !== null && reported === null))
    return screen(undefined, { task: say.tasks.photo, sheet: null });
  return <Read key={unit.unit} current={current} unit={unit} reported={reported} album={album} screen={screen} />;
}

/** `attest` and `report` wait for a signature: of a second entry beside the precinct's report, or of its first report. */
type Step = "typing" | "against report" | "against reader" | "attest" | "report";

function Read({
  current,
  unit,
  reported,
  album,
  screen,
}: {
  current: CurrentItem;
  unit: OpenSheet;
  reported: Reported | null;
  album: Album;
  screen: Screen;
}) {
  const { item, does, told } = current;
  const entry = useEntry(current, unit, (_, isRival) =>
    told(reported === null && !isRival ? say.photoReported(unit.name) : say.photoCompared(unit.name)),
  );
  const { rules, cells, tell } = entry;
  /** Whether the sheet has come back to a reader because the other one insists on other figures. */
  const [hasBounced] = useState(item.differences.length > 0);
  const [step, setStep] = useState<Step>(item.to_sign !== null ? "report" : hasBounced ? "against reader" : "typing");
  const [fromReport, setFromReport] = useState<Item["differences"]>([]);
  /** Whether a supervisor insists on figures that no other reader has. */
  const [isAlone, setAlone] = useState(false);
  const [at, see] = useState<string | null>(null);
  const figures = figuresOn(rules);
  const images = evidence(album.images);
  useNext([step]);

  const text = (): string =>
    reportText(unit, rules, entry.sheet(), { channel: "photo", voucher: null, evidence: images });
  const read = async (note: string | null, unread: Cells = {}): Promise<Item | null> =>
    (await does({ read: { item: item.id, figures: { ...figuresOf(text()), ...unread }, note } }, tell))?.item ?? null;
  const leave = async (differs: boolean): Promise<void> => {
    const isStuck = differs && (hasBounced || item.read_by_others > 1);
    if (isStuck && current.desk.me?.role === "supervisor") return setAlone(true);
    const left = await does(
      isStuck ? { hand_over: { item: item.id, why: say.stillDiffers } } : { later: { item: item.id, minutes: 0 } },
      tell,
    );
    if (left !== null) told(isStuck ? say.handedOver : differs ? say.otherLooks : say.secondReads);
  };
  const unread = figures.filter(({ name }) => cells[name] === UNREAD);
  const named = unread.map(({ label }) => label).join("; ");
  const askChair = async (): Promise<void> => {
    if ((await read(null, Object.fromEntries(unread.map(({ name }) => [name, UNREAD])))) === null) return;
    const asked = await does(
      { ask: { item: item.id, question: say.asksChair(named), cells: unread.map(({ name }) => name), waits: true } },
      tell,
    );
    if (asked !== null) told(say.chairAsked(named));
  };
  const againstReport = () =>
    reported === null ? [] : changesOf(rules, cellsFrom(rules, reported.sheet), cellsFrom(rules, entry.sheet()));
  /** Compares the figures with the report or the other reader's, and goes to the next step. It signs nothing. */
  const check = async (): Promise<void> => {
    const open = unfinished(cells, rules);
    tell(open === null ? null : isEmpty(cells) ? say.emptySheet : say.typeFirst(open.label));
    if (open !== null) return focusFigure(open.name);
    if (unread.length > 0) return askChair();
    if (item.read_by_others === 0) {
      if (reported === null) return setStep("report");
      const differing = againstReport();
      // The chair's report counts as the other entry.
      if (differing.length === 0) return setStep("attest");
      setFromReport(
        differing.map(({ name, was, is }) => ({ name, own: String(is), other: String(was), by: say.theReport })),
      );
      if (step === "typing") return setStep("against report");
    }
    const seen = await read(null);
    if (seen === null) return;
    const differs = seen.differences.length > 0;
    if (differs && step !== "against reader") return setStep("against reader");
    if (reported === null || seen.to_sign !== null) return setStep("report");
    return seen.read_by_others > 0 && !differs ? setStep("attest") : leave(differs);
  };
  // A later click takes back one that still waits for a node.
  const clicks = useRef(0);
  const sign = entry.signing(async (key) => {
    const click = ++clicks.current;
    const hasNews = !entry.isSent && (await unit.hasNews());
    if (click !== clicks.current) return;
    if (hasNews) return tell(say.notSignedYet);
    if (step === "attest")
      return entry.hand(await signed(entryText({ ...unit, rules, sheet: entry.sheet() }, "photo", images), key));
    if (item.to_sign !== null) return entry.signToo(item.to_sign, key);
    const seen = await read(await signed(text(), key));
    if (seen !== null)
      await (seen.to_sign === null ? leave(seen.differences.length > 0) : entry.signToo(seen.to_sign, key));
  });
  const retype = (name?: string): void => {
    clicks.current += 1;
    setStep("typing");
    if (name !== undefined) focusFigure(name);
  };

  const open = step === "against reader" ? item.differences : step === "against report" ? fromReport : [];
  const isSigning = step === "attest" || step === "report";
  const warning = warningIn(rules, cells, entry.sheet(), step !== "typing");
  const talk =
    step === "against report" && open.length > MOST_MISTYPED ? (
      <div role="group" aria-label={say.differences}>
        <Says what="again">{say.manyDiffer(open.length, unit.name)}</Says>
        <div class="row">
          <Button class="second" text={say.sheetSaysAll} onClick={() => void check()} />
          <Button class="second" text={say.changeFigure} onClick={() => retype()} />
        </div>
      </div>
    ) : (
      open.length > 0 && (
        <Differences
          key={step}
          differences={open}
          entry={entry}
          see={see}
          settled={() => void check()}
          retype={retype}
        />
      )
    );
  const outcome =
    step === "attest"
      ? item.read_by_others > 0
        ? againstReport().length > 0
          ? say.agreedAgainstReport
          : say.agreed
        : say.agreesWithReport
      : item.to_sign !== null
        ? say.agreed
        : item.differences.length > 0
          ? say.differsFromReader
          : say.firstEntry;
  return screen(
    rowOf(rules, at),
    {
      task: step === "typing" ? say.tasks.photo : say.tasks.locked,
      sheet: (
        <>
          <Grid
            rules={rules}
            cells={cells}
            change={step === "typing" ? entry.change : null}
            marked={[...open.map(({ name }) => name), ...(warning?.cells ?? [])]}
            sheet={entry.sheet()}
            see={see}
            done={() => void check()}
          />
          <div class="remarks">
            {Object.entries(item.answers).map(([name, answer]) => (
              <p key={name} class="wait">
                {say.chairSaid(labelIn(rules, name), answer)}
              </p>
            ))}
            {unread.length > 0 ? (
              <p class="again">{say.willAsk(named)}</p>
            ) : (
              warning !== null && <Says what="again">{warning.sentence}</Says>
            )}
            {unit.certified && <Says what="again">{say.afterCertification}</Says>}
            {isAlone && <Says what="again">{say.noReaderAgrees}</Says>}
            {entry.trouble}
          </div>
        </>
      ),
      footer: isSigning ? (
        <>
          <BeforeSigning>{unit.isOvertaken && !entry.isSent ? say.photoOvertaken : outcome}</BeforeSigning>
          <SignButton sign={sign}>{say.signAndSend}</SignButton>
          <Button class="second" text={say.changeFigure} onClick={() => retype()} />
        </>
      ) : step === "typing" ? (
        <>
          <Keys isKept={entry.isKept} hasUnread />
          <Button text={say.photoDone} onClick={() => void check()} />
        </>
      ) : undefined,
    },
    talk,
  );
}
