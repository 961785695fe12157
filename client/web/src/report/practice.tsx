/**
 * The practice page: it asks the real page's questions about an invented sheet. What a chair types is neither sent nor
 * stored, so it cannot be mixed with a real report. The last page shows no code that a program could mistake for a
 * receipt's code. If a chair's card was opened in this browser, headquarters learns that its holder has practised, and
 * nothing else.
 */
import { useEffect, useState } from "preact/hooks";
import type { SheetOfUnit } from "../shared/api.ts";
import { partCell } from "../shared/caucus/contests.ts";
import { type Rules, type Sheet, cellsOf, nameOf, parseRules, sheetFrom } from "../shared/caucus/rules.ts";
import { Frame, Says } from "../shared/frame.tsx";
import { count, language } from "../shared/words/report/index.ts";
import { go, useAddress } from "./address.ts";
import { isSecretary } from "../shared/report/card.ts";
import { en, es } from "./practice-words.ts";
import { tellProgress } from "./progress.ts";
import { Questions, firstOf, stepAt } from "./questions.tsx";
import { label } from "../shared/words/labels.ts";
import { Figures } from "./figures.tsx";
import { type Room, type Step, cellsAsked, sheetOf } from "./steps.tsx";
import { type Draft, keys } from "../shared/report/storage.ts";
import { kept } from "../shared/kept.ts";

const say = language === "es" ? es : en;

const GROUPS = "group ash Ash\ngroup birch Birch\ngroup cedar Cedar\ngroup elm Elm\n";

/** An invented precinct and its paper sheet. `size` has the same meaning as in `Room`. */
interface Practised { rules: Rules; size: number; paper: Record<string, number> }

const SHEETS: Record<"award" | "count" | "contests", Practised> = {
  award: {
    rules: parseRules(`viability 1 whole-room\nviability 2 1/4\nviability 3 1/6\nviability 4 15/100\nrounding up\nhalf up\n${GROUPS}`),
    size: 4,
    // Elm has too few people, so they join Cedar.
    paper: {
      attendees: 48, "ash first": 20, "birch first": 15, "cedar first": 9, "elm first": 4,
      "ash final": 20, "birch final": 15, "cedar final": 13, "ash delegates": 2, "birch delegates": 1, "cedar delegates": 1,
    },
  },
  count: {
    rules: parseRules(`room ballots Ballots cast\ncolumn votes Votes\nresult votes\nmust votes = ballots\n${GROUPS}`),
    size: 300,
    paper: { ballots: 48, "ash votes": 20, "birch votes": 15, "cedar votes": 9, "elm votes": 4 },
  },
  contests: {
    rules: parseRules(`room ballots Ballots cast\neach blank Blank or rejected\ncolumn votes Votes\nresult votes\nmust votes + blank = ballots
contest mayor ${say.mayor}\n${GROUPS}contest library ${say.library}\ngroup no No\ngroup yes Yes\n`),
    size: 300,
    paper: {
      ballots: 48, "mayor.ash votes": 20, "mayor.birch votes": 15, "mayor.cedar votes": 8, "mayor.elm votes": 4, "mayor blank": 1,
      "library.no votes": 17, "library.yes votes": 26, "library blank": 5,
    },
  },
};

const EMPTY: Draft = { cells: {}, ties: [] };

/** Shown in place of a receipt's code. No receipt's code has this form. */
const NO_CODE = "PRACTICE";

export function Practice() {
  const asked = new URLSearchParams(location.search).get("practice");
  const kind = asked === "count" || asked === "contests" ? asked : "award";
  const { rules, size, paper } = SHEETS[kind];
  const [draft, setDraft] = useState(EMPTY);
  const [isOver, setOver] = useState(false);
  const [isTold, setTold] = useState(false);
  const room: Room = { rules, size, draft, change: (edit) => setDraft(edit) };
  const address = useAddress();
  const step = stepAt(room, address);
  const sheet = sheetFrom(rules, size, [], (cell) => paper[nameOf(cell)] ?? 0);
  useEffect(() => { document.title = say.title; }, []);
  const begin = (): void => {
    setDraft(EMPTY);
    setOver(false);
    go(firstOf(room));
  };
  const finish = (): void => {
    setOver(true);
    go("");
    void tellPractised().then(setTold);
  };
  const other = kind === "award" ? "count" : "award";
  const header = <div class="practised"><strong>{say.saved}</strong><Paper rules={rules} sheet={sheet} step={step} /></div>;
  return (
    <Frame place={null} banner={say.banner} kind="calm">
      {step !== null ? <Questions room={room} address={address} step={step} header={header} footer={say.banner} send={finish} />
        : isOver ? <Over room={room} paper={sheet} begin={begin} isTold={isTold} />
          : (
            <>
              <h1>{say.heading}</h1>
              <p>{say.lede}</p>
              <div class="row"><button type="button" onClick={begin}>{say.start}</button></div>
              <h2>{say.paper}</h2>
              <Figures rules={rules} sheet={sheet} />
              <p><a href={`?practice=${other}`}>{say.other[other]}</a></p>
              <p><a href="/report">{say.end}</a></p>
            </>
          )}
    </Frame>
  );
}

/** The numbers on the practice sheet for the current question. */
function Paper({ rules, sheet, step }: { rules: Rules; sheet: Sheet; step: Step | null }) {
  const part = step?.asks === "contest" ? step.part : rules;
  const numbers = (step === null ? [] : cellsAsked(rules, step)).map((cell) => {
    const row = part.groups.find(({ id }) => id === partCell(part, cell)?.group) ?? rules.form.each.find(({ id }) => id === cell.column);
    return `${row === undefined ? "" : `${label(row.name)} `}${count(sheet.numbers.get(nameOf(cell)) ?? 0)}`;
  });
  if (step?.asks === "check") return <details><summary>{say.paper}</summary><Figures rules={rules} sheet={sheet} /></details>;
  return <span>{say.onPaper} <span translate={false}>{numbers.join(", ")}</span></span>;
}

/** Reports to headquarters that the holder of this browser's card has practised. False without a chair's card. */
async function tellPractised(): Promise<boolean> {
  const [held] = await keys.all().catch(() => []);
  const unit = held === undefined ? null : kept<SheetOfUnit>(`tally.unit.${held.name}`);
  if (held === undefined || unit === null || isSecretary(held)) return false;
  // If this fails, the chair's page reports it when it is opened next.
  await tellProgress(held, unit, { practised: true }).catch(() => undefined);
  return true;
}

function Over({ room, paper, begin, isTold }: { room: Room; paper: Sheet; begin: () => void; isTold: boolean }) {
  const typed = sheetOf(room);
  const isAlike = cellsOf(room.rules).map(nameOf).every((cell) => typed.numbers.get(cell) === paper.numbers.get(cell));
  return (
    <>
      <div class="panel again" role="status">
        <h1>{say.received}</h1>
        <span class="code" translate={false}>{NO_CODE}</span>
        <p>{say.noReceipt}</p>
        {isTold && <p>{say.told}</p>}
      </div>
      {isAlike ? <Says what="done">{say.alike}</Says> : <Says what="again">{say.different}</Says>}
      <p>{say.realNight}</p>
      <div class="row"><a class="button" href="/report">{say.end}</a><button class="second" type="button" onClick={begin}>{say.again}</button></div>
      <Figures rules={room.rules} sheet={typed} />
    </>
  );
}
