/** The signers of a certification and its totals, to be compared with the printed statement. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { askAnyNode } from "../shared/anywhere.ts";
import type { Rules } from "../shared/caucus/rules.ts";
import { List, TableHead } from "../shared/elements.tsx";
import { Says } from "../shared/frame.tsx";
import type { Totals } from "../shared/results/documents.ts";
import { delegateCount, delegatesBeingChecked } from "../shared/results/numbers.ts";
import { label } from "../shared/words/labels.ts";
import { outcomeWords } from "../shared/words/outcome.ts";
import { rowsHeading } from "../shared/words/report/index.ts";
import type { Certification, GroupTotals } from "./certified.ts";
import { fourDecimals, grouped, rowsOf, statusOf, totalsIn } from "./certified.ts";
import { ByContest } from "./contests.tsx";
import { rulesAt } from "./election.ts";
import { type Judgement, judgeText } from "./judge.ts";
import { say } from "./words.ts";

export function Certified({ keys, totals, index }: Certification): JSX.Element {
  const [judgement, setJudgement] = useState<Judgement | null>(null);
  useEffect(() => void judgeText(totals).then(setJudgement), [totals]);
  return (
    <>
      <Since index={index} />
      <h2>{say.certification.keys}</h2>
      <List class="signers" translate={false} items={keys} />
      <h2>{say.certification.totals}</h2>
      {judgement === null ? (
        <p role="status">{say.checking}</p>
      ) : (
        <VerifiedTotals judgement={judgement} index={index} />
      )}
      <p>
        <a href="/">{say.certification.since}</a>
      </p>
    </>
  );
}

/** A node's totals of one contest, or of the whole election. Undefined while it is asked, and null if no node answers. */
function useTotals(contest?: string): Totals | null | undefined {
  const [now, setNow] = useState<Totals | null>();
  useEffect(() => {
    const totals = askAnyNode(`/v1/page/totals${contest ? `?contest=${contest}` : ""}`, { cache: "no-cache" });
    void totals.then((answer) => (answer.ok ? answer.json() : null)).then(setNow, () => setNow(null));
  }, [contest]);
  return now;
}

/** What a node says has become of the certification in this leaf. */
function Since({ index }: { index: bigint }): JSX.Element {
  const now = useTotals();
  if (now === undefined) return <p role="status">{say.checking}</p>;
  const status = statusOf(index, now);
  const since = say.certification.now[status] ?? say.certification.now.unchecked;
  return status === "certified" ? <p>{since}</p> : <Says what="again">{since}</Says>;
}

function VerifiedTotals({ judgement, index }: { judgement: Judgement; index: bigint }): JSX.Element {
  if (judgement.kind === "embargoed") return <Says what="again">{say.embargo.closed}</Says>;
  if (judgement.kind === "checked") {
    const { verdict, leaf } = judgement.found;
    if (verdict.kind === "recorded" && verdict.lost === null && leaf?.type === "totals") {
      const rows = totalsIn(leaf);
      return (
        <ByContest rules={rulesAt(judgement.opened, index)} rows={rows.map(({ group }) => group)} as="h3">
          {(part) => <Table rows={rowsOf(part, rows)} rules={part} index={index} />}
        </ByContest>
      );
    }
  }
  return <Says what="again">{say.certification.unverified}</Says>;
}

/** The totals are verified. Shares and delegates are a node's, and are shown while these very totals are certified. */
function Table({ rows, rules, index }: { rows: readonly GroupTotals[]; rules: Rules; index: bigint }): JSX.Element {
  const { form, award, groups } = rules;
  const [only, second] = form.columns.filter(({ id }) => form.result.includes(id));
  const name = only === undefined || second !== undefined ? say.certification.result : label(only.name);
  const now = useTotals(rules.contest?.id);
  const lines = rows.map((row) => {
    const at = now?.groups.findIndex(({ id }) => id === row.group) ?? -1;
    const total = award === null ? grouped(row.above) : fourDecimals(row);
    const isSame = now?.whole.values[at]?.[0] === Number(total.replace(/\D/g, ""));
    return {
      ...now?.groups[at],
      id: row.group,
      total,
      isSame,
      place: now?.whole.rankings?.[0]?.order.indexOf(at) ?? 0,
    };
  });
  const stands =
    now?.official === "certified" && now.certified?.leaf === Number(index) && lines.every((it) => it.isSame);
  const beingChecked = stands ? delegatesBeingChecked(now) : 0;
  const hasDelegates = beingChecked > 0 || lines.some((it) => it.national);
  const more = stands ? [say.certification.share, ...(hasDelegates ? [say.certification.delegates] : [])] : [];
  const headings = [rowsHeading(rules), award === null ? name : say.certification.equivalents];
  return (
    <>
      <table class={stands && award !== null ? "numbers many" : "numbers"}>
        <TableHead titles={[...headings, ...more]} />
        <tbody>
          {lines
            .sort((one, other) => (stands ? one.place - other.place : 0))
            .map(({ id, total, share, national }) => (
              <tr key={id}>
                <th scope="row" translate={false}>
                  {label(groups.find((group) => group.id === id)?.name ?? id)}
                </th>
                <td data-column={headings[1]}>{total}</td>
                {stands && <td data-column={more[0]}>{share ? `${share}%` : "-"}</td>}
                {more.length > 1 && <td data-column={more[1]}>{delegateCount(national ?? 0, beingChecked > 0)}</td>}
              </tr>
            ))}
        </tbody>
      </table>
      {beingChecked > 0 && <p>{outcomeWords.beingChecked(beingChecked)}</p>}
      {stands && <p class="soft">{say.certification.derived}</p>}
    </>
  );
}
