/**
 * Ties a decision to the records that its first signer saw. A review names only the current report, and a correction
 * names none, yet both settle every record that arrives before the second signature.
 *
 * A note's id only has to be unique. Here its second half is the start of the newest record's hash, so the second desk
 * needs no clock to notice a later record.
 */
import type { Unit } from "../api.ts";
import { isOfOtherUnit } from "./notes.ts";

/** Disputes are absent: no decision settles them, and an observer must not be able to delay a review. */
const RECORDS = ["submission", "attest", "recount", "recanvass", "review", "void"];

/** Sixteen hexadecimal digits that change with each new record of the unit. */
export function basisOf({ trail, result }: Unit): string {
  const records = trail.filter(({ type, note }) => RECORDS.includes(type) && !isOfOtherUnit(note, result.unit));
  return (records.at(-1)?.leaf_hash ?? "").padEnd(16, "0").slice(0, 16);
}

/** The text of a decision that was made with these records on the screen. */
export const basedOn = (unit: Unit, text: string): string =>
  text.replace(/^(id \w{16})\w{16}$/m, (_, random: string) => `${random}${basisOf(unit)}`);

export const isBasedOn = (unit: Unit, note: string): boolean => basedOn(unit, note) === note;
