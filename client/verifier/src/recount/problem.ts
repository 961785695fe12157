/** The reasons why a recount cannot begin or go on. */

/** The exit codes, as those of `tally`. */
export const EXIT = { done: 0, failed: 1, usage: 2, invalid: 10, incomplete: 11 } as const;

/** What happened, why, and what to do now. */
export class Problem extends Error {
  constructor(
    readonly exit: number,
    what: string,
    readonly why: string,
    readonly now: string,
  ) {
    super(what);
  }
}

export const causeOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

const ARCHIVE_AGAIN = "fetch a new copy with `tally log archive FOLDER`; if it fails too, tell the party and keep both";

export const WHOLE_COPY = "name the folder that `tally log archive FOLDER` wrote first, and copy it with all its files";

export const invalidArchive = (why: string): Problem =>
  new Problem(EXIT.invalid, "the archive is not valid", why, ARCHIVE_AGAIN);

/** A file that is missing or cut short does not show that signed content is wrong. */
export const incompleteArchive = (why: string): Problem =>
  new Problem(EXIT.incomplete, "the archive cannot be verified", why, WHOLE_COPY);
