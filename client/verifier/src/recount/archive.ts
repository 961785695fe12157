/**
 * Opens the folder that `tally log archive` writes: the bundle, the checkpoint and the entries (c2sp.org/tlog-tiles).
 * The tree is rebuilt from the entries, so the tiles of hashes are not read. What computers do to a copy is no
 * forgery: line ends are restored, and hidden files and those that no manifest names are passed over.
 */
import { asWritten, base64, equal, fromUtf8, sha256 } from "../bytes.js";
import { type Fingerprint, fingerprintOf, pins } from "../code.js";
import { BadBundle, type Election, inForce, openBundle, type Version } from "../election.js";
import { isManifestText } from "../leaf.js";
import { leafHash, rootOf } from "../merkle.js";
import { claims, Malformed, parseCheckpoint, type SignedCheckpoint } from "../note.js";
import { satisfied } from "../policy.js";
import { parseReceipt } from "../receipt.js";
import { causeOf, EXIT, invalidArchive, Problem } from "./problem.js";

/** Paths are relative to the folder. Both functions throw if the path cannot be read. */
export interface Folder {
  read(path: string): Uint8Array;
  list(path: string): string[];
}

/** A log whose entries lead to a root that a majority of the nodes has signed. */
export interface Archive {
  election: Election;
  entries: Uint8Array[];
  hashes: Uint8Array[];
  /** The ids of the nodes and witnesses that have cosigned the root. */
  cosigners: string[];
  /** The text of the bundle's file with this hash. */
  file(hash: string): string;
}

const ENTRIES_IN_FILE = 256;

export function openArchive(folder: Folder, pinned: Fingerprint): Archive {
  const checkpoint = required("checkpoint", EXIT.usage, () => asWritten(folder.read("checkpoint")));
  const names = required("bundle", EXIT.usage, () => folder.list("bundle")).filter((name) => !name.startsWith("."));
  const files = names.map((name) => required("bundle", EXIT.usage, () => asWritten(folder.read(`bundle/${name}`))));
  const election = electionOf(files, pinned);
  const { signed, version } = verifiedCheckpoint(checkpoint, election);
  const entries = readEntries(folder, Number(signed.checkpoint.size));
  const hashes = entries.map(leafHash);
  if (!equal(rootOf(hashes), signed.checkpoint.root)) {
    throw invalidArchive("its entries do not lead to the root that the nodes have signed");
  }
  const damaged = names.find((name, at) => isDamaged(name, files[at] ?? new Uint8Array(), hashes));
  if (damaged !== undefined) throw invalidArchive(`\`bundle/${damaged}\` is not what its name says`);
  const { nodes, witnesses } = version.manifest;
  const cosigners = [...nodes.map(({ id, cosigner }) => ({ id, key: cosigner })), ...witnesses]
    .filter(({ key }) => signed.lines.some((line) => claims(key, line)))
    .map(({ id }) => id);
  const texts = new Map(files.map((file) => [base64(sha256(file)), fromUtf8(file)]));
  return { election, entries, hashes, cosigners, file: (hash) => texts.get(hash) ?? "" };
}

/** Whether a file is named as a manifest or as a receipt of this log, but is none. */
function isDamaged(name: string, file: Uint8Array, hashes: Uint8Array[]): boolean {
  if (!name.endsWith(".receipt")) return name.endsWith(".note") && !isManifestText(file);
  try {
    const { leaf, index } = parseReceipt(file);
    return !equal(leaf, hashes[Number(index)] ?? new Uint8Array());
  } catch {
    return true;
  }
}

function required<T>(path: string, exit: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const now = "name the folder that `tally log archive FOLDER` wrote first, and copy it with all its files";
    throw new Problem(exit, `cannot read the archive's \`${path}\``, causeOf(error), now);
  }
}

function electionOf(files: Uint8Array[], pinned: Fingerprint): Election {
  let election: Election;
  try {
    election = openBundle(files, null);
  } catch (error) {
    throw error instanceof BadBundle ? invalidArchive(`its bundle: ${error.message}`) : error;
  }
  if (pins(pinned, election.genesis)) return election;
  throw new Problem(
    EXIT.invalid,
    "the archive does not have the fingerprint that you gave",
    `it is of the election \`${election.id}\`, with the fingerprint ${fingerprintOf(election.genesis)}`,
    "compare your fingerprint with the one that was published before the night; if they are equal, do not trust this archive",
  );
}

function verifiedCheckpoint(bytes: Uint8Array, election: Election): { signed: SignedCheckpoint; version: Version } {
  let signed: SignedCheckpoint;
  try {
    signed = parseCheckpoint(bytes);
  } catch (error) {
    throw error instanceof Malformed ? invalidArchive(`its checkpoint: ${error.message}`) : error;
  }
  const version = inForce(election, signed.checkpoint.origin, signed.checkpoint.size);
  if (version === null) throw invalidArchive("its checkpoint is of another log");
  // A witness's line is checked too, if there is one.
  const witnesses = version.manifest.witnesses.map(({ id, key }) => ({ name: id, key }));
  const policy = { ...version.receiptPolicy, witnesses: [...version.receiptPolicy.witnesses, ...witnesses] };
  if (!satisfied(policy, signed)) {
    throw invalidArchive("its checkpoint has an invalid signature, or too few nodes have signed it");
  }
  return { signed, version };
}

function readEntries(folder: Folder, size: number): Uint8Array[] {
  const entries: Uint8Array[] = [];
  while (entries.length < size) {
    const width = Math.min(ENTRIES_IN_FILE, size - entries.length);
    const path = entriesPath(entries.length / ENTRIES_IN_FILE, width);
    const file = required(path, EXIT.incomplete, () => folder.read(path));
    // Git on Windows takes some of these files for text, and puts a carriage return before each line feed.
    const found = split(file) ?? split(file.filter((byte, at) => byte !== 0x0d || file[at + 1] !== 0x0a));
    if (found?.length !== width) throw invalidArchive(`\`${path}\` does not have ${width} entries`);
    entries.push(...found);
  }
  return entries;
}

/** File 1234 is `x001/234`. If it is not full, `.p/` and its width follow. */
export function entriesPath(index: number, width: number): string {
  const digits = String(index);
  const groups = digits.padStart(Math.ceil(digits.length / 3) * 3, "0").replace(/\d{3}(?=\d)/g, "x$&/");
  return `tile/entries/${groups}${width < ENTRIES_IN_FILE ? `.p/${width}` : ""}`;
}

/** Each entry follows its length in two bytes. Null if the file ends within an entry. */
function split(file: Uint8Array): Uint8Array[] | null {
  const entries: Uint8Array[] = [];
  for (let at = 0; at < file.length;) {
    const end = at + 2 + 256 * (file[at] ?? 0) + (file[at + 1] ?? 0);
    if (end > file.length) return null;
    entries.push(file.subarray(at + 2, end));
    at = end;
  }
  return entries;
}
