/** All disputes with their answers, all decisions of headquarters, and the precincts that wait for one. */
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import { addressOfUnit } from "../shared/results/addresses.ts";
import { type Area, type Disputes, pathOf, type Totals, useKnown } from "../shared/results/documents.ts";
import { count } from "../shared/results/numbers.ts";
import { disputeWords } from "../shared/words/disputes.ts";
import { embargoWords } from "../shared/words/embargo.ts";
import { day, minute, words } from "../shared/words/index.ts";
import { byName, UnitList, usePrecincts } from "./lists.tsx";
import { Loading } from "./loading.tsx";
import { searchFor } from "./search.ts";

type Dispute = Disputes["disputes"][number];
type Review = Disputes["reviews"][number];
type SignedAct = NonNullable<Dispute["answer"]>;

/** How many entries a list shows at first, so that a reader can reach the next list. */
const FIRST = 20;

interface Props {
  totals: Totals;
  areas: readonly Area[];
}

export function DisputesPage({ totals, areas }: Props): JSX.Element {
  const [typed, setTyped] = useState("");
  // A dispute is about a whole sheet, so every contest shows the list of the whole election.
  const found = useKnown<Disputes>(pathOf("disputes", null), totals);
  return (
    <div class="disputes">
      <h1>{disputeWords.title}</h1>
      <p class="notes">{disputeWords.about}</p>
      <label for="find">{disputeWords.find}</label>
      <input
        id="find"
        type="search"
        autocomplete="off"
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
      {found === null ? <Loading /> : <Lists found={found} typed={typed} totals={totals} />}
      <UnderReview totals={totals} areas={areas} typed={typed} />
    </div>
  );
}

function Lists({ found, typed, totals }: { found: Disputes; typed: string; totals: Totals }): JSX.Element {
  const disputes = searchFor(typed, found.disputes, (it) =>
    [textOf(it), ...it.cells.map(({ group }) => group)].join(" "),
  );
  disputes.sort((one, other) => Number(other.state === "open") - Number(one.state === "open"));
  const reviews = searchFor(typed, found.reviews, textOf);
  const states = Object.entries(disputeWords.state).map(
    ([id, name]) => `${name}: ${count(disputes.filter(({ state }) => state === id).length)}`,
  );
  const none = typed.trim() === "" ? disputeWords.none : disputeWords.noneFound;
  return (
    <>
      <h2>{disputeWords.disputes(count(disputes.length))}</h2>
      <p class="notes">{disputes.length === 0 ? none : states.join(" · ")}</p>
      <ShortList entries={disputes.map((it) => <DisputeEntry key={it.leaf} dispute={it} totals={totals} />)} />
      <h2>{disputeWords.decisions(count(reviews.length))}</h2>
      {reviews.length === 0 && <p class="notes">{none}</p>}
      <ShortList entries={reviews.map((it) => <ReviewEntry key={it.leaf} review={it} />)} />
    </>
  );
}

function UnderReview({ totals, areas, typed }: Props & { typed: string }): JSX.Element | null {
  const precincts = usePrecincts(totals);
  if (totals.embargoed) return <p class="notes">{embargoWords.reviews}</p>;
  if (precincts === null) return null;
  const nameOf = (area: string): string => areas.find(({ id }) => id === area)?.name ?? "";
  const all = precincts.units.filter(({ state }) => state === "held").sort(byName);
  const units = searchFor(typed, all, ({ id, name, area }) => `${name} ${nameOf(area)} ${id}`);
  return (
    <>
      <h2>{words.inReview(count(units.length))}</h2>
      {units.some(({ impossible }) => impossible) && <p class="notes">† {words.explainImpossible}</p>}
      <UnitList units={units} nameOf={nameOf} />
    </>
  );
}

function ShortList({ entries }: { entries: readonly JSX.Element[] }): JSX.Element {
  const [isWhole, setWhole] = useState(false);
  const isCut = !isWhole && entries.length > FIRST;
  return (
    <>
      <ul class="changes">{isCut ? entries.slice(0, FIRST) : entries}</ul>
      {isCut && (
        <Button class="plain" text={disputeWords.showAll(count(entries.length))} onClick={() => setWhole(true)} />
      )}
    </>
  );
}

function DisputeEntry({ dispute, totals }: { dispute: Dispute; totals: Totals }): JSX.Element {
  const { state, cells, answer } = dispute;
  return (
    <li>
      <Entry act={dispute} tag={<span class={`tag ${state}`}>{disputeWords.state[state] ?? state}</span>}>
        {cells.map(({ column, group, reported, claimed, now }) => {
          const cell = [group, totals.columns[column] ?? words.column[column] ?? column].filter(Boolean).join(", ");
          const sentences = [
            disputeWords.claim(cell, count(reported), count(claimed)),
            now !== null && now !== reported && disputeWords.now(count(now)),
            now === reported && state === "upheld" && disputeWords.unchanged,
          ];
          return <p key={cell}>{sentences.filter(Boolean).join(" ")}</p>;
        })}
      </Entry>
      {answer !== null && (
        <div class="answer">
          <b>{disputeWords.answer}</b>
          <Signature act={answer} />
        </div>
      )}
    </li>
  );
}

function ReviewEntry({ review }: { review: Review }): JSX.Element {
  const { decision, changed, open } = review;
  const outcome = changed ? disputeWords.adopted : disputeWords.notAdopted;
  const sentence = disputeWords.decision[decision] ?? decision;
  return (
    <li>
      <Entry act={review} tag={open && <span class="tag open">{disputeWords.inReview}</span>}>
        <p>{["recanvass", "recount"].includes(decision) ? `${sentence} ${outcome}` : sentence}</p>
      </Entry>
    </li>
  );
}

interface EntryProps {
  act: Dispute | Review;
  tag: ComponentChildren;
  children: ComponentChildren;
}

function Entry({ act, tag, children }: EntryProps): JSX.Element {
  return (
    <>
      <span translate={false}>
        <a href={addressOfUnit(act.unit)}>{act.name}</a>
        {act.county !== "" && `, ${act.county}`}
      </span>{" "}
      {tag}
      {children}
      {act.withheld && <p>{disputeWords.withheld}</p>}
      <Signature act={act} />
    </>
  );
}

/** The signers' reason, their names, and the time. */
function Signature({ act }: { act: SignedAct }): JSX.Element {
  const at = new Date(1000 * act.time);
  return (
    <p>
      {act.reason !== null && <q>{act.reason}</q>}
      <small>
        <span translate={false}>{signersOf(act)}</span>
        <span>{` · ${minute(at)}, ${day(at)} · ${disputeWords.entry(act.leaf)}`}</span>
      </small>
    </p>
  );
}

/** A key's name ends with its holder's, or with a number if it was made at a desk. */
function signersOf(act: SignedAct | Dispute | Review): string {
  const isByReviewers = "decision" in act ? act.decision !== "void" : !("cells" in act);
  return act.by
    .map((name) => name.slice(name.lastIndexOf("/") + 1))
    .map((holder) => (isByReviewers && /^\d+$/.test(holder) ? disputeWords.reviewerKey(holder) : holder))
    .join(", ");
}

const textOf = (act: Dispute | Review): string => `${act.name} ${act.county} ${signersOf(act)} ${act.unit}`;
