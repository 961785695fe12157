/** The corrections. Each is a sentence with who made it, the figures before and after, and the reason. */

import { NameLink } from "../shared/elements.tsx";
import { addressOfUnit, CORRECTIONS, DISPUTES } from "../shared/results/addresses.ts";
import {
  type Change,
  type Corrections,
  pathOf,
  pathOfAllCorrections,
  type Totals,
  useKnown,
} from "../shared/results/documents.ts";
import { momentOf } from "../shared/results/headline.ts";
import { count } from "../shared/results/numbers.ts";
import { disputeWords } from "../shared/words/disputes.ts";
import { embargoWords } from "../shared/words/embargo.ts";
import { toldOf, withFullStops } from "../shared/words/headline.ts";
import { day, minute, words } from "../shared/words/index.ts";
import { label } from "../shared/words/labels.ts";
import { Loading } from "./loading.tsx";

/** How many corrections the front page shows, and how many cells each names there. */
const [NEWEST, CELLS] = [3, 3];

export function NewestChanges({ totals }: { totals: Totals }) {
  const found = useKnown<Corrections>(pathOf("corrections"), totals);
  if (found === null) return null;
  return (
    <section class="log">
      <div class="heading">
        <h2>{words.changes}</h2>
        <a class="quiet" href={DISPUTES}>
          {disputeWords.title}
        </a>
      </div>
      {found.total === 0 && <p class="notes">{words.noChanges}</p>}
      <List totals={totals} changes={found.changes.slice(0, NEWEST)} cells={CELLS} />
      {found.total > NEWEST && <a href={CORRECTIONS}>{words.allChanges(count(found.total))}</a>}
      <Edits edits={found.edits} />
    </section>
  );
}

export function AllChanges({ totals }: { totals: Totals }) {
  const found = useKnown<Pick<Corrections, "changes">>(pathOfAllCorrections(totals), totals);
  return (
    <>
      <h1>{words.changes}</h1>
      {totals.official === "corrected" && totals.certified !== null && (
        <p>{words.correctedSince(momentOf(totals.certified.time))}</p>
      )}
      {found === null ? <Loading /> : <List totals={totals} changes={found.changes} cells={Number.POSITIVE_INFINITY} />}
      {totals.embargoed ? <p>{embargoWords.corrections}</p> : found?.changes.length === 0 && <p>{words.noChanges}</p>}
      <AllEdits totals={totals} />
    </>
  );
}

function List({ totals, changes, cells: most }: { totals: Totals; changes: readonly Change[]; cells: number }) {
  const columnOf = (id: string): string => label(totals.columns[id] ?? words.column[id] ?? id);
  // In the list of a whole election, the name of the contest comes before the candidate's.
  const groupOf = (name: string | null | undefined): string =>
    (name ?? "").split(": ").map(label).join(": ").replace("?: ", "? ");
  return (
    <ul class="changes">
      {changes.map(
        ({ leaf, time, unit, name, county, kind, recount, first, settled, reason, cells, moves, ...rest }) => {
          const corrected = kind === "correction" && rest.after_call ? "afterCall" : kind;
          const adopted = recount ? "recount" : first ? "counted" : "adopt";
          const [at, what] = [new Date(1000 * time), kind === "adopt" ? adopted : corrected];
          const merged = rest.merged_into ? words.mergedInto(rest.merged_into) : null;
          const event = rest.joined_by ? words.joinedBy(rest.joined_by) : (merged ?? words.change[what] ?? what);
          const isLate = totals.certified !== null && leaf > totals.certified.leaf;
          const figures = cells.slice(0, most).map(({ column, group, before, after }) => {
            const cell = [groupOf(group), columnOf(column)].filter(Boolean).join(", ");
            return first ? `${cell}: ${count(after)}.` : words.changedCell(cell, count(after), count(before));
          });
          return (
            <li key={`${leaf} ${unit}`}>
              <small>
                {[`${minute(at)}, ${day(at)}`, county, isLate && words.afterCertifying].filter(Boolean).join(" · ")}
              </small>
              <NameLink href={addressOfUnit(unit)} name={name} /> {event}. {figures.join(" ")}
              {cells.length > most && ` ${words.moreCells(cells.length - most)}`}{" "}
              {moves && <b>{withFullStops(toldOf({ headline: [moves] }, totals.groups).sentences)} </b>}
              {reason && (
                <>
                  {words.reasonGiven} <q>{reason}</q>
                </>
              )}
              {settled && ` ${words.reviewEnded}`}
              {kind === "withheld" &&
                leaf < totals.tree_size &&
                !mayBeWithheld(totals, unit, county) &&
                ` ${words.holdEnded}`}
            </li>
          );
        },
      )}
    </ul>
  );
}

/** Whether a hold in force covers this precinct. A change names the county, but not its id. */
const mayBeWithheld = ({ withheld }: Totals, unit: string, county: string): boolean =>
  withheld.some(({ scope, name }) => ["all", `unit ${unit}`].includes(scope) || name === county);

export function AllEdits({ totals }: { totals: Totals }) {
  return <Edits edits={useKnown<Corrections>(pathOf("corrections"), totals)?.edits} />;
}

/** What has changed since the election was signed: names, the title, the telephone number, candidates. */
function Edits({ edits = [] }: { edits: Corrections["edits"] | undefined }) {
  if (edits.length === 0) return null;
  return (
    <>
      <h2>{words.edits}</h2>
      <ul class="changes">
        {edits.map(({ leaf, time, kind, id, contest_name: contest, unit_name: unit, before, after, reason }) => (
          <li key={`${leaf} ${kind} ${id}`}>
            <small>{`${minute(new Date(1000 * time))}, ${day(new Date(1000 * time))}`}</small>
            {(contest ?? unit) != null && <span translate={false}>{contest ?? unit} – </span>}
            {words.edit[kind] ?? kind}: <b translate={false}>{after}</b>
            {before !== null && (
              <>
                {` (${words.formerly} `}
                <span translate={false}>{before}</span>)
              </>
            )}
            . {reason && <q>{reason}</q>}
          </li>
        ))}
      </ul>
    </>
  );
}
