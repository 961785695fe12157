/**
 * A call. Every call has the same steps: dial and say the word, code, figures, sign. Two operators take the figures in
 * two calls, and the second does not see the first one's. If they differ, the operator who has the chair on the line asks
 * her. The other then only signs, or asks a supervisor.
 */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { isAgainstChance, withFittingTies } from "../shared/caucus/award.ts";
import { Button } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import { useReported } from "../shared/report/reported.ts";
import { words } from "../shared/words/index.ts";
import { ActButton } from "./button.tsx";
import { useNote } from "./call-notes.tsx";
import { Asking, Done, Greeting, isSentSince, OwnReport, ReadBack, STEPS, Steps } from "./call-steps.tsx";
import { CallDetails, SentPhotographs } from "./caller.tsx";
import { Questions } from "./chairs/contacts.tsx";
import { type CurrentItem, hasSignature, numbersOf, type OpenSheet, useElsewhere, useUnit } from "./current-item.ts";
import { Differences } from "./differences.tsx";
import { Ends, WrongPrecinct } from "./ends.tsx";
import { useEntry } from "./entry.tsx";
import { cellsFrom, changesOf, figuresOn, isEmpty, labelIn, sheetOf, UNREAD, unfinished } from "./figures.ts";
import { useNext } from "./focus.ts";
import { focusFigure, Grid } from "./grid.tsx";
import { signed } from "./keys.ts";
import { figuresOf, reportText, supersededBy } from "./notes.ts";
import { FindPlace } from "./place.tsx";
import { askedIn, Question } from "./questions.tsx";
import { Referral } from "./review/referral.tsx";
import { BeforeSigning, SignButton } from "./sign-button.tsx";
import { Keys, SigningKeys, Station } from "./station.tsx";
import { AskCode } from "./telephone-code.tsx";
import { warningIn } from "./warnings.ts";
import { say } from "./words.ts";

/** What all screens of one call share. */
interface Line {
  current: CurrentItem;
  head: Pick<Parameters<typeof Station>[0], "place" | "about" | "actions">;
  details: ComponentChildren;
  /** Whether the caller is on the line. */
  isOnLine: boolean;
  answered: () => void;
}

export function Call({ current }: { current: CurrentItem }) {
  const { item } = current;
  const unit = useUnit(item);
  const { isElsewhere, change, choose } = useElsewhere(current);
  const [isOnLine, setOnLine] = useState(current.hasRung || item.matter.listen !== undefined);
  const actions = (
    <>
      {unit !== null && item.matter.call !== undefined && <WrongPrecinct current={current} change={change} />}
      <Ends current={current} />
    </>
  );
  const head = { place: unit ?? say.newCall, about: say.came((Date.now() - item.came) / 1000), actions };
  const note = useNote(current);
  const details = <CallDetails item={item} note={note} />;
  const line = { current, head, details, isOnLine, answered: () => setOnLine(true) };
  const asked = askedIn(item);
  useNext([isOnLine, isElsewhere]);
  if (unit !== null && !isElsewhere) {
    return asked === undefined ? (
      <CallSheet key={unit.unit} line={line} unit={unit} />
    ) : (
      <Question key={asked.question.about} current={current} asked={asked} unit={unit} head={head} />
    );
  }
  const talk = isElsewhere ? (
    <FindPlace choose={choose} />
  ) : item.unit !== null ? null : isOnLine ? (
    <AskCode current={current} name={null} later={change} laterLabel={say.placeFirst} />
  ) : (
    <Greeting {...line} isFirst />
  );
  return (
    <Station
      {...head}
      task={say.tasks.noPrecinct}
      sheet={null}
      source={
        <div class="talk">
          {talk !== null && <Steps at={isOnLine ? "code" : "dial"} />}
          {talk}
          {details}
        </div>
      }
    />
  );
}

const inWords = ({ label, was, is }: ReturnType<typeof changesOf>[number]): string => say.changed(label, was, is);

/** What the operator has done on this screen. The rest of a call's state is with the nodes. */
type Progress = "new" | "typing" | "typed" | "compared" | "settled";

function CallSheet({ line, unit }: { line: Line; unit: OpenSheet }) {
  const { current, head, isOnLine } = line;
  const { desk, item, does, ended } = current;
  const entry = useEntry(current, unit, (leaf, isRival) => {
    if (isRival && !unit.isOvertaken && changes?.length === 0) return current.told(say.countsAlready(unit.name));
    const tellCode = isOnLine ? say.readCode : say.callWithCode(numbersOf(item)[0]?.phone ?? null);
    ended(leaf, `${(isRival ? say.besideReport : say.photoReported)(unit.name)} ${tellCode}`);
  });
  const { rules, cells, change, tell } = entry;
  const reported = useReported(unit);
  const [progress, setProgress] = useState<Progress>("new");
  const [isCodeLater, setCodeLater] = useState(false);
  const [isDialling, setDialling] = useState(false);
  const [isChange, setChange] = useState(false);
  const [at, setAt] = useState<string | null>(null);
  const isSecond = item.read_by_others > 0 || item.matter.listen !== undefined;
  const before = reported === null ? null : cellsFrom(rules, reported.sheet);
  const isBlank = Object.keys(cells).length === 0;
  // A blank sheet holds no figure of the older report, so it can follow the precinct.
  useLayoutEffect(() => {
    if (isBlank && unit.isOvertaken) unit.catchUp();
  }, [isBlank, unit]);
  const mayRefer = desk.me?.role === "supervisor" && !hasSignature(item);
  const step = stepOf();
  const settled = step === "settled by other" ? item.differences : [];
  /** The figures that this operator would sign. */
  const shown = { ...cells, ...Object.fromEntries(settled.map(({ name, other }) => [name, other ?? "0"])) };
  const sheet = sheetOf(rules, shown, unit);
  const ties = reported?.sheet.ties ?? [];
  const changes = before === null ? null : changesOf(rules, before, shown);
  const warning = warningIn(rules, shown, sheet, step !== "figures");
  useNext([step, item.matter.call?.phone, changes === null]);

  function stepOf() {
    const signer = item.last_signed_by ?? null;
    if (item.to_sign !== null && progress !== "typing") return "agreed";
    if (signer !== null && signer !== desk.me?.number && item.differences.length > 0) return "settled by other";
    if (signer === desk.me?.number && progress !== "typing" && progress !== "typed") return "done";
    if (!isOnLine) return mayRefer && item.for_supervisor && item.voucher === null && !isDialling ? "refer" : "dial";
    if (item.voucher === null && !isSecond && (!isCodeLater || progress === "typed")) return "code";
    if (progress === "typed" || progress === "settled") return "back";
    if (item.differences.length > 0 && progress !== "typing") return "differences";
    if (progress === "compared") return "back";
    return unit.head !== null && progress === "new" && isBlank ? "purpose" : "figures";
  }
  const text = (): string =>
    reportText(unit, rules, withFittingTies(rules, { ...entry.sheet(), ties: isChange ? ties : [] }), {
      channel: "phone",
      voucher: item.voucher,
      evidence: [],
    });
  /** Sends the figures without a signature, to learn whether they agree with the other operator's. */
  const compare = async (next: Progress): Promise<string | null> => {
    const seen = await does({ read: { item: item.id, figures: figuresOf(text()), note: null } }, tell);
    if (seen !== null) setProgress(next);
    return seen?.item?.to_sign ?? null;
  };
  const finish = (): void => {
    const open = unfinished(cells, rules) ?? figuresOn(rules).find(({ name }) => cells[name] === UNREAD);
    tell(open === undefined ? null : isEmpty(cells) ? say.emptySheet : say.unfinished(open.label));
    if (open !== undefined) focusFigure(open.name);
    else if (isSecond) void compare("compared");
    else setProgress("typed");
  };
  const sign = entry.signing(async (key) => {
    const note = text();
    if (
      (await does({ read: { item: item.id, figures: figuresOf(note), note: await signed(note, key) } }, tell)) !== null
    )
      setProgress("new");
  });
  const signSettled = entry.signing(async (key) => {
    change(shown);
    await entry.signToo(await compare("compared"), key);
  });
  const signAgreed = entry.signing((key) => entry.signToo(item.to_sign, key));
  const edit = (): void => setProgress("typing");
  const changeSome = (): void => {
    setChange(true);
    if (before !== null) entry.startFrom(before);
    edit();
  };
  const clear = (): void => {
    entry.startFrom({});
    setChange(false);
    setProgress("new");
  };
  const startAgain = isChange && unit.isOvertaken && !item.read && (
    <Button class="second" text={say.startAgain} onClick={clear} />
  );

  const isOvertaken =
    unit.isOvertaken || (item.to_sign !== null && supersededBy(item.to_sign) !== unit.head?.leaf_hash);
  const effectOnReport = (): string | null => {
    if (isOvertaken) return entry.isSent ? null : say.callOvertaken;
    if (reported === null || changes === null) return null;
    if (changes.length === 0) return say.sameAsReported(reported.at);
    const figures = changes.map(inWords).join("; ");
    return `${(unit.settled ? say.asksReviewers : say.replaces)(reported.at)} ${figures}`;
  };
  const effect = effectOnReport();
  const changesCurrent = !isOvertaken && changes !== null && changes.length > 0;
  const replaces = effect !== null && <Says what="again">{effect}</Says>;
  // A report may only be replaced once this page has shown it.
  const isShown = unit.head === null || changes !== null;
  const broken = (
    <>
      {warning !== null && <Says what="again">{warning.sentence}</Says>}
      {isAgainstChance(rules, { ...sheet, ties }) && (
        <Says what="again">{`${words.againstChance} ${say.dropsChance}`}</Says>
      )}
    </>
  );
  const typedChanges = (changes ?? []).filter(({ name }) => (cells[name] ?? "") !== "");
  const hasSent = isSecond && reported !== null && isSentSince(item, unit, reported);
  const talks = {
    refer: () => (
      <>
        <p class="say">{say.referral.passedOn}</p>
        <Referral current={current} place={unit} figures={typedChanges.map(inWords)} isNext>
          <Button class="second" text={say.referral.callMyself} onClick={() => setDialling(true)} />
        </Referral>
      </>
    ),
    dial: () => <Greeting {...line} isFirst={!isSecond} hasSent={hasSent} />,
    code: () => (
      <AskCode
        current={current}
        name={unit.name}
        laterLabel={progress === "typed" ? say.changeFigure : say.codeLater}
        later={() => {
          setCodeLater(true);
          setProgress("new");
        }}
      />
    ),
    purpose: () =>
      reported !== null && (
        <>
          <p class="say">{say.askPurpose(reported.at)}</p>
          <div class="row">
            <Button text={say.changesSome} data-next="" onClick={changeSome} />
            <Button class="second" text={say.dictatesAll} onClick={edit} />
          </div>
        </>
      ),
    figures: () => (
      <>
        {item.matter.listen !== undefined && <p>{say.listenTo(item.matter.listen.station)}</p>}
        {isChange ? (
          <>
            <p class="say">{say.askChange}</p>
            {unit.isOvertaken ? replaces : <p>{say.changeHint}</p>}
            {startAgain}
          </>
        ) : (
          <Asking rules={rules} at={at} />
        )}
        {broken}
      </>
    ),
    differences: () => (
      <Differences
        differences={item.differences}
        entry={entry}
        settled={() => void compare("settled")}
        retype={(name) => {
          edit();
          focusFigure(name);
        }}
      />
    ),
    back: () => (
      <>
        <ReadBack rules={rules} cells={cells} only={isChange && changesCurrent ? changes : null} />
        {broken}
        {replaces}
        <div class="row">
          {isShown && (
            <SignButton kind={changes?.length === 0 && !isSecond ? "second" : ""} sign={sign}>
              {changesCurrent && !unit.settled ? say.signChange : say.signAndSend}
            </SignButton>
          )}
          {changes?.length === 0 && !isSecond && (
            <ActButton does={does} act={{ end: { item: item.id, ending: "settled" } }} kind="">
              {say.settled}
            </ActButton>
          )}
          <Button class="second" text={say.changeFigure} onClick={edit} />
          {startAgain}
        </div>
        {isShown && <SigningKeys />}
      </>
    ),
    agreed: () => (
      <>
        <BeforeSigning>{say.agreed}</BeforeSigning>
        {broken}
        {replaces}
        <div class="row">{isShown && <SignButton sign={signAgreed}>{say.signAndRecord}</SignButton>}</div>
      </>
    ),
    "settled by other": () => (
      <>
        <BeforeSigning>
          <p>{say.settledByOther(item.differences[0]?.by ?? "")}</p>
          {item.differences.map(({ name, own, other }) => (
            <p key={name}>{say.chairConfirmed(labelIn(rules, name), other ?? "0", own ?? "0")}</p>
          ))}
        </BeforeSigning>
        {broken}
        {replaces}
        <div class="row">
          {isShown && <SignButton sign={signSettled}>{say.signAndRecord}</SignButton>}
          <ActButton does={does} act={{ hand_over: { item: item.id, why: say.stillDiffers } }}>
            {say.doubtIt}
          </ActButton>
        </div>
      </>
    ),
    done: () => <Done current={current} isSecond={isSecond} edit={edit} />,
  };
  const shownStep = step === "refer" ? "dial" : step === "purpose" ? "figures" : step;
  const isTyping = step === "figures";
  const typingTask = isSecond ? say.tasks.secondCall : say.tasks.call;
  const lockedTask = settled.length > 0 ? say.tasks.settled : say.tasks.locked;
  return (
    <Station
      {...head}
      source={
        <div class="talk">
          <Steps at={STEPS.find((one) => one === shownStep) ?? "back"} isSecond={isSecond} />
          <Questions current={current} />
          {talks[step]()}
          {hasSent && step !== "done" && !entry.isSent && <OwnReport current={current} at={reported.at} />}
          {mayRefer && (step === "dial" || step === "code") && (
            <Referral current={current} place={unit} figures={typedChanges.map(inWords)} />
          )}
          {unit.certified && <Says what="again">{say.afterCertification}</Says>}
          {entry.trouble}
          {isSecond && item.matter.call !== undefined && !item.read && <SentPhotographs place={unit} />}
          {line.details}
        </div>
      }
      task={isTyping ? typingTask : lockedTask}
      sheet={
        <Grid
          rules={rules}
          cells={shown}
          change={isTyping ? change : null}
          sheet={sheet}
          see={setAt}
          done={finish}
          marked={[...(settled.length > 0 ? [] : item.differs_in), ...(warning?.cells ?? [])]}
          changed={(isChange ? (changes ?? []) : settled).map(({ name }) => name)}
        />
      }
      footer={
        isTyping ? (
          <>
            <Keys isKept={entry.isKept} hasUnread={false} />
            <Button text={isSecond ? say.compare : say.readBack} onClick={finish} />
          </>
        ) : undefined
      }
    />
  );
}
