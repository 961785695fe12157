/** The texts of the publishers' page in English. */
export const en = {
  title: "What the results page shows",
  waiting: "Waits for a second publisher",
  change: "Change something",
  what: "What",
  where: "Where",
  kinds: {
    publish: "Show results",
    hold: "Withhold results",
    close: "Close the night",
    certify: "Certify the results",
  },
  scopes: { all: "Everything", county: "A county", unit: "A precinct" },
  choose: "Choose one",
  another: "Another precinct",
  everything: "all results",
  countyOf: (name: string) => `${name} County`,
  does: {
    publish: (what: string) => `Show ${what}`,
    hold: (what: string) => `Withhold ${what}`,
    close: () => "Close the night",
    certify: () => "Certify the results",
  },
  closes:
    "Reports that come later are still counted and marked as late. The totals of this moment are written into the log.",
  official: "These results become official",
  open: {
    missing: "Precincts that have not reported",
    unpublished: "Included, but not published",
    review: "Open reviews, including requested ones",
    disputes: "Unanswered disputes",
    decisions: "Decisions that wait for a second reviewer",
    calls: "Open calls",
    photos: "Photographs that are not typed yet",
  },
  outdated:
    "The results have changed since this proposal. Remove it. To certify the new totals, close the night again first.",
  closeFirst:
    "Choose “Close the night” first, also if it was closed before. That records the current totals, which you then certify.",
  corrects:
    "To correct a precinct: withhold it, let a reviewer open it in “All sheets” and correct it, then show it again.",
  reason: "Why? Everybody can read it.",
  recorded: "Results on record",
  included: (reported: string, all: string) => `Precincts included: ${reported} of ${all}.`,
  lead: (names: readonly string[]): string =>
    names.length > 1
      ? `Tied: ${names.join(", ")}.`
      : names.length === 1
        ? `“${names[0]}” leads.`
        : "No votes are shown.",
  leadChanges: (now: string, afterwards: string) => `Now: ${now} Afterwards: ${afterwards}`,
  changes: "What changes",
  now: "now",
  precincts: (before: string, after: string, reported: string) =>
    `Precincts shown now: ${before}; afterwards: ${after}. Reported: ${reported}.`,
  changesNothing: "No figure on the results page changes now.",
  staysPublic: (names: string) => `Still public, because they were shown by name: ${names}.`,
  staysWithheld: (names: string) => `Still withheld, because they were withheld by name: ${names}.`,
  alsoByName: (names: string) => `The same is signed for each of these, because an earlier act named them: ${names}.`,
  liftHolds: (names: string) => `Also show what was withheld by name: ${names}`,
  statement: "Your technical volunteer prints the statement to sign with the command “tally statement”.",
  hidesCertified: "The results are certified. While any are withheld, the results page calls them unofficial.",
  certifyAgain:
    "Figures have changed since the certification, and the results page calls them unofficial. A chair can change them alone. Let reviewers check each change before you certify again.",
  whatChanged: "See what has changed",
  closesToo: "The night is still open. Certifying closes it for good: later reports are marked as late.",
  undoes: (time: string) => `The opposite was decided at ${time}, after this proposal was made. Signing undoes that.`,
  early: (count: string, names: string) =>
    `Reports that came before the night began: ${count}. They count. Ask their chairs; two registrars can void a trial report. ${names}`,
  shows: (published: string, reported: string) =>
    `Precincts on the results page: ${published} of ${reported} that have reported.`,
  isClosed: "The night is closed.",
  isCertified: {
    certified: "The results are certified.",
    corrected: "The results were corrected after their certification.",
  } as Record<string, string>,
  sign: "Sign; the second publisher signs next",
  secondSigns: "You have signed. Nothing changes until the second publisher signs as well.",
  signedBy: (name: string | null, at: string) =>
    name === null ? `You signed this at ${at}.` : `${name} signed this at ${at}.`,
  because: (reason: string) => `Reason: ${reason}`,
  waitsForSecond: "The second publisher has to sign on this page; a command cannot do it.",
  signToo: "Sign too; it takes effect at once",
  takeBack: "Take it back",
  refuse: "Do not sign; remove it",
  isDone: (what: string) => `${what}: recorded.`,
  scans: "Photographs of paper sheets",
  scansLede: "The results page can show a sheet when two people have made sure that no name can be read on it.",
  noScans: "No photograph of a sheet has become a report yet.",
  states: { uncovered: "not shown", waiting: "waits for a second person", released: "shown", withdrawn: "taken back" },
  coverNames: "Cover every name and signature, then sign. The original stays at headquarters.",
  lookForNames: "Look at every line. Sign only if no name and no signature can be read.",
  isPublic: "The results page shows this copy while the precinct is published.",
  sheetOf: (name: string) => `The sheet of ${name}`,
  originalSheet: "The original photograph",
  addCover: "Add a cover",
  cover: (number: number) => `Cover ${number}`,
  coverKeys: "Or draw one with the mouse. Arrow keys move a cover, with Shift they resize it, Delete removes it.",
  signCopy: "Sign this copy",
  noNameShows: "No name shows: sign too",
  coverMore: "Cover more",
  takeBackScan: "Take it off the results page",
  otherSheets: "Other sheets",
  notConfirmed: "The registrars have not confirmed you yet. They run `tally headquarters admit`.",
  afterwards: "afterwards",
  nationalAfterwards: "National delegates afterwards:",
  ownRecorded: "The second publisher has signed your proposal.",
  takenBack: "You took your proposal back. It has changed nothing.",
  ownRemoved: "Your proposal was removed without a second signature. It has changed nothing.",
  noLongerWaits: "You have signed nothing: that proposal is no longer waiting.",
  cannotConfirm: "No node can confirm that this proposal is still waiting. Try again in a moment.",
  notOwn: "This is the other publisher's proposal. Yours waits too.",
  certifiesUnpublished:
    "You also certify the precincts that are withheld or not published: the figures below include them. The results page says “Certified” only once it shows them all.",
  withheldSince:
    "These results were withheld after this proposal was signed, so it cannot show them. Remove it; both publishers can sign a new one.",
  unseenRecord:
    "Nothing was signed: a precinct that this releases got a new record. Look at the figures again, then sign.",
  newRecord:
    "A precinct that this releases got a new record after the first signature. Remove the proposal; both publishers can sign a new one.",
  figuresAreLive:
    "The figures below are those of this moment, not of the first signature. Later reports and corrections are published too.",
  except: (what: string, names: string) => `${what}, except ${names}`,
  reasonMissing: "Type a reason first.",
  certifyAnyway: "Certify all the same.",
  firstOf: (proposals: number) => `1 of ${proposals}`,
  somethingElse: "Propose something else",
  removes: (what: string) => `Remove the signed proposal “${what}”?`,
  takesBackScan: "Take this sheet off the results page? Two people must sign to show it again.",
  published: "Published now",
  openPage: "Open the page",
  publishedByName: (names: string) => `Published by name: ${names}.`,
  withheld: "Withheld now",
  noHolds: "There is no hold.",
  neverPublished: (units: string) => `Reported, and never published: ${units}.`,
  keepsBack: (units: number) => `${units} reported`,
  release: "Release",
  notSecret: "Withheld figures are not secret: anybody can read them in the log.",
  allReadable: "Anybody can read every report.",
  holdHidesLittle:
    "This affects the results page and the feeds only. Anybody can still read withheld figures from the nodes.",
  embargo: {
    howToEnd: "The embargo ends only when two publishers sign “Show results”.",
    allOnly:
      "Under embargo you can only show everything. If one county or precinct were shown, other figures might be worked out from it.",
    ends: "This ends the embargo. Every report becomes public and cannot be hidden again.",
    early: (at: string): string => `It is too early: the release is planned for ${at}. End the embargo now anyway.`,
    stillVoting: (missing: string): string => `Precincts that have not reported and may still be voting: ${missing}.`,
    withheldToo: "Anybody can then read withheld figures from the nodes too.",
    totalsHash:
      "This puts a hash of the totals into the log. In a very small election the totals can be guessed from it, despite the embargo.",
    ended: "The embargo has ended. Anybody can read every report.",
    continues: "The embargo is still in force.",
    holdsLater: "Once the embargo ends, anybody can read withheld figures in the log.",
  },
};

export type PublishWords = typeof en;
