/**
 * Computes an award by the election's rule file. Crate `caucus` does the same, and the same sheets test both
 * (`npm run rules`). Counts are whole numbers far below 2^53, and every division is exact.
 */
import { type AwardRules, type Chance, type Rules, type Sheet, type Tie, type TieKind, isOfIowa, ofGroup, total } from "./rules.ts";

export interface Row { first: number; final: number; delegates: number }

/**
 * The figures on a sheet that an award uses. `elects` is null for a satellite, whose number of delegates depends on its
 * attendance.
 */
export interface Alignments { elects: number | null; attendees: number; rows: Map<string, Row>; ties: Tie[] }

/** Reads the columns that the award uses. */
export function alignmentsOf(rules: Rules, { reads }: AwardRules, sheet: Sheet): Alignments {
  const rows = rules.groups.map(({ id }) => [id, {
    first: ofGroup(sheet, reads.first, id), final: ofGroup(sheet, reads.final, id), delegates: ofGroup(sheet, reads.delegates, id),
  }] as const);
  return { elects: sheet.size, attendees: total(rules, sheet, reads.attendees), rows: new Map(rows), ties: sheet.ties };
}

/** The last step whose `from` is not above a number. */
const stepAt = <T extends { from: number }>(steps: readonly T[], number: number): T | undefined =>
  steps.filter(({ from }) => from <= number).at(-1) ?? steps[0];

export const whole = (above: number, below: number): number => (above - (above % below)) / below;

/** The number of delegates that the sheet's unit elects. */
export const toElect = (rules: AwardRules, { elects, attendees }: Pick<Alignments, "elects" | "attendees">): number =>
  elects ?? (attendees === 0 ? 0 : stepAt(rules.satellites, attendees)?.delegates ?? 0);

export interface Threshold { people: number; share: [number, number] }

/** The number of people that a group needs to be viable. Null if the whole room elects. */
export function threshold(rules: AwardRules, elect: number, attendees: number): Threshold | null {
  const share = stepAt(rules.viability, elect)?.share ?? null;
  if (share === null) return null;
  const [above, below] = share;
  const product = attendees * above;
  const people = whole(rules.rounding === "up" ? product + below - 1 : product, below);
  return { people: Math.max(people, 1), share };
}

/** A step in the explanation of an award. */
export type Step =
  | { kind: "needed"; threshold: Threshold; attendees: number }
  | { kind: "too many groups"; viable: number; elect: number }
  | { kind: "merged"; group: string; size: number }
  | { kind: "rounded"; group: string; size: number; elect: number; below: number; to: number }
  | { kind: "given"; given: number; elect: number }
  | { kind: "reduced" | "raised"; group: string; above: number; below: number; to: number }
  | { kind: "tied"; tie: TieKind; groups: string[]; prizes: number }
  | { kind: "settled"; tie: TieKind; group: string; by: Chance };

export interface TieToBreak { kind: TieKind; groups: string[]; prizes: number; soFar: Map<string, number>; steps: Step[] }

export type Award =
  | { kind: "settled"; by: Map<string, number>; steps: Step[] }
  | { kind: "tie"; tie: TieToBreak }
  | { kind: "one delegate"; largest: string[] }
  | { kind: "nobody viable"; threshold: Threshold }
  | { kind: "nothing" };

/** The award by the rules, including the games of chance on the sheet. */
export const award = (rules: AwardRules, sheet: Alignments): Award => settle(openAward(rules, sheet), sheet.ties);

/**
 * Whether the delegates follow from another outcome of a game of chance than the one on the sheet. This is no finding
 * of the ledger, which accepts every possible outcome.
 */
export function isAgainstChance(rules: Rules, sheet: Sheet): boolean {
  if (rules.award === null) return false;
  const read = alignmentsOf(rules, rules.award, sheet);
  const open = openAward(rules.award, read);
  return permits(open, read) && !permits(settle(open, read.ties), read);
}

/** The sheet for a correction at a desk. Desks cannot edit a game of chance, so one that the delegates contradict is left out. */
export const withFittingTies = (rules: Rules, sheet: Sheet): Sheet => (isAgainstChance(rules, sheet) ? { ...sheet, ties: [] } : sheet);

/** The games of chance on a sheet that decide a tie of its figures. */
export function gamesThatApply(rules: Rules, sheet: Sheet): Tie[] {
  if (rules.award === null || sheet.ties.length === 0) return [];
  const open = openAward(rules.award, alignmentsOf(rules, rules.award, sheet));
  if (open.kind === "one delegate") return sheet.ties.filter(({ groups }) => groups.join() === open.largest.join());
  const decided = (ties: Tie[]): number => {
    const outcome = settle(open, ties);
    const steps = outcome.kind === "tie" ? outcome.tie.steps : outcome.kind === "settled" ? outcome.steps : [];
    return steps.filter(({ kind }) => kind === "settled").length;
  };
  return sheet.ties.filter((_, at) => decided(sheet.ties.slice(0, at + 1)) > decided(sheet.ties.slice(0, at)));
}

/** The award before any game of chance. */
export function openAward(rules: AwardRules, sheet: Alignments): Award {
  const { attendees } = sheet;
  if (attendees === 0) return { kind: "nothing" };
  const elect = toElect(rules, sheet);
  const needed = threshold(rules, elect, attendees);
  const rows = [...sheet.rows].map(([group, { final }]) => ({ group, size: final }));
  if (needed === null) {
    const most = Math.max(...rows.map(({ size }) => size));
    return { kind: "one delegate", largest: rows.filter(({ size }) => size === most && size > 0).map(({ group }) => group) };
  }
  const viable = rows.filter(({ size }) => size >= needed.people);
  if (viable.length === 0) return { kind: "nobody viable", threshold: needed };
  const steps: Step[] = [{ kind: "needed", threshold: needed, attendees }];
  // In Nevada each viable group gets a delegate, even if the total is then higher than planned.
  if (viable.length > elect && rules.variant !== "nevada-2020") {
    steps.push({ kind: "too many groups", viable: viable.length, elect });
    return merge(viable, viable.length - elect, steps);
  }
  return putRight(viable, elect, attendees, rules.half, steps);
}

/** Handles more viable groups than delegates. The smallest must realign; each of the others gets one delegate. */
function merge(viable: { group: string; size: number }[], surplus: number, steps: Step[]): Award {
  let remaining = viable;
  let left = surplus;
  for (;;) {
    const smallest = Math.min(...remaining.map(({ size }) => size));
    const tied = remaining.filter(({ size }) => size === smallest);
    const by = new Map(remaining.map(({ group }) => [group, 1]));
    if (left === 0) return { kind: "settled", by, steps };
    if (tied.length > left) return tieDue("merge", tied.map(({ group }) => group), left, by, steps);
    for (const { group, size } of tied) steps.push({ kind: "merged", group, size });
    remaining = remaining.filter(({ size }) => size !== smallest);
    left -= tied.length;
  }
}

function tieDue(kind: TieKind, groups: string[], prizes: number, soFar: Map<string, number>, steps: Step[]): Award {
  steps.push({ kind: "tied", tie: kind, groups, prizes });
  return { kind: "tie", tie: { kind, groups, prizes, soFar, steps } };
}

/**
 * Rounds each group's share, and then corrects one delegate at a time until the total is as planned. Every viable group
 * gets at least one delegate.
 */
function putRight(
  viable: { group: string; size: number }[], elect: number, attendees: number, half: "up" | "down", steps: Step[],
): Award {
  const shares = viable.map(({ group, size }) => {
    const above = size * elect;
    const doubled = 2 * above + attendees - (half === "up" ? 0 : 1);
    const delegates = Math.min(Math.max(whole(doubled, 2 * attendees), 1), elect);
    steps.push({ kind: "rounded", group, size, elect, below: attendees, to: delegates });
    return { group, above, delegates };
  });
  const give = Math.max(elect, viable.length);
  const sum = (): number => shares.reduce((total, { delegates }) => total + delegates, 0);
  const by = (): Map<string, number> => new Map(shares.map(({ group, delegates }) => [group, delegates]));
  if (sum() !== give) steps.push({ kind: "given", given: sum(), elect: give });
  for (let given = sum(); given !== give; given = sum()) {
    const takes = given > give;
    // A group with one delegate keeps it.
    const open = shares.filter(({ delegates }) => !takes || delegates > 1);
    const claim = ({ above, delegates }: (typeof shares)[number]): number =>
      takes ? delegates * attendees - above : above - delegates * attendees;
    const strongest = Math.max(...open.map(claim));
    const first = open.filter((share) => claim(share) === strongest);
    const left = Math.abs(given - give);
    if (first.length > left) {
      return tieDue(takes ? "reduce" : "award", first.map(({ group }) => group), left, by(), steps);
    }
    for (const share of first) {
      share.delegates += takes ? -1 : 1;
      const { group, delegates: to } = share;
      steps.push({ kind: takes ? "reduced" : "raised", group, above: strongest, below: attendees, to });
    }
  }
  return { kind: "settled", by: by(), steps };
}

/** Whether the whole room elects one delegate. Then no groups are formed, and people are counted only once. */
export const isCountedOnce = ({ rules, size }: { rules: Rules; size: number | null }): boolean =>
  isOfIowa(rules) && rules.award !== null && size !== null && threshold(rules.award, size, 1) === null;

/** Applies the recorded games of chance in their order, and skips those that do not match the tie. */
function settle(open: Award, recorded: readonly Tie[]): Award {
  if (open.kind !== "tie") return open;
  const tie: TieToBreak = { ...open.tie, soFar: new Map(open.tie.soFar), steps: [...open.tie.steps] };
  const began = tie.groups.join();
  for (const { kind, groups, settledFor, by } of recorded) {
    const fits = kind === tie.kind && [began, tie.groups.join()].includes(groups.join()) && tie.groups.includes(settledFor);
    if (!fits) continue;
    tie.soFar.set(settledFor, (tie.soFar.get(settledFor) ?? 0) + (kind === "award" ? 1 : -1));
    tie.groups = tie.groups.filter((group) => group !== settledFor);
    tie.steps.push({ kind: "settled", tie: kind, group: settledFor, by });
    tie.prizes -= 1;
    if (tie.prizes === 0) {
      return { kind: "settled", by: new Map([...tie.soFar].filter(([, count]) => count > 0)), steps: tie.steps };
    }
  }
  return { kind: "tie", tie };
}

/** Whether the delegates on the sheet match the award, or one possible outcome of its tie. */
export function permits(open: Award, { rows }: Alignments): boolean {
  const given = (group: string): number => rows.get(group)?.delegates ?? 0;
  const total = [...rows.values()].reduce((sum, { delegates }) => sum + delegates, 0);
  switch (open.kind) {
    case "settled":
      return [...rows.keys()].every((group) => given(group) === (open.by.get(group) ?? 0));
    case "tie": {
      const { groups, soFar, kind, prizes } = open.tie;
      const moved = (group: string): boolean =>
        groups.includes(group) && (soFar.get(group) ?? 0) + (kind === "award" ? 1 : -1) === given(group);
      const unmoved = (group: string): boolean => (soFar.get(group) ?? 0) === given(group);
      return [...rows.keys()].every((group) => unmoved(group) || moved(group)) && groups.filter(moved).length === prizes;
    }
    case "one delegate":
      return total === 1;
    case "nobody viable":
    case "nothing":
      return total === 0;
  }
}
