/**
 * Derives how official the results are, and recounts the totals that two publishers have certified. A totals leaf has the
 * rows of the state, and the hash of a file with the rows of all areas. Both include the test line.
 */
import { base64, sha256, utf8 } from "../bytes.js";
import type { ContestRecount } from "./contest.js";
import { exact } from "./fraction.js";
import { type Certification, label, type Night, type Part, rowOf } from "./night.js";
import { winnersOf } from "./outcome.js";
import type { Precincts } from "./precincts.js";
import { field, type LogRecord } from "./records.js";
import { hasVotes, printOf } from "./sheets.js";
import { areasOf, delegateWorthByUnit, type Row, rowsOf, type Sheets, sumOf } from "./sums.js";

export interface Outcome {
  result: "passed" | "failed" | "not_checked";
  sentence: string;
}

const notChecked = (sentence: string): Outcome => ({ result: "not_checked", sentence });

/** Adds a difference to each contest whose file has another status or date. All contests are of these precincts. */
export function compareCertified(now: Precincts, contests: ContestRecount[]): Outcome {
  const isRevoked = now.night.certification !== null && now.isStolen(now.night.certification.by);
  const certification = isRevoked ? null : now.night.certification;
  const then = certification && now.at(certification.totals.index);
  const change = certification && then && correctionOf(certification, then, now);
  const time = certification && new Date(1000 * Number(field(certification.by, "time")));
  for (const contest of contests) {
    const isOfficial = certification !== null && !contest.lacksPrecincts;
    contest.differences.members("the election", contest.file.json, {
      result_status: change !== null ? "corrected" : isOfficial ? "certified" : "unofficial",
      certified_at: time?.toISOString().replace(".000Z", "Z"),
    });
    const winners = isOfficial ? winnersOf(now, contest.part) : null;
    const stands = change === null || winners?.print === printAt(change.certified, contest.part, change.night);
    contest.compareOutcome(stands ? winners : null, !isOfficial ? "counting" : change ? "corrected" : "certified");
  }
  if (isRevoked) return notChecked("A key of the certification was revoked as stolen.");
  if (certification === null || then === null) return notChecked("The results are not certified.");
  const totals = `the totals that were certified in leaf ${certification.by.index}`;
  const wrong = wrongSum(certification.totals, then);
  if (wrong !== null) return { result: "failed", sentence: `The log's records do not give ${totals}: ${wrong}.` };
  if (change !== null)
    return notChecked(`The results were corrected after leaf ${certification.by.index}: ${change.what}.`);
  return contests.some(({ lacksPrecincts }) => lacksPrecincts)
    ? notChecked(`Precincts are withheld, so the published sums are not ${totals}.`)
    : { result: "passed", sentence: `The sums equal ${totals}.` };
}

/** What has changed since the certification, and the precincts that it certified. `then` are those of its totals. */
function correctionOf(certification: Certification, then: Precincts, now: Precincts) {
  let what = changeSince(certification, then, now);
  if (what === null && !mayChangeOutcome(certification, now)) return null;
  const recorded = now.at(certification.by.index);
  what ??= changedOutcome(recorded, now);
  if (what === null) return null;
  // Reviews and names count up to the certification. Without safeguards, figures can have changed since its totals.
  const certified = changeSince(certification, then, recorded) === null ? recorded : then;
  return { what, certified, night: recorded.night };
}

function changeSince({ by }: Certification, then: Precincts, now: Precincts): string | null {
  const { records, size, roster } = now.night;
  const amendment = records.all.slice(by.index, size).find(changesNames);
  if (amendment !== undefined) return `leaf ${amendment.index} has changed a name, a candidate or the roster`;
  const [before, after] = [then.sheets(), now.sheets()];
  const differs = (id: string): boolean => figuresOf(before.get(id)) !== figuresOf(after.get(id));
  const units = [...then.night.roster.units.values(), ...roster.units.values()];
  const changed = units.find((unit) => !now.night.isTestLine(unit) && differs(unit.id));
  return changed === undefined ? null : `${label(changed)} has other figures`;
}

function mayChangeOutcome({ by }: Certification, { night }: Precincts): boolean {
  const isOfPrecinct = ({ unit }: LogRecord): boolean =>
    [night.roster.units.get(unit ?? "")].some((it) => it && !night.isTestLine(it));
  const later = night.records.all.slice(by.index, night.size);
  return later.some((one) => one.type === "revoke" || (one.type !== "attest" && isOfPrecinct(one)));
}

/** The same figures give another outcome if a sheet that cannot be right was accepted since, or has lost its acceptance. */
function changedOutcome(then: Precincts, now: Precincts): string | null {
  const part = now.night.parts.find((one) => printAt(then, one) !== winnersOf(now, one).print);
  return part === undefined ? null : `the outcome of ${part.name ?? "the election"} has changed`;
}

/** The outcome that a contest had at an earlier time. */
function printAt(then: Precincts, { id }: Part, night = then.night): string | undefined {
  const part = night.parts.find((one) => one.id === id);
  return part && winnersOf(then, part, night).print;
}

const changesNames = ({ type, edits }: LogRecord): boolean =>
  type === "roster" || edits.some(({ kind }) => kind !== "telephone");

/** A sheet of zeros changes no figure. */
function figuresOf(sheet: LogRecord | undefined): string {
  return sheet !== undefined && hasVotes(sheet) ? `${printOf(sheet)} ${sheet.text.match(/^tie .*/gm)}` : "";
}

function wrongSum(totals: LogRecord, then: Precincts): string | null {
  const { night } = then;
  const [certified, sheets] = [totals.text.split("\n"), then.sheets()];
  const header = `precinct-tally/results/v1\nelection ${totals.election}\ngenesis ${totals.genesis}\n`;
  let file = `${header}of ${field(totals, "of")}\n`;
  if (night.has("safeguards") && night.has("embargo")) {
    file += `salt ${base64(sha256(night.records.archive.entries[totals.index - 1] ?? new Uint8Array()))}\n`;
  }
  for (const part of night.parts) {
    const areas = sumsOf(night, part, sheets);
    for (const row of areas.get("state") ?? []) {
      if (row.group === null) continue;
      const line = `row ${rowOf(part, row.group)} ${numbersOf(row)}`;
      if (certified.includes(line)) continue;
      const stated = certified.find((one) => one.startsWith(`row ${rowOf(part, row.group ?? "")} `)) ?? "no such row";
      return `totals leaf ${totals.index} has \`${stated}\`, and the recount \`${line}\``;
    }
    if (part.id !== null) file += `contest ${part.id}\n`;
    for (const [area, rows] of areas)
      file += rows.map((row) => `${area} ${row.group ?? "-"} ${numbersOf(row)}\n`).join("");
  }
  if (base64(sha256(utf8(file))) === field(totals, "results")) return null;
  return `the recounted sums of the areas do not have the hash in totals leaf ${totals.index}`;
}

/** The rows of the state and of each area with a report, by the first words of their lines. */
function sumsOf(night: Night, part: Part, sheets: Sheets): Map<string, Row[]> {
  const ratioOf = delegateWorthByUnit(night, sheets);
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
