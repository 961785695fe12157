/** Recounts published results from an archive of the log, and writes the report. */
import { hex } from "../bytes.js";
import { type Fingerprint, fingerprintOf, isShort, SHORT_WARNING } from "../code.js";
import { latest } from "../election.js";
import type { Unit } from "../files.js";
import { rootOf } from "../merkle.js";
import { type Archive, type Folder, openArchive } from "./archive.js";
import { compareCertified } from "./certified.js";
import { openClaims } from "./claims.js";
import { ContestRecount } from "./contest.js";
import type { Head } from "./course.js";
import { rounded } from "./fraction.js";
import { label, type Night, type Part } from "./night.js";
import { Precincts } from "./precincts.js";
import { causeOf, EXIT, invalidArchive, Problem } from "./problem.js";
import { EXPORT, object, type Published, readPublished, shown } from "./published.js";
import { field, type LogRecord, Records } from "./records.js";
import { isCallWithoutCode, printOf } from "./sheets.js";

export { causeOf, EXIT, Problem } from "./problem.js";

export interface Report {
  lines: string[];
  exit: number;
}

const MARKS = { passed: "✓", failed: "✗", not_checked: "–" };

/** One wrong figure differs in several sums, and a wrong file in all of them. */
const MAX_DIFFERENCES = 20;

/** An embargo withholds thousands of precincts. */
const MAX_PRECINCTS = 20;

const NOTHING_PUBLISHED = [
  "The log is valid, and there are no published results to confirm yet.",
  "When results are published, run `tally log archive` and this recount again.",
];

const CONFIRMED = [
  "CONFIRMED: these results count the right record of every precinct, and have its figures, their sums and the status.",
  "Only the data of the files named above were compared, and none of their sentences. Compare a page or a press file yourself.",
  "The recount has tested each final outcome against all open precincts. It takes a file's word that an outcome can change.",
  "It does not check a caucus's `recomputed` delegates. `tally statement` derives both.",
  "Only the paper sheets show whether the signed figures are true.",
];

const UNCOUNTED = "Reports that do not count, and that their chair has not corrected; `tally trace PRECINCT` says why";

type ResultsFile = { name: string; bytes: Uint8Array };

/**
 * Without `files`, the results in the archive are recounted. Throws a `Problem` if the archive is not valid, if a file
 * does not belong to it, or if the recount cannot decide.
 */
export function recount(folder: Folder, files: ResultsFile[], pinned: Fingerprint): Report {
  const given = files.map(({ name, bytes }) => readPublished(name, bytes));
  const archive = openArchive(folder, pinned);
  const published = given.length > 0 ? given : ownResults(folder, archive);
  for (const file of published) checkLog(archive, file);
  const { lines, exit } = compare(new Records(archive), published);
  return { lines: [...aboutArchive(archive, pinned), ...lines], exit };
}

/** The results of every contest that `tally log archive` has put into the folder. */
function ownResults(folder: Folder, { election, entries }: Archive): Published[] {
  const contests = latest(election).rules?.contests ?? [];
  const folders = contests.length > 0 ? contests.map(({ id }) => `results/contest/${id}`) : ["results"];
  const again = `the archive is probably unfinished: run \`tally log archive\` again. If that does not help, update \`tally\`, or name the files of ${EXPORT}`;
  return folders.map((place, at) => {
    const name = `${place}/results.json`;
    let bytes: Uint8Array;
    try {
      bytes = folder.read(name);
    } catch (error) {
      throw new Problem(EXIT.incomplete, `the archive lacks \`${name}\``, causeOf(error), again);
    }
    const file = readPublished(name, bytes);
    if (file.json.contest !== contests[at]?.id) throw invalidArchive(`\`${name}\` is of another contest`);
    // `checkLog` refuses a file of a longer log.
    if (file.size >= entries.length) return file;
    const why = `it is made from ${file.size} leaves, and the log has ${entries.length}`;
    throw new Problem(EXIT.incomplete, `\`${name}\` does not have the archive's newest results`, why, again);
  });
}

/** Compares files that name this log. */
export function compare(records: Records, published: Published[]): Report {
  const lines: string[] = [];
  const unproven: string[] = [];
  let differences = 0;
  let hasFigures = false;
  for (const size of new Set(published.map((file) => file.size))) {
    const precincts = new Precincts(records, size);
    const { night } = precincts;
    const own = published.filter((file) => file.size === size);
    const contests = own.map((file) => new ContestRecount(precincts, partOf(night, file), file));
    const { result, sentence } = compareCertified(precincts, contests);
    const found = contests.reduce((sum, one) => sum + one.differences.found.length, 0);
    lines.push(...contests.flatMap(aboutContest), "");
    // The sentence is about the log, and must not seem to be about a false file.
    if (found === 0 || result !== "passed") lines.push(`${MARKS[result]} ${sentence}`);
    lines.push(...remarks(precincts, contests).map((remark) => `${MARKS.not_checked} ${remark}`));
    hasFigures ||= contests.some((contest) => publishedUnits(contest).length > 0);
    differences += found + Number(result === "failed");
    unproven.push(...contests.flatMap(({ isFinalUnproven, file }) => (isFinalUnproven ? `\`${file.name}\`` : [])));
  }
  if (differences === 0 && unproven.length > 0) {
    const verdict = [
      `NOT CONFIRMED: the figures are right, but open precincts may change the outcome that ${unproven.join(", ")} calls final.`,
      "Run `tally statement --from ARCHIVE`, which computes closer limits. If it does not call the outcome final, tell the party.",
    ];
    return { lines: [...lines, "", ...verdict], exit: EXIT.incomplete };
  }
  const agreement = hasFigures ? CONFIRMED : NOTHING_PUBLISHED;
  if (differences === 0) return { lines: [...lines, "", ...agreement], exit: EXIT.done };
  const verdict = [
    `NOT CONFIRMED: ${counted(differences, "difference")} between the published results and the log.`,
    "Fetch the results again. If they still differ, keep them and the archive, and tell the party.",
  ];
  return { lines: [...lines, "", ...verdict], exit: EXIT.invalid };
}

function checkLog({ election, hashes }: Archive, { name, json, size }: Published): void {
  const foreign = (why: string): Problem => {
    const now = "fetch both again from the same nodes; if they still differ, keep them and tell the party";
    return new Problem(EXIT.invalid, `\`${name}\` is not made from this log`, why, now);
  };
  if (json.election !== election.id) {
    throw foreign(`it is of the election \`${shown(json.election)}\`, the archive of \`${election.id}\``);
  }
  if (size > hashes.length) {
    const why = `it is made from ${size} leaves, and the archive has only ${hashes.length}`;
    const now = "run `tally log archive` on the folder again, to fetch the newer leaves";
    throw new Problem(EXIT.incomplete, `\`${name}\` is newer than the archive`, why, now);
  }
  if (object(json.log).root !== hex(rootOf(hashes.slice(0, size)))) {
    throw foreign(`its root is not that of the archive's first ${size} leaves`);
  }
}

function partOf(night: Night, { name, json }: Published): Part {
  const part = night.parts.find(({ id }) => id === (json.contest ?? null));
  if (part !== undefined) return part;
  const why = `its \`contest\` is ${shown(json.contest)}`;
  throw new Problem(EXIT.invalid, `\`${name}\` is of no contest of this election`, why, `fetch it with ${EXPORT}`);
}

function aboutArchive({ election, entries, cosigners }: Archive, pinned: Fingerprint): string[] {
  return [
    ...(latest(election).manifest.kind === "rehearsal" ? ["REHEARSAL: these results do not count.", ""] : []),
    `${MARKS.passed} The archive has the fingerprint that you gave: ${fingerprintOf(election.genesis)}.`,
    ...(isShort(pinned) ? [`${MARKS.not_checked} ${SHORT_WARNING}`] : []),
    `${MARKS.passed} Its ${entries.length} leaves lead to the root that ${cosigners.join(", ")} have signed.`,
  ];
}

function aboutContest(contest: ContestRecount): string[] {
  const { night, part, file, totals, delegates, outcome } = contest;
  const heading = ["", `${file.name}: ${part.name ?? night.rules.title}, at ${night.size} leaves`];
  const { found } = contest.differences;
  if (found.length > 0) {
    return [...heading, ...abridged(found, MAX_DIFFERENCES).map((line) => `  ${MARKS.failed} ${line}`)];
  }
  const units = night.unitsOf(part).filter((unit) => !night.isTestLine(unit));
  const published = publishedUnits(contest);
  if (published.length === 0) return [...heading, `  ${MARKS.not_checked} No precinct's figures are published.`];
  const rows = totals.flatMap(({ group, worth }) => {
    const isWhole = night.rules.award === null;
    const total = isWhole ? worth.above : `${rounded(worth)} state delegates`;
    return group === null ? [] : `      ${contest.nameOf(group)}: ${total}`;
  });
  const progress = `${published.length} of ${counted(units.length, "precinct")}`;
  return [
    ...heading,
    `  ${MARKS.passed} The figures of ${progress} equal their signed records, and add up to:`,
    ...rows,
    ...(delegates === "" ? [] : [`  ${MARKS.passed} National delegates by these figures: ${delegates}.`]),
    ...(outcome === "" ? [] : [`  ${MARKS.passed} ${outcome}.`]),
  ];
}

/** The precincts whose figures are in the sums. */
function publishedUnits({ night, part, heads }: ContestRecount): Unit[] {
  return night.unitsOf(part).filter((unit) => !night.isTestLine(unit) && heads.has(unit) && night.isPublished(unit));
}

/** The first `max` items, and the number of the others. */
function abridged(items: string[], max: number): string[] {
  return items.length > max ? [...items.slice(0, max), `and ${items.length - max} more`] : items;
}

/** What a reader must know, although it is no difference. */
function remarks(precincts: Precincts, contests: ContestRecount[]): string[] {
  const { night } = precincts;
  const heads = new Map<Unit, Head>(contests.flatMap((contest) => [...contest.heads]));
  const units = [...new Set(contests.flatMap(({ part }) => night.unitsOf(part)))];
  const real = units.filter((unit) => !night.isTestLine(unit));
  const withheld = real.filter((unit) => heads.has(unit) && !night.isPublished(unit));
  const others = real.flatMap((unit) =>
    uncounted(night.history(unit), heads.get(unit) ?? null).map(({ index }) => `leaf ${index} of ${label(unit)}`),
  );
  others.push(...night.reportsOfRemovedUnits().map(({ index, unit }) => `leaf ${index} of removed precinct ${unit}`));
  const missing = night.parts.filter((part) => contests.every((contest) => contest.part !== part));
  const nameOf = ({ id, name }: Part): string => `${id} (${name})`;
  const open = openClaims(precincts, real).map(({ index, unit }) => `leaf ${index} of ${label(unit)}`);
  const later = night.records.all.slice(night.size);
  const changed = new Set(later.filter(changesFigures).map(({ unit }) => unit));
  const outdated = real.filter(({ id }) => changed.has(id));
  const listed = (heading: string, items: string[]): string[] =>
    items.length === 0 ? [] : [[`${heading}:`, ...items].join("\n      ")];
  const newer = `The archive has ${counted(later.length, "newer leaf", "newer leaves")} than these results.`;
  return [
    ...listed("Not published, and in no sum", abridged(withheld.map(label), MAX_PRECINCTS)),
    ...listed(UNCOUNTED, others),
    ...listed("Among the disputes and counts that are open", open),
    ...listed("Contests that were not recounted, because no file of them was given", missing.map(nameOf)),
    ...(later.length === 0 ? [] : [`${newer} To recount the newest results, fetch them again.`]),
    ...listed("Precincts with newer records", abridged(outdated.map(label), MAX_PRECINCTS)),
  ];
}

/** The reports whose figures neither count nor were corrected. Any later report replaces a call without a code. */
function uncounted(history: LogRecord[], head: Head | null): LogRecord[] {
  const reports = history.filter(({ report }) => report !== null);
  const corrected = new Set(reports.map(({ report }) => report?.supersedes));
  const isReplaced = (record: LogRecord): boolean =>
    corrected.has(record.hash) || (isCallWithoutCode(record) && record !== reports.at(-1));
  const sources = [head, head?.before].flatMap((one) => one?.source ?? []);
  const known = [...reports.filter(isReplaced), ...sources].map(printOf);
  return reports.filter((record) => !known.includes(printOf(record)));
}

/** Whether a record can give a precinct other figures. */
const changesFigures = (record: LogRecord): boolean =>
  ["submission", "void", "correction"].includes(record.type) ||
  field(record, "takes") !== null ||
  field(record, "adopt") === "yes";

const counted = (count: number, one: string, several = `${one}s`): string => `${count} ${count === 1 ? one : several}`;
