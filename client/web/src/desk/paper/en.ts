/** The texts about paper sheets at headquarters, in English. */
import type { Canvass } from "../../shared/api.ts";

export const en = {
  tab: "Paper",
  title: "Type a paper sheet",
  finishFirst: (queue: string) => `You have an open item under “${queue}”. Finish it or pass it on first.`,

  find: "Scan the sheet's code, or search for its precinct",
  useCamera: "Scan with the camera",
  stopCamera: "Turn the camera off",
  holdCode: "Hold the square code in front of the camera.",
  usePicture: "Read the code from a picture",
  noCamera: "This page cannot use a camera. Allow it in the browser, or search for the precinct.",
  noCodeOnPicture: "No sheet's code was found in this picture. Take it from closer, or search for the precinct.",
  noSheetCode: "This is not the code of a sheet. Scan the square code at its top, or search for the precinct.",
  otherElection: "This sheet was printed for another election or rehearsal. Do not type it. Give it to a supervisor.",
  spare: "This is a spare sheet, so its code names no precinct. Search for the precinct that is written on it.",
  unknownPrecinct: (id: string) =>
    `The election has no precinct ${id} now. Search for its name. If it was merged or closed, ask a supervisor.`,

  paperSheet: "paper sheet",
  another: "Another sheet",
  discards: "Leave this sheet? What you have typed is discarded.",
  leavesSigned: "Leave this sheet? Your entry may not be recorded. Scan the sheet again later to find out.",
  typedAlready: (day: string, time: string) =>
    `This precinct's paper was typed already, on ${day} (${time}). If your own entry differs, you cannot replace it: another operator types the sheet, and reviewers decide.`,
  ownReport:
    "You signed this precinct's current figures, so you cannot check them. Give the sheet to another operator or to a supervisor.",
  areSigned: "Have chair and secretary signed?",
  bothSigned: "Yes, both have signed",
  notSigned: "No: pass it to the reviewers",
  unsignedComment: "The paper sheet lacks the signature of the chair or the secretary.",
  unreadable: "I cannot read it",
  unreadFigure: (figure: string) => `${figure}: type the number, or choose “I cannot read it”.`,
  passesOn: "Pass this sheet to the reviewers? What you have typed is discarded.",
  unreadComment: "The paper sheet cannot be read, so it was not typed.",

  /** The heading above the grid, and the line below it. */
  notYet: ["The sheet", "Nothing is typed in this step."] as [string, string],
  retype: ["Type the marked figures again", "Type 0 for an empty box."] as [string, string],
  typeAll:
    "Type the figures column by column, and press Enter after each. An empty field counts as 0. Go by the names: a candidate who was added by hand may be in another row here.",
  countedOnce:
    "This precinct elects one delegate and counts once. If the paper has only one count, type it under both First and Final.",
  typeAgain: "These figures differ from the report. Read them on the paper once more, and type them again:",
  stillDiffer: "You typed these figures the same twice, and they differ from the report:",
  manyDiffer: (place: string) => `Many figures differ. Is this the sheet of ${place}? If not, choose “Another sheet”.`,
  allEqual: "All figures equal those of the report.",
  proofread: "This precinct has no report to compare with. Check each figure against the paper before you sign.",
  willAgree: "Sign to record that the paper agrees.",
  willDiffer: "Signing sends the precinct to review, and you cannot take it back. It changes no total.",
  willWait: "Your figures count once two reviewers adopt them.",
  overtaken: "Nothing is signed yet, because the precinct has just changed. Your figures were compared again.",
  keyWaits: "Nothing is signed yet. Sign again once the registrars have confirmed you.",

  agrees: (place: string) => `${place}: recorded. The paper agrees with the report.`,
  agreesInReview: (place: string) =>
    `${place}: recorded. The paper agrees with the report, but the precinct is under review.`,
  differs: (place: string) => `${place}: recorded. The paper differs from the report.`,
  onlyPaper: (place: string) => `${place}: recorded. The precinct has no report, so these figures do not count yet.`,
  notCompared: (place: string) => `${place}: recorded, but no node has said whether the paper agrees.`,
  passedOn: (place: string) => `${place}: no figures were recorded. A comment on the precinct says why.`,
  piles: { checked: "Put it with the checked sheets.", reviewers: "Put it on the reviewers' pile." },

  pile: "Review a paper sheet",
  pileLede: "Take a sheet from the reviewers' pile. Unsigned and unreadable sheets are only there, in no list.",
  waiting: "Typed sheets that wait for a decision",
  holdUnsigned: "Unsigned sheet: put under review",
  adopt: "Adopt the paper's figures",
  notAsTyped: (change: string) => `This is not what the operator typed from the paper. ${change}.`,
  leaveOut: "Close without counting anything",
  adoptHint:
    "This precinct has no report, only its paper sheet. Compare each figure with the paper. They count once two reviewers have signed.",
  nothingCounts:
    "This precinct has no report and no typed paper, so nothing counts for it. If its chair has no card and no code, call her back.",

  readingCanvass: "Counting the paper sheets…",
  /** Nodes write these two lines in English, as `tally certify` shows them. */
  summary: ({ summary }: Canvass) => summary,
  outlook: ({ outlook }: Canvass) => outlook,

  /** In the order of the filter. */
  states: {
    missing: "missing",
    photograph: "photograph only",
    "only-paper": "paper only",
    differs: "differs",
    overruled: "overruled",
    agrees: "agrees",
  } as Record<string, string>,
};
