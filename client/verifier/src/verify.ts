/**
 * Verifies a receipt offline with an election. All possible checks are made, each has one sentence as its result, and
 * the verdict follows from them. "Recorded" means that the report is in the log as shown. Whether it is still the
 * unit's current report can only be found in the log.
 */
import { equal } from "./bytes.js";
import { codeOf } from "./code.js";
import { Election, Version, chairKey, inForce, inForceAtLeaf, latest, recoveryOf } from "./election.js";
import { Edit } from "./edits.js";
import { Figures } from "./figures.js";
import { Leaf, SignerRule, isOf, parseEntry, unknownKind } from "./leaf.js";
import { Manifest, logKey, receiptQuorum } from "./manifest.js";
import { rootFromPath } from "./merkle.js";
import { Malformed, SignatureLine, SignedNote, VerifierKey, checkpointText, claims, cosignedAt, repeats, verifies } from "./note.js";
import { quorumMet } from "./policy.js";
import { Receipt } from "./receipt.js";
import { Rules } from "./rules.js";
import { Sentences, english } from "./sentences.js";

export type Reason =
  | "outside_tree" | "wrong_log" | "no_log_signature" | "bad_line" | "too_few_nodes" | "not_included"
  | "malformed_entry" | "wrong_election" | "bad_signature" | "wrong_signer" | "wrong_count";

export interface Check { name: string; result: "passed" | "failed" | "not_checked"; reason?: Reason; sentence: string }

export type Verdict =
  | { kind: "recorded" | "recorded_unread"; level: "receipt" | "final"; manifest: bigint; signers: string[]; lost: Manifest["recovered"] }
  | { kind: "not_yet_witnessed"; need: number; got: number }
  | { kind: "needs_newer_bundle"; manifest: bigint }
  | { kind: "needs_newer_program" }
  | { kind: "invalid"; reason: Reason };

export interface Verification { checks: Check[]; ignored: string[]; verdict: Verdict; summary: string; code: string; leaf: Leaf | null }

const passed = (name: string, sentence: string): Check => ({ name, result: "passed", sentence });
const failed = (name: string, reason: Reason, sentence: string): Check => ({ name, result: "failed", reason, sentence });
const skipped = (name: string, sentence: string): Check => ({ name, result: "not_checked", sentence });

/**
 * `say` has the sentences for the checks. The summary is always in English. Programs should use the verdict, which has
 * the same information.
 */
export function verify(receipt: Receipt, election: Election, say: Sentences = english): Verification {
  const { origin, size } = receipt.signed.checkpoint;
  const version = inForce(election, origin, size);
  const lines = version === null ? null : examineLines(receipt, election, version, say);
  const read = readReport(receipt, election, say);
  const author = examineAuthor(receipt, election, read, say);
  const checks = [
    place(receipt, say),
    originCheck(receipt, election, version, say),
    lines?.log ?? skipped("log signature", say.notOwnLog),
    lines?.cosignatures ?? skipped("cosignatures", say.notOwnLog),
    inclusion(receipt, say),
    read.check,
    author.check,
  ];
  const asOf = (version ?? latest(election)).manifest.version;
  const verdict = judge(checks, receipt, election, lines, asOf, read.leaf);
  const summary = summarize(verdict, receipt, read.leaf, author.unknown);
  return { checks, ignored: lines?.ignored ?? [], verdict, summary, code: codeOf(receipt.leaf), leaf: read.leaf };
}

/** Missing signatures decide the verdict only if no other check has failed. */
function judge(checks: Check[], receipt: Receipt, election: Election, lines: Lines | null, asOf: bigint, leaf: Leaf | null): Verdict {
  const reasons = checks.flatMap(({ reason }) => (reason === undefined ? [] : [reason]));
  const wrong = reasons.find((reason) => reason !== "too_few_nodes" && reason !== "no_log_signature");
  if (wrong !== undefined) return { kind: "invalid", reason: wrong };
  const [short] = reasons;
  if (lines === null) return { kind: "invalid", reason: "wrong_log" };
  if (short !== undefined && lines.otherNodes) return { kind: "needs_newer_bundle", manifest: asOf };
  if (short === "too_few_nodes") return { kind: "not_yet_witnessed", need: lines.need, got: lines.nodes.length };
  if (short !== undefined) return { kind: "invalid", reason: short };
  // An entry that gives no leaf and fails no check is of an unknown kind.
  if (receipt.entry !== null && leaf === null) return { kind: "needs_newer_program" };
  const kind = receipt.entry === null ? "recorded_unread" : "recorded";
  const lost = lostIn(receipt, election);
  return { kind, level: lines.level, manifest: asOf, signers: [...lines.nodes, ...lines.witnesses], lost };
}

/** The recovery that continued the receipt's log without its leaf, if there was one. */
function lostIn({ index, signed: { checkpoint: { origin } } }: Receipt, election: Election): Manifest["recovered"] {
  const recovered = recoveryOf(election, origin);
  return recovered !== null && index >= recovered.size ? recovered : null;
}

const WHY: Record<Reason, string> = {
  outside_tree: "the leaf lies outside the tree",
  wrong_log: "it is of another log",
  no_log_signature: "no known node signed for the log",
  bad_line: "a signature on the state of the log does not fit",
  too_few_nodes: "too few nodes cosigned",
  not_included: "the report is not in the tree",
  malformed_entry: "the report is malformed",
  wrong_election: "the report is of another election",
  bad_signature: "a signature of the report does not fit",
  wrong_signer: "somebody signed the report who may not",
  wrong_count: "the report has fewer or more signatures than its type has",
};

function summarize(verdict: Verdict, receipt: Receipt, leaf: Leaf | null, unknown: string | null): string {
  switch (verdict.kind) {
    case "invalid":
      return `NOT A RECEIPT: ${WHY[verdict.reason]}.`;
    case "not_yet_witnessed":
      return `NOT YET RECEIPTED: ${verdict.got} of the ${verdict.need} nodes needed have confirmed it. Keep the report and fetch the receipt again.`;
    case "needs_newer_bundle":
      return `CANNOT TELL: nodes signed that manifest ${verdict.manifest} does not name. Fetch the newer election bundle and check again.`;
    case "needs_newer_program":
      return "CANNOT TELL: the nodes have signed this entry, but this program does not know its kind. Update this program and check again. If it is the newest release, do not trust the entry.";
    case "recorded":
    case "recorded_unread": {
      const level = verdict.level === "final" ? ", final" : "";
      const what = leaf === null ? `a report with the code ${codeOf(receipt.leaf)}`
        : `the ${leaf.type}${leaf.unit === null ? "" : ` of unit ${leaf.unit}`}`;
      const caveat = leaf === null ? " Its content is in the note, which was not given."
        : unknown === null ? "" : ` This bundle does not show who signed it (${unknown}).`;
      const lost = verdict.lost === null ? ""
        : ` LOST SINCE THEN: the log that continued from \`${verdict.lost.origin}\` begins with only ${verdict.lost.size} of its leaves. This receipt proves it; send the note again.`;
      return `RECORDED${level}: ${what} is leaf ${receipt.index} of the log, confirmed by ${verdict.signers.join(", ")}, as of manifest ${verdict.manifest}.${caveat}${lost}`;
    }
  }
}

function place({ index, signed: { checkpoint: { size } } }: Receipt, say: Sentences): Check {
  return index < size ? passed("place", say.placed(index, size)) : failed("place", "outside_tree", say.outside(index, size));
}

function originCheck({ signed: { checkpoint: { origin, size } } }: Receipt, election: Election, version: Version | null, say: Sentences): Check {
  if (version !== null) return passed("origin", say.ownLog(origin, election.id, version.manifest.version));
  const own = latest(election).manifest.origin;
  return failed("origin", "wrong_log", own === origin ? say.tooSmall(origin, size) : say.otherLog(origin, own));
}

function inclusion({ index, leaf, path, signed: { checkpoint: { size, root } } }: Receipt, say: Sentences): Check {
  const reached = rootFromPath(index, size, leaf, path);
  return reached !== null && equal(reached, root)
    ? passed("inclusion", say.included(path.length, codeOf(leaf)))
    : failed("inclusion", "not_included", say.notIncluded);
}

interface Lines {
  log: Check;
  cosignatures: Check;
  nodes: string[];
  witnesses: string[];
  need: number;
  level: "receipt" | "final";
  ignored: string[];
  /** Whether some lines name nodes of this log that the version in force does not have. */
  otherNodes: boolean;
}

/** Verifies every line with the keys of the version in force, and counts distinct keys. */
function examineLines({ signed }: Receipt, election: Election, version: Version, say: Sentences): Lines {
  const { checkpoint } = signed;
  const { manifest } = version;
  const logs: string[] = [];
  const nodes: string[] = [];
  const witnesses: string[] = [];
  const ignored: string[] = [];
  let badLog: string | null = null;
  let badCosigner: string | null = null;
  let otherNodes = false;
  // The log's own key does not identify a node. If each node has a separate log key, it does.
  const ofLog = logKey(manifest) !== null;
  for (const line of signed.lines) {
    const log = manifest.nodes.find((one) => claims(one.log, line));
    const node = manifest.nodes.find((one) => claims(one.cosigner, line));
    const witness = manifest.witnesses.find((one) => claims(one.key, line));
    if (log !== undefined) {
      const fits = verifies(log.log, checkpointText(checkpoint), line) && !repeats(signed, log.log);
      if (fits) logs.push(log.id);
      else badLog = line.name;
    } else if (node !== undefined) {
      if (cosignedAt(node.cosigner, checkpoint, line) !== null && !repeats(signed, node.cosigner)) nodes.push(node.id);
      else badCosigner = line.name;
    } else if (witness !== undefined) {
      if (cosignedAt(witness.key, checkpoint, line) !== null && !repeats(signed, witness.key)) witnesses.push(witness.id);
      else badCosigner = line.name;
    } else {
      const known = elsewhere(election, line);
      const fits = known !== null && !repeats(signed, known.key)
        && (verifies(known.key, checkpointText(checkpoint), line) || cosignedAt(known.key, checkpoint, line) !== null);
      if (known !== null && !fits) {
        badCosigner = line.name;
        continue;
      }
      const ofThisLog = line.name === checkpoint.origin || line.name.startsWith(`${checkpoint.origin}/`);
      otherNodes ||= known === null ? ofThisLog : known.isNode;
      ignored.push(known === null ? say.unknownLine(line.name, line.id) : say.uncountedLine(line.name, manifest.version));
    }
  }
  ignored.push(...signed.uncounted.map(() => say.strangeLine));
  const ids = new Set([...nodes, ...witnesses]);
  const need = receiptQuorum(manifest);
  const cosigned = say.cosigned(nodes, manifest.nodes.length, need, witnesses);
  return {
    log: badLog !== null ? failed("log signature", "bad_line", say.logSignedBadly(badLog))
      : logs.length === 0 ? failed("log signature", "no_log_signature", say.logNotSigned)
        : passed("log signature", say.logSigned(ofLog ? [] : logs)),
    cosignatures: badCosigner !== null ? failed("cosignatures", "bad_line", say.cosignedBadly(badCosigner))
      : quorumMet(version.receiptPolicy, ids) ? passed("cosignatures", cosigned)
        : failed("cosignatures", "too_few_nodes", cosigned),
    nodes, witnesses, need, ignored, otherNodes,
    level: version.finalPolicy !== null && quorumMet(version.finalPolicy, ids) ? "final" : "receipt",
  };
}

/** A key of another version, or of a spare. */
function elsewhere(election: Election, line: SignatureLine): { key: VerifierKey; isNode: boolean } | null {
  for (const { manifest } of election.versions) {
    const machines = [...manifest.nodes, ...manifest.spares].flatMap(({ log, cosigner }) => [log, cosigner]);
    const node = machines.find((key) => claims(key, line));
    if (node !== undefined) return { key: node, isNode: true };
    const witness = manifest.witnesses.find(({ key }) => claims(key, line));
    if (witness !== undefined) return { key: witness.key, isNode: false };
  }
  return null;
}

interface Read { check: Check; leaf: Leaf | null; note: SignedNote | null }

function readReport({ entry }: Receipt, election: Election, say: Sentences): Read {
  const name = "report";
  if (entry === null) {
    return { check: skipped(name, say.hashAlone), leaf: null, note: null };
  }
  let read: { leaf: Leaf; note: SignedNote | null };
  try {
    read = parseEntry(entry);
  } catch (error) {
    if (!(error instanceof Malformed)) throw error;
    const kind = unknownKind(entry, election.id, election.genesisText);
    if (kind !== null) return { check: skipped(name, say.unknownKind(kind)), leaf: null, note: null };
    return { check: failed(name, "malformed_entry", say.malformed(error.message)), leaf: null, note: null };
  }
  const { leaf, note } = read;
  if (!isOf(leaf, election.id, election.genesisText)) {
    return { check: failed(name, "wrong_election", say.otherElection(election.id)), leaf: null, note: null };
  }
  return { check: passed(name, describe(leaf, election, say)), leaf, note };
}

function describe({ type, unit, report, figures }: Leaf, election: Election, say: Sentences): string {
  if (report === null || figures === null) return say.note(type, unit, election.id);
  const { roster, rules } = latest(election);
  const place = unit ?? "";
  const sums = rules === null ? null : rules.contests.length > 0 ? contestTotals(figures, rules, election.edits) : totals(figures, rules, say);
  return say.report(report.supersedes === "" ? null : report.seq, place, roster.get(place)?.name, election.id, sums);
}

/** The sums of the report's columns: the people in an award, or each column by its name in a count. */
function totals(figures: Figures, { columns, award }: Rules, say: Sentences): string {
  const total = (ids: string[]): bigint => ids.reduce((sum, id) => sum + (figures.totals.get(id) ?? 0n), 0n);
  return award === null ? columns.map(({ id, name }) => `${name} ${total([id])}`).join(", ")
    : say.people(total(award.attendees), total(award.first), total(award.final));
}

/** The numbers of the room, then the sums of each contest that the report lists. */
function contestTotals({ cells }: Figures, { columns, contests }: Rules, edits: Edit[]): string {
  const sums = (row: string): string => columns.flatMap(({ id, name }) => {
    const own = cells.filter(({ column, group }) => column === id && group.split(".")[0] === row);
    return own.length === 0 ? [] : [`${name} ${own.reduce((sum, { count }) => sum + count, 0n)}`];
  }).join(", ");
  const listed = contests.filter(({ id }) => sums(id) !== "").map(({ id, name }) =>
    `${edits.filter((edit) => edit.kind === "group" && edit.id === id).at(-1)?.text ?? name} (${sums(id)})`);
  return [sums("-"), ...listed].filter((part) => part !== "").join("; ");
}

export interface Place { words: string; role: string | null; unit: string | null; slot: string | null }

function examineAuthor(receipt: Receipt, election: Election, { check, leaf, note }: Read, say: Sentences): { check: Check; unknown: string | null } {
  const name = "author";
  const isUnknown = receipt.entry !== null && check.result === "not_checked";
  if (leaf === null) return { check: skipped(name, isUnknown ? say.unknownSigners : say.noReport), unknown: null };
  if (note === null) return { check: passed(name, say.derived), unknown: null };
  const refuse = (reason: Parameters<Sentences["refused"]>[0], who: string | null): { check: Check; unknown: null } =>
    ({ check: failed(name, reason, say.refused(reason, who)), unknown: null });
  const rule = leaf.signers;
  const got = note.signatures.length;
  const alone = rule.who === "chair" || rule.who === "operator or secretary";
  if (alone ? got !== 1 : got < (rule.who === "role" ? rule.least : 1)) return refuse("wrong_count", null);
  let version: Version | null = inForceAtLeaf(election, receipt.signed.checkpoint.origin, receipt.index);
  // A manifest is signed by the authority of the previous version, whichever version is in force.
  if (leaf.manifest !== null) {
    const { previous } = leaf.manifest;
    version = (previous === null ? election.versions[0] : election.versions.find(({ hash }) => hash === previous)) ?? null;
  }
  if (version === null) {
    return { check: skipped(name, say.noManifest), unknown: "its manifest is missing" };
  }
  const people: string[] = [];
  let stranger: string | null = null;
  for (const line of note.signatures) {
    const known = keyOf(version, line, say);
    if (known === null) {
      stranger ??= line.name;
      continue;
    }
    if (!allows(rule, leaf.unit, known.place)) return refuse("wrong_signer", line.name);
    if (!verifies(known.key, note.text, line)) return refuse("bad_signature", line.name);
    people.push(known.place.words);
  }
  if (stranger !== null) {
    return { check: skipped(name, say.unknownKey(stranger, version.manifest.version)), unknown: `key \`${stranger}\`` };
  }
  if (rule.who === "role" && rule.role === "authority" && BigInt(people.length) < version.manifest.threshold) return refuse("wrong_count", null);
  return { check: passed(name, say.signedBy(people)), unknown: null };
}

function keyOf(version: Version, line: SignatureLine, say: Sentences): { key: VerifierKey; place: Place } | null {
  const person = version.manifest.keys.find(({ key }) => claims(key, line));
  if (person !== undefined) {
    return { key: person.key, place: { words: say.official(line.name, person.role), role: person.role, unit: null, slot: null } };
  }
  const [election, unit = "", slot = "", ...rest] = line.name.split("/");
  const key = election === version.manifest.election && rest.length === 0 ? chairKey(version, unit, slot) : null;
  if (key === null || !claims(key, line)) return null;
  return { key, place: { words: say.local(slot, unit), role: null, unit, slot } };
}

/** Whether a key in this place may sign a leaf about this unit. */
export function allows(rule: SignerRule, unit: string | null, place: Omit<Place, "words">): boolean {
  switch (rule.who) {
    case "role": return place.role === rule.role;
    case "chair": return place.unit !== null && place.unit === unit && place.slot !== "s";
    case "operator or secretary": return place.role === "operator" || (place.slot === "s" && place.unit === unit);
    case "nobody": return false;
  }
}
