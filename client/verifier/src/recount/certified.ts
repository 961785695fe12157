/**
 * Compares the recounted sums with the totals that two publishers have certified. A totals leaf has the rows of the
 * state, and the hash of a file with the rows of all areas. Both include the test line.
 */
import { base64, sha256, utf8 } from "../bytes.js";
import type { Figures } from "../figures.js";
import type { ContestRecount } from "./contest.js";
import { exact } from "./fraction.js";
import { changesFigures } from "./heads.js";
import { type Certification, type Night, type Part, rowOf } from "./night.js";
import { shown } from "./published.js";
import { field, type LogRecord } from "./records.js";
import { areasOf, type Row, ratios, rowsOf, type Sheets, sumOf } from "./sums.js";

export interface Outcome {
  result: "passed" | "failed" | "not_checked";
  sentence: string;
}

/** All contests are of this night. */
export function compareCertified(night: Night, contests: ContestRecount[]): Outcome {
  const says = (status: string): boolean => contests.some(({ file }) => shown(file.json.result_status) === status);
  const { certification } = night;
  if (certification === null) {
    return says("certified") || says("corrected") || contests.some(({ file }) => file.json.certified_at)
      ? {
          result: "failed",
          sentence: "The file says that the results were certified, but the log has no certification.",
        }
      : { result: "not_checked", sentence: "The results are not certified." };
  }
  const signed = new Date(1000 * Number(field(certification.by, "time"))).toISOString().replace(".000Z", "Z");
  const dated = contests.map(({ file }) => shown(file.json.certified_at)).find((time) => time !== signed);
  if (dated !== undefined) {
    const sentence = `The file's \`certified_at\` is ${dated}, but leaf ${certification.by.index} has ${signed}.`;
    return { result: "failed", sentence };
  }
  const totals = `the totals that were certified in leaf ${certification.by.index}`;
  const withheld = contests.filter(({ heads }) =>
    [...heads.keys()].some((unit) => !night.isPublished(unit) && !night.isTestLine(unit)),
  );
  if (withheld.some(({ file }) => file.json.result_status === "certified")) {
    return { result: "failed", sentence: 'The file says "certified", but it lacks precincts that are withheld.' };
  }
  if (withheld.length > 0) {
    return { result: "not_checked", sentence: `Precincts are withheld, so the sums were not compared with ${totals}.` };
  }
  if (says("unofficial")) {
    return { result: "failed", sentence: `The file says "unofficial", but the log has ${totals}.` };
  }
  const change = changeSince(certification, night, contests);
  if (change === null) return { result: "passed", sentence: `The sums equal ${totals}.` };
  return says("certified")
    ? { result: "failed", sentence: `The file says "certified", but ${change}.` }
    : {
        result: "not_checked",
        sentence: `The results were corrected after leaf ${certification.by.index}: ${change}.`,
      };
}

function changeSince(certification: Certification, night: Night, contests: ContestRecount[]): string | null {
  const amendment = night.records.all.slice(certification.by.index, night.size).find(changesNames);
  if (amendment !== undefined) return `leaf ${amendment.index} has changed a name, a candidate or the roster`;
  const sheets = new Map(contests.flatMap(({ heads }) => [...heads].map(([{ id }, { figures }]) => [id, figures])));
  const parts = night.parts.filter((part) => contests.some((contest) => contest.part === part));
  const changes = withTestLines(night, certification, sheets).map((one) =>
    changedSum(certification, night, parts, one),
  );
  return changes.includes(null) ? null : (changes[0] ?? null);
}

const changesNames = ({ type, edits }: LogRecord): boolean =>
  type === "roster" || edits.some(({ kind }) => kind !== "telephone");

/** The test line may report after a certification. So its last report before the totals is tried too, and none. */
function withTestLines(night: Night, { totals }: Certification, sheets: Sheets): Sheets[] {
  const [earlier, without] = [new Map<string, Figures>(sheets), new Map<string, Figures>(sheets)];
  for (const unit of night.roster.units.values()) {
    if (!night.isTestLine(unit)) continue;
    const last = night.history(unit).filter((record) => record.index < totals.index && changesFigures(record));
    const figures = last.at(-1)?.figures;
    if (figures) earlier.set(unit.id, figures);
    else earlier.delete(unit.id);
    without.delete(unit.id);
  }
  return [earlier, sheets, without];
}

function changedSum({ totals }: Certification, night: Night, parts: Part[], sheets: Sheets): string | null {
  const certified = totals.text.split("\n");
  const header = `precinct-tally/results/v1\nelection ${totals.election}\ngenesis ${totals.genesis}\n`;
  let file = `${header}of ${field(totals, "of")}\n`;
  for (const part of parts) {
    const areas = sumsOf(night, part, sheets);
    for (const row of areas.get("state") ?? []) {
      if (row.group === null) continue;
      const line = `row ${rowOf(part, row.group)} ${numbersOf(row)}`;
      if (certified.includes(line)) continue;
      const then = certified.find((one) => one.startsWith(`row ${rowOf(part, row.group ?? "")} `)) ?? "no such row";
      return `totals leaf ${totals.index} has \`${then}\`, and the recount \`${line}\``;
    }
    if (part.id !== null) file += `contest ${part.id}\n`;
    for (const [area, rows] of areas)
      file += rows.map((row) => `${area} ${row.group ?? "-"} ${numbersOf(row)}\n`).join("");
  }
  // The hash covers all contests.
  if (parts.length < night.parts.length || base64(sha256(utf8(file))) === field(totals, "results")) return null;
  return `the recounted sums of the areas do not have the hash in totals leaf ${totals.index}`;
}

/** The rows of the state and of each area with a report, by the first words of their lines. */
function sumsOf(night: Night, part: Part, sheets: Sheets): Map<string, Row[]> {
  const ratioOf = ratios(night, sheets);
  const sums = new Map<string, Row[]>();
  for (const { level, id, units } of areasOf(night, part)) {
    const rows = units.flatMap((unit) => {
      const figures = sheets.get(unit.id);
      return figures === undefined ? [] : [rowsOf(night.rules, part, figures, ratioOf(unit))];
    });
    const sum = sumOf(night.rules, part, rows).filter(({ group }) => group !== null || rows.length > 0);
    if (level === "state" || rows.length > 0) sums.set(`${level} ${id}`.trim(), sum);
  }
  return sums;
}

const numbersOf = ({ group, numbers, worth }: Row): string =>
  [...numbers.values(), ...(group === null ? [] : [exact(worth)])].join(" ");
