/** The signers of a certification and its totals, to be compared with the printed statement. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { components } from "../schema.d.ts";
import { askAnyNode } from "../shared/anywhere.ts";
import type { Rules } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { label } from "../shared/words/labels.ts";
import { words } from "../shared/words/report/index.ts";
import { type Certification, fourDecimals, type GroupTotals, grouped, rowsOf, totalsIn } from "./certified.ts";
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
      <ul class="signers" translate={false}>
        {keys.map((name) => (
          <li key={name}>{name}</li>
        ))}
      </ul>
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

/** What a node says has become of the certification in this leaf. Nothing if no node answers. */
function Since({ index }: { index: bigint }): JSX.Element | null {
  const [now, setNow] = useState<components["schemas"]["PageTotals"] | null>(null);
  useEffect(() => {
    const totals = askAnyNode("/v1/page/totals", { cache: "no-cache" });
    void totals.then((answer) => (answer.ok ? answer.json() : null)).then(setNow, () => undefined);
  }, []);
  const newest = now?.certified?.leaf ?? now?.revoked_certification;
  if (now === null || newest == null || newest < index) return null;
  const status = newest > index ? "replaced" : now.certified === null ? "revoked" : now.official;
  const since = say.certification.now[status];
  if (since === undefined) return null;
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
          {(part) => <Table rows={rowsOf(part, rows)} rules={part} />}
        </ByContest>
      );
    }
  }
  return <Says what="again">{say.certification.unverified}</Says>;
}

function Table({ rows, rules }: { rows: readonly GroupTotals[]; rules: Rules }): JSX.Element {
  const { form, award, groups } = rules;
  const [only, second] = form.columns.filter(({ id }) => form.result.includes(id));
  const name = only === undefined || second !== undefined ? say.certification.result : label(only.name);
  return (
    <table class="numbers">
      <thead>
        <tr>
          <th scope="col">{rules.contest === null ? say.group : words.choice}</th>
          <th scope="col">{award === null ? name : say.certification.equivalents}</th>
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={row.group}>
            <th scope="row" translate={false}>
              {label(groups.find(({ id }) => id === row.group)?.name ?? row.group)}
            </th>
            <td>{award === null ? grouped(row.above) : fourDecimals(row)}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
