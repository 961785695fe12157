/** The leaves of an archive, and the check of their signatures. Revocations are not judged. */
import { base64, sha256, utf8 } from "../bytes.js";
import { chairKey, type Version } from "../election.js";
import { isOf, type Leaf, parseEntry, unknownKind } from "../leaf.js";
import { claims, Malformed, parseKey, type SignedNote, type VerifierKey, verifies } from "../note.js";
import { allows } from "../verify.js";
import type { Archive } from "./archive.js";
import { EXIT, invalidArchive, Problem } from "./problem.js";

export interface LogRecord extends Leaf {
  index: number;
  /** Its leaf hash, as signed texts write it. */
  hash: string;
  note: SignedNote | null;
}

/** The value of a record's first line with this keyword. The parser has checked its grammar. */
export function field({ text }: Leaf, keyword: string): string | null {
  const line = text.split("\n").find((one) => one.startsWith(`${keyword} `));
  return line?.slice(keyword.length + 1) ?? null;
}

interface Grant {
  key: VerifierKey;
  role: string | null;
  unit: string | null;
  slot: string | null;
}

/** The kinds of leaves that change a name, the roster, a key, or which figures are published. */
const ACTS = ["amend", "close", "enrol", "hold", "publish", "recanvass", "recount", "review", "roster", "void"];

/** The acts' signatures are checked at once. A report's are checked by `verify`, when its figures are used. */
export class Records {
  readonly all: LogRecord[] = [];
  private readonly byHash = new Map<string, LogRecord>();
  private readonly manifests: { index: number; version: Version }[] = [];
  private readonly enrolled: (Grant & { index: number })[] = [];
  private readonly verified = new Set<LogRecord>();

  constructor(readonly archive: Archive) {
    for (const [index, entry] of archive.entries.entries()) {
      const record = this.parse(entry, index);
      if (record.type === "manifest") this.addManifest(record);
      if (ACTS.includes(record.type)) this.verify(record);
      if (record.type === "enrol") this.enrol(record);
      this.all.push(record);
      this.byHash.set(record.hash, record);
    }
  }

  withHash(hash: string | null): LogRecord | undefined {
    return this.byHash.get(hash ?? "");
  }

  /** Throws unless enough keys have signed that were listed for this kind of leaf before it. */
  verify(record: LogRecord): void {
    if (this.verified.has(record)) return;
    const { index, type, signers, unit, text } = record;
    const lines = record.note?.signatures ?? [];
    const keys = new Set<string>();
    for (const line of lines) {
      const grant = this.grants(line.name, index).find((one) => claims(one.key, line) && allows(signers, unit, one));
      if (grant === undefined)
        throw invalidArchive(`\`${line.name}\` has no key that may sign leaf ${index} (${type})`);
      if (!verifies(grant.key, text, line)) throw invalidArchive(`a signature of leaf ${index} (${type}) is not valid`);
      keys.add(base64(grant.key.public));
    }
    if (keys.size < this.needed(record)) throw invalidArchive(`too few keys have signed leaf ${index} (${type})`);
    this.verified.add(record);
  }

  private needed({ signers, index }: LogRecord): number {
    if (signers.who !== "role") return 1;
    const manifest = this.versionsBefore(index).at(-1)?.manifest;
    return signers.role === "authority" ? Number(manifest?.threshold ?? 1n) : signers.least;
  }

  private grants(name: string, index: number): Grant[] {
    const [, unit = "", slot = ""] = name.split("/");
    const listed = this.versionsBefore(index).flatMap((version): Grant[] => {
      const key = chairKey(version, unit, slot);
      const officials = version.manifest.keys.map((official) => ({ ...official, unit: null, slot: null }));
      return key === null ? officials : [{ key, role: null, unit, slot }, ...officials];
    });
    return [...listed, ...this.enrolled.filter((grant) => grant.index < index)];
  }

  private versionsBefore(index: number): Version[] {
    return this.manifests.filter((manifest) => manifest.index < index).map(({ version }) => version);
  }

  private addManifest({ index, text }: LogRecord): void {
    const hash = base64(sha256(utf8(text)));
    const version = this.archive.election.versions.find((one) => one.hash === hash);
    if (version === undefined) throw invalidArchive(`its bundle lacks the manifest of leaf ${index}`);
    this.manifests.push({ index, version });
  }

  private enrol(record: LogRecord): void {
    const key = parseKey(field(record, "vkey") ?? "");
    const [role, unit, slot] = [field(record, "role"), field(record, "unit"), field(record, "slot")];
    if (key !== null) this.enrolled.push({ key, role, unit, slot, index: record.index });
  }

  private parse(entry: Uint8Array, index: number): LogRecord {
    const { election, hashes } = this.archive;
    try {
      const { leaf, note } = parseEntry(entry);
      if (!isOf(leaf, election.id, election.genesisText)) throw invalidArchive(`leaf ${index} is of another election`);
      return { ...leaf, note, index, hash: base64(hashes[index] ?? new Uint8Array()) };
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      const kind = unknownKind(entry, election.id, election.genesisText);
      if (kind === null) throw invalidArchive(`leaf ${index}, ${error.message}`);
      const why = `leaf ${index} is of the kind \`${kind}\``;
      throw new Problem(EXIT.incomplete, "the log is newer than this program", why, "use the newest release");
    }
  }
}
