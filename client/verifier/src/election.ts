/**
 * An election for a verifier: a bundle of manifests and files, checked against the fingerprint that was published
 * before the night.
 */
import { attempt, base64, equal, fromHash, fromUtf8, sha256, utf8 } from "./bytes.js";
import { Fingerprint, fingerprintOf, pins } from "./code.js";
import { Edit } from "./edits.js";
import { BadFile, Roll, Unit, misfit, parseRoll, parseRoster } from "./files.js";
import { isManifestText, parseEntry } from "./leaf.js";
import { Manifest, NodeLine, finalQuorum, logKeys, receiptQuorum } from "./manifest.js";
import { SignedNote, VerifierKey, claims, parseKey, verifies } from "./note.js";
import { Policy, parsePolicy, samePolicy } from "./policy.js";
import { Receipt, parseReceipt } from "./receipt.js";
import { Rules, parseRules } from "./rules.js";
import { verify } from "./verify.js";

/** The bundle cannot be trusted, for this reason. */
export class BadBundle extends Error {}

/** No file has a hash that a manifest names. `tally` begins the names of such files with `kind`. */
export class MissingFile extends BadBundle {
  constructor(message: string, readonly kind: string) {
    super(message);
  }
}

export interface Version {
  manifest: Manifest;
  note: SignedNote;
  /** SHA-256 of the text, as signed texts write it. */
  hash: string;
  /** The index of its leaf. A version without one is not in force. */
  leaf: bigint | null;
  receiptPolicy: Policy;
  /** Null without an outside witness. No receipt can then reach the final level. */
  finalPolicy: Policy | null;
  roll: Roll;
  roster: Map<string, Unit>;
  /** Null if only the manifests are available. */
  rules: Rules | null;
}

/** `edits` are the authority's changes that the bundle proves, the oldest first. `amendments` has them by the index of their leaf. */
export interface Election { id: string; genesis: Uint8Array; genesisText: string; versions: Version[]; edits: Edit[]; amendments: [bigint, Edit[]][] }

type Link = Pick<Version, "manifest" | "note" | "hash" | "leaf">;

/**
 * The available part of a bundle: all of it, or only manifests and receipts. Without the files, the nodes are known but
 * the chairs' keys are not.
 */
export type Extent = "whole" | "manifests";

/** Opens a set of files. Their names and order don't matter, because each file is identified by its content. */
export function openBundle(files: readonly Uint8Array[], pinned: Fingerprint | null, extent: Extent = "whole"): Election {
  const byHash = new Map<string, Uint8Array>();
  const notes: SignedNote[] = [];
  const receipts: Receipt[] = [];
  for (const file of files) {
    const receipt = attempt(() => parseReceipt(file));
    if (isManifestText(file)) {
      const { leaf, note } = attempt(() => parseEntry(file)) ?? { leaf: null, note: null };
      if (leaf === null || note === null) throw new BadBundle("a manifest is malformed");
      notes.push(note);
    } else if (receipt !== null) {
      receipts.push(receipt);
    } else {
      byHash.set(base64(sha256(file)), file);
    }
  }
  const links = chain(notes, pinned);
  const [first] = links;
  if (first === undefined) throw new BadBundle("there is no manifest");
  const parsed = new Map<string, unknown>();
  const election: Election = {
    id: first.manifest.election,
    genesis: fromHash(first.hash) ?? new Uint8Array(),
    genesisText: first.hash,
    versions: links.map((link) => (extent === "whole" ? withFiles(link, byHash, parsed) : withoutFiles(link))),
    edits: [],
    amendments: [],
  };
  settle(election, receipts);
  amend(election, receipts);
  return election;
}

/** Applies the amendments that the authority has signed and that no recovery has lost. No verdict depends on them. */
function amend(election: Election, receipts: Receipt[]): void {
  const proven = new Map<bigint, Edit[]>();
  for (const receipt of receipts.filter(({ entry }) => entry !== null && !isManifestText(entry))) {
    const { verdict, checks, leaf } = verify(receipt, election);
    const holds = verdict.kind === "recorded" && verdict.lost === null && checks.every(({ result }) => result === "passed");
    if (holds && leaf?.type === "amend") proven.set(receipt.index, leaf.edits);
  }
  election.amendments = [...proven].sort(([one], [other]) => Number(one - other));
  election.edits = election.amendments.flatMap(([, edits]) => edits);
  for (const { kind, id, text } of election.edits) {
    const unit = kind === "unit" ? latest(election).roster.get(id) : undefined;
    if (unit !== undefined) unit.name = text;
  }
}

function chain(notes: SignedNote[], pinned: Fingerprint | null): Link[] {
  const links = new Map<string, Link>();
  for (const note of notes) {
    const manifest = parseEntry(note.bytes).leaf.manifest;
    if (manifest === null) throw new BadBundle("not a manifest");
    const hash = base64(sha256(utf8(note.text)));
    const leaf = manifest.version === 1n ? 0n : manifest.recovered?.size ?? null;
    if (!links.has(hash)) links.set(hash, { manifest, note, hash, leaf });
  }
  const sorted = [...links.values()].sort((a, b) =>
    Number(a.manifest.version - b.manifest.version) || (a.hash < b.hash ? -1 : 1));
  const firsts = sorted.filter(({ manifest }) => manifest.version === 1n);
  const [first] = firsts;
  if (first === undefined || firsts.length !== 1) throw new BadBundle("the bundle needs exactly one manifest of version 1");
  const genesis = fromHash(first.hash) ?? new Uint8Array();
  if (pinned !== null && !pins(pinned, genesis)) {
    throw new BadBundle(`the bundle is of ${fingerprintOf(genesis)}, which is not the fingerprint that was given`);
  }
  endorsed(first.manifest, first);
  for (const link of sorted.filter((other) => other !== first)) {
    const before = links.get(link.manifest.previous ?? "");
    const refuse = (what: string): never => {
      throw new BadBundle(`manifest version ${link.manifest.version} does not follow: ${what}`);
    };
    if (before === undefined) return refuse("the version before it is not in the bundle");
    const wrong = unfollowing(before, link, first) ?? renamed(links, link);
    if (wrong !== null) refuse(wrong);
    endorsed(before.manifest, link);
  }
  return sorted;
}

/**
 * Determines which later versions are in force, from their receipts. Successors are signed before the night and are in
 * the public bundle. A successor's own nodes therefore cannot prove that it is in force: nodes of a version that is in
 * force must have cosigned a tree with its leaf, and they record it only after its `activate`. A version without
 * `activate` takes effect with its leaf and may name only new nodes, so its own quorum is enough.
 */
function settle(election: Election, receipts: Receipt[]): void {
  const { versions } = election;
  for (const version of versions) {
    for (const own of receipts.filter(({ entry }) => entry !== null && equal(entry, version.note.bytes))) {
      const known = version.leaf;
      const before = versions.find(({ hash }) => hash === version.manifest.previous);
      if (known === null && (before?.leaf ?? null) === null) continue;
      let shown = holds(own, election);
      if (!shown && known === null && !version.manifest.successor) {
        version.leaf = own.index;
        shown = holds(own, election);
        version.leaf = null;
      }
      if (!shown) continue;
      if (known !== null && known !== own.index) {
        throw new BadBundle("a manifest's receipt puts it at another leaf than its own");
      }
      version.leaf = own.index;
    }
  }
  const inForce = versions.filter(({ leaf }) => leaf !== null);
  for (const [at, version] of inForce.entries()) {
    const { previous, recovered, origin } = version.manifest;
    const before = versions.find(({ hash }) => hash === previous);
    if (before !== undefined && before.leaf !== null && (version.leaf ?? 0n) <= before.leaf) {
      throw new BadBundle(`the leaf of manifest version ${version.manifest.version} is not behind the one before it`);
    }
    if (before !== undefined && before.leaf === null && recovered === null) {
      throw new BadBundle(`manifest version ${version.manifest.version} is in force and the one before it is not`);
    }
    for (const other of inForce.slice(at + 1).filter(({ manifest }) => manifest.origin === origin)) {
      if (version.leaf === other.leaf || previous === other.manifest.previous) {
        throw new BadBundle("two versions are in force at one place");
      }
    }
  }
}

/**
 * Whether a manifest's receipt is valid with the versions in force so far. If only signatures are missing, it may
 * become valid later.
 */
function holds(receipt: Receipt, election: Election): boolean {
  const { verdict, summary } = verify(receipt, election);
  const waiting = election.versions.some(({ leaf }) => leaf === null);
  const isShort = verdict.kind === "needs_newer_bundle" || (verdict.kind === "not_yet_witnessed" && waiting)
    || (verdict.kind === "invalid" && verdict.reason === "wrong_log");
  if (verdict.kind !== "recorded" && !isShort) throw new BadBundle(`a manifest's receipt is not valid: ${summary}`);
  return verdict.kind === "recorded";
}

function endorsed(by: Manifest, { manifest, note }: Link): void {
  const authority = by.keys.filter(({ role }) => role === "authority").map(({ key }) => key);
  for (const line of note.signatures) {
    const key = authority.find((one) => claims(one, line));
    if (key === undefined || !verifies(key, note.text, line)) {
      throw new BadBundle(`\`${line.name}\` did not sign manifest version ${manifest.version} for the authority`);
    }
  }
  // A note has no two lines of one key, and a manifest has no key twice. Each line is therefore another signer.
  if (BigInt(note.signatures.length) < by.threshold) {
    throw new BadBundle(`too few of the authority signed manifest version ${manifest.version}`);
  }
}

function unfollowing(before: Link, link: Link, first: Link): string | null {
  const [old, now] = [before.manifest, link.manifest];
  if (now.genesis !== first.hash || now.election !== old.election) return "it names another election";
  if (now.version !== old.version + 1n) return "its number is not one more";
  if (now.kind !== old.kind) return "a rehearsal cannot become a live election, or the reverse";
  if (now.recovered === null && now.origin !== old.origin) return "only a recovery changes the origin";
  if (now.recovered !== null && now.recovered.origin !== old.origin) return "it recovers another log";
  return null;
}

/** Ordinals and ids are never used again. After a recovery this also applies to keys. */
function renamed(links: ReadonlyMap<string, Link>, link: Link): string | null {
  const machines = ({ nodes, spares }: Manifest): NodeLine[] => [...nodes, ...spares];
  const same = (a: VerifierKey, b: VerifierKey): boolean => equal(a.public, b.public);
  const now = machines(link.manifest);
  let before = links.get(link.manifest.previous ?? "");
  for (; before !== undefined; before = links.get(before.manifest.previous ?? "")) {
    const sameLog = before.manifest.origin === link.manifest.origin;
    for (const old of machines(before.manifest)) {
      const reused = now.some((node) => {
        const keys = [same(node.log, old.log), same(node.cosigner, old.cosigner)];
        if (!sameLog) return keys.includes(true);
        const unchanged = node.ordinal === old.ordinal && node.id === old.id && !keys.includes(false);
        return (node.ordinal === old.ordinal || node.id === old.id) && !unchanged;
      });
      if (reused) return `node ${old.id} was a different node before`;
    }
  }
  return null;
}

/** A version without its files. Its policies are derived from the manifest. */
function withoutFiles(link: Link): Version {
  const { manifest } = link;
  return {
    ...link,
    receiptPolicy: derived(manifest, false),
    finalPolicy: manifest.witnesses.length === 0 ? null : derived(manifest, true),
    roll: parseRoll(""),
    roster: new Map(),
    rules: null,
  };
}

function withFiles(link: Link, files: ReadonlyMap<string, Uint8Array>, parsed: Map<string, unknown>): Version {
  const { manifest } = link;
  const once = <T>(what: string, hash: string, read: (text: string) => T): T => {
    const known = parsed.get(`${what} ${hash}`);
    if (known !== undefined) return known as T;
    const bytes = files.get(hash);
    if (bytes === undefined) {
      const kind = what.split(" ").reverse().join(".");
      throw new MissingFile(`the ${what} of manifest version ${manifest.version} is missing`, kind);
    }
    const text = fromUtf8(bytes);
    try {
      if (text === null) throw new BadFile("not text");
      const value = read(text);
      parsed.set(`${what} ${hash}`, value);
      return value;
    } catch (error) {
      const why = error instanceof Error ? error.message : "";
      throw new BadBundle(`the ${what} of manifest version ${manifest.version}: ${why}`);
    }
  };
  const receiptPolicy = once("receipt policy", manifest.receiptPolicy, parsePolicy);
  if (!samePolicy(receiptPolicy, derived(manifest, false))) throw new BadBundle("the receipt policy is not the nodes' majority");
  // Without an outside witness no receipt may reach the final level, whichever program reads the file.
  const finalPolicy = manifest.witnesses.length === 0
    ? once("final policy", manifest.finalPolicy, (text) => ({ none: unreachable(text, manifest) })) && null
    : once("final policy", manifest.finalPolicy, parsePolicy);
  if (finalPolicy !== null && !samePolicy(finalPolicy, derived(manifest, true))) {
    throw new BadBundle("the final policy is not the strong quorum and an outside witness");
  }
  const rules = once("rules", manifest.rules, parseRules);
  const roster = once("roster", manifest.roster.hash, parseRoster);
  const roll = once("roll", manifest.roll.hash, parseRoll);
  if (BigInt(roster.units.size) !== manifest.roster.count) throw new BadBundle("the roster has not as many units as its manifest says");
  if (BigInt(roll.lines) !== manifest.roll.count) throw new BadBundle("the roll has not as many lines as its manifest says");
  const stray = misfit(roster, rules);
  if (stray !== null) throw new BadBundle(`the roster's line of \`${stray}\` does not fit the rules`);
  chairs(manifest, roll, roster.units);
  return { ...link, receiptPolicy, finalPolicy, roll, roster: roster.units, rules };
}

/** The policy derived from a manifest. The quorums are computed from its number of nodes. */
function derived(manifest: Manifest, isFinal: boolean): Policy {
  const { nodes, witnesses } = manifest;
  const needed = isFinal ? finalQuorum(manifest) : receiptQuorum(manifest);
  const groups = [{ name: "nodes", needed, members: nodes.map(({ id }) => id) }];
  if (isFinal) {
    groups.push({ name: "outside", needed: 1, members: witnesses.map(({ id }) => id) });
    groups.push({ name: "final", needed: 2, members: ["nodes", "outside"] });
  }
  return {
    logs: logKeys(manifest),
    witnesses: [
      ...nodes.map(({ id, cosigner }) => ({ name: id, key: cosigner })),
      ...witnesses.map(({ id, key }) => ({ name: id, key })),
    ],
    groups,
    quorum: isFinal ? "final" : "nodes",
  };
}

/**
 * Checks the final policy of a manifest without outside witnesses. Its quorum needs a witness whose key is a hash, so
 * that its secret is unknown. In older elections the file ends before the quorum.
 */
function unreachable(text: string, manifest: Manifest): true {
  const nodes = manifest.nodes;
  const named = [
    ...logKeys(manifest).map((log) => `log ${log.text}`),
    ...nodes.map(({ id, cosigner }) => `witness ${id} ${cosigner.text}`),
  ];
  const strong = `group nodes ${finalQuorum(manifest)} ${nodes.map(({ id }) => id).join(" ")}`;
  const files = [
    [
      ...named, strong,
      "# No outside witness is named, so nothing reaches final level: nobody has the secret of this key.",
      "witness NOBODY nobody.invalid+ea579c47+BJ8kka6icyPL6VuTi46gP4bQMx3uattYAflhWBTzdqG5",
      "group outside any NOBODY", "group final all nodes outside", "quorum final",
    ],
    [...named, strong, "# no outside witness is named, so nothing reaches final level"],
  ];
  const isOne = files.some((lines) => text === lines.map((line) => `${line}\n`).join(""));
  if (!isOne) throw new BadFile("not what follows from the manifest");
  return true;
}

/** Checks the chairs' keys: each name has a unit of the roster and a slot, and no key occurs twice. */
function chairs(manifest: Manifest, roll: Roll, roster: ReadonlyMap<string, Unit>): void {
  const encoded = (vkey: string): string => vkey.split("+").slice(2).join("+");
  const seen = new Set(manifest.keys.map(({ key }) => encoded(key.text)));
  for (const [place, vkey] of roll.keys) {
    const name = `${manifest.election}/${place.replace(" ", "/")}`;
    if (vkey.split("+")[0] !== name) throw new BadBundle(`the key of ${place} must be named \`${name}\``);
    if (seen.has(encoded(vkey))) throw new BadBundle(`the key of ${place} is listed twice`);
    seen.add(encoded(vkey));
  }
  for (const unit of roll.units) {
    if (!roster.has(unit)) throw new BadBundle(`unit \`${unit}\` of the roll is not in the roster`);
  }
}

/** The version in force for a checkpoint: the last one of this log whose leaf is in the tree. */
export function inForce(election: Election, origin: string, size: bigint): Version | null {
  return election.versions
    .filter(({ manifest, leaf }) => manifest.origin === origin && leaf !== null && leaf < size)
    .reduce<Version | null>((best, one) => ((best?.leaf ?? -1n) <= (one.leaf ?? -1n) ? one : best), null);
}

/** The newest version in force that was not dropped by a recovery. */
export function latest(election: Election): Version {
  const lost = new Set(election.versions.flatMap(({ manifest }) => manifest.lost));
  const standing = election.versions.filter(({ leaf, hash }) => leaf !== null && !lost.has(hash));
  return standing.at(-1) ?? election.versions[0] as Version;
}

/** The version in force at a leaf. Recovered leaves are judged by the version that was in force in the old log. */
export function inForceAtLeaf(election: Election, origin: string, index: bigint): Version {
  const here = inForce(election, origin, index + 1n);
  if (here !== null) return here;
  const recovered = election.versions.find(({ manifest }) => manifest.origin === origin)?.manifest.recovered;
  return recovered != null && index < recovered.size && recovered.origin !== origin
    ? inForceAtLeaf(election, recovered.origin, index)
    : latest(election);
}

/** The recovery that continued a log, if there was one. */
export function recoveryOf(election: Election, origin: string): Manifest["recovered"] {
  return election.versions.map(({ manifest }) => manifest.recovered).find((recovered) => recovered?.origin === origin) ?? null;
}

/** The key of a unit's slot in the roll; null if there is none or it is not valid. */
export function chairKey(version: Version, unit: string, slot: string): VerifierKey | null {
  const key = parseKey(version.roll.keys.get(`${unit} ${slot}`) ?? "");
  return key?.type === 1 ? key : null;
}
