/**
 * Trials: reports and entries that were signed long before the night. They get a receipt and do not count, so the pages
 * keep them apart from the others. `crates/ledger/src/trials.rs` has the rule.
 */
import { useEffect } from "preact/hooks";
import { Calling } from "../shared/calling.tsx";
import { keep, kept } from "../shared/kept.ts";
import { valueIn } from "../shared/lines.ts";
import type { Report } from "../shared/report/storage.ts";
import { day, time, words } from "../shared/words/report/index.ts";
import { say } from "./headquarters-words.ts";
import { useFollowed } from "./news.ts";
import type { OpenedCard } from "./opened-card.tsx";
import { LOOK, Panel, stateOf } from "./outcome.tsx";
import { receiptOf } from "./situation.ts";
import type { Room } from "./steps.tsx";

/** For so long a trial starts to count if publishers open the night. */
const RECENT_MS = 12 * 3_600_000;

const isTrialAt = ({ form }: OpenedCard, ms: number): boolean => ms < 1000 * (form.trials_end ?? 0);

/** The time to sign with. If this phone's clock would make a trial of a real report, or the reverse, it is the nodes'. */
export function signingTime(card: OpenedCard): Date {
  const own = Date.now();
  const ofNodes = card.opensAt === 0 ? own : 1000 * (card.form.opens ?? 0) + own - card.opensAt;
  return new Date(isTrialAt(card, own) === isTrialAt(card, ofNodes) ? own : ofNodes);
}

export const isTrialTime = (card: OpenedCard): boolean => isTrialAt(card, signingTime(card).getTime());

/** A report that counted before the election was postponed is no trial. */
export function isTrial(card: OpenedCard, report: Report): boolean {
  const counts = ["counts", "verified", "review"].includes(receiptOf(report)?.standing ?? "");
  return !counts && isTrialAt(card, 1000 * Number(valueIn(report.note, "time")));
}

/** Returns the newest trial. Once it is old, its figures leave the sheet, so that the chair cannot send them again. */
export function useTrial(card: OpenedCard, all: readonly Report[], room: Room, isTyping: boolean): Report | undefined {
  const trial = all.find((report) => isTrial(card, report));
  const isOld = trial !== undefined && Date.now() - trial.at > RECENT_MS;
  useEffect(() => {
    const name = `tally.cleared-trial.${trial?.leaf}`;
    if (!isOld || isTyping || kept(name) !== null || trial !== all[0]) return;
    keep(name, true);
    room.change(() => ({ cells: {}, ties: [] }));
  }, [isOld, isTyping]);
  useFollowed(async () => {
    if (trial !== undefined && !isOld) card.readForm();
  }, [trial?.sent.state]);
  return trial;
}

/** What became of a trial. On the night it is only one sentence, above the usual first question. */
export function Trial({ card, trial, telephone }: { card: OpenedCard; trial: Report; telephone: string | null }) {
  const signedAt = new Date(trial.at);
  if (!isTrialTime(card)) return <p class="again">{say.wasTrial(`${time(signedAt)}, ${day(signedAt)}`)}</p>;
  const [state, receipt] = [stateOf(trial), receiptOf(trial)];
  const [title] = receipt === null ? words.report.states[state] : [say.trialReceived];
  return (
    <Panel look={receipt === null ? LOOK[state] : LOOK.none} title={title} code={receipt?.code}>
      <p>
        <Calling text={say.afterTrial} telephone={telephone} />
      </p>
    </Panel>
  );
}
