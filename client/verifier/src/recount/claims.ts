/** The disputes and repeated counts that are open. */
import type { Unit } from "../files.js";
import type { Precincts } from "./precincts.js";
import { field, type LogRecord } from "./records.js";
import { changedIn, nameOf } from "./sheets.js";

export interface Claim {
  unit: Unit;
  index: number;
  /** The precinct's sheet if the claim is right. */
  sheet: LogRecord;
}

/** The claims that are surely open, because nothing later can have settled them. */
export const openClaims = (precincts: Precincts, units: Unit[]): Claim[] =>
  units.flatMap((unit) => {
    const claims = claimsSince(precincts, unit, ({ type }) => !["dispute", "attest", "correction"].includes(type));
    return claims.flatMap((claim) => withLaterCorrections(precincts, claim));
  });

/** A claim with the current figures in the cells that were corrected after it; none if nothing else differs. */
function withLaterCorrections(precincts: Precincts, claim: Claim): Claim[] {
  const { unit, index, sheet } = claim;
  const later = precincts.night.history(unit).filter((record) => record.index > index);
  const [corrected, counted] = [later.flatMap(changedIn), precincts.head(unit)?.source];
  if (corrected.length === 0 || counted?.figures == null || sheet.figures === null) return [claim];
  const cells = new Map(sheet.figures.cells.map((cell) => [nameOf(cell), cell]));
  for (const cell of counted.figures.cells) if (corrected.includes(nameOf(cell))) cells.set(nameOf(cell), cell);
  const differs = counted.figures.cells.some((cell) => (cells.get(nameOf(cell))?.count ?? 0n) !== cell.count);
  return differs ? [{ ...claim, sheet: { ...sheet, figures: { ...sheet.figures, cells: [...cells.values()] } } }] : [];
}

/** The word after `upheld` in the answer to a dispute. Undefined if it has none. */
function verdictOn({ night }: Precincts, { hash, index }: LogRecord): string | null | undefined {
  const later = night.records.all.slice(index, night.size);
  const answer = later.find((one) => one.type === "answer" && field(one, "to") === hash);
  return answer && field(answer, "upheld");
}

/**
 * The claims that may be open. Only an adopted count surely settles those before it, and a void undoes that. A dispute
 * also needs its answer.
 */
export function possibleClaims(precincts: Precincts, unit: Unit): Claim[] {
  const hasVoid = precincts.night.history(unit).some(({ type }) => type === "void");
  return claimsSince(precincts, unit, (one, claim) => {
    const isAdopted = !hasVoid && field(one, "adopt") === "yes" && !precincts.isStolen(one);
    return isAdopted && (claim.type !== "dispute" || verdictOn(precincts, claim) !== undefined);
  });
}

type Settles = (later: LogRecord, claim: LogRecord) => boolean;

function claimsSince(precincts: Precincts, unit: Unit, settles: Settles): Claim[] {
  const { night } = precincts;
  const [counted, history] = [precincts.head(unit)?.source, night.history(unit)];
  if (counted?.figures == null || night.isTestLine(unit)) return [];
  const { figures } = counted;
  return history.flatMap((record, at) => {
    const isClaim = record.type === "dispute" ? verdictOn(precincts, record) !== "no" : field(record, "adopt") === "no";
    if (!isClaim || precincts.isStolen(record) || history.slice(at + 1).some((one) => settles(one, record))) return [];
    const claimed = (record.text.match(/^cell .*/gm) ?? []).map((line) => {
      const [, column = "", group = "", count = "0"] = line.split(" ");
      return { column, group, count: BigInt(count) };
    });
    const corrected = { ...counted, figures: { ...figures, cells: [...figures.cells, ...claimed] } };
    return { unit, index: record.index, sheet: record.type === "dispute" ? corrected : record };
  });
}
