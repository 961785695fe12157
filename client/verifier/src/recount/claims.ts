/** The disputes and repeated counts that are surely open, because nothing later can have settled them. */
import type { Unit } from "../files.js";
import type { Precincts } from "./precincts.js";
import { field, type LogRecord } from "./records.js";

export interface Claim {
  unit: Unit;
  index: number;
  /** The precinct's sheet if the claim is right. */
  sheet: LogRecord;
}

export function openClaims(precincts: Precincts, units: Unit[]): Claim[] {
  const { night } = precincts;
  const records = night.records.all.slice(0, night.size);
  const rejected = new Set(records.filter((one) => field(one, "upheld") === "no").map((one) => field(one, "to")));
  return units.flatMap((unit) => {
    const [counted, history] = [precincts.head(unit)?.source, night.history(unit)];
    if (counted?.figures == null || night.isTestLine(unit)) return [];
    const { figures } = counted;
    const lastDecision = history.map(({ type }) => type !== "dispute" && type !== "attest").lastIndexOf(true);
    return history.slice(Math.max(lastDecision, 0)).flatMap((record) => {
      const isClaim = record.type === "dispute" ? !rejected.has(record.hash) : field(record, "adopt") === "no";
      if (!isClaim || precincts.isStolen(record)) return [];
      const claimed = (record.text.match(/^cell .*/gm) ?? []).map((line) => {
        const [, column = "", group = "", count = "0"] = line.split(" ");
        return { column, group, count: BigInt(count) };
      });
      const corrected = { ...counted, figures: { ...figures, cells: [...figures.cells, ...claimed] } };
      return { unit, index: record.index, sheet: record.type === "dispute" ? corrected : record };
    });
  });
}
