/** The texts of the results page in English. The compiler checks that every other language has the same ones. */
import { one, table } from "./forms.ts";
import { en as report } from "./report/en.ts";

const precincts = (units: number): string => one(units, "precinct", "precincts");
const partOf = (part: string, all: string): string => `${part} of ${all} ${all === "1" ? "precinct" : "precincts"}`;
const isOrAre = (part: string, all: string): string => (part === "1" || all === "1" ? "is" : "are");
const shareOf =
  (single: string, several: string) =>
  (part: string, all: string, isTie: boolean): string =>
    `${part} of ${all} ${all === "1" ? single : several}${isTie ? " each" : ""}`;

export const en = {
  ...report,

  tag: {
    none: "No results yet",
    unpublished: "Not published",
    unofficial: "Unofficial",
    certified: "Certified",
    corrected: "Corrected since certification",
    withheld: "Unofficial while the totals are incomplete",
    copy: "Old copy",
  },
  updated: (time: string, day: string) => `Updated ${time}, ${day}`,
  archived: (time: string, day: string) => `Archive. Figures of ${time}, ${day}`,
  ago: (seconds: number) => `${one(seconds, "second", "seconds")} ago`,
  partMissing: "A part of this page cannot be loaded now. The page keeps trying.",
  unavailable: "Not available right now",
  unreachable: "The results cannot be loaded now. This page keeps trying, so leave it open.",
  old: (seconds: number) =>
    `These figures are ${seconds < 120 ? one(seconds, "second", "seconds") : one(Math.floor(seconds / 60), "minute", "minutes")} old`,

  nobodyReported: "No precinct has reported yet",
  resultsExpected: (time: string, day: string) => `First results are expected after ${time}, ${day}`,
  nothingPublished: "Precincts are reporting. No results are published yet",
  allWithheld: "Results are withheld",
  updatesItself: "This page updates by itself.",
  atStake: (delegates: string) => `${delegates} national delegates are at stake.`,
  candidates: "Candidates, A to Z",

  fewIn: (units: number) => `Results of ${precincts(units)} are in.`,
  shareIn: (share: string) => `${share} of precincts are in.`,
  sharePublished: (share: string) => `${share} of precincts are published.`,
  allIn: "All precincts are in.",
  certifiedOn: (day: string) => `Certified as of ${day}.`,
  neverReported: (units: number) => `${one(units, "precinct has", "precincts have")} not reported.`,
  stillInReview: (units: number) => `${one(units, "precinct is", "precincts are")} included while under review.`,
  afterCertifying: "after the certification",
  correctedSince: (day: string) => `The results were corrected after their certification on ${day}.`,
  certifiedButWithheld: "The full results were certified. This page is unofficial while any of them are left out.",
  recovered: (time: string, day: string) =>
    `The log was recovered from a copy at ${time}, ${day}. What the copy lacked counts only if it was sent again.`,
  notCertified: "These results are not certified.",
  withheld: (name: string, units: number) =>
    name === ""
      ? `Withheld: ${units === 0 ? "all results" : precincts(units)}.`
      : `Left out of the totals: ${name}${units > 1 ? `, ${precincts(units)}` : ""}.`,
  reasonGiven: "Reason:",
  theirReason: "The publishers' reason:",

  dataSet: table({ delegates: "State delegates", final: "Final alignment", first: "First alignment" }),
  votes: "Votes",
  candidate: "Candidate",
  share: "Share",
  withdrawn: "Withdrawn",
  otherCandidates: (groups: number) => `${groups} others`,
  fewer: "Show fewer",
  ofNational: (all: string) => `Of ${all}, by these results.`,
  nationalAre: (all: string) => `The ${all} national delegates, by these results:`,
  includesImpossible: (units: number) => `Includes ${precincts(units)} whose figures cannot be right.`,
  ofThemImpossible: (part: string) => `(${part} of them on sheets that cannot be right)`,
  aboutImpossible: "Includes figures that cannot be right.",
  impossibleTitle: (units: string) => `Figures that cannot be right (${units})`,
  explainImpossible:
    "The numbers on these sheets contradict each other, such as more votes than voters. They count as reported until they are corrected.",
  precinctsIn: (part: string, all: string) => `${partOf(part, all)} ${isOrAre(part, all)} in`,
  precinctsPublished: (part: string, all: string) => `${partOf(part, all)} ${isOrAre(part, all)} published`,
  /** The states of a precinct, on every page. */
  state: table({
    verified: "Confirmed",
    received: "Reported once",
    held: "Under review",
    unpublished: "Not published",
    silent: "Not reported",
    voided: "Report taken out",
    closed: "Closed",
    merged: "Merged",
  }),
  /** A state after a number of precincts. */
  afterNumber: (state: string, _units: number) => state.toLowerCase(),

  whoLeads: "Who leads in each county",
  selectCounty: "Select a county for its precincts",
  aboutMap: (set: string) => `${set}. Pale to strong: a lead of under 5, 5 to 10, over 10 points.`,
  inOf: (part: string, all: string) => `${part} of ${all} in`,
  tied: "Tie",
  noLeader: "No leader yet",
  writeInsAhead: "Write-ins are ahead",
  nobodyLeads: "No leader",
  and: "and",
  aboutLeads: {
    votes: "The candidate with the most votes in each precinct.",
    answer: "The leading answer in each precinct.",
    people: "The largest group in each precinct's final alignment.",
  },
  ofVotes: shareOf("vote", "votes"),
  ofPeople: shareOf("person", "people"),
  largestCounties: (shown: number, all: string) => `The ${shown} largest of ${all} counties.`,
  find: "Find a county or precinct",
  leadIn: (set: string) => `${set}: lead, in points`,
  precinctsShown: "Precincts shown",
  showAllCounties: (all: string, hasSatellites: boolean) =>
    `Show all ${all} counties${hasSatellites ? " and the satellite caucuses" : ""}`,
  moreFound: (more: string) => `${more} more. Type more of the name.`,
  noSuchPlace: "No county or precinct has that name.",

  edits: "Changes to the election",
  edit: {
    add: "Candidate added",
    withdraw: "Candidate withdrawn",
    ruling: "Party’s ruling in favour of",
    group: "Candidate’s name",
    contest: "Contest’s name",
    county: "County’s name",
    unit: "Precinct’s name",
    district: "Precinct’s district",
    title: "Title",
    telephone: "Telephone number",
  } as Record<string, string>,
  formerly: "before:",
  noChanges: "No figure has been corrected.",
  allChanges: (changes: string) => `All ${changes} changes`,
  changedCell: (cell: string, is: string, was: string) => `${cell}: ${is}, not ${was}.`,
  moreCells: (cells: number) => `And ${one(cells, "more figure", "more figures")}.`,
  reviewEnded: "The review has ended.",
  holdEnded: "It is in the totals again.",
  change: table({
    report: "reported after the close",
    correction: "corrected its report",
    afterCall: "had figures from a call without a code, which were replaced",
    void: "had a report taken out by two registrars",
    take: "has the figures that reviewers chose among its records",
    adopt: "was corrected by two reviewers",
    counted: "has its first figures, which two reviewers accepted",
    recount: "has the figures of a recount now",
    held: "was put under review",
    disputed: "was disputed by a campaign",
    answered: "has an answer to its dispute",
    recanvassed: "was checked again by two reviewers, who changed nothing",
    recounted: "has a recount that was not adopted",
    withheld: "was left out of the totals by the publishers",
    roster: "was changed in the list of precincts",
  }),
  joinedBy: (name: string) => `had ${name} merged into it`,
  mergedInto: (name: string) => `was merged into ${name}`,
  mark: table({
    corrected: "corrected",
    disputed: "disputed",
    recanvassed: "checked by two reviewers",
    recounted: "recounted",
    late: "late",
  }),
  /** Where a precinct's figures come from, by the kind of their note. */
  origin: table({ recanvass: "Figures entered by two reviewers", recount: "Figures of a recount" }),
  countsAsReportedOnce: "The totals list this precinct as “reported once” until a second record has the same figures.",
  notPublishedYet: "This precinct has reported. Its figures are not published yet, and are in no total.",

  people: "People",
  shareOfDelegates: "Share of the delegates",
  needs: (needed: number, share: string, people: number) =>
    `A group needs ${one(needed, "person", "people")} for a delegate: ${share} of ${people}, rounded`,
  roundedTo: (share: string, to: number) => `${share}, rounded to ${to}`,
  raisedTo: (share: string, to: number) => `${share}, but at least ${to}`,
  givesOneUp: (name: string, to: number) => `${name} is furthest above its share, gives one up and has ${to}`,
  getsOneMore: (name: string, to: number) => `${name} is closest to another delegate, gets one more and has ${to}`,

  allResults: "All results",
  everyFigure: "Every figure comes from a signed record.",
  download: "Download CSV",
  checkLog: "Check the log",
  howCounted: "How it is counted",
  awardMethod: [
    ["First alignment", "The people who stood for each candidate at the first count."],
    ["Final alignment", "The people who stood for each candidate at the end, after small groups could join others."],
    [
      "State delegates",
      "Each precinct elects delegates to its county's convention. This figure is what they are worth at the state convention. It ranks the candidates.",
    ],
    ["National delegates", "How the delegates to the national convention would be divided by the state delegates."],
  ],
  method: [
    [
      "Reported once",
      "The figures come from one record: a signed report, or a sheet that reviewers chose. No second record confirms them yet.",
    ],
    ["Confirmed", "A second record has the same figures, or reviewers have accepted them unchanged."],
    [
      "Under review",
      "Something does not add up, or two records differ. The figures are in the totals, and can still change.",
    ],
    ["Not published", "The precinct has reported, but the publishers do not show its figures. They are in no total."],
    [
      "Certified",
      "Two publishers have signed the totals. Until then the results are unofficial. They are no longer certified if a figure or a name changes.",
    ],
  ],

  column: table({
    attendees: "people present",
    first: "first alignment",
    final: "final alignment",
    delegates: "delegates",
  }),
  note: table({
    submission: "report",
    attest: "second entry",
    review: "review",
    void: "taken back",
    dispute: "dispute",
    answer: "answer",
    recanvass: "figures entered by two reviewers",
    recount: "recount",
    correction: "correction by two reviewers",
    publish: "published",
    hold: "left out of the totals",
    enrol: "key enrolled",
    revoke: "key revoked",
    roster: "list of precincts",
    close: "night closed",
    certify: "results certified",
    ruling: "the party's ruling",
  }),
  noReportYet: "This precinct has not reported yet.",
  signedInAndElects: (people: string, delegates: string) =>
    `${people} people signed in, and the precinct elects ${delegates} ${delegates === "1" ? "delegate" : "delegates"}.`,
  byRules: (delegates: string) => `by the rules ${delegates}`,
  photographs: "Headquarters has a photograph of the paper sheet. It is not public, because the sheet has names on it.",
  fingerprint: "The photograph's fingerprint in the public log (SHA-256)",
  isOpen: "Under review.",
  scanOf: (precinct: string) => `Paper sheet of ${precinct}`,
  aboutScan:
    "The paper sheet. Names are covered, and two people have released this copy. The photograph itself is not public.",
  accepted: (reviewers: number, sentence: string, reason: string) =>
    `${reviewers === 1 ? "A reviewer has" : `${reviewers} reviewers have`} accepted these figures despite this: ${sentence} “${reason}”`,
  record: "Everything on record",
  leaf: (leaf: string) => `Log entry ${leaf}`,
  dataSets: "Which figures",
  counties: "Counties",
  county: "County",
  precincts: "Precincts",
  national: "National delegates",
  changes: "Corrections",
  noneMissing: "All precincts have reported.",
  notReported: (units: string) => `Not reported (${units})`,
  inReview: (units: string) => `Under review (${units})`,
  openTitle: "Not reported or under review",
  aboutReview:
    "Something on these precincts' sheets does not add up, or two reports differ. Headquarters checks them. Their figures are part of the results, and can still change.",
  noFigures: "There are no results here yet.",
  nonePublished: "No published results",
  mapLabel: "Map of the counties; the table below has the same figures",
};

export type Words = typeof en;
