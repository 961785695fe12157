/**
 * The text of the square code on a printed sheet: `TALLY1 <election> <grid> <unit>`. `print::pdf` writes it. It has no
 * secret and proves nothing. A sheet with contests begins with `TALLY2`.
 */
import { fromHash } from "../../../../verifier/src/bytes.ts";
import { codeOf, plain } from "../../../../verifier/src/code.ts";

export interface SheetCode {
  /** The first symbols of the election's fingerprint. */
  election: string;
  /** Null on a blank spare. */
  unit: string | null;
  /** Counts from 1. */
  page: number;
  pages: number;
  table: Table;
}

/** The table of candidates on one page. Lengths are points. */
export interface Table {
  hasContests: boolean;
  /**
   * The number of candidates when the sheet was printed, and the first byte of the hash of their ids. With contests
   * it is the first two bytes.
   */
  groups: number;
  check: number;
  /** The index of this page's first row, and the number of its rows. */
  first: number;
  rows: number;
  top: number;
  rowHeight: number;
  columnWidth: number;
}

/** Null for any other text. Hand scanners end a text with white space. */
export function parseSheetCode(text: string): SheetCode | null {
  const [, version, election, grid, unit = null] =
    /^TALLY([12]) ([0-9A-Z]{8}) (\d+)(?: ([\w.-]{1,32}))?$/.exec(text.trim()) ?? [];
  const hasContests = version === "2";
  if (election === undefined || grid?.length !== (hasContests ? 25 : 21)) return null;
  const digits = [...grid];
  const take = (length: number): number => Number(digits.splice(0, length).join(""));
  return {
    election,
    unit,
    page: take(2),
    pages: take(2),
    table: {
      hasContests,
      groups: take(hasContests ? 3 : 2),
      check: take(hasContests ? 5 : 3),
      first: take(hasContests ? 3 : 2),
      rows: take(2),
      top: take(3),
      rowHeight: take(2),
      columnWidth: take(3),
    },
  };
}

/** `genesis` is the hash of the election's first manifest, in base64. */
export function isOfElection({ election }: SheetCode, genesis: string): boolean {
  const hash = fromHash(genesis);
  return hash !== null && plain(codeOf(hash)).startsWith(election);
}

/** The election and the precinct for which a photograph was sent. A mail may name no precinct. */
export interface Expected {
  genesis: string;
  unit: string | null;
}

/** Null if the sheet fits. A blank spare fits every precinct. */
export function mismatchOf(code: SheetCode, { genesis, unit }: Expected): Mismatch | null {
  if (!isOfElection(code, genesis)) return "election";
  return code.unit === null || unit === null || code.unit === unit ? null : "precinct";
}

/** The numbers of a sheet's pages that none of these codes is on. */
export function missingPages(codes: readonly SheetCode[]): number[] {
  const all = Array.from({ length: codes[0]?.pages ?? 0 }, (_, at) => at + 1);
  return all.filter((number) => !codes.some(({ page }) => page === number));
}

export type Mismatch = "election" | "precinct";
