/**
 * The content of a leaf, as far as a verifier needs it: its type, its election, its unit, and its required signers. The
 * grammar of every line of every type is checked nevertheless.
 */
import { decimal, fromUtf8, sha256, utf8, base64 } from "./bytes.js";
import { isPrintedCode } from "./code.js";
import { Edit, readEdits } from "./edits.js";
import { Figures, readCells, readFigures } from "./figures.js";
import { readUnit } from "./files.js";
import { Lines, columnId, dash, fields, hashText, number, oneOf, positive, token } from "./lines.js";
import { MANIFEST, Malformed, NOTE, SignedNote, countLines, isName, parseKey, parseNote } from "./note.js";
import { Manifest, ROLES, readManifest } from "./manifest.js";
import { elected } from "./rules.js";

export interface Leaf {
  type: string;
  election: string;
  /** The genesis in its text form; null in version 1 of the manifest, which defines it. */
  genesis: string | null;
  text: string;
  unit: string | null;
  signers: SignerRule;
  manifest: Manifest | null;
  report: { seq: bigint; supersedes: string } | null;
  /** In a report, a second entry or a recount. An unreadable cell of a second entry counts as zero. */
  figures: Figures | null;
  /** Empty unless the leaf is an amendment. */
  edits: Edit[];
  ruling?: Ruling;
}

/** The party's answer to what the count leaves open in a part. `among` are the tied lines, or one line for several people. */
export interface Ruling { contest: string | null; part: string; among: string[]; shares: Map<string, bigint> }

/** The required signers: a number of people with a role, the unit's chair, an operator or the secretary, or none. */
export type SignerRule =
  | { who: "role"; role: string; least: number }
  | { who: "chair" } | { who: "operator or secretary" } | { who: "nobody" };

const TOTALS = "precinct-tally/totals/v1\n";
const MANIFEST_FIRST_LINE = "precinct-tally/manifest/v1\n";

/** Reads the exact bytes of a leaf: a signed note, or the plain text of derived totals. */
export function parseEntry(entry: Uint8Array): { leaf: Leaf; note: SignedNote | null } {
  const start = fromUtf8(entry.slice(0, MANIFEST_FIRST_LINE.length)) ?? "";
  const derived = start.startsWith(TOTALS);
  const limits = derived || start === MANIFEST_FIRST_LINE ? MANIFEST : NOTE;
  if (derived) {
    const text = entry.length <= limits.bytes ? fromUtf8(entry) : null;
    if (text === null || countLines(text) > limits.lines) throw new Malformed(1, "not a text of its kind's size");
    return { leaf: readLeaf(text), note: null };
  }
  const note = parseNote(entry, limits);
  const keys = note.signatures.map((line) => `${line.name} ${line.id}`);
  if (keys.some((key, at) => at > 0 && !((keys[at - 1] ?? "") < key))) {
    throw new Malformed(1, "signature lines ascend by name and key id");
  }
  const leaf = readLeaf(note.text);
  if (leaf.type === "totals") throw new Malformed(1, "totals are derived and must not be signed");
  return { leaf, note };
}

export const isManifestText = (bytes: Uint8Array): boolean =>
  fromUtf8(bytes.slice(0, MANIFEST_FIRST_LINE.length)) === MANIFEST_FIRST_LINE;

/** Whether the leaf has this election's name and genesis. */
export function isOf(leaf: Leaf, election: string, genesis: string): boolean {
  return leaf.election === election && (leaf.genesis ?? base64(sha256(utf8(leaf.text)))) === genesis;
}

/**
 * The name and version of an entry's kind, if a later release has added it. Every leaf of every kind begins with the same
 * three lines; nothing after them is read.
 */
export function unknownKind(entry: Uint8Array, election: string, genesis: string): string | null {
  const text = (entry.length <= MANIFEST.bytes ? fromUtf8(entry) : null) ?? "";
  const [first, name = "", version] = /^precinct-tally\/([a-z-]{1,32})\/v([1-9][0-9]{0,3})\n/.exec(text) ?? [];
  if (first === undefined || !text.startsWith(`${first}election ${election}\ngenesis ${genesis}\n`)) return null;
  const isKnown = version === "1" && ["manifest", "totals", ...Object.keys(ACTS)].includes(name);
  return isKnown ? null : `${name}/v${version}`;
}

function readLeaf(text: string): Leaf {
  const first = text.split("\n", 1)[0] ?? "";
  const type = /^precinct-tally\/([a-z]+)\/v1$/.exec(first)?.[1] ?? "";
  const lines = new Lines(text);
  lines.exactly(first);
  const election = lines.value("election", token);
  const genesis = lines.value("genesis", dash(hashText)) || null;
  const leaf: Leaf = {
    type, election, genesis, text, unit: null, signers: { who: "nobody" }, manifest: null, report: null, figures: null, edits: [],
  };
  if (type === "totals") {
    if (genesis === null) throw new Malformed(3, "totals have a genesis");
    totals(lines);
  } else {
    lines.value("id", (id) => (/^[0-9a-f]{32}$/.test(id) ? id : null));
    lines.value("time", number);
    if (type === "manifest") {
      leaf.signers = { who: "role", role: "authority", least: 1 };
      leaf.manifest = readManifest(lines, election, genesis);
    } else {
      if (genesis === null) throw new Malformed(3, "only manifest version 1 has no genesis");
      const read = Object.keys(ACTS).includes(type) ? ACTS[type] : undefined;
      if (read === undefined) throw new Malformed(1, "not a type of leaf");
      read(lines, leaf);
    }
  }
  lines.end();
  return leaf;
}

type Reader = (lines: Lines, leaf: Leaf) => void;

const by = (role: string, least: number): SignerRule => ({ who: "role", role, least });
const printable = (text: string): string | null => (text.length <= 200 && text.length > 0 ? text : null);
const ofHead = (lines: Lines, leaf: Leaf): void => {
  leaf.unit = lines.value("unit", token);
  lines.value("of", hashText);
};

/** An act of at least so many people with this role. Its reason follows the lines that `read` takes. */
const act = (role: string, least: number, read: Reader): Reader => (lines, leaf) => {
  read(lines, leaf);
  lines.value("reason", printable);
  leaf.signers = by(role, least);
};

const submission: Reader = (lines, leaf) => {
  leaf.unit = lines.value("unit", token);
  const seq = lines.value("seq", positive);
  const supersedes = lines.value("supersedes", dash(hashText));
  const channel = lines.optional("channel", oneOf("paper", "phone", "photo"));
  const voucher = lines.optional("voucher", (code) => (isPrintedCode(code) ? code : null));
  leaf.report = { seq, supersedes };
  leaf.figures = readFigures(lines, false);
  leaf.signers = channel === null ? { who: "chair" } : by(channel === "phone" && voucher === null ? "reviewer" : "operator", 2);
};

const attest: Reader = (lines, leaf) => {
  leaf.unit = lines.value("unit", token);
  lines.value("channel", oneOf("paper", "phone", "photo", "room"));
  leaf.figures = readFigures(lines, true);
  leaf.signers = { who: "operator or secretary" };
};

const countAgain = act("reviewer", 2, (lines, leaf) => {
  leaf.unit = lines.value("unit", token);
  leaf.figures = readFigures(lines, false);
  lines.value("adopt", oneOf("yes", "no"));
});

const correction = act("reviewer", 2, (lines, leaf) => {
  ofHead(lines, leaf);
  if (readCells(lines, number, "was").length === 0) throw lines.fault("expected `was …`");
  leaf.figures = readFigures(lines, false);
});

const review = act("reviewer", 1, (lines, leaf) => {
  ofHead(lines, leaf);
  const decision = lines.value("decision", oneOf("accept", "ask", "hold", "take"));
  if (decision === "take") lines.value("takes", hashText);
  lines.list("finding", (code) => (/^[A-Za-z0-9_]{1,64}$/.test(code) ? code : null), (code) => code, 256);
});

const voided = act("registrar", 2, ofHead);

const dispute = act("observer", 1, (lines, leaf) => {
  ofHead(lines, leaf);
  if (readCells(lines, number).length === 0) throw lines.fault("expected `cell …`");
});

const answer = act("reviewer", 1, (lines) => {
  lines.value("to", hashText);
  lines.value("upheld", oneOf("yes", "no"));
});

const gate = act("publisher", 2, (lines) => {
  lines.value("scope", (text) => {
    const [kind = "", id = ""] = fields(text, 2) ?? [];
    return text === "all" || (oneOf("county", "unit")(kind) !== null && token(id) !== null) ? text : null;
  });
});

const close = act("publisher", 2, () => undefined);

const activate = act("admin", 2, (lines) => {
  lines.value("manifest", hashText);
});

const keyReference = (text: string): string | null => {
  const [name = "", id = ""] = fields(text, 2) ?? [];
  return isName(name) && /^[0-9a-f]{8}$/.test(id) ? text : null;
};

const enrol = act("registrar", 2, (lines, leaf) => {
  let name: string | null = null;
  if (lines.has("unit")) {
    const unit = lines.value("unit", token);
    const slot = lines.value("slot", oneOf("a", "b", "s"));
    name = `${leaf.election}/${unit}/${slot}`;
  } else {
    lines.value("role", oneOf(...ROLES.filter((role) => role !== "authority")));
  }
  lines.value("vkey", (text) => {
    const key = parseKey(text);
    return key?.type === 1 && (name === null || key.name === name) ? key : null;
  });
  lines.optional("replaces", keyReference);
});

const vouchers = act("registrar", 2, (lines) => {
  lines.value("unit", token);
  if (lines.list("voucher", hashText, (hash) => hash, 16).length === 0) throw lines.fault("expected `voucher …`");
});

const revoke = act("registrar", 2, (lines) => {
  lines.value("key", keyReference);
  lines.value("earlier", oneOf("doubt", "stand"));
});

const roster = act("registrar", 2, (lines) => {
  if (lines.has("add")) {
    lines.value("add unit", readUnit);
  } else if (lines.has("close")) {
    lines.value("close unit", token);
  } else if (lines.has("merge")) {
    lines.value("merge", (text) => {
      const [from = "", into = "", delegates = ""] = fields(text, 3) ?? [];
      const units = token(from) !== null && token(into) !== null && from !== into;
      return units && number(delegates) !== null ? text : null;
    });
  } else {
    lines.value("withdraw", token);
  }
});

const amend = act("authority", 1, (lines, leaf) => {
  leaf.edits = readEdits(lines);
});

const ruling = act("authority", 1, (lines, leaf) => {
  const contest = lines.optional("contest", columnId);
  const part = lines.value("part", (text) => (/^(seats|at-large|leaders|district [\w.-]{1,32})$/.test(text) ? text : null));
  const among = lines.list("among", token, String, 64);
  const shares = lines.list("give", (text): [string, bigint] | null => {
    const [group = "", count = ""] = fields(text, 2) ?? [];
    return token(group) === null || elected(count) === null ? null : [group, BigInt(count)];
  }, ([group]) => group, 64);
  if (shares.length === 0) throw lines.fault("expected `give …`");
  leaf.ruling = { contest, part, among, shares: new Map(shares) };
});

const ACTS: Record<string, Reader | undefined> = Object.assign(Object.create(null), {
  submission, attest, review, dispute, answer, close, activate, enrol, revoke, roster, amend, vouchers, correction, ruling,
  void: voided, recanvass: countAgain, recount: countAgain, publish: gate, hold: gate,
});

/** Sorts after every token. */
const ROOM = "~";

function totals(lines: Lines): void {
  lines.value("of", number);
  // The row of the room, `-`, comes after those of the groups and has no fraction, because the room is no candidate.
  // Iowa's rules may have a group with this name.
  lines.list("row", (text) => {
    const [group = "", ...sums] = text.split(" ");
    const isRoom = group === "-" && !text.includes("/");
    const worth = isRoom ? "0/1" : sums.pop() ?? "";
    const fraction = worth.length <= 4096 && /^(0|[1-9][0-9]*)\/[1-9][0-9]*$/.test(worth);
    return fraction && sums.length > 0 && sums.every((sum) => decimal(sum) !== null) ? (isRoom ? ROOM : token(group)) : null;
  }, (group) => group);
  lines.value("results", hashText);
}
