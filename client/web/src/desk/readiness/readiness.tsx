/** The checklist before the night. The node sends every result and the verdict; this page judges nothing. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { components } from "../../schema.d.ts";
import { Button } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import { count, words } from "../../shared/words/index.ts";
import { TIMED, useFollowed } from "../reader.ts";
import { read } from "../session.ts";
import { type Column, type Sort, Sorted } from "../sorted.tsx";
import { say } from "./words.ts";

type Checklist = components["schemas"]["Readiness"];
type Check = components["schemas"]["ReadinessCheck"];
type County = components["schemas"]["CountyChairs"];

const MARKS: Record<Check["state"], string> = { proven: "✓", missing: "✕", not_checked: "?" };

export function Readiness({ isRehearsal, showChairs }: { isRehearsal: boolean; showChairs: () => void }): JSX.Element {
  const [list, setList] = useState<Checklist | "waiting" | "unknown">("waiting");
  // An old verdict must not stay on the screen when no node answers.
  useFollowed(() => read<Checklist>("/v1/headquarters/readiness").then(setList, () => setList("unknown")), [], TIMED);
  if (typeof list === "string") {
    return (
      <div class="view">
        <h1 tabIndex={-1}>{say.title}</h1>
        {list === "waiting" ? <p role="status">{words.waitingForNode}</p> : <Says what="again">{say.unknown}</Says>}
      </div>
    );
  }
  const many = (state: Check["state"]): number => list.checks.filter((check) => check.state === state).length;
  return (
    <div class="readiness">
      <section>
        <h1 tabIndex={-1}>{say.verdicts[list.verdict]}</h1>
        <p>
          <span>{say.summary(many("proven"), many("missing"), many("not_checked"))}</span>{" "}
          {isRehearsal && <span>{say.rehearsal}</span>}
        </p>
        {list.lacks_safeguards && <Says what="again">{say.noSafeguards}</Says>}
        <p>
          <Sentence text={say.outside} />
        </p>
        <ul>
          {list.checks.map((check) => (
            <Item key={check.check} check={check} />
          ))}
        </ul>
      </section>
      <Counties counties={list.counties} showChairs={showChairs} />
    </div>
  );
}

function Item({ check: { check, state, says, mend, limit, checked } }: { check: Check }): JSX.Element {
  return (
    <li data-state={state}>
      <h2>
        <span aria-hidden="true">{MARKS[state]}</span> <span>{`${say.topics[check]}: ${say.states[state]}`}</span>{" "}
        {typeof checked === "number" && <small>{say.asOf(new Date(checked * 1000))}</small>}
      </h2>
      <p lang="en">
        <Sentence text={says} /> {typeof limit === "string" && <Sentence text={limit} />}
      </p>
      {typeof mend === "string" && (
        <p>
          <b>{say.remedy}</b>{" "}
          <span lang="en">
            <Sentence text={mend} />
          </span>
        </p>
      )}
    </li>
  );
}

/** A message of the command line as a sentence. Text in backticks is code, and a node's id keeps its case. */
function Sentence({ text }: { text: string }): JSX.Element {
  const sentence = text.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()).replace(/\.?$/, ".");
  const parts = sentence.split("`");
  return (
    <span key={text}>
      {parts.map((part, at) =>
        at % 2 === 1 ? (
          <code key={part} translate={false}>
            {part}
          </code>
        ) : (
          <span key={part}>{part}</span>
        ),
      )}
    </span>
  );
}

const COLUMNS: Column<County>[] = (["name", "chairs", "opened", "practised", "lacking"] as const).map((field) => ({
  head: say.columns[field],
  cell: (county: County): string => (field === "name" ? county.name : count(county[field])),
  value: (county: County): string | number => county[field],
  isNumber: field !== "name",
}));

const isBehind = (county: County): boolean => county.lacking > 0;

function Counties({ counties, showChairs }: { counties: readonly County[]; showChairs: () => void }): JSX.Element {
  const [sort, setSort] = useState<Sort>({ by: COLUMNS.length - 1, isDown: true });
  return (
    <section>
      <h2>{say.byCounty}</h2>
      <p>
        <span>{say.behind(counties.filter(isBehind).length, counties.length)}</span>{" "}
        <Button class="plain" text={say.showChairs} onClick={showChairs} />
      </p>
      <Sorted
        label={say.byCounty}
        columns={COLUMNS}
        rows={counties}
        keyOf={(county: County): string => county.county}
        sort={sort}
        change={setSort}
        isUrgent={isBehind}
      />
    </section>
  );
}
