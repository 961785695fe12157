/** The texts of the page that checks receipts, in English. */
import type { Reason } from "../../../verifier/src/verify.ts";

/** A heading, the problem, and what to do. */
export type Told = readonly [title: string, sentence: string, advice: string];

const changed: Told = ["Not valid", "This receipt was changed after it was made.", "Ask for the original file again. By mail, have it sent in a ZIP archive."];
const otherElection: Told = ["Another election", "This receipt is for another election or for a rehearsal.", "Open this page at the address of that election."];

export const en = {
  title: "Check a receipt",
  lede: "A receipt proves which numbers a precinct sent. This page checks it on your own device, and shows whether the numbers count.",
  code: "Code or link from the receipt",
  codeHint: "The code has 18 letters and digits, such as G2HP-YXPC-V819-BHS9-FA. Did somebody read it to you? Then type the words: golf, two, hotel, papa …",
  check: "Check",
  or: "Or use a picture or a file",
  photograph: "Photograph the square code",
  file: "Open a receipt file",
  opened: "You can use this page without a network now.",
  maybeReset: "If this rehearsal was started again, the codes from before are no longer in its log.",
  checking: "Checking …",
  another: "Check another receipt",

  genuine: "Genuine",
  sent: (unit: string) => `${unit} sent exactly these numbers.`,
  entered: (unit: string) => `Headquarters recorded exactly these numbers for ${unit}.`,
  secondEntry: (unit: string) => `A second person recorded exactly these numbers for ${unit}.`,
  countedAgain: (unit: string) => `Headquarters checked ${unit} again and recorded exactly these numbers.`,
  entry: (unit: string | null) => `The election's log has exactly this entry${unit === null ? "" : ` about ${unit}`}.`,
  certification: {
    is: "This is a certification of the results. Compare its totals with those of the printed statement.",
    keys: "Signed with the publishers' keys",
    totals: "Certified totals",
    equivalents: "State delegate equivalents",
    result: "Total",
    unverified: "The totals could not be verified, so this does not confirm any printed figure. Connect to a network and check again. If the answer stays the same, ask the party.",
    now: {
      certified: "It is the newest certification, and its results stand.",
      corrected: "Corrected since certification: the totals below are no longer the current ones, or a name or an outcome has changed.",
      revoked: "This certification has ended, because one of its keys was revoked as stolen.",
      withheld: "Unofficial while results are withheld: the totals below include precincts that are not published.",
      replaced: "The publishers have certified the results again since. That certification replaces this one.",
    } as Record<string, string>,
    since: "See the current results",
  },
  outdated: "Does not count now",
  recorded: "Recorded",
  admittedSigners: "The nodes have checked who signed them. This page cannot, because the signers were admitted after the election was set up.",
  unknownSigner: (unit: string) => `The log has exactly these numbers for ${unit}. This page cannot check who signed them, because the key was added later. Ask headquarters.`,
  unread: (code: string) => `The log has a report with the code ${code}. To see its numbers, connect to a network and check again.`,
  lost: ["Genuine, but lost", "The receipt is valid, but the election's log has lost this entry.", "Keep the receipt, and call headquarters."] as Told,
  unchecked: "This page could not check whether the log still has this entry.",
  unconfirmed: "This page could not check with a majority of the election's computers whether these numbers count. What follows is the word of one.",
  upheld: "A reviewer has upheld a campaign's dispute of these numbers. They count until they are corrected.",
  onReceipt: "The numbers on this receipt",
  sheet: (unit: string): Told => [`The sheet of ${unit}`, "Its square code names the precinct, but not the numbers that were sent.", "To check those, type the receipt's code below."],
  fewConfirmed: (got: number, need: number): Told => ["Not proven yet", `${got} of the ${need} computers that are needed have signed for this report.`, "Keep the receipt, and check it again in a minute."],
  olderPage: ["Cannot be checked yet", "The nodes have signed this entry, but this page does not know its kind.", "Update this page: load it again with a network. If the answer stays the same, do not trust the entry, and ask the party."] as Told,
  olderElection: ["Cannot be checked yet", "This receipt is newer than the election's files on this device.", "Connect to a network and check again."] as Told,
  invalid: {
    outside_tree: changed, no_log_signature: changed, bad_line: changed, too_few_nodes: changed, not_included: changed, malformed_entry: changed,
    bad_signature: changed, wrong_count: changed, wrong_log: otherElection, wrong_election: otherElection,
    wrong_signer: ["Not valid", "The person who signed this report may not report for this precinct.", "Call headquarters."],
  } satisfies Record<Reason, Told> as Record<Reason, Told>,

  group: "Group",
  people: "People present",
  columns: { first: "First align\u00adment", final: "Final align\u00adment", delegates: "Dele\u00adgates" } as Record<string, string>,
  othersZero: "Every group that is not listed has 0.",

  now: "What counts now",
  asking: "Asking the election's computers …",
  standing: {
    received: "Reported once. These numbers count. No second record confirms them yet.",
    verified: "Confirmed. These numbers count. A second record or a review confirms them.",
    held: "Under review. Headquarters is checking this report. Its numbers may change.",
  } as Record<string, string>,
  notReleased: "Not published. These numbers are not in the public results now.",
  replaced: (unit: string) => `Another report counts for ${unit} now.`,
  seeNewer: "Check the report that counts now",
  nothingCounts: (unit: string) => `No report counts for ${unit} now.`,
  cannotAsk: "Connect to a network to see whether these numbers still count.",
  seeUnit: (unit: string) => `See ${unit} in the results`,

  embargo: {
    title: "Under embargo",
    hasEntry: (index: string) => `The election's computer says that it has this code, as log entry ${index}. That is only its word: this page cannot verify it yet.`,
    later: (time: string, day: string) => `The receipt contains figures, so it can be fetched only when the embargo ends. The announced time is ${time}, ${day}. A receipt file can be checked now.`,
    closed: "The figures cannot be fetched or verified before the embargo ends.",
    doNotShare: "This receipt and the address of this page contain the figures. Do not share them until the embargo ends.",
    notCompared: "This page can compare these numbers with the current report when the embargo ends.",
  },

  steps: "How this was checked",
  stepsHint: "Your own device made each of these checks.",
  signed: "The report as it was signed",
  election: "Is this the right election?",
  fingerprintHint: "The election's keys came from this website. To make sure that they are genuine, compare this fingerprint with the one that was published before the night:",
  fingerprint: "Or type the published fingerprint",
  fits: "This is the published election.",
  otherFingerprint: "That is another election's fingerprint. Do not trust this answer, and call headquarters.",
  misreadFingerprint: "This fingerprint has a mistake, or is not complete yet.",
  shortFingerprint: "The beginning is right. Compare the long fingerprint as well, because two elections can be made to share a short one.",

  slip: {
    letter: (typed: string, letter: number, group: number, right: string) => `Letter ${letter} of group ${group} is wrong. You have ${typed}; it must be ${right}.`,
    swapped: (group: number, right: string) => `Two letters are swapped. Group ${group} must be ${right}.`,
    missing: (group: number, right: string) => `A letter is missing. Group ${group} must be ${right}.`,
    extra: (group: number, right: string) => `There is one letter too many. Group ${group} must be ${right}.`,
  },
  slipTitle: "One mistake in the code",
  checkRight: "Check the corrected code",
  problems: {
    empty: ["Nothing to check yet", "Type the code from the receipt, or open its file.", ""],
    other: ["Not a receipt", "This is neither a receipt nor its code.", "Type the 18 letters and digits from the receipt, or open the receipt file."],
    practice: ["Only practice", "This receipt is from practice. Nothing was sent.", "On caucus night, use the receipt that you get for your real report."],
    spare: ["A spare sheet", "The square code of this sheet names no precinct.", "Type the receipt's code that was written on the sheet or on its stub."],
    foreign: ["Another election", "This sheet was printed for another election or for a rehearsal.", "Open this page at the address on the sheet's stub."],
    card: ["Keep this secret", "This is a chair's card, not a receipt.", "Do not show it to anybody."],
    changed, unknown: ["Not found", "The election's log has no report with this code.", "Compare the code with the receipt. If it is the same, call headquarters."],
    offline: ["No connection", "To find a report by its code, this page needs a network.", "Connect and check again, or open the receipt file, which works without a network."],
    pending: ["Not proven yet", "The report has arrived, but too few computers have signed for it.", "Check it again in a minute."],
    election: ["Cannot be checked", "The election's files that this website sent are not valid.", "Open this page at another address of the election, or call headquarters."],
    untrue: ["Cannot be checked", "This website sent another report than the one you asked for.", "Open this page at another address of the election, or call headquarters."],
    blurred: ["No code found", "This picture shows no square code that can be read.", "Hold the phone straight above the code, so that it is sharp and fills half of the picture."],
    misread: ["A mistake in the code", "At least one letter of the code is wrong.", "Compare it with the receipt, group by group."],
  } satisfies Record<string, Told> as Record<string, Told>,
  wrongLength: (letters: number): Told => ["A mistake in the code", `The code has 18 letters and digits, and you have ${letters}.`, "Compare it with the receipt, group by group."],
  wrongWord: (word: string, place: number): Told => ["A mistake in the code", `Word ${place}, “${word}”, is not in the telephone alphabet.`, "Have that letter read again."],
};

export type CheckWords = typeof en;
