/** The texts that people at headquarters sign. The head of crate `receipt` defines their format. */
import { base64, hex } from "../../../verifier/src/bytes.ts";
import { type SheetOfUnit, type Unit, hexOf } from "../api.ts";
import { type Rules, type Sheet, isOfIowa } from "../caucus/rules.ts";
import { bytesOfHex } from "../hex.ts";
import { text } from "../report/note.ts";

export type Figures = Record<string, string>;

export const header = ({ election, genesis }: { election: string; genesis: string }): string[] => [
  `election ${election}`, `genesis ${genesis}`, `id ${hex(crypto.getRandomValues(new Uint8Array(16)))}`, `time ${Math.floor(Date.now() / 1000)}`,
];

/**
 * The figures of a text by their names: `attendees`, `votes 1 biden`, `delegates biden`. Other forms have names such as
 * `cell ballots -`.
 */
export function figuresOf(note: string): Figures {
  const lines = note.split("\n").filter((line) => /^(attendees|votes|delegates|cell) /.test(line));
  return Object.fromEntries(lines.map((line) => [line.slice(0, line.lastIndexOf(" ")), line.slice(line.lastIndexOf(" ") + 1)]));
}

/** The hash of the report that a report corrects, in hexadecimal digits. */
export function supersededBy(note: string): string | undefined {
  const hash = /^supersedes (\S{44})$/m.exec(note)?.[1];
  return hash === undefined ? undefined : hexOf(hash);
}

/** Whether a note in a unit's trail is about another unit. That happens if both have reported the same counts. */
export const isOfOtherUnit = (note: string, unit: string): boolean => (/^unit (\S+)$/m.exec(note)?.[1] ?? unit) !== unit;

/** Whether two signed notes have the same figures for the same unit. Check this before adding a signature. */
export function agree(one: string, other: string): boolean {
  const said = (note: string): string => note.split("\n").filter((line) => /^(election|genesis|unit|attendees|votes|delegates|cell) /.test(line)).join("\n");
  return said(one) === said(other);
}

/** The lines that name a note's images. */
export const evidence = (images: readonly { hash: string; media_type: string; bytes: number }[]): string[] =>
  images.map(({ hash, media_type, bytes }) => `evidence ${hash} ${media_type} ${bytes}`).sort();

/** A report that operators enter for a chair. Two operators sign it. */
export const reportText = (unit: SheetOfUnit, rules: Rules, sheet: Sheet, taken: { channel: "phone" | "photo"; voucher: string | null; evidence: string[] }): string =>
  text({ election: unit.election, genesis: unit.genesis, unit: unit.unit, rules, sheet, head: unit.head, taken }, crypto.getRandomValues(new Uint8Array(16)), Math.floor(Date.now() / 1000));

/** The lines of a sheet from its first figure on, with games of chance and images. */
function linesOf(unit: SheetOfUnit, rules: Rules, sheet: Sheet, images: string[]): string[] {
  const lines = reportText(unit, rules, sheet, { channel: "photo", voucher: null, evidence: images }).trimEnd().split("\n");
  return lines.slice(lines.findIndex((line) => line.startsWith(isOfIowa(rules) ? "attendees " : "cell ")));
}

/** A second entry of a sheet. One operator signs it. */
export const recordText = (unit: SheetOfUnit, rules: Rules, sheet: Sheet, images: string[]): string =>
  ["precinct-tally/attest/v1", ...header(unit), `unit ${unit.unit}`, "channel photo", ...linesOf(unit, rules, sheet, images), ""].join("\n");

/** Figures with which two reviewers replace the current ones, after they have looked at the sheet. */
export const recanvassText = (unit: SheetOfUnit, rules: Rules, sheet: Sheet, images: string[], reason: string): string =>
  ["precinct-tally/recanvass/v1", ...header(unit), `unit ${unit.unit}`, ...linesOf(unit, rules, sheet, images), "adopt yes", `reason ${plain(reason)}`, ""].join("\n");

export type Decision = "accept" | "ask" | "hold" | { take: string };

/** A reviewer's decision. `findings` are the codes of the findings that it settles. */
export function reviewText(unit: Unit, genesis: string, decision: Decision, findings: readonly string[], reason: string): string {
  const of = base64OfHex(unit.head?.leaf_hash ?? "");
  const decided = typeof decision === "string" ? [`decision ${decision}`] : ["decision take", `takes ${base64OfHex(decision.take)}`];
  return [
    "precinct-tally/review/v1", ...header({ election: unit.election, genesis }), `unit ${unit.result.unit}`, `of ${of}`, ...decided,
    ...[...new Set(findings)].sort().map((code) => `finding ${code}`), `reason ${plain(reason)}`, "",
  ].join("\n");
}

const base64OfHex = (hash: string): string => base64(bytesOfHex(hash));

/** In the log, a reason is one line of ASCII. Accents are removed, and their letters are kept. */
export const plain = (reason: string): string => reason.normalize("NFKD").replace(/[^\x20-\x7e]/g, "").trim().slice(0, 200);
