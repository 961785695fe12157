/** Finds the errors in the sheet of a caucus. It shares no code with the nodes. */
import type { Unit } from "../files.js";
import type { Award } from "../rules.js";
import type { Sum } from "./arithmetic.js";
import type { Night } from "./night.js";
import { columnsOf } from "./sums.js";

/** One group's people at both alignments, and the delegates that the room gave it. */
interface Group {
  first: bigint;
  final: bigint;
  given: bigint;
}

const codesOf = (checks: Record<string, boolean>): string[] =>
  Object.keys(checks).flatMap((code) => (checks[code] ? `E_${code}` : []));

/** A sheet's people and delegates, and what the rules make of them. */
function roomOf(night: Night, award: Award, unit: Unit, [whole, ...rows]: [Sum, ...Sum[]]) {
  const { result } = columnsOf(night.rules);
  const groupOf = (sum: Sum): Group => ({ first: sum(award.first), final: sum(award.final), given: sum(result) });
  const [present, groups] = [whole(award.attendees), rows.map(groupOf)];
  const elects = unit.size ?? night.rules.satellites.filter(({ from }) => from <= present).at(-1)?.delegates ?? 0n;
  const steps = night.ruleValues("viability").map((line) => line.split(/[ /]/));
  const [, word = "", below] = steps.filter(([from], at) => at === 0 || BigInt(from ?? 0) <= elects).at(-1) ?? [];
  const above = below === undefined ? 0 : word;
  const roundedDown = (present * BigInt(above)) / BigInt(below ?? 1);
  const isRaised = night.has("rounding up") && (present * BigInt(above)) % BigInt(below ?? 1) > 0n;
  const needed = roundedDown + (isRaised ? 1n : 0n) || 1n;
  const viable = groups.filter((group) => group.final >= needed);
  // With a form, the rules are those of Nevada: every viable group gets a delegate.
  const isNevada = night.rules.form !== null;
  const seats = isNevada && viable.length > elects ? BigInt(viable.length) : elects;
  const hasViability = below !== undefined;
  return { ...groupOf(whole), present, groups, elects, hasViability, roundedDown, needed, viable, isNevada, seats };
}

/** The places of the groups between which a game of chance may have been due. */
export function tiedGroups(night: Night, award: Award, unit: Unit, sums: [Sum, ...Sum[]]): number[] {
  const room = roomOf(night, award, unit, sums);
  const { present, groups, elects, viable } = room;
  if (present === 0n || !room.hasViability) return [];
  const couldPass = (from: Group, to: Group): boolean => {
    if (from === to || ((from.final - to.final) * elects) % present !== 0n) return false;
    const moved = viable.map((it) => ({ ...it, given: it.given + (it === to ? 1n : it === from ? -1n : 0n) }));
    return isAward(night, moved, room) || !isAward(night, viable, room);
  };
  const tied = viable.filter((one) => viable.some((other) => couldPass(one, other) || couldPass(other, one)));
  return tied.map((group) => groups.indexOf(group));
}

/** The first of `sums` adds up the sheet, and the others each group. */
export function awardErrors(night: Night, award: Award, unit: Unit, sums: [Sum, ...Sum[]]): string[] {
  const room = roomOf(night, award, unit, sums);
  const { present, first, final, given, groups, elects, roundedDown, needed, viable, isNevada, seats } = room;
  const ofTotals = codesOf({
    empty_row: first + final + given === 0n && present > 0n,
    first_missing: first === 0n && final > 0n,
    final_missing: first > 0n && final === 0n,
    sde_missing: final > 0n && given === 0n,
    first_gt_attendance: first > present,
    final_gt_attendance: final > present,
    final_gt_first: first > 0n && final > first,
    award_without_votes: groups.some((group) => group.given > 0n && group.final === 0n),
  });
  if (!room.hasViability) return [...ofTotals, ...codesOf({ over_awarded: given > elects })];

  const locked = groups.filter((group) => group.first >= needed);
  const shrunk = final > 0n && (isNevada || locked.length <= seats) ? locked.filter((it) => it.final < it.first) : [];
  const rewarded = groups.filter((group) => group.given > 0n && group.final < needed);
  const isUnrewarded = given > 0n && viable.length <= seats && viable.some((group) => group.given === 0n);
  const isWrong =
    given > 0n && (present === 0n || rewarded.length > 0 || !isAward(night, viable, { present, elects, seats }));
  const ofGroups = codesOf({
    column_swap: locked.some((it) => it.final === 0n && groups.some((to) => to.first === 0n && to.final >= it.first)),
    viable_lost_votes: shrunk.length > 0,
    viable_to_zero: shrunk.some((group) => group.final === 0n),
    no_viable_group: final > 0n && viable.length === 0,
    over_awarded: given > seats,
    under_awarded: given > 0n && given < seats,
    nonviable_awarded: rewarded.length > 0,
    threshold_rounded_down: viable.length > 0 && rewarded.some((it) => it.final > 0n && it.final === roundedDown),
    viable_unrewarded: isUnrewarded,
    order_inversion: viable.some((it) => viable.some((other) => other.final < it.final && other.given > it.given)),
    distribution: isWrong && rewarded.length === 0 && !isUnrewarded && given === seats,
    [unit.pool === null ? "allocation" : "sat_allocation"]: isWrong,
  });
  return [...ofTotals, ...ofGroups];
}

/** Whether the viable groups have the delegates of the rules, with some outcome of each game of chance. */
function isAward(
  night: Night,
  viable: Group[],
  { present, elects, seats }: Record<"present" | "elects" | "seats", bigint>,
): boolean {
  const hasTooMany = viable.length > seats;
  const shares = viable.map((group) => {
    const rounded = (2n * group.final * elects + present - (night.has("half up") ? 0n : 1n)) / (2n * present);
    return { ...group, due: hasTooMany || rounded < 1n ? 1n : rounded > elects ? elects : rounded };
  });
  for (let surplus = shares.reduce((sum, { due }) => sum + due, -seats); surplus !== 0n;) {
    const step = surplus > 0n ? -1n : 1n;
    // The largest claim gains or loses one. Of equal claims, it is the one that the sheet has chosen.
    const claimOf = ({ final, due, given }: (typeof shares)[number]): bigint =>
      2n * step * (final * elects - due * present) + (step * (given - due) > 0n ? 1n : 0n);
    const open = shares.filter(({ due }) => step > 0n || due > (hasTooMany ? 0n : 1n));
    const [next] = open.sort((one, other) => Number(claimOf(other) - claimOf(one)));
    if (next === undefined) break;
    next.due += step;
    surplus += step;
  }
  return shares.every(({ due, given }) => due === given);
}
