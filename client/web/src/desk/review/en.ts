/** The texts of a review, in English. */

export const en = {
  /** Who or what stands behind a record, by its type and channel. */
  sources: {
    submission: "the chair",
    "submission phone": "the phone report",
    "submission photo": "the photograph",
    "submission paper": "the paper sheet",
    "attest photo": "the photograph",
    "attest phone": "the second phone entry",
    "attest paper": "the paper sheet",
    "attest room": "the secretary",
    recanvass: "the recanvass",
    correction: "the correction",
    recount: "the recount",
  } as Partial<Record<string, string>>,
  twoDiffer: (one: string, other: string, rows: number) =>
    `${one} and ${other} differ in ${rows} ${rows === 1 ? "row" : "rows"}`,
  recordsDiffer: (records: number, rows: number) =>
    `${records} records differ in ${rows} ${rows === 1 ? "row" : "rows"}`,
  whichAgrees: "Which one agrees with the paper?",
  delegatesDepend: (delegates: number) =>
    `${delegates} ${delegates === 1 ? "delegate depends" : "delegates depend"} on it.`,
  isRight: (source: string) => `${source} is right`,
  neither: "Neither: correct the figures",

  sameCounts: (places: string) => `${places} reported exactly the same counts`,
  andOthers: (places: string, others: number) => `${places} and ${others} more`,
  confirmed: "a second record agrees",
  sameCountsHint: "One of them may have sent another precinct's figures. Ask the chair what her sheet says.",
  sameCountsQuestion: "Please read us your sheet once more. Are these the figures of your own precinct?",

  breaksRules: (causes: number): string =>
    causes === 1 ? "The figures break a rule" : `The figures break ${causes} rules`,
  compareMarked: "Compare the marked figures with the paper.",
  withoutPaper: "If you do not have the paper, ask the chair.",
  inReview: "This precinct is under review",
  disputed: "A campaign disputes the figures",
  notInReview: "Check this precinct's figures",
  noReport: "Nothing counts for this precinct yet",
  effectFirst: "You see the effect before you sign.",

  callBack: {
    numbers: "To ask the chair, call a number from this list, never one that a caller gave.",
    hasReport:
      "A call alone changes nothing. If she reads you other figures, correct them here. With her card she can send them herself.",
    open: "Call the chair back, and take her figures",
    dial: "Call a number from this list, never one that a caller gave. Have the chair read every figure.",
    noNumber:
      "The list has no number for this precinct. Ask the county party for it. Never use one that a caller gave.",
    confirm: "We have called a number from our list or from the county party, and the chair has read us these figures.",
  },

  everyContest: "Every contest",
  totalWith: (figures: string) => `Total, including “${figures}”`,
  totalOf: (column: string, sum: string) => `${column}: ${sum} in all`,
  mayVote: (voters: string) => `${voters} may vote`,
  toElect: (delegates: string) => `${delegates} to elect`,
  notByRules: (group: string, delegates: string, given: string) => `${group} ${delegates}, by the rules ${given}`,
  also: (sentences: string) => `Also: ${sentences}`,

  correctHint: "Click a figure and type the right one. Changed figures are underlined.",
  seeEffect: "See the effect",
  back: "← Back, without signing",
  corrected: "Corrected figures",
  newFigures: "New figures",
  claimed: "The campaign claims",
  typePhotograph: "Type the figures from the photograph",
  spareCard: "spare card",
  withCorrections: "with the later corrections",
  callReplaced: "A report has replaced the figures of a call without a code",
  callReplacedHint: "The caller may not have been the chair. The report counts.",
  countsAfter: "counts after this decision",
  confirmEach: "Confirm each point",
  countAnyway: "I have seen this. The figures marked “counts after this decision” should count anyway.",
  untilSecond: "Nothing changes until a second reviewer signs.",
  staysInReview: "The precinct stays under review. Its next review can keep the figures anyway.",
  entersReview:
    "The precinct is under review afterwards: new figures are checked against the rules and every other record, also one that was passed over. Its next review can keep them anyway.",
  isConfirmed: "It is then listed as “Confirmed”.",
  othersEnter: (places: string) => `Also under review afterwards, because the counts are then the same: ${places}.`,
  othersLeave: (places: string) => `No longer under review afterwards, because the counts then differ: ${places}.`,
  tieOf: (names: string) => `a tie of ${names}`,
  returned: "Returned. It waits for a new decision.",
  lapsed: "This decision can no longer be signed",
  reasonGiven: "This decision has its first signature. Reason:",
  earlierComments: (comments: number) => `Comments from before the last decision: ${comments}`,
};

export type ReviewWords = typeof en;
