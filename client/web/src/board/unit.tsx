/** One precinct or satellite with everything behind its figures: the sheet, the findings, and the people who signed. */
import { useEffect, useState } from "preact/hooks";
import { type Area, type GroupResult, type Unit, get, hexOf, reasonOf } from "../api.ts";
import { Says } from "../frame.tsx";
import { sentencesOf } from "../findings.ts";
import { words } from "../words/index.ts";
import { Checked } from "./checked.tsx";
import { addressOf } from "./counties.tsx";
import { count, oneDecimal } from "./numbers.ts";
import { type Known, groupsIn } from "./sets.ts";

/** The columns of a sheet of Iowa 2020. */
const IOWA = ["first", "final", "delegates"] as const;

interface Column { id: string; name: string; number: (row: GroupResult) => number }

const columnsOf = (rules: Known): Column[] => (rules === null
  ? IOWA.map((id) => ({ id, name: words.heads[id], number: (row) => ({ first: row.first_alignment, final: row.final_alignment, delegates: row.delegates })[id] }))
  : rules.form.columns.map(({ id, name }) => ({ id, name, number: ({ numbers }) => numbers?.[id] ?? 0 })));

/** `rules` are undefined until a node has sent them. `areas` are empty until there are results. */
export function UnitPage({ id, leaf, rules, areas }: { id: string; leaf: number; rules: Known | undefined; areas: readonly Area[] }) {
  const [unit, setUnit] = useState<Unit | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  useEffect(() => {
    void get<Unit>(`/v1/units/${encodeURIComponent(id)}`).then(
      (found) => { setUnit(found); setProblem(null); },
      (error: unknown) => setProblem(reasonOf(error)),
    );
  }, [id, leaf]);
  useEffect(() => { if (unit !== null) document.title = unit.result.name; }, [unit]);
  const area = areas.find((one) => one.id === (unit?.county || unit?.pool));
  const back = <p><a href="#">← {words.board}</a>{area !== undefined && <> · <a href={addressOf(area)}>{area.name}</a></>}</p>;
  if (unit === null || rules === undefined) return <>{back}{problem === null ? <p role="status">{words.waitingForNode}</p> : <Says what="again">{problem}</Says>}</>;
  const { result, head, trail, worked, disputes, scans = [] } = unit;
  const isCount = rules !== null && rules.award === null;
  const photographs = photographsIn(trail.map(({ note }) => note)).filter((hash) => scans.every(({ original }) => hexOf(original) !== hash));
  const withheld = /^reason (.+)$/m.exec(trail.filter(({ type }) => type === "hold").at(-1)?.note ?? "")?.[1];
  const columns = columnsOf(rules);
  const rows = groupsIn(result.groups).filter((row) => columns.some(({ number }) => number(row) > 0));
  const room = result.groups.find(({ group }) => group === "");
  const [awarded = "delegates"] = rules?.award?.reads.delegates ?? [];
  const byRules = (group: string): number | undefined => result.recomputed.find((row) => row.group === group)?.delegates;
  const figures = (
    <>
      {rows.length > 0 && (
        <>
          {room !== undefined && <p>{rules?.form.room.map(({ id: column, name }) => `${name}: ${count(room.numbers?.[column] ?? 0)}`).join(" · ")}</p>}
          {!isCount && <p>{words.signedInAndElects(count(result.attendees), count(result.elects))}</p>}
          <div class="scroll" tabIndex={0} role="region" aria-label={words.sheet}>
            <table>
              <thead><tr><th>{words.group}</th>{columns.map((column) => <th key={column.id}>{column.name}</th>)}{!isCount && <th class="wider">{words.worth}</th>}</tr></thead>
              <tbody>
                {rows.map((row) => (
                  <tr key={row.group}>
                    <th scope="row">{row.name}</th>
                    {columns.map((column) => <Cell key={column.id} number={column.number(row)} byRules={!isCount && column.id === awarded ? byRules(row.group) : undefined} />)}
                    {!isCount && <td class="wider">{oneDecimal(row.sde)}</td>}
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        </>
      )}
      {scans.map(({ original, copy }) => (
        <figure key={copy} class="scan">
          <a href={`/v1/scans/${hexOf(copy)}`}><img src={`/v1/scans/${hexOf(copy)}`} alt={words.scanOf(result.name)} loading="lazy" /></a>
          <figcaption>{words.aboutScan} <small translate={false}>{hexOf(original)}</small></figcaption>
        </figure>
      ))}
      {sentencesOf(unit).map(({ state, groups, sentence }) => (
        <p key={`${state} ${groups} ${sentence}`} class={{ open: "again", settled: "done" }[state] ?? "soft"}>
          {state === "open" && <b>! {words.isOpen} </b>}{state === "settled" && <b>✓ {words.isSettled} </b>}
          {groups !== "" && <strong>{groups}: </strong>}{sentence}
        </p>
      ))}
      {worked.length > 0 && <Award key={unit.figures_leaf} unit={unit} />}
    </>
  );
  return (
    <>
      {back}
      <h1>{result.name}</h1>
      <p><strong>{words.standing[result.standing] ?? result.standing}</strong>{result.marks.map((mark) => ` · ${words.mark[mark] ?? mark}`)}</p>
      <Checked unit={unit} />
      {head === null && <p>{words.noReportYet}</p>}
      {head !== null && !result.released && <Says what="again">{words.notReleased}{withheld !== undefined && <> {words.withheldBecause} <q>{withheld}</q></>}</Says>}
      {head !== null && (result.released ? figures : <details><summary>{words.showUnreleased}</summary>{figures}</details>)}
      {disputes.map((dispute) => <p key={dispute.leaf_index}>{words.disputedBecause(dispute.reason)}</p>)}
      {head !== null && <p><a class="button second" href={`/check#leaf=${head.leaf_hash}`}>{words.checkReceipt}</a></p>}
      {photographs.length > 0 && <><p>{words.photographs}</p><ul translate={false}>{photographs.map((hash) => <li key={hash}><small>{hash}</small></li>)}</ul></>}
      {trail.length > 0 && <h2>{words.record}</h2>}
      {[...trail].reverse().map((entry) => (
        <details key={entry.leaf_index}>
          <summary>{words.leaf(count(entry.leaf_index))}: {words.note[entry.type] ?? entry.type}{entry.effects.length > 0 && ` – ${entry.effects.join(", ")}`}</summary>
          <pre tabIndex={0}>{entry.note}</pre>
        </details>
      ))}
    </>
  );
}

/** The hashes of the images that signed notes name, in hexadecimal as `sha256sum` prints them. */
function photographsIn(notes: readonly string[]): string[] {
  const named = notes.flatMap((note) => [...note.matchAll(/^evidence (\S+) image\//gm)].map(([, hash = ""]) => hash));
  return [...new Set(named)].map(hexOf);
}

/** A number from the sheet. If the rules give a different one, both are shown. */
function Cell({ number, byRules }: { number: number; byRules: number | undefined }) {
  const differs = byRules !== undefined && byRules !== number;
  return <td class={differs ? "differs" : ""}>{count(number)}{differs && <small>{words.byRules(count(byRules))}</small>}</td>;
}

function Award({ unit }: { unit: Unit }) {
  const [sentences, setSentences] = useState(unit.worked);
  useEffect(() => {
    void import("./award.ts").then(({ explain }) => explain(unit)).then(setSentences, () => undefined);
  }, []);
  return <details open={unit.findings.length > 0}><summary>{words.workedAward}</summary><ol>{sentences.map((sentence) => <li key={sentence}>{sentence}</li>)}</ol></details>;
}
