/**
 * What this phone stores: the chair's key, which cannot be read out, the sheet that is being typed, and every report
 * with its receipt. Keystrokes go to local storage, which writes immediately. Keys and reports go to a database.
 */
import type { Tie } from "../caucus/rules.ts";
import { database, rows } from "../database.ts";
import type { Mismatch, SheetCode } from "../sheet/code.ts";
import type { Flaw } from "../sheet/read.ts";
import type { Quorum } from "../submission/nodes.ts";
import type { Head, Standing } from "../submission/standing.ts";
import { keep, kept } from "../kept.ts";

/** The chair's key, as far as this browser can use it. */
export interface Held {
  name: string;
  id: Uint8Array;
  /** The key, or its seed if the browser cannot sign with Ed25519 itself. */
  key: CryptoKey | Uint8Array;
  election: string | null;
}

/** A JPEG file. `hash` is its SHA-256 in base64. */
export interface Photograph { hash: string; unit: string; bytes: Uint8Array<ArrayBuffer>; /** Whether it shows only a sheet of another precinct or election. */ isOfOthers?: boolean; /** Until she sends it: what the page has found on it. */ check?: PhotographCheck; /** For a page with another card: the signed request that announces it, and the value of `photographed` once it has arrived. */ announcement?: { note: string; since: number } }

export interface PhotographCheck { codes: SheetCode[]; flaws: (Flaw | Mismatch)[] }

/** The typed sheet. The keys of `cells` are the names that `nameOf` gives. */
export interface Draft { cells: Record<string, string>; ties: Tie[] }

/**
 * The report has no receipt yet. `refusal` comes from too few nodes to count. `isLate` is set once an attempt to send
 * has failed. `isUntried` is set while there has been no network since the signature, so that no node can have the
 * report.
 */
export interface Waiting { state: "waiting"; refusal?: string | null; isLate?: boolean; isUntried?: boolean }

export type Sent =
  | Waiting
  /** Earlier versions of this page wrote `verified` when a single node had said so. */
  | ({ state: "received" | "verified" } & Received)
  /** `after` is the last leaf for which this phone had a receipt. */
  | { state: "refused"; reason: string; code?: string; after?: number };

/** A verified receipt. `standing` is what a majority of the nodes says about the report; null without a majority. */
export interface Received extends Partial<Quorum> {
  receipt: string; code: string; nodes: number; standing?: Standing | null; head?: Head | null;
  /** The leaf's number in the current log. It differs from the receipt's if the report was lost and sent again. */
  index?: number;
  /** Whether no majority has answered the last check, so that `standing` may be out of date. */
  isUnchecked?: boolean;
  /** For a secretary's entry: the ids of the contests in which second entries differ. */
  contests?: readonly string[];
}

/** A signed report or secretary's entry. Its bytes never change, so it can be sent any number of times. */
export interface Report { leaf: string; unit: string; genesis: string; note: string; at: number; sent: Sent; entry?: Entry }

/** Marks a secretary's entry. Its note has no sequence number, so this phone numbers the entries of each card. */
export interface Entry { keyId: string; number: number }

/** Reads the sheet, which all tabs share. */
export const readDraft = (place: string): Draft => ({ cells: {}, ties: [], ...kept<Draft>(`tally.sheet.${place}`) });

/** Stores the sheet. False if this browser cannot store it. */
export function keepDraft(place: string, draft: Draft): boolean {
  return keep(`tally.sheet.${place}`, draft);
}

/** Set once headquarters has a photograph of a unit's sheet: to the leaf of the last void before it, or 1. */
export const photographed = ({ genesis, unit }: { genesis: string; unit: string }): string => `tally.photographed.${genesis}.${unit}`;

const own = database("tally", { keys: "name", reports: "leaf" });
export const keys = rows<Held>(own, "keys");
export const reports = rows<Report>(own, "reports");

/**
 * Photographs that are not completely sent yet. They have their own database, because a new store in the database of
 * reports would change the version of that database.
 */
export const photographs = rows<Photograph>(database("tally-photographs", { waiting: "hash" }), "waiting");

/** The reports about which a majority has answered since the page was opened. A stored standing may be days old. */
export const checkedLeaves = new Set<string>();
