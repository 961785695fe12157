/** The leaves of an archive, and the check of their signatures. */
import { base64, sha256, utf8 } from "../bytes.js";
import { chairKey, type Version } from "../election.js";
import { isOf, type Leaf, parseEntry, unknownKind } from "../leaf.js";
import { claims, Malformed, parseKey, type SignedNote, type VerifierKey, verifies } from "../note.js";
import { allows } from "../verify.js";
import type { Archive } from "./archive.js";
import { EXIT, incompleteArchive, invalidArchive, Problem } from "./problem.js";

export interface LogRecord extends Leaf {
  index: number;
  /** Its leaf hash, as signed texts write it. */
  hash: string;
  note: SignedNote | null;
  /** Their signatures are verified. Empty for manifests, which the bundle proves, and for totals. */
  signedBy: Signer[];
}

export interface Signer {
  /** The name and the id, as a revocation writes them. */
  key: string;
  /** `a`, `b` or `s` for the key of a precinct. */
  slot: string | null;
  /** The leaf that last gave it its place. */
  since: number;
}

/** The value of a record's first line with this keyword. The parser has checked its grammar, and its last line feed. */
export function field({ text }: Leaf, keyword: string): string | null {
  const before = `\n${keyword} `;
  const at = text.indexOf(before);
  return at < 0 ? null : text.slice(at + before.length, text.indexOf("\n", at + 1));
}

interface Grant {
  key: VerifierKey;
  role: string | null;
  unit: string | null;
  slot: string | null;
  since: number;
}

/** Throws if a leaf lacks valid signatures of keys that the log had listed for it, and had not revoked. */
export class Records {
  readonly all: LogRecord[] = [];
  private readonly byHash = new Map<string, LogRecord>();
  private readonly manifests: { index: number; version: Version }[] = [];
  /** By the name of their key, the newest first. */
  private readonly enrolled = new Map<string, Grant[]>();
  private readonly revoked = new Set<string | null>();
  /** The keys of the rolls by their text. Checking a key takes longer than checking a signature. */
  private readonly chairs = new Map<string | undefined, VerifierKey | null>();

  constructor(readonly archive: Archive) {
    for (const [index, entry] of archive.entries.entries()) {
      const record = this.parse(entry, index);
      if (record.type === "manifest") this.addManifest(record);
      else if (record.type !== "totals") record.signedBy = this.verify(record);
      if (record.type === "enrol") this.enrol(record);
      if (record.type === "revoke") this.revoked.add(field(record, "key"));
      this.all.push(record);
      this.byHash.set(record.hash, record);
    }
  }

  withHash(hash: string | null): LogRecord | undefined {
    return this.byHash.get(hash ?? "");
  }

  private verify(record: LogRecord): Signer[] {
    const { index, type, signers, unit, text } = record;
    const found = new Map<string, Signer>();
    for (const line of record.note?.signatures ?? []) {
      const grant = this.grants(line.name).find((one) => claims(one.key, line) && allows(signers, unit, one));
      const key = `${line.name} ${line.id}`;
      if (grant === undefined || this.revoked.has(key))
        throw invalidArchive(`\`${line.name}\` has no key that may sign leaf ${index} (${type})`);
      if (!verifies(grant.key, text, line)) throw invalidArchive(`a signature of leaf ${index} (${type}) is not valid`);
      found.set(base64(grant.key.public), { key, slot: grant.slot, since: grant.since });
    }
    if (found.size < this.needed(record)) throw invalidArchive(`too few keys have signed leaf ${index} (${type})`);
    return [...found.values()];
  }

  private needed({ signers }: LogRecord): number {
    if (signers.who !== "role") return 1;
    const manifest = this.manifests.at(-1)?.version.manifest;
    return signers.role === "authority" ? Number(manifest?.threshold ?? 1n) : signers.least;
  }

  private grants(name: string): Grant[] {
    const [, unit = "", slot = ""] = name.split("/");
    const listed = this.manifests.flatMap(({ index: since, version }): Grant[] => {
      const text = version.roll.keys.get(`${unit} ${slot}`);
      const key = this.chairs.get(text) ?? chairKey(version, unit, slot);
      this.chairs.set(text, key);
      const named = version.manifest.keys.filter((official) => official.key.name === name);
      const officials = named.map((official) => ({ ...official, unit: null, slot: null, since }));
      return key === null ? officials : [{ key, role: null, unit, slot, since }, ...officials];
    });
    return [...(this.enrolled.get(name) ?? []), ...listed];
  }

  private addManifest({ index, text }: LogRecord): void {
    const hash = base64(sha256(utf8(text)));
    const version = this.archive.election.versions.find((one) => one.hash === hash);
    if (version === undefined) throw incompleteArchive(`its bundle lacks the manifest of leaf ${index}`);
    this.manifests.push({ index, version });
  }

  private enrol(record: LogRecord): void {
    const key = parseKey(field(record, "vkey") ?? "");
    const [role, unit, slot] = [field(record, "role"), field(record, "unit"), field(record, "slot")];
    if (key === null) return;
    this.enrolled.getOrInsert(key.name, []).unshift({ key, role, unit, slot, since: record.index });
  }

  private parse(entry: Uint8Array, index: number): LogRecord {
    const { election, hashes } = this.archive;
    try {
      const { leaf, note } = parseEntry(entry);
      if (!isOf(leaf, election.id, election.genesisText)) throw invalidArchive(`leaf ${index} is of another election`);
      return { ...leaf, note, signedBy: [], index, hash: base64(hashes[index] ?? new Uint8Array()) };
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      const kind = unknownKind(entry, election.id, election.genesisText);
      if (kind === null) throw invalidArchive(`leaf ${index}, ${error.message}`);
      const why = `leaf ${index} is of the kind \`${kind}\``;
      throw new Problem(EXIT.incomplete, "the log is newer than this program", why, "use the newest release");
    }
  }
}
