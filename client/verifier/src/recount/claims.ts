/** The disputes and repeated counts that are open. */
import type { Unit } from "../files.js";
import type { Precincts } from "./precincts.js";
import { field, type LogRecord } from "./records.js";

export interface Claim {
  unit: Unit;
  index: number;
  /** The precinct's sheet if the claim is right. */
  sheet: LogRecord;
}

/** The claims that are surely open, because nothing later can have settled them. */
export const openClaims = (precincts: Precincts, units: Unit[]): Claim[] =>
  units.flatMap((unit) => claimsSince(precincts, unit, ({ type }) => type !== "dispute" && type !== "attest"));

/** The claims that may be open. Only an adopted count surely settles those before it, and a void undoes that. */
export function possibleClaims(precincts: Precincts, unit: Unit): Claim[] {
  const hasVoid = precincts.night.history(unit).some(({ type }) => type === "void");
  return claimsSince(precincts, unit, (one) => !hasVoid && field(one, "adopt") === "yes" && !precincts.isStolen(one));
}

function claimsSince(precincts: Precincts, unit: Unit, settles: (record: LogRecord) => boolean): Claim[] {
  const { night } = precincts;
  const [counted, history] = [precincts.head(unit)?.source, night.history(unit)];
  if (counted?.figures == null || night.isTestLine(unit)) return [];
  const { figures } = counted;
  const isRejected = ({ hash, index }: LogRecord): boolean =>
    night.records.all
      .slice(index, night.size)
      .some((one) => one.type === "answer" && field(one, "to") === hash && field(one, "upheld") === "no");
  return history.slice(Math.max(history.map(settles).lastIndexOf(true), 0)).flatMap((record) => {
    const isClaim = record.type === "dispute" ? !isRejected(record) : field(record, "adopt") === "no";
    if (!isClaim || precincts.isStolen(record)) return [];
    const claimed = (record.text.match(/^cell .*/gm) ?? []).map((line) => {
      const [, column = "", group = "", count = "0"] = line.split(" ");
      return { column, group, count: BigInt(count) };
    });
    const corrected = { ...counted, figures: { ...figures, cells: [...figures.cells, ...claimed] } };
    return { unit, index: record.index, sheet: record.type === "dispute" ? corrected : record };
  });
}
