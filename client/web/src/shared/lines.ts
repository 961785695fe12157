/**
 * Reads signed notes for display. A note is a first line with its type, lines that begin with a name, a blank line and
 * signatures. Nothing here verifies a note: `client/verifier` does.
 */

/** The lines before the signatures. */
export const linesOf = (note: string): string[] => (note.split("\n\n")[0] ?? "").split("\n").filter(Boolean);

/** `publish` for `precinct-tally/publish/v1`. */
export const typeOf = (note: string): string | undefined => /^precinct-tally\/([a-z-]+)\/v1\n/.exec(note)?.[1];

export const linesNamed = (note: string, names: readonly string[]): string[] =>
  linesOf(note).filter((line) => names.some((name) => line.startsWith(`${name} `)));

/** What follows a name in each of its lines. A name may have several words. */
export const valuesIn = (note: string, name: string): string[] =>
  linesNamed(note, [name]).map((line) => line.slice(name.length + 1));

export const valueIn = (note: string, name: string): string | undefined => valuesIn(note, name)[0];

export interface Signature {
  line: string;
  name: string;
  /** The key's id and the signature, in base64. */
  encoded: string;
}

export function signatureIn(line: string): Signature {
  const [, name = "", encoded = ""] = line.split(" ");
  return { line, name, encoded };
}

export const signaturesIn = (note: string): Signature[] =>
  (note.split("\n\n")[1] ?? "").split("\n").filter(Boolean).map(signatureIn);

/** The hash of the totals that a close certifies, in base64. */
export const certifiedHashIn = (note: string): string | undefined =>
  /^\d+ (\S+)$/.exec(valueIn(note, "reason certified totals") ?? "")?.[1];

/** The kind of a note as people know it. In the log, a certification is a close whose reason names totals. */
export const kindForPeople = <Kind extends string>(kind: Kind, note: string): Kind | "certify" =>
  kind === "close" && certifiedHashIn(note) !== undefined ? "certify" : kind;
