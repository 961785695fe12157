/** The nodes' warnings about an act in English. The library `proto::warning` says what each code means. */
import { one } from "../../shared/words/forms.ts";

/** The values of a warning, ready to be read. */
export interface Values {
  count: string;
  names: string;
  time: string;
  /** The nodes' own sentence, in English. */
  text: string;
}

export const en = {
  quoted: (name: string) => `“${name}”`,
  /** The kinds of open records, where their words differ from the nodes'. */
  records: {} as Partial<Record<string, string>>,
  codes: {
    overtaken: ({ names, time }: Values) =>
      `${names === "" ? "Results were withheld or certified, a key was revoked, or the log was recovered," : `${names} got a new record`} at ${time}, after this was first signed. It cannot be signed any more; begin again if it is still right.`,
    totals_outdated: (_: Values) =>
      "The results or names have changed since the totals in the log. Choose “Close the night” first, also if it was closed before, and certify then.",
    key_files_only: (_: Values) =>
      "A card cannot sign this. Only key holders certify, and only they decide afterwards. Tell a key holder what you wanted to do.",
    key_holders_certify: (_: Values) =>
      "After the close, ask two key holders to certify. They do that with their own key files, on the election's computer.",
    embargoed: (_: Values) =>
      "Under this election's embargo, this part cannot be shown alone. You can show everything.",
    amendment_refused: ({ text }: Values) => `The nodes would refuse this amendment: ${text}.`,
    test_line_votes: (_: Values) =>
      "The totals in the log include votes of the test line. Two registrars void its report with “tally void”; then close the night again.",
    private_data: (_: Values) =>
      "Nothing was signed. The reason would be public for ever, and it has a telephone number, a mail address, or the name of a chair or volunteer. Leave that out; write for example “called the chair”.",
    refused: ({ text }: Values) => `The nodes would refuse this: ${text}.`,
    may_undo: ({ names, time }: Values) =>
      `${names === "" ? "The opposite was decided" : `${names} got a new record`} at ${time}, after this was first signed. Signing undoes that.`,
    signed_ahead: (_: Values) => "The first signer's clock is ahead, so a hold might not cancel this.",
    ends_embargo: ({ names }: Values) =>
      `This ends the embargo. Every report becomes public, and copies cannot be taken back, so make sure that no room is still voting.${names === "" ? "" : " Anybody can then also read the figures that are left out of the totals."}`,
    before_planned_time: ({ time }: Values) => `It is too early: the release is planned for ${time}.`,
    closes_night: (_: Values) =>
      "The night is still open. Certifying closes it for good: later reports are marked as late.",
    totals_guessable: (_: Values) =>
      "This puts a hash of the totals into the log. With few candidates and counties the totals can be guessed from it, despite the embargo.",
    breaks_rule: ({ count }: Values) => `Rules that the new figures break: ${count}.`,
    changes_leader: ({ names }: Values) => `This changes the outcome.${names === "" ? "" : ` New: ${names}.`}`,
    claim_decides: ({ names }: Values) => `The other figures would change the outcome: ${names}.`,
    changes_certified: (_: Values) =>
      "The results were certified. The results page will call them corrected, until the publishers certify again.",
    hides_certified: (_: Values) =>
      "The results are certified. While any are left out, the results page calls them unofficial.",
    merged_after_report: ({ names }: Values) => `${names} has reported already; its report will stand for both.`,
    merges_open: ({ count, names }: Values) =>
      `Precincts that were merged after their reports were voided: ${count} (${names}). The report that counts for both is from before the merge, and may lack their votes.`,
    no_leader: ({ names }: Values) =>
      `The figures of ${names} cannot be right. Where they decide, the statement will name no leader.`,
    paper_unchecked: ({ count }: Values) => `${one(count, "precinct is", "precincts are")} not confirmed by paper yet.`,
    unreported: ({ count }: Values) => `${one(count, "precinct has", "precincts have")} not reported.`,
    under_review: ({ count }: Values) =>
      `${one(count, "precinct is under review, or a review was requested", "precincts are under review, or a review was requested")}.`,
    withheld: ({ count }: Values) =>
      `Included, but not published: ${count}. The results page says “Certified” only once it shows them all.`,
    early_reports: ({ count, names }: Values) =>
      `Reports that came before the night began: ${count}. They count. Ask their chairs; two registrars can void a trial report. ${names}`,
    trials: ({ count, names }: Values) =>
      `The night is not open. Precincts that have sent trials in the last twelve hours: ${count} (${names}). Trials do not count.`,
    opens_night: ({ count, names }: Values) =>
      `This opens the night before its date, for good: every report counts from now on.${names === "" ? "" : ` Precincts whose trials then count: ${count} (${names}).`}`,
    late_reports: ({ count, names }: Values) =>
      `Precincts whose figures came or were chosen after the first close: ${count} (${names}). These count, and may have changed the outcome.`,
    outcomes_open: ({ names }: Values) =>
      `Precincts that are missing or open can still change the outcome of: ${names}.`,
    contrary_records: ({ count, names }: Values) =>
      `Signed records that differ from the figures that count, and are not settled: ${count}. The statement will list them. ${names}`,
    ends_certification: (_: Values) => "This key has signed the certification, so the results become unofficial.",
    rivals_waiting: ({ count, names }: Values) =>
      `Reports that wait for reviewers and do not count: ${count}. ${names}`,
    decisions_waiting: ({ count }: Values) =>
      `${one(count, "decision waits", "decisions wait")} for a second reviewer.`,
    disputes_open: ({ count }: Values) => `${one(count, "precinct has", "precincts have")} an unanswered dispute.`,
    calls_open: ({ count }: Values) =>
      `${one(count, "call is open or waits", "calls are open or wait")} for a second operator.`,
    photographs_open: ({ count }: Values) =>
      `${one(count, "photograph waits", "photographs wait")} for a first or second reader.`,
    few_keys: ({ names }: Values) => `Fewer than two keys will be left for this role: ${names}.`,
    no_reader: (_: Values) => "No reader will be left, and the backup service needs one under the embargo.",
    other_key_stays: ({ names }: Values) => `Another key stays valid beside the new one: ${names}.`,
    stays_public: ({ names }: Values) => `Still public, because they were shown by name: ${names}.`,
    stays_withheld: ({ names }: Values) => `Still left out of the totals, because a hold names them: ${names}.`,
    hold_not_secret: (_: Values) =>
      "This only leaves the figures out of the results page and the feeds. Anybody can still read them in the log.",
    settles: ({ names }: Values) => `This settles: ${names}.`,
    stays_open: ({ names }: Values) => `These records still differ, and stay open: ${names}.`,
    stays_call: (_: Values) =>
      "The figures came by a call without a code. They stay unconfirmed, and the chair's own report replaces them.",
    undoes_correction: (_: Values) =>
      "This undoes a correction: a figure that reviewers have corrected gets its old value again.",
    takes_same_figures: (_: Values) =>
      "That record has the figures that count already. Taking it settles nothing, so accept the figures instead.",
    under_review_for: ({ names }: Values) => `Reason for that review: ${names}`,
    no_paper: (_: Values) => "No paper sheet has been typed to check the reports.",
  },
};
