/**
 * The figures of a sheet: its cells, ties and evidence. A sheet of Iowa 2020 has its own format. Any other sheet has
 * one `cell` line for each number.
 */
import { Lines, columnId, fields, hashText, number, oneOf, token } from "./lines.js";

/** The numbers of a sheet, and the sum of each column. */
export interface Figures { cells: readonly Cell[]; totals: ReadonlyMap<string, bigint> }

/** One number of a sheet. The group is `-` if the number applies to the whole room. */
export interface Cell { column: string; group: string; count: bigint }

type Count = (text: string) => bigint | null;

/** The largest number of cells: the lines of a note, without those for its header and its evidence. */
export const MAX_CELLS = 256;

/** Reads the figures. Only in an attest may a cell be `-`, which counts as zero here. */
export function readFigures(lines: Lines, dashAllowed: boolean): Figures {
  const count: Count = (text) => (dashAllowed && text === "-" ? 0n : number(text));
  const cells = lines.has("cell") ? otherForm(lines, count) : iowa2020(lines, count);
  lines.list("tie", tie, undefined, 16);
  lines.list("evidence", evidence, (hash) => hash, 16);
  const totals = new Map<string, bigint>();
  for (const cell of cells) totals.set(cell.column, (totals.get(cell.column) ?? 0n) + cell.count);
  return { cells, totals };
}

/** Reads `cell` lines. They are used in disputes, and in reports of all forms except that of Iowa 2020. */
export function readCells(lines: Lines, count: Count, keyword = "cell"): Cell[] {
  return lines.list(keyword, (text) => {
    const [id = "", group = "", said = ""] = fields(text, 3) ?? [];
    const [column, read] = [columnId(id), count(said)];
    return column === null || token(group) === null || read === null ? null : { column, group, count: read };
  }, ({ column, group }) => `${column} ${group}`, MAX_CELLS);
}

function otherForm(lines: Lines, count: Count): Cell[] {
  const cells = readCells(lines, count);
  const isIowa = cells.some(({ column, group }) => column === "attendees" && group === "-");
  if (isIowa) throw lines.fault("a sheet with a cell `attendees -` has no `cell` lines");
  return cells;
}

function iowa2020(lines: Lines, count: Count): Cell[] {
  const rows = (keyword: string, column: string): Cell[] => lines.list(keyword, (text) => {
    const [group = "", said = ""] = fields(text, 2) ?? [];
    const read = count(said);
    return token(group) === null || read === null ? null : { column, group, count: read };
  }, ({ group }) => group);
  return [
    { column: "attendees", group: "-", count: lines.value("attendees", count) },
    ...rows("votes 1", "first"), ...rows("votes 2", "final"), ...rows("delegates", "delegates"),
  ];
}

function tie(text: string): string | null {
  const [kind = "", groups = "", won = "", by = ""] = fields(text, 4) ?? [];
  const names = groups.split(",");
  const ascend = names.every((name, at) => token(name) !== null && (at === 0 || (names[at - 1] ?? "") < name));
  const sound = names.length >= 2 && ascend && names.includes(won);
  return sound && oneOf("award", "reduce", "merge")(kind) && oneOf("coin", "straws", "cards")(by) ? text : null;
}

function evidence(text: string): string | null {
  const [hash = "", media = "", bytes = ""] = fields(text, 3) ?? [];
  const isMedia = media.length <= 64 && /^[a-z0-9.+-]+\/[a-z0-9.+-]+$/.test(media);
  return isMedia && number(bytes) !== null ? hashText(hash) : null;
}
