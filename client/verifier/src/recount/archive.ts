/**
 * Opens the folder that `tally log archive` writes: the bundle, the checkpoint and the entries (c2sp.org/tlog-tiles).
 * The tree is rebuilt from the entries, so the tiles of hashes are not read. What computers do to a copy is no
 * forgery: line ends are restored, and hidden files and those that no manifest names are passed over.
 */
import { asWritten, attempt, base64, equal, fromUtf8, sha256 } from "../bytes.js";
import { type Fingerprint, fingerprintOf, pins } from "../code.js";
import { BadBundle, type Election, inForce, MissingFile, openBundle, type Version } from "../election.js";
import { isManifestText } from "../leaf.js";
import { leafHash, rootOf } from "../merkle.js";
import { claims, Malformed, parseCheckpoint, type SignedCheckpoint } from "../note.js";
import { satisfied } from "../policy.js";
import { parseReceipt } from "../receipt.js";
import { causeOf, EXIT, incompleteArchive, invalidArchive, Problem, WHOLE_COPY } from "./problem.js";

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
  required(".", EXIT.usage, () => folder.list("."));
  const read = (path: string): Uint8Array => required(path, EXIT.incomplete, () => folder.read(path));
  const checkpoint = read("checkpoint");
  const names = required("bundle", EXIT.incomplete, () => folder.list("bundle")).filter((it) => !it.startsWith("."));
  const bundle = new Map(names.map((name) => [name, read(`bundle/${name}`)]));
  const signedFiles = [...bundle].filter(([name]) => /\.(note|receipt)$/.test(name));
  const cut = [["checkpoint", checkpoint] as const, ...signedFiles].find(([, file]) => endsWithinLine(file));
  if (cut !== undefined) throw incompleteArchive(`\`${cut[0]}\` is cut short`);
  const files = [...bundle.values()].map(asWritten);
  const election = electionOf(files, bundle, pinned);
  const { signed, version } = verifiedCheckpoint(asWritten(checkpoint), election);
  const entries = readEntries(folder, Number(signed.checkpoint.size));
  const hashes = entries.map(leafHash);
  if (!equal(rootOf(hashes), signed.checkpoint.root)) {
    throw invalidArchive("its entries do not lead to the root that the nodes have signed");
  }
  if (hasEntriesAfter(folder, entries.length)) {
    const cause = "an earlier copy was put over a later one, or a copy was interrupted";
    throw incompleteArchive(`it has later entries than its checkpoint covers: ${cause}`);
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
  const receipt = attempt(() => parseReceipt(file));
  return receipt === null || !equal(receipt.leaf, hashes[Number(receipt.index)] ?? new Uint8Array());
}

function required<T>(path: string, exit: number, read: () => T): T {
  try {
    return read();
  } catch (error) {
    const isDenied = error instanceof Error && "code" in error && error.code === "EACCES";
    const what = `cannot read the archive's \`${path}\``;
    throw new Problem(isDenied ? EXIT.usage : exit, what, causeOf(error), WHOLE_COPY);
  }
}

/**
 * Whether a text is empty or ends within a line. An editor may have removed the line feed after a signature, which ends
 * with `=`, or saved UTF-16, which ends with a zero.
 */
const endsWithinLine = (text: Uint8Array): boolean => !/[\n\r\t=\0]/.test(String.fromCharCode(...text.slice(-1)));

/** Whether a file of this kind is whole, although no manifest names its hash. */
function hasChangedFile(stored: Map<string, Uint8Array>, kind: string): boolean {
  const manifests = [...stored].filter(([name]) => name.endsWith(".note")).map(([, file]) => fromUtf8(asWritten(file)));
  const isNamed = (file: Uint8Array): boolean => manifests.some((it) => it?.includes(base64(sha256(asWritten(file)))));
  return [...stored].some(([name, file]) => name.startsWith(kind) && !endsWithinLine(file) && !isNamed(file));
}

/** Whether the names of the manifests count from 1 without a gap. */
function hasAllVersions(stored: Map<string, Uint8Array>): boolean {
  const versions = new Set([...stored.keys()].flatMap((name) => /^manifest-(\d+).*\.note$/.exec(name)?.[1] ?? []));
  return versions.size > 0 && [...versions].every((it) => Number(it) <= versions.size);
}

/** `stored` has the same files by name, as they are on disk. */
function electionOf(files: Uint8Array[], stored: Map<string, Uint8Array>, pinned: Fingerprint): Election {
  let election: Election;
  try {
    election = openBundle(files, null);
  } catch (error) {
    if (!(error instanceof BadBundle)) throw error;
    const isWrong = error instanceof MissingFile ? hasChangedFile(stored, error.kind) : hasAllVersions(stored);
    if (isWrong) throw invalidArchive(`its bundle: ${error.message}`);
    throw incompleteArchive(`a file of its bundle is missing or cut short: ${error.message}`);
  }
  if (pins(pinned, election.genesis)) return election;
  const why = `it is of the election \`${election.id}\`, with the fingerprint ${fingerprintOf(election.genesis)}`;
  const now =
    "compare your fingerprint with the one that was published before the night; if they are equal, do not trust this archive";
  throw new Problem(EXIT.invalid, "the archive does not have the fingerprint that you gave", why, now);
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
    entries.push(...decode(path, file, width));
  }
  return entries;
}

function decode(path: string, file: Uint8Array, width: number): Uint8Array[] {
  const isWhole = ({ found, rest }: Split): boolean => found.length === width && rest === 0;
  // Every entry ends with a line feed, so an entry that was edited to another length does not look like this.
  const isCut = ({ found }: Split): boolean => found.length < width && found.every((entry) => entry.at(-1) === 0x0a);
  const stored = split(file);
  if (isWhole(stored)) return stored.found;
  // Git on Windows takes some of these files for text, and puts a carriage return before each line feed.
  const restored = split(file.filter((byte, at) => byte !== 0x0d || file[at + 1] !== 0x0a));
  if (isWhole(restored)) return restored.found;
  if (isCut(stored) || isCut(restored)) throw incompleteArchive(`\`${path}\` is cut short`);
  throw invalidArchive(`\`${path}\` does not have ${width} entries`);
}

function hasEntriesAfter(folder: Folder, size: number): boolean {
  for (let width = (size % ENTRIES_IN_FILE) + 1; width <= ENTRIES_IN_FILE; width++) {
    if (attempt(() => folder.read(entriesPath(Math.floor(size / ENTRIES_IN_FILE), width))) !== null) return true;
  }
  return false;
}

/** File 1234 is `x001/234`. If it is not full, `.p/` and its width follow. */
export function entriesPath(index: number, width: number): string {
  const digits = String(index);
  const groups = digits.padStart(Math.ceil(digits.length / 3) * 3, "0").replace(/\d{3}(?=\d)/g, "x$&/");
  return `tile/entries/${groups}${width < ENTRIES_IN_FILE ? `.p/${width}` : ""}`;
}

/** The whole entries of a file, and the number of bytes after them. */
interface Split {
  found: Uint8Array[];
  rest: number;
}

/** Each entry follows its length in two bytes. */
function split(file: Uint8Array): Split {
  const found: Uint8Array[] = [];
  for (let at = 0; at < file.length;) {
    const end = at + 2 + 256 * (file[at] ?? 0) + (file[at + 1] ?? 0);
    if (end > file.length) return { found, rest: file.length - at };
    found.push(file.subarray(at + 2, end));
    at = end;
  }
  return { found, rest: 0 };
}
