/**
 * A call, in the order of the conversation: code, precinct, figures, read-back, done. Two people enter each call,
 * either one after the other, or the second while the first reads the figures back. Neither sees the other's figures
 * before both have finished.
 */
import { useEffect, useState } from "preact/hooks";
import type { SheetOfUnit } from "../api.ts";
import type { Rules } from "../caucus/rules.ts";
import { Says } from "../frame.tsx";
import { Caller, SentPhotographs } from "./caller.tsx";
import { ChairOf, Questions } from "./chairs/contacts.tsx";
import { Differences } from "./differences.tsx";
import { type Entry, useEntry } from "./entry.ts";
import { useNext } from "./focus.ts";
import { type Cells, Grid, figuresOn, numberIn, titleOf, unfinished } from "./grid.tsx";
import { type CurrentItem, useElsewhere, useUnit } from "./current-item.ts";
import { signed } from "./keys.ts";
import { figuresOf, reportText } from "./notes.ts";
import { FindPlace } from "./place.tsx";
import { Question, askedIn } from "./questions.tsx";
import { changesOf, useReported } from "./reported.tsx";
import { Station } from "./station.tsx";
import { AskCode } from "./telephone-code.tsx";
import { type Warning, warningIn } from "./warnings.tsx";
import { say } from "./words.ts";

type Step = "code" | "figures" | "back" | "done";
const STEPS: readonly Step[] = ["code", "figures", "back", "done"];

export function Call({ current }: { current: CurrentItem }) {
  const { item } = current;
  const unit = useUnit(item);
  const { isElsewhere, change, choose } = useElsewhere(current);
  const about = <Caller current={current} unit={unit} change={change}><ChairOf item={item} /></Caller>;
  const asked = askedIn(item);
  if (asked !== undefined && unit !== null && !isElsewhere) return <Question key={asked.question.about} current={current} asked={asked} unit={unit} about={about} />;
  if (unit !== null && !isElsewhere) return <Sheet key={unit.unit} current={current} unit={unit} about={about} />;
  if (item.unit !== null && !isElsewhere) return <Station about={about} sheet={null} />;
  return (
    <Station about={about} sheet={<>
      <Steps at="code" />
      {isElsewhere ? <FindPlace choose={choose} /> : <AskCode current={current} name={null} later={change} />}
    </>} />
  );
}

const Steps = ({ name, at, go }: { name?: string; at: Step; go?: (step: Step) => void }) => (
  <ol class="steps" aria-label={say.steps}>
    {name !== undefined && <li><b>{name}</b></li>}
    {STEPS.map((step) => (
      <li key={step} aria-current={step === at ? "step" : undefined}>
        {go !== undefined && step === "figures" && at === "back" ? <button class="plain" type="button" onClick={() => go(step)}>{say.step[step]}</button> : <>{STEPS.indexOf(step) < STEPS.indexOf(at) && "✓ "}{say.step[step]}</>}
      </li>
    ))}
  </ol>
);

function Sheet({ current, unit, about }: { current: CurrentItem; unit: SheetOfUnit; about: preact.ComponentChildren }) {
  const { item, own, does, ended } = current;
  const entry = useEntry(current, unit, (leaf) => ended(leaf, unit.name));
  const { rules, cells, change, tell } = entry;
  const reported = useReported(unit);
  const isListening = item.matter.listen !== undefined;
  /** Another person has entered this call already, or enters it now, and has the caller's code. */
  const isSecond = isListening || (item.read_by_others > 0 && !item.read);
  const [isCodeLater, setCodeLater] = useState(isSecond);
  const [isBack, setBack] = useState(false);
  const [at, setAt] = useState<string | null>(null);
  const [waitsForKey, setWaitsForKey] = useState(false);
  const isSettling = item.differences.length > 0;
  const [isDecided, setDecided] = useState(false);
  const needsCode = item.voucher === null && !isSecond && !item.read;
  const step: Step = item.read ? "done" : needsCode && (!isCodeLater || isBack) ? "code" : isBack ? "back" : "figures";
  const warning = warningIn(entry, isBack || item.read);

  const save = async (): Promise<void> => {
    if (entry.isBusy()) return;
    tell(null);
    setWaitsForKey(own === null);
    if (own === null) return;
    const text = reportText(unit, rules, entry.sheet(), { channel: "phone", voucher: isListening ? null : item.voucher, evidence: [] });
    if (!isListening) current.wrote(text);
    await does({ read: { item: item.id, figures: figuresOf(text), note: isListening ? null : await signed(text, own) } }, tell);
  };
  useEffect(() => { if (waitsForKey && own !== null) void save(); }, [waitsForKey, own]);

  /** Runs after the last figure. The second person's entry is compared; the first person's entry is read back. */
  const finish = (): void => {
    const open = unfinished(cells, rules);
    tell(open === null ? null : say.unfinished(open.label));
    if (open !== null) return document.querySelector<HTMLInputElement>(`.grid [name="${open.name}"]`)?.focus();
    if (isSecond) return void save();
    setBack(true);
    void does({ listen: { item: item.id } }, () => undefined);
  };
  const next = async (): Promise<void> => {
    if ((await does({ later: { item: item.id, minutes: 0 } }, tell)) !== null) await does({ next: { queue: "calls" } });
  };
  const changes = reported === null ? null : changesOf(rules, reported.sheet, entry.sheet());

  const talk = step === "code" ? <AskCode current={current} name={unit.name} later={() => { setCodeLater(true); setBack(false); }} />
    : step === "figures" ? <Asking current={current} entry={entry} at={at} warning={warning} finish={finish} isSecond={isSecond} />
    : step === "back" ? (
      <ReadBack rules={rules} cells={cells} warning={warning}>
        {item.listener !== null && <p role="status">{say.listens(item.listener)}</p>}
        {reported !== null && changes !== null && (changes.length === 0
          ? <Says what="again">{say.sameAsReported(reported.at)}</Says>
          : <Says what="again">{say.replaces(reported.at)} {changes.map(({ label, was, is }) => say.changed(label, was, is)).join("; ")}</Says>)}
        <div class="row">
          {changes?.length === 0 && <button type="button" data-next="" onClick={() => void does({ end: { item: item.id, ending: "settled" } }, tell)}>{say.settled}</button>}
          {/* A report may only be replaced once this page has shown it. */}
          {(unit.head === null || changes !== null) && <button key="sign" class={changes?.length === 0 ? "second" : ""} type="button" data-next="" onClick={() => void save()}>{changes === null || changes.length === 0 ? say.signAndSend : say.signChange}</button>}
        </div>
      </ReadBack>
    )
    : item.to_sign !== null ? <p role="status">{say.agreed}</p>
    : isSettling && !isDecided ? <Differences item={item} entry={entry} settled={() => { setDecided(true); }} />
    : <Done current={current} isListening={isListening} isSettling={isSettling} next={() => void next()} />;
  useNext([step, item.matter.call?.phone, step === "back" && changes === null]);
  // The chosen figures are in the entry only after the next render, so saving waits for it.
  useEffect(() => { if (isDecided) void save(); }, [isDecided]);

  return (
    <Station about={about}
      source={<>
        <Steps name={unit.name} at={isSettling && !isDecided ? "back" : step} go={() => setBack(false)} />
        <Questions current={current} />
        {talk}
        {isSecond && !isListening && <SentPhotographs unit={unit.unit} />}
        {waitsForKey && <Says what="again">{say.sentWithKey}</Says>}
        {entry.problem !== null && <Says what="wrong">{entry.problem}</Says>}
      </>}
      sheet={<>
        <Grid rules={rules} cells={cells} change={change} sheet={entry.sheet()} see={setAt} done={finish}
          marked={[...item.differs_in, ...(warning?.cells ?? [])]} />
        <p><small role="status">{entry.isKept ? say.saved : say.notSaved}</small></p>
      </>} />
  );
}

/** The question that the operator asks now, and any warning. */
function Asking({ current: { item }, entry: { rules }, at, warning, finish, isSecond }: { current: CurrentItem; entry: Entry; at: string | null; warning: Warning | null; finish: () => void; isSecond: boolean }) {
  const { listen } = item.matter;
  const figures = figuresOn(rules);
  const figure = figures.find(({ name }) => name === at) ?? figures[0];
  const group = rules.groups.find(({ id }) => id === figure?.cell.group);
  const column = rules.form.columns.find(({ id }) => id === figure?.cell.column);
  const place = group === undefined ? rules.groups.length : rules.groups.indexOf(group) + 1;
  const later = rules.groups.slice(place, place + 3);
  const question = figure?.name === "attendees" ? say.askPeople : group === undefined || column === undefined ? `${figure?.label ?? ""}?` : say.asks[column.id]?.(group.name) ?? `${group.name}, ${titleOf(column)}?`;
  return (
    <>
      {listen !== undefined ? <p>{say.listenTo(listen.station)}</p> : isSecond && <p>{say.secondCall}</p>}
      {typeof item.word === "string" && isSecond && listen === undefined && <p>{say.sayWord} <strong class="spoken">{item.word}</strong></p>}
      <p class="say">{question}</p>
      {warning !== null && <Says what="again">{warning.sentence}</Says>}
      {later.length > 0 && <p class="soft">{say.then} {later.map(({ name }) => name).join(", ")}</p>}
      <button type="button" class="second" onClick={finish}>{isSecond ? say.compare : say.readBack}</button>
    </>
  );
}

/** All figures in words, to read aloud to the caller. */
function ReadBack({ rules, cells, warning, children }: { rules: Rules; cells: Cells; warning: Warning | null; children: preact.ComponentChildren }) {
  const figures = figuresOn(rules);
  const room = figures.filter(({ cell }) => cell.group === null);
  return (
    <>
      <p>{say.readThis}</p>
      <div class="say">
        {room.map(({ name, label }) => <p key={name}>{label}: <b>{numberIn(cells, name)}</b></p>)}
        {rules.form.columns.map((column) => {
          const said = figures.filter(({ name, cell }) => cell.column === column.id && cell.group !== null && numberIn(cells, name) > 0);
          const nameOf = (group: string | null): string => rules.groups.find(({ id }) => id === group)?.name ?? "";
          return <p key={column.id}>{titleOf(column)}: {said.map(({ name, cell }, place) => <span key={name}>{place > 0 && ", "}{nameOf(cell.group)} <b>{numberIn(cells, name)}</b></span>)}{said.length < rules.groups.length && <>{said.length > 0 && "; "}{say.restNone}</>}.</p>;
        })}
      </div>
      {warning !== null && <Says what="again">{warning.sentence}</Says>}
      <div class="go">{children}</div>
    </>
  );
}

/** Shown after the figures are signed. Another person must enter them too, but the operator does not wait for that. */
function Done({ current: { item, does }, isListening, isSettling, next }: { current: CurrentItem; isListening: boolean; isSettling: boolean; next: () => void }) {
  const { call } = item.matter;
  const [phone, setPhone] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const reach = async (): Promise<void> => {
    if (phone.trim() === "") return setProblem(say.numberMissing);
    await does({ reach: { item: item.id, contact: { phone, caller: call?.caller ?? "" } } }, setProblem);
  };
  if (isListening) return <p role="status">{say.waitsForOperator}</p>;
  if (item.listener !== null) return <><p role="status">{say.comparing(item.listener)}</p><button class="second" type="button" onClick={next}>{say.dontWait}</button></>;
  if (call?.phone === "" && (item.chair?.people ?? []).length === 0) {
    return (
      <form onSubmit={(event) => { event.preventDefault(); setProblem(null); void reach(); }}>
        <p class="say">{say.askNumber}</p>
        <p><label for="phone">{say.phone}</label><input id="phone" autofocus data-next="" inputmode="tel" autocomplete="off" value={phone} onInput={({ currentTarget }) => setPhone(currentTarget.value)} /></p>
        {problem !== null && <Says what="wrong">{problem}</Says>}
        <div class="row"><button type="submit">{say.goOn}</button><button class="plain" type="button" onClick={next}>{say.noNumberLeft}</button></div>
      </form>
    );
  }
  return <><p class="say">{isSettling ? say.sayOtherConfirms : say.sayCallBack}</p><button key="next" type="button" data-next="" onClick={next}>{say.nextOf.calls}</button></>;
}
