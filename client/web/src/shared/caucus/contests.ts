/**
 * Rules with several contests, as in crate `caucus`. Each contest is an ordinary count, and one type has three uses:
 *
 *     whole   parseRules   all groups, as `governor.ash`; the `each` numbers of a contest in its row `governor`
 *     sheet   ofUnit       the same with only the contests of one unit: what its reports list
 *     part    partsOf      one contest as a count of its own: the group `ash`, and `each` numbers in the room
 *
 * Without contests all three are the same value. Groups are ranked and added up only within a part. The rules in the
 * answer of `/v1/units/{unit}/sheet` are already those of that unit, so `parseRules` returns its sheet.
 */
import type { Cell, Column, Contest, Group, Rules } from "./types.ts";

export const hasContests = ({ parts }: Rules): boolean => parts.length > 0;

/** One count for each contest, in the order of the paper. Rules without contests are their own only part. */
export const partsOf = (rules: Rules): readonly Rules[] => (hasContests(rules) ? rules.parts : [rules]);

export const partOf = ({ parts }: Rules, id: string): Rules | undefined =>
  parts.find(({ contest }) => contest?.id === id);

/** The part to which a row of a report belongs: `governor.ash` or `governor`. */
export const partOfRow = (rules: Rules, row: string): Rules | undefined =>
  hasContests(rules) ? partOf(rules, row.split(".")[0] ?? "") : rules;

/** The rules with only the contests on the sheet that a unit's line of the roster names. */
export function ofUnit(rules: Rules, sheet: string | null | undefined): Rules {
  const ids = rules.sheets.get(sheet ?? "");
  if (ids === undefined) return rules;
  const plain = ids.map((id) => id.replace(/[()]/g, ""));
  const own = ofRows(rules, plain);
  const parts = own.parts.map((part, at) => {
    const opened = ids.slice(0, at + 1).filter((id) => id.startsWith("(")).length;
    const closed = ids.slice(0, at).filter((id) => id.endsWith(")")).length;
    return { ...part, bracket: opened > closed ? opened : 0 };
  });
  return { ...own, parts };
}

/** The rules with only the contests that have one of these rows. A report's rows give the rules of its unit. */
export function ofRows(rules: Rules, rows: readonly string[]): Rules {
  if (!hasContests(rules)) return rules;
  const listed = new Set(rows.map((row) => partOfRow(rules, row)));
  const parts = rules.parts.filter((part) => listed.has(part));
  return parts.length === 0 ? rules : joined({ ...rules, sheets: new Map() }, parts);
}

/** The name of a group, or of the contest whose row this is. */
export const rowName = (rules: Rules, row: string): string | undefined =>
  (rules.groups.find(({ id }) => id === row) ?? partOf(rules, row)?.contest)?.name;

/** The id that a group of a part has in reports. */
export const wholeGroup = ({ contest }: Rules, group: string): string =>
  contest === null ? group : `${contest.id}.${group}`;

/** The id that a group of a report has in a part. Null if it belongs to another contest. */
export function partGroup({ contest }: Rules, group: string): string | null {
  if (contest === null) return group;
  return group.startsWith(`${contest.id}.`) ? group.slice(contest.id.length + 1) : null;
}

/** The place that a cell of a part has in reports. A column's total is in the row of the contest. */
export function wholeCell(part: Rules, { column, group }: Cell): Cell {
  if (group !== null) return { column, group: wholeGroup(part, group) };
  const { contest } = part;
  return { column, group: contest === null || contest.shared.includes(column) ? null : contest.id };
}

/** The place that a cell of a report has in a part. Null if it belongs to another contest. */
export function partCell(part: Rules, { column, group }: Cell): Cell | null {
  if (group === null || group === part.contest?.id) return { column, group: null };
  const own = partGroup(part, group);
  return own === null ? null : { column, group: own };
}

/** The `each` numbers that a contest has. Empty unless these rules are a part. */
export const ownNumbers = ({ form, contest }: Rules): Column[] =>
  contest === null ? [] : form.room.filter(({ id }) => !contest.shared.includes(id));

/** A contest of these rules as a count of its own. Without its `omitted` number, a sum that had it may be too small. */
export function newPart(rules: Rules, contest: Contest, groups: Group[], omitted?: string): Rules {
  const { room, each } = rules.form;
  const checks = rules.form.checks.map((check) => {
    const left = check.left.filter((id) => id !== omitted);
    return { ...check, left, isAtMost: check.isAtMost || left.length < check.left.length };
  });
  return {
    ...rules,
    form: { ...rules.form, room: [...room, ...each.filter(({ id }) => id !== omitted)], each: [], checks },
    groups,
    contest: { ...contest, shared: room.map(({ id }) => id) },
    parts: [],
    sheets: new Map(),
  };
}

export function joined(rules: Rules, parts: readonly Rules[]): Rules {
  const groups = parts.flatMap((part) =>
    part.groups.map(({ id, name }) => ({ id: wholeGroup(part, id), name: `${part.contest?.name}: ${name}` })),
  );
  return { ...rules, parts, groups: groups.sort(byId) };
}

export const byId = (one: Group, other: Group): number => (one.id < other.id ? -1 : 1);
