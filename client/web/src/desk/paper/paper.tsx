/** The paper desk. The sheet in the hand is the work item, so there is no queue. */
import { useState } from "preact/hooks";
import { Says } from "../../shared/frame.tsx";
import type { AtDesk } from "../current-item.ts";
import { TIMED, useFollowed } from "../reader.ts";
import { say as atDesk } from "../words.ts";
import { draftAt, forgetDraft } from "./draft.ts";
import { FindSheet } from "./find.tsx";
import { Pile } from "./pile.tsx";
import { type Outcome, type Precinct, readPrecinct } from "./precinct.ts";
import { PaperSheet } from "./sheet.tsx";
import { say } from "./words.ts";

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
