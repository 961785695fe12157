/** One precinct or satellite with everything behind its figures: the sheet, its checks, and the signed notes. */
import { Fragment } from "preact";
import { useEffect } from "preact/hooks";
import { hexOf } from "../shared/api.ts";
import { type Alignments, alignmentsOf, isAgainstChance, toElect } from "../shared/caucus/award.ts";
import { hasContests, ownNumbers, partsOf, rowName, wholeCell, wholeGroup } from "../shared/caucus/contests.ts";
import {
  type AwardRules,
  type Group,
  nameOf,
  parseRules,
  type Rules,
  sheetFrom,
  tiesIn,
} from "../shared/caucus/rules.ts";
import { type Mixed, worked } from "../shared/caucus/worked.ts";
import { List, NameLink, TableHead } from "../shared/elements.tsx";
import { kindForPeople, valueIn } from "../shared/lines.ts";
import { addressOfArea, addressOfContest, addressOfUnit } from "../shared/results/addresses.ts";
import {
  ARCHIVED_AT,
  type Precinct,
  type PrecinctSheet,
  pathOf,
  type Totals,
  useDocument,
} from "../shared/results/documents.ts";
import { count, oneDecimal } from "../shared/results/numbers.ts";
import { TitledEvents, titleOf } from "../shared/story/events.tsx";
import { contestWords } from "../shared/words/contests.ts";
import { findings as meanings } from "../shared/words/findings.ts";
import { day, minute, words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { storyWords } from "../shared/words/story.ts";
import { aloud } from "../shared/words/worked.ts";
import { FateOfCode } from "./codes.tsx";
import { Loading } from "./loading.tsx";
import { PaperOfPrecinct } from "./paper.tsx";
import { stateInWords } from "./precinct-state.ts";
import { EmbargoLine } from "./state.tsx";

/** `own` is the leaf of a code that the reader has looked up in an archive. */
export function PrecinctPage({ id, own, totals }: { id: string; own: number | undefined; totals: Totals }) {
  const precinct = useDocument<Precinct>(pathOf(`precinct/${encodeURIComponent(id)}`, null), totals);
  const title = precinct === null || precinct === "unknown" ? totals.title : precinct.name;
  useEffect(() => {
    document.title = title;
  }, [title]);
  if (precinct === null) return <Loading isHeading />;
  if (precinct === "unknown") return <h1>{words.noSuchPlace}</h1>;
  const { name, area, area_name: county, state, sheet, withheld_because: reason, leaf_hash: leaf } = precinct;
  const { acts = [] } = precinct;
  const isVoided = state === "silent" && acts.some(({ kind }) => kind === "voided");
  const isRemoved = state === "closed" || state === "merged";
  const { terms, remark } = stateInWords(isVoided ? "voided" : state, sheet);
  return (
    <>
      <h1 class="lead" translate={false}>
        {name}
      </h1>
      <p class="status">
        <NameLink href={addressOfArea(area)} name={county} /> <i class={`dot ${state}`} />
        {terms.join(" · ")}
      </p>
      {remark !== null && <p class="notes">{remark}</p>}
      {acts.map((act) => (
        <Act key={`${act.time} ${act.kind} ${act.other_id}`} act={act} />
      ))}
      {state === "silent" && !isVoided && <p>{words.noReportYet}</p>}
      {state === "unpublished" &&
        (!reason ? (
          <p>{words.notPublishedYet}</p>
        ) : (
          <p class="hold">
            <b>{words.withheld(name, 1)}</b> {words.theirReason} <q>{reason}</q>
          </p>
        ))}
      <EmbargoLine totals={totals} />
      {own !== undefined && <FateOfCode own={own} sheet={sheet} />}
      {sheet === null && precinct.contests !== undefined && (
        <p>
          {contestWords.onSheet}: <span translate={false}>{precinct.contests.join(" · ")}</span>
        </p>
      )}
      {sheet === null && !isRemoved && <PaperOfPrecinct precinct={precinct} totals={totals} />}
      {sheet !== null && <Published precinct={precinct} sheet={sheet} totals={totals} />}
      {sheet?.story !== undefined && <TitledEvents story={sheet.story} rules={parseRules(sheet.rules)} own={own} />}
      {sheet !== null && ARCHIVED_AT === null && (
        <p>
          <a class="button second" href={`/check#leaf=${leaf}`}>
            {words.checkReceipt}
          </a>
        </p>
      )}
      {sheet !== null && <Notes precinct={precinct} sheet={sheet} />}
    </>
  );
}

/** A void, a closing or a merge, with its time, its reason, and which report counts. */
function Act({ act }: { act: NonNullable<Precinct["acts"]>[number] }) {
  const [start, end] = (storyWords.acts[act.kind] ?? act.kind).split("@");
  const at = new Date(1000 * act.time);
  const rules = act.rules === null ? null : parseRules(act.rules);
  return (
    <div class="wait">
      {start}
      {act.other_id !== null && <NameLink href={addressOfUnit(act.other_id)} name={act.other_name ?? act.other_id} />}
      {end} {act.older_report && `${storyWords.olderReport} `}
      {act.other_voided && `${storyWords.otherVoided} `}
      {act.reason === null ? storyWords.reasonWithheld : [`${storyWords.reason} `, <q key="reason">{act.reason}</q>]}
      <div class="notes">{`${day(at)}, ${minute(at)}`}</div>
      {rules !== null && act.cells.length > 0 && (
        <details>
          <summary>{storyWords.leftTotals}</summary>
          <List items={act.cells.map((cell) => `${titleOf(rules, cell)}: ${count(cell.before)}`)} />
        </details>
      )}
    </div>
  );
}

function Published({ precinct, sheet, totals }: { precinct: Precinct; sheet: PrecinctSheet; totals: Totals }) {
  const rules = parseRules(sheet.rules);
  const signed = sheet.notes.find(({ leaf }) => leaf === sheet.figures_leaf)?.text ?? "";
  const figures = sheetFrom(rules, sheet.size, tiesIn(signed), (cell) => sheet.numbers[nameOf(cell)] ?? 0);
  const award = rules.award && { rules: rules.award, sheet: alignmentsOf(rules, rules.award, figures) };
  const room = rules.form.room
    .filter(({ name }) => name !== "")
    .map(({ id, name }) => `${label(name)}: ${count(sheet.numbers[id] ?? 0)}.`);
  // Below several tables, these would seem to be about the last one.
  const checks = (
    <>
      <PaperOfPrecinct precinct={precinct} totals={totals} />
      <Checks rules={rules} sheet={sheet} />
    </>
  );
  return (
    <>
      <p>
        {award && `${words.signedInAndElects(count(award.sheet.attendees), count(toElect(award.rules, award.sheet)))} `}
        {room.join(" ")}
      </p>
      {hasContests(rules) && checks}
      {partsOf(rules).map((part) => (
        <Fragment key={part.contest?.id}>
          {part.contest !== null && (
            <h2>
              <NameLink href={addressOfContest(part.contest.id)} name={part.contest.name} />
            </h2>
          )}
          <Figures rules={part} sheet={sheet} totals={totals} />
          {ownNumbers(part).map(({ id, name }) => (
            <p key={id} class="notes">
              {label(name)}: <b>{count(sheet.numbers[nameOf(wholeCell(part, { column: id, group: null }))] ?? 0)}</b>
            </p>
          ))}
        </Fragment>
      ))}
      {isAgainstChance(rules, figures) && <p class="again">! {words.againstChance}</p>}
      {!hasContests(rules) && checks}
      {award && <Award {...award} groups={rules.groups} />}
      {precinct.scans.map(({ original, copy }) => (
        <figure key={copy} class="scan">
          <a href={`/v1/scans/${hexOf(copy)}`}>
            <img src={`/v1/scans/${hexOf(copy)}`} alt={words.scanOf(precinct.name)} loading="lazy" />
          </a>
          <figcaption class="notes">
            <p>{words.aboutScan}</p>
            <Fingerprints hashes={[original]} />
          </figcaption>
        </figure>
      ))}
    </>
  );
}

/** The table of one contest, or of an election without contests, in the order of the paper. */
function Figures({ rules, sheet, totals }: { rules: Rules; sheet: PrecinctSheet; totals: Totals }) {
  const { form, award, groups, contest } = rules;
  const number = (group: string, column: string): number =>
    sheet.numbers[nameOf(wholeCell(rules, { column, group }))] ?? 0;
  const hasWithdrawn = (id: string): boolean =>
    contest === null
      ? totals.groups.some((group) => group.id === id && group.withdrawn)
      : sheet.withdrawn?.includes(wholeGroup(rules, id)) === true;
  const changed = sheet.story?.events.find(({ kind }) => kind === "reported")?.outdated ?? [];
  const earlier = (group: string, column: string): number | undefined =>
    changed.find((cell) => cell.group === wholeGroup(rules, group) && cell.column === column)?.before;
  const hasFigures = (id: string): boolean =>
    form.columns.some((column) => number(id, column.id) > 0 || earlier(id, column.id) !== undefined);
  const rows = groups.filter(({ id }) => contest !== null || hasFigures(id));
  const hasErrors = sheet.findings.some(({ code }) => code.startsWith("E_"));
  const isQuestion = groups.some(({ id }) => sheet.answers?.includes(wholeGroup(rules, id)));
  return (
    <section class="scroll" tabIndex={0} aria-label={contest?.name ?? words.sheet}>
      <table class="precinct">
        <thead>
          <tr>
            <th scope="col">{isQuestion ? contestWords.answer : words.candidate}</th>
            {form.columns.map(({ id, name }) => (
              <th key={id} scope="col">
                {label(name) || words.heads[id as keyof typeof words.heads]}
              </th>
            ))}
            {award !== null && (
              <th scope="col" class="wider">
                {words.dataSet.delegates}
              </th>
            )}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ id, name }) => (
            <tr key={id}>
              <th scope="row">
                <span translate={false}>{label(name)}</span>{" "}
                {hasWithdrawn(id) && <small class="tag">{words.withdrawn}</small>}
              </th>
              {form.columns.map(({ id: column }) => {
                const byRules = award?.reads.delegates.includes(column) === true ? sheet.by_rules[id] : undefined;
                const differs = hasErrors && byRules !== undefined && byRules !== number(id, column);
                const was = earlier(id, column);
                return (
                  <td key={column} class={differs ? "differs" : ""}>
                    {was !== undefined && <small class="was">{`${storyWords.was} ${count(was)}`}</small>}
                    {count(number(id, column))}
                    {differs && <small>{words.byRules(count(byRules))}</small>}
                  </td>
                );
              })}
              {award !== null && <td class="wider">{oneDecimal(sheet.worth[id] ?? 0)}</td>}
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}

/** Two decimals, cut off, so that 4.499 does not read as a half. */
const decimals = ({ whole, rest, below }: Mixed): string =>
  `${whole}.${String(Math.floor((100 * rest) / below)).padStart(2, "0")}`;

/** Stands for the table among the sentences. */
const TABLE = "table";

/** How a precinct's delegates follow from its count: a table of rounded shares, and a sentence for each other step. */
function Award({ rules, groups, sheet }: { rules: AwardRules; groups: readonly Group[]; sheet: Alignments }) {
  const rows: { name: string; people: number; share: string }[] = [];
  const steps = worked(
    rules,
    sheet,
    {
      ...aloud,
      needed: (share, people, _exact, needed) => words.needs(needed, share, people),
      rounded: (name, people, _elect, share, to, why) => {
        const say = why === "at least" ? words.raisedTo : words.roundedTo;
        rows.push({ name, people, share: say(decimals(share), to) });
        return TABLE;
      },
      reduced: (name, _part, _below, to) => words.givesOneUp(name, to),
      raised: (name, _part, _below, to) => words.getsOneMore(name, to),
    },
    (group) => label(groups.find(({ id }) => id === group)?.name ?? group),
  );
  return (
    <details class="award">
      <summary>{words.workedAward}</summary>
      {[...new Set(steps)].map((step) =>
        step !== TABLE ? (
          <p key={step}>{`${step.charAt(0).toUpperCase()}${step.slice(1)}.`}</p>
        ) : (
          <table key={step}>
            <TableHead titles={[words.candidate, words.people, words.shareOfDelegates]} />
            <tbody>
              {rows.map(({ name, people, share }) => (
                <tr key={name}>
                  <th scope="row">{name}</th>
                  <td>{people}</td>
                  <td>{share}</td>
                </tr>
              ))}
            </tbody>
          </table>
        ),
      )}
    </details>
  );
}

/** The findings, and the reviews that have accepted them. */
function Checks({ rules, sheet: { findings, notes } }: { rules: Rules; sheet: PrecinctSheet }) {
  const sentenceOf = ({ code, groups }: (typeof findings)[number]): string => {
    const candidates = rules.groups.filter(({ id }) => groups.includes(id));
    const rows = candidates.length > 0 ? candidates.map(({ id }) => id) : groups;
    const named = rows.flatMap((row) => rowName(rules, row) ?? []);
    const names = named.map(label).join(", ");
    return `${names === "" ? "" : `${names}: `}${meanings[code] ?? code}`;
  };
  const isOpen = ({ open, settled_by: by }: (typeof findings)[number]): boolean => open && by === null;
  const open = [...new Set(findings.filter(isOpen).map(sentenceOf))];
  const found = findings
    .filter((finding) => !isOpen(finding))
    .map((finding): [string, string] => {
      if (finding.settled_by === null) return [sentenceOf(finding), "notes"];
      const review = notes.find(({ leaf }) => leaf === finding.settled_by);
      const reason = valueIn(review?.text ?? "", "reason") ?? "";
      return [`✓ ${words.accepted(review?.signers ?? 1, sentenceOf(finding), reason)}`, "done"];
    });
  return (
    <>
      {open.length > 0 && (
        <div class="again findings">
          <b>! {words.isOpen}</b>
          <List items={open} />
        </div>
      )}
      {[...new Map(found)].map(([sentence, look]) => (
        <p key={sentence} class={look}>
          {sentence}
        </p>
      ))}
    </>
  );
}

function Notes({ precinct: { scans }, sheet: { notes } }: { precinct: Precinct; sheet: PrecinctSheet }) {
  const named = notes.flatMap(({ text }) =>
    [...text.matchAll(/^evidence (\S+) image\//gm)].map(([, hash = ""]) => hash),
  );
  const photographs = [...new Set(named)].filter((hash) => scans.every(({ original }) => original !== hash));
  return (
    <details>
      <summary>{words.record}</summary>
      {photographs.length > 0 && (
        <div class="notes">
          <p>{words.photographs}</p>
          <Fingerprints hashes={photographs} />
        </div>
      )}
      {[...notes].reverse().map(({ leaf, kind, text }) => (
        <details key={leaf}>
          <summary>
            {words.leaf(count(leaf))}: {words.note[kindForPeople(kind, text)] ?? kind}
          </summary>
          <pre tabIndex={0} translate={false}>
            {text}
          </pre>
        </details>
      ))}
    </details>
  );
}

const Fingerprints = ({ hashes }: { hashes: readonly string[] }) => (
  <details>
    <summary>{words.fingerprint}</summary>
    <p translate={false}>{hashes.map(hexOf).join(", ")}</p>
  </details>
);
