/** The paper desk. The sheet in the hand is the work item, so there is no queue. */
import { useState } from "preact/hooks";
import { Button } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import type { AtDesk } from "../current-item.ts";
import { LONG_LIST, TIMED, useFollowed, useRead } from "../reader.ts";
import { read, type SheetRow } from "../session.ts";
import { say as atDesk } from "../words.ts";
import { draftAt, forgetDraft } from "./draft.ts";
import { FindSheet } from "./find.tsx";
import { nameOf, type Outcome, type Precinct, readPrecinct } from "./precinct.ts";
import { PaperSheet } from "./sheet.tsx";
import { say, stateName } from "./words.ts";

export function Paper(props: AtDesk) {
  const { item, me } = props.desk;
  if (item === null) return me?.role === "reviewer" ? <Pile {...props} /> : <TypeSheets {...props} />;
  return (
    <div class="view idle">
      <h1 tabIndex={-1}>{say.tab}</h1>
      <Says what="again">{say.finishFirst(atDesk.queues[item.queue])}</Says>
    </div>
  );
}

function TypeSheets(props: AtDesk) {
  const { desk } = props;
  const [precinct, setPrecinct] = useState<Precinct | null>(null);
  const [outcome, setOutcome] = useState<Outcome | null>(null);
  const resume = async (): Promise<void> => {
    const draft = precinct === null ? draftAt(desk) : null;
    const found = draft === null ? null : await readPrecinct(draft.unit).catch(() => null);
    setPrecinct((open) => open ?? found);
  };
  useFollowed(resume, [precinct], TIMED);
  if (precinct !== null) {
    const close = (ended: Outcome | null): void => {
      forgetDraft(desk, precinct.place.unit);
      setOutcome(ended);
      setPrecinct((open) => (open === precinct ? null : open));
    };
    return <PaperSheet key={precinct.place.unit} {...props} first={precinct} close={close} />;
  }
  return (
    <div class="view idle">
      <h1 tabIndex={-1}>{say.title}</h1>
      <FindSheet genesis={desk.genesis} last={outcome} open={setPrecinct} />
    </div>
  );
}

/** The reviewers' pile of paper sheets. A sheet's code opens the review of its precinct. */
function Pile({ desk, does }: AtDesk) {
  const rows = useRead(() => read<SheetRow[]>("/v1/headquarters/sheets"), [], LONG_LIST) ?? [];
  const waiting = rows.filter(({ paper }) => paper === "differs" || paper === "only-paper");
  const review = (unit: string): void => void does({ review: { unit } });
  return (
    <div class="view idle">
      <h1 tabIndex={-1}>{say.pile}</h1>
      <p>{say.pileLede}</p>
      <FindSheet genesis={desk.genesis} open={({ place }) => review(place.unit)} />
      {waiting.length > 0 && <h2>{say.waiting}</h2>}
      <ol class="places reviews">
        {waiting.map((row) => (
          <li key={row.unit}>
            <Button class="plain" text={nameOf(row)} onClick={() => review(row.unit)} />
            <small>{stateName(row.paper)}</small>
          </li>
        ))}
      </ol>
    </div>
  );
}
