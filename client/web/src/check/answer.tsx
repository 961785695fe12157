/** The result for a receipt: whether it is genuine, its numbers, the current report, and the verification's steps. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { fingerprintOf, isShort, parseFingerprint, pins } from "../../../verifier/src/code.ts";
import type { Figures } from "../../../verifier/src/figures.ts";
import type { Unit } from "../shared/api.ts";
import { Calling } from "../shared/calling.tsx";
import { ownNumbers, partGroup, wholeGroup } from "../shared/caucus/contests.ts";
import { type Column, type Rules, tiesIn } from "../shared/caucus/rules.ts";
import { upheldIn } from "../shared/disputes.ts";
import { Button, Notice, TableHead } from "../shared/elements.tsx";
import { Says, SHAPES } from "../shared/frame.tsx";
import { Games } from "../shared/games.tsx";
import { ChangedNumbers, Events, TitledEvents } from "../shared/story/events.tsx";
import { type Fate, fateOf, isChange, type Story } from "../shared/story/fate.ts";
import { label } from "../shared/words/labels.ts";
import { count, day, time } from "../shared/words/language.ts";
import { rowsHeading } from "../shared/words/report/index.ts";
import { storyWords } from "../shared/words/story.ts";
import { Certified } from "./certification.tsx";
import { ByContest } from "./contests.tsx";
import type { Told } from "./en.ts";
import type { Checked, Judgement } from "./judge.ts";
import {
  countingIn,
  entryAgrees,
  type Presence,
  type UnderEmbargo,
  type UnitNow,
  useIsConfirmed,
  useNow,
  usePresence,
  whichCounts,
} from "./now.ts";
import { say } from "./words.ts";

type Look = keyof typeof SHAPES;

/** The answer as a heading and a sentence. The heading gets the focus, so that screen readers read it first. */
function Panel({ look, told: [title, sentence, advice] }: { look: Look; told: Told }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => heading.current?.focus({ preventScroll: true }), [title, sentence]);
  return (
    <div class={`panel answer ${look}`}>
      <h1 ref={heading} tabIndex={-1}>
        {SHAPES[look]} {title}
      </h1>
      <p>
        <strong>{sentence}</strong>
      </p>
      {advice !== "" && <p>{advice}</p>}
    </div>
  );
}

/** Why there is no answer, and what to do next. */
export function Problem({
  judgement,
  check,
}: {
  judgement: Exclude<Judgement, Checked>;
  check: (code: string) => void;
}) {
  if (judgement.kind === "slip") {
    const { slip, code } = judgement;
    const sentence =
      slip.kind === "letter"
        ? say.slip.letter(slip.typed, slip.letter, slip.group, slip.right)
        : say.slip[slip.kind](slip.group, slip.right);
    return (
      <>
        <Panel look="again" told={[say.slipTitle, sentence, ""]} />
        <p class="row">
          <Button text={say.checkRight} onClick={() => check(code)} />
        </p>
      </>
    );
  }
  if (judgement.kind === "embargoed") {
    const { leafIndex, expected } = judgement.embargo;
    const sentence = leafIndex === null ? say.embargo.closed : say.embargo.hasEntry(count(leafIndex));
    const announced = expected === null ? "" : ` ${say.embargo.announced(time(expected), day(expected))}`;
    return <Panel look="again" told={[say.embargo.title, sentence, say.embargo.later + announced]} />;
  }
  if (judgement.kind === "sheet") return <OfSheet {...judgement} />;
  const { problem } = judgement;
  const told =
    problem.kind === "length"
      ? say.wrongLength(problem.symbols.length)
      : problem.kind === "word"
        ? say.wrongWord(problem.word, problem.place)
        : say.problems[problem.kind];
  return (
    <Panel
      look={["changed", "untrue", "election", "card"].includes(problem.kind) ? "wrong" : "again"}
      told={told ?? ["", "", ""]}
    />
  );
}

/** A sheet's square code names only its precinct, so the answer is the precinct's story. */
function OfSheet({ unit, opened }: Extract<Judgement, { kind: "sheet" }>) {
  const [name, now] = [opened.names.get(unit) ?? unit, useNow(unit, "")];
  const story = typeof now === "string" || "current" in now ? null : now.story;
  return (
    <>
      <Panel look="again" told={say.sheet(name)} />
      {story != null && (
        <>
          <h2>{storyWords.title}</h2>
          {story.events.length === 0 ? <p>{say.nothingCounts(name)}</p> : <Events story={story} rules={opened.rules} />}
        </>
      )}
      <p>
        <a href={`/#unit=${encodeURIComponent(unit)}`}>{say.seeUnit(name)}</a>
      </p>
    </>
  );
}

/** The answer if there is more to say than that the receipt is genuine. `genuine` is the sentence about the receipt. */
function answerFor(
  fate: Fate | null,
  story: Story | null,
  name: string,
  genuine: string,
  isConfirmed: boolean,
): [Look, Told] | null {
  if (fate?.kind === "certified" && isConfirmed)
    return [
      "done",
      [fate.title, `${name}. ${story?.events.some(isChange) ? storyWords.afterChange : storyWords.unchanged}`, genuine],
    ];
  if (fate?.kind === "byReviewers" || fate?.kind === "byReport")
    return [
      "again",
      [fate.title, fate.reason === "" ? `${name}.` : `${name}. ${storyWords.reason} “${fate.reason}”`, genuine],
    ];
  return null;
}

/** Why genuine figures get no green answer: they do not count, or no node has said that they do. Null if they count. */
function doubtAbout(judgement: Checked, now: UnitNow, presence: Presence, name: string) {
  const doubt = (look: Look, title: string, sentence: string) => ({ look, title, sentence });
  if (typeof now === "string" || presence !== "kept")
    return doubt("wait", say.notKnown, now === "asking" || presence === "asking" ? say.asking : say.cannotAsk);
  const counts = whichCounts(now, judgement);
  if (counts === "this") return null;
  if (counts === "none") return doubt("again", say.outdated, say.nothingCounts(name));
  if (judgement.found.leaf?.type !== "attest") return doubt("again", say.outdated, say.replaced(name));
  const agrees = entryAgrees(now, judgement);
  if (agrees === null) return doubt("again", say.outdated, say.entryNotCompared(name));
  return agrees ? null : doubt("again", say.entryDiffers, say.entryDiffersFrom(name));
}

export function Answer({ judgement }: { judgement: Checked }) {
  const { found, opened, leaf: hash, certification } = judgement;
  const { leaf, checks, ignored, verdict, code } = found;
  const unit = leaf?.unit ?? null;
  const name = unit === null ? null : (opened.names.get(unit) ?? unit);
  const isGood = verdict.kind === "recorded";
  // A second entry may mark a number as unreadable.
  const figures =
    isGood && leaf !== null && !/^(attendees|votes|delegates|cell) (.* )?-$/m.test(leaf.text) ? leaf.figures : null;
  const isEntry = leaf?.type === "attest";
  const mayCount = isGood && unit !== null && (leaf?.report !== null || figures !== null || isEntry);
  const now = useNow(mayCount ? unit : null, hash);
  const presence = usePresence(judgement, now);
  const [look, told] = answerOf(judgement, name, presence);
  const isConfirmed = useIsConfirmed(judgement, now);
  const traced = typeof now === "string" || "current" in now || presence !== "kept" ? null : now;
  const story = traced?.story ?? null;
  const own = story?.events.find(({ leaf_hash: other }) => other === hash);
  const fate = story === null || own === undefined || look !== "done" ? null : fateOf(story, own, traced?.head != null);
  const hasSameNumbers = fate?.kind === "counts" || fate?.kind === "certified";
  const genuine = `${say.genuine}: ${told[1]}`;
  // A secretary types her entry blind, also when she corrects it. So only an entry that agrees leads to other figures.
  const isBlind = isEntry && (typeof now === "string" || !(hasSameNumbers || entryAgrees(now, judgement)));
  const doubt =
    look === "done" && mayCount && !hasSameNumbers ? doubtAbout(judgement, now, presence, name ?? "") : null;
  const [panelLook, panelText]: [Look, Told] =
    answerFor(isBlind ? null : fate, story, name ?? "", genuine, isConfirmed === true) ??
    (doubt === null ? [look, told] : [doubt.look, [doubt.title, doubt.sentence, genuine]]);
  const mayBeEmbargoed = typeof now === "string" ? now === "offline" && opened.rules.hasEmbargo : "current" in now;
  return (
    <>
      <Panel look={panelLook} told={panelText} />
      {presence === "unchecked" && <Notice text={say.unchecked} />}
      {isConfirmed === false && presence === "kept" && <Notice text={say.unconfirmed} />}
      {traced !== null && hasSameNumbers && upheldIn(traced).length > 0 && <Notice text={say.upheld} />}
      {mayBeEmbargoed && <Notice text={say.embargo.doNotShare} />}
      {look === "done" && certification !== null && <Certified key={hash} {...certification} />}
      {fate !== null && !isBlind && <ChangedNumbers fate={fate} rules={opened.rules} />}
      {isGood && unit !== null && name !== null && !isBlind && (
        <Now
          unit={unit}
          name={name}
          judgement={judgement}
          hasSameNumbers={hasSameNumbers || isEntry}
          now={mayCount && (presence === "kept" || typeof now === "string") ? now : null}
        />
      )}
      {story !== null && !isBlind && <TitledEvents story={story} rules={opened.rules} own={own?.leaf_index} />}
      {fate !== null && !hasSameNumbers && (
        <p>
          <Calling text={storyWords.ifWrong} telephone={opened.rules.telephone} />
        </p>
      )}
      {figures !== null && (
        <>
          <h2>{say.onReceipt}</h2>
          <Numbers figures={figures} rules={opened.rules} />
          <Games rules={opened.rules} ties={tiesIn(leaf?.text ?? "")} />
        </>
      )}
      <details>
        <summary>{say.steps}</summary>
        <p>{say.stepsHint}</p>
        <ul class="steps">
          {checks.map(({ name: step, result, sentence }) => (
            <Step key={step} mark={{ passed: "✓", failed: "✕", not_checked: "–" }[result]} sentence={sentence} />
          ))}
          {ignored.map((sentence) => (
            <Step key={sentence} mark="–" sentence={sentence} />
          ))}
        </ul>
        <p class="code" translate={false}>
          {code}
        </p>
        {leaf !== null && (
          <>
            <h2>{say.signed}</h2>
            <pre tabIndex={0} translate={false}>
              {leaf.text}
            </pre>
          </>
        )}
      </details>
      <Fingerprint genesis={opened.election.genesis} />
    </>
  );
}

/** The verdict in the words of a reader who wants to know whether the numbers are genuine. */
function answerOf(
  { found: { verdict, leaf, checks, code }, certification, opened }: Checked,
  name: string | null,
  presence: Presence,
): [Look, Told] {
  const hasUnknownSigner = checks.some(({ name: step, result }) => step === "author" && result !== "passed");
  switch (verdict.kind) {
    case "invalid":
      return ["wrong", say.invalid[verdict.reason]];
    case "not_yet_witnessed":
      return ["again", say.fewConfirmed(verdict.got, verdict.need)];
    case "needs_newer_bundle":
      return ["again", say.olderElection];
    case "needs_newer_program":
      return ["again", say.olderPage];
    case "recorded":
    case "recorded_unread":
      if (presence === "lost" || (verdict.lost !== null && presence !== "kept")) return ["again", say.lost];
      if (leaf === null)
        return ["done", [say.genuine, say.unread(code), opened.rules.hasEmbargo ? say.embargo.closed : ""]];
      if (certification !== null)
        return [
          "done",
          hasUnknownSigner
            ? [say.recorded, say.certification.is, say.admittedSigners]
            : [say.genuine, say.certification.is, ""],
        ];
      if (name === null) return ["done", [say.genuine, leaf.type === "ruling" ? say.ruling : say.entry(null), ""]];
      if (hasUnknownSigner) {
        // People at headquarters make their keys during the night, so the election's files never have them.
        return leaf.signers.who === "role"
          ? ["done", [say.recorded, sentenceOf(leaf.type, false, name), say.admittedSigners]]
          : ["again", [say.recorded, say.unknownSigner(name), ""]];
      }
      return ["done", [say.genuine, sentenceOf(leaf.type, leaf.signers.who === "chair", name), ""]];
  }
}

function sentenceOf(type: string, isChairs: boolean, name: string): string {
  if (type === "submission") return isChairs ? say.sent(name) : say.entered(name);
  if (type === "attest") return say.secondEntry(name);
  return ["recount", "recanvass", "correction"].includes(type) ? say.countedAgain(name) : say.entry(name);
}

/** The figures with the names from the rule file. For the form of Iowa 2020 the page has its own names. */
function Numbers({ figures, rules }: { figures: Figures; rules: Rules }) {
  const numbers = new Map(
    figures.cells.map(({ column, group, count: number }) => [`${column} ${group}`, Number(number)]),
  );
  const of = (column: string, group: string): number => numbers.get(`${column} ${group}`) ?? 0;
  const rows = [...new Set(figures.cells.map(({ group }) => group))].filter((group) => group !== "-");
  const lines = (columns: Column[], row: string) =>
    columns.map(({ id, name }) => (
      <p key={id} class="room">
        <span>{name === "" ? say.people : label(name)}</span> <strong>{count(of(id, row))}</strong>
      </p>
    ));
  return (
    <>
      {lines(rules.form.room, "-")}
      <ByContest rules={rules} rows={rows} as="h2">
        {(part) => (
          <Groups
            part={part}
            listed={rows.flatMap((row) => partGroup(part, row) ?? [])}
            of={(column, group) => of(column, wholeGroup(part, group))}
          >
            {lines(ownNumbers(part), part.contest?.id ?? "")}
          </Groups>
        )}
      </ByContest>
    </>
  );
}

/** The groups of one contest, or all if there are no contests. `listed` are those in the signed text. */
function Groups({
  part,
  listed,
  of,
  children,
}: {
  part: Rules;
  listed: string[];
  of: (column: string, group: string) => number;
  children: ComponentChildren;
}) {
  const { columns } = part.form;
  const nameOf = ({ id, name }: Column): string => (name === "" ? (say.columns[id] ?? id) : label(name));
  // A stored election may lack a candidate who was added later. That row has its id as its name.
  const unnamed = listed.filter((group) => !part.groups.some(({ id }) => id === group));
  const groups = [...part.groups, ...unnamed.map((id) => ({ id, name: id }))];
  // A contest without votes would be an empty table.
  const rows = groups.filter(
    ({ id }) => (part.contest !== null && listed.includes(id)) || columns.some((column) => of(column.id, id) > 0),
  );
  return (
    <>
      <table class={`numbers ${columns.length > 3 ? "many" : ""}`}>
        <TableHead titles={[rowsHeading(part), ...columns.map(nameOf)]} />
        <tbody>
          {rows.map(({ id, name }) => (
            <tr key={id}>
              <th scope="row" translate={false}>
                {label(name)}
              </th>
              {columns.map((column) => (
                <td key={column.id} data-column={nameOf(column)}>
                  {count(of(column.id, id))}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {children}
      {rows.length < groups.length && <p class="soft">{say.othersZero}</p>}
    </>
  );
}

/** `now` is null for an entry that cannot count, or that the log may lack. */
function Now({
  unit,
  name,
  judgement,
  hasSameNumbers,
  now,
}: {
  unit: string;
  name: string;
  judgement: Checked;
  hasSameNumbers: boolean;
  now: UnitNow | null;
}) {
  const see = (
    <p>
      <a href={`/#unit=${encodeURIComponent(unit)}`}>{say.seeUnit(name)}</a>
    </p>
  );
  if (now === null || typeof now === "string") return see;
  return (
    <section>
      <h2>{say.now}</h2>
      {"current" in now ? (
        <p>{standingUnderEmbargo(now, name, judgement)}</p>
      ) : (
        <Standing unit={now} name={name} hash={judgement.leaf} hasSameNumbers={hasSameNumbers} />
      )}
      {see}
    </section>
  );
}

function standingUnderEmbargo(now: UnderEmbargo, name: string, judgement: Checked): string {
  if (now.current === null) return say.nothingCounts(name);
  if (whichCounts(now, judgement) === "this" || entryAgrees(now, judgement))
    return `${say.standing[now.current.standing] ?? ""} ${say.notReleased}`;
  return say.replaced(name);
}

function Standing({
  unit,
  name,
  hash,
  hasSameNumbers,
}: {
  unit: Unit;
  name: string;
  hash: string;
  hasSameNumbers: boolean;
}) {
  const [{ head, result }, counting] = [unit, countingIn(unit)];
  if (head === null) return <Notice text={say.nothingCounts(name)} />;
  if (counting !== hash && !hasSameNumbers)
    return (
      <p>
        {say.replaced(name)} <a href={`#leaf=${counting}`}>{say.seeNewer}</a>
      </p>
    );
  const sentence = say.standing[result.standing];
  return (
    <>
      {result.standing === "held" ? <Notice text={sentence} /> : <p>{sentence}</p>}
      {!result.released && <p>{say.notReleased}</p>}
    </>
  );
}

/** A step of the verification. Names and keys are between backticks. */
function Step({ mark, sentence }: { mark: string; sentence: string }) {
  return (
    <li>
      <b>{mark}</b>{" "}
      <span>
        {sentence.split("`").map((part, at) =>
          at % 2 === 1 ? (
            <code key={at} translate={false}>
              {part}
            </code>
          ) : (
            part
          ),
        )}
      </span>
    </li>
  );
}

function Fingerprint({ genesis }: { genesis: Uint8Array }) {
  const [typed, setTyped] = useState("");
  const published = parseFingerprint(typed);
  return (
    <details>
      <summary>{say.election}</summary>
      <p>{say.fingerprintHint}</p>
      <p class="code" translate={false}>
        {fingerprintOf(genesis)}
      </p>
      <label for="fingerprint">{say.fingerprint}</label>
      <p>
        <input
          id="fingerprint"
          autocomplete="off"
          autocapitalize="characters"
          spellcheck={false}
          value={typed}
          onInput={({ currentTarget }) => setTyped(currentTarget.value)}
        />
      </p>
      <div aria-live="polite">
        {typed.trim() !== "" &&
          (published === null ? (
            <p>{say.misreadFingerprint}</p>
          ) : !pins(published, genesis) ? (
            <Says what="wrong">{say.otherFingerprint}</Says>
          ) : isShort(published) ? (
            <Says what="again">{say.shortFingerprint}</Says>
          ) : (
            <Says what="done">{say.fits}</Says>
          ))}
      </div>
    </details>
  );
}
