/**
 * The sentences for each check, in English. A page can provide the same ones in another language. They contain values
 * from the receipt and the election, so a page must insert them as text.
 */
export const english = {
  placed: (index: bigint, size: bigint) => `The report is entry ${index} of a log that had ${size} entries when this receipt was made.`,
  outside: (index: bigint, size: bigint) => `There is no entry ${index} in a log of ${size} entries.`,
  ownLog: (origin: string, election: string, manifest: bigint) =>
    `The log is \`${origin}\`, the one of election ${election}; the keys are those of manifest ${manifest}.`,
  tooSmall: (origin: string, size: bigint) => `The log \`${origin}\` cannot have had only ${size} leaves.`,
  otherLog: (origin: string, own: string) => `The receipt is of the log \`${origin}\`; this election's is \`${own}\`.`,
  notOwnLog: "Not checked: the log is not this election's.",
  included: (hashes: number, code: string) =>
    `${hashes === 1 ? "1 hash leads" : `${hashes} hashes lead`} from the report to the root of the log, so the log has it exactly as shown here. Its code is ${code}.`,
  notIncluded: "The hashes do not lead from the report to the root: the log does not contain it as shown here.",
  /** `nodes` is empty if all nodes sign with the log's own key. */
  logSigned: (nodes: string[]) => `The state of the log is signed ${nodes.length === 0 ? "with the log's own key" : nodes.map((node) => `by node ${node}`).join(", ")}.`,
  logSignedBadly: (name: string) => `The signature of the log, \`${name}\`, is not valid.`,
  logNotSigned: "No node that this bundle knows signed for the log.",
  cosigned: (nodes: string[], all: number, need: number, witnesses: string[]) =>
    `${nodes.length} of ${all} nodes (${nodes.join(", ")}) confirm that they have every entry up to there; ${need} are needed. `
    + (witnesses.length === 0 ? "No outside witness has signed yet." : `Outside witnesses that signed: ${witnesses.join(", ")}.`),
  cosignedBadly: (name: string) => `The cosignature of \`${name}\` is not valid.`,
  unknownLine: (name: string, id: string) => `A line of \`${name}\` was ignored: this bundle does not know its key ${id}.`,
  uncountedLine: (name: string, manifest: bigint) => `\`${name}\` signed too; manifest ${manifest} does not count it.`,
  /** The name in the line is untrusted text, so it is not shown. */
  strangeLine: "A line was ignored: it has a name that no key here can have, or repeats another line's.",
  hashAlone: "Not checked: the receipt names the report by its hash alone.",
  unknownKind: (kind: string) => `Not checked: the entry is of the kind \`${kind}\`, which this program does not know.`,
  malformed: (why: string) => `The report is not one that the log accepts: ${why}.`,
  otherElection: (election: string) => `The report is of another election, or of a rehearsal: it does not carry the fingerprint of ${election}.`,
  note: (type: string, unit: string | null, election: string) => `It is a note of type ${type}${unit === null ? "" : ` about unit ${unit},`} of election ${election}.`,
  /** `seq` is null for the first report. `totals` has the sums of its columns. */
  report: (seq: bigint | null, unit: string, name: string | undefined, election: string, totals: string | null) =>
    `It is ${seq === null ? "the first report" : `report ${seq}, a correction,`} of unit ${unit}${name === undefined ? "" : ` (${name})`} for election ${election}${totals === null ? "" : `: ${totals}`}.`,
  people: (attendees: bigint, first: bigint, final: bigint) =>
    `${attendees} people signed in, ${first} stood at first alignment, ${final} at final alignment`,
  noReport: "Not checked: there is no report to look at.",
  unknownSigners: "Not checked: who signed it, because this program does not know who may.",
  derived: "Nobody signs derived totals: the nodes compute them, and so can anyone.",
  /** `name` is that of the invalid line. */
  refused: (why: "wrong_count" | "wrong_signer" | "bad_signature", name: string | null) =>
    `The report's signatures are not valid: ${{
      wrong_count: "it does not have the signatures that it needs", wrong_signer: "somebody signed who may not sign such a report",
      bad_signature: "a signature of the report does not fit",
    }[why]}${name === null ? "" : ` (\`${name}\`)`}.`,
  noManifest: "Not checked: the manifest that names its signers is not in this bundle.",
  unknownKey: (name: string, manifest: bigint) =>
    `Not checked: the key \`${name}\` is not in manifest ${manifest} or its roll. It may have been enrolled later, and this bundle does not have the receipt of that.`,
  signedBy: (people: string[]) => `Signed by ${people.join(" and ")}.`,
  official: (name: string, role: string) => `${name}, of role ${role}`,
  /** The slots of a unit: the chair's key, the sealed spare key, and the secretary's key. */
  local: (slot: string, unit: string) =>
    `${slot === "s" ? "the secretary" : "the chair"} of unit ${unit}${slot === "b" ? ", with the sealed spare key" : ""}`,
};

/** The same sentences in any language. */
export type Sentences = typeof english;
