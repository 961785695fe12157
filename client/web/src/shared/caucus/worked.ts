/**
 * Explains an award, one sentence on each line: the attendance, the number that a group needs, and how the delegates
 * were distributed.
 */
import { type Alignments, type Step, type Threshold, award, threshold, toElect, whole } from "./award.ts";
import type { AwardRules, Chance } from "./rules.ts";

/** A fraction such as `450/106`, with its whole part and remainder. */
export interface Mixed { above: number; below: number; whole: number; rest: number }

const mixed = (above: number, below: number): Mixed => ({ above, below, whole: whole(above, below), rest: above % below });

/** The sentences for each step in one language. Groups are given by their names. */
export interface Said {
  opening(people: number, delegates: number, isSatellite: boolean): string;
  needed(share: string, people: number, exact: Mixed, needed: number, rounding: AwardRules["rounding"]): string;
  enough(group: string, size: number, isEnough: boolean): string;
  tooMany(viable: number, elect: number): string;
  merged(group: string, size: number): string;
  rounded(group: string, size: number, elect: number, share: Mixed, to: number, why: Why): string;
  given(given: number, elect: number): string;
  /**
   * `part`/`below` is the difference between the group's delegates and its exact share. It is negative if the group has
   * fewer.
   */
  reduced(group: string, part: number, below: number, to: number): string;
  raised(group: string, part: number, below: number, to: number): string;
  tied(groups: string[], tie: "award" | "reduce" | "merge", prizes: number): string;
  settled(group: string, tie: "award" | "reduce" | "merge", by: Chance): string;
  award(groups: [string, number][]): string;
  toPlay(groups: string[], prizes: number): string;
  wholeRoom(): string;
  most(groups: string[], size: number): string;
  nobodyViable(): string;
  nothing(): string;
}

/** The reason why a share was rounded in this way. */
export type Why = "exact" | "all" | "up" | "down" | "half up" | "half down" | "at least" | "half, at least";

export function worked(rules: AwardRules, sheet: Alignments, say: Said, name: (group: string) => string): string[] {
  const elect = toElect(rules, sheet);
  const lines = [say.opening(sheet.attendees, elect, sheet.elects === null)];
  const given = award(rules, sheet);
  const tell = (steps: readonly Step[]): void => {
    const isTooMany = steps.some(({ kind }) => kind === "too many groups");
    for (const step of steps) {
      lines.push(sentence(step, rules, say, name));
      if (step.kind !== "needed") continue;
      for (const [group, { final }] of sheet.rows) {
        const isEnough = final >= step.threshold.people;
        if (final > 0 && (!isEnough || isTooMany)) lines.push(say.enough(name(group), final, isEnough));
      }
    }
  };
  switch (given.kind) {
    case "settled":
      tell(given.steps);
      lines.push(say.award([...given.by].map(([group, count]) => [name(group), count])));
      break;
    case "tie":
      tell(given.tie.steps);
      lines.push(say.toPlay(given.tie.groups.map(name), given.tie.prizes));
      break;
    case "one delegate": {
      const [first] = given.largest;
      lines.push(say.wholeRoom(), say.most(given.largest.map(name), first === undefined ? 0 : sheet.rows.get(first)?.final ?? 0));
      break;
    }
    case "nobody viable":
      tell([{ kind: "needed", threshold: threshold(rules, elect, sheet.attendees) as Threshold, attendees: sheet.attendees }]);
      lines.push(say.nobodyViable());
      break;
    case "nothing":
      lines.push(say.nothing());
  }
  return lines;
}

function sentence(step: Step, rules: AwardRules, say: Said, name: (group: string) => string): string {
  switch (step.kind) {
    case "needed": {
      const [above, below] = step.threshold.share;
      return say.needed(`${above}/${below}`, step.attendees, mixed(step.attendees * above, below), step.threshold.people, rules.rounding);
    }
    case "too many groups": return say.tooMany(step.viable, step.elect);
    case "merged": return say.merged(name(step.group), step.size);
    case "rounded": {
      const share = mixed(step.size * step.elect, step.below);
      return say.rounded(name(step.group), step.size, step.elect, share, step.to, why(share, step.to, rules.half));
    }
    case "given": return say.given(step.given, step.elect);
    case "reduced": return say.reduced(name(step.group), step.above, step.below, step.to);
    case "raised": return say.raised(name(step.group), -step.above, step.below, step.to);
    case "tied": return say.tied(step.groups.map(name), step.tie, step.prizes);
    case "settled": return say.settled(name(step.group), step.tie, step.by);
  }
}

function why(share: Mixed, to: number, half: "up" | "down"): Why {
  if (share.rest === 0 && share.whole === to) return "exact";
  if (share.whole > to) return "all";
  const twice = 2 * share.rest;
  const isUp = twice > share.below || (twice === share.below && half === "up");
  if (share.whole === 0 && !isUp) return twice === share.below ? "half, at least" : "at least";
  return twice === share.below ? `half ${half}` : isUp ? "up" : "down";
}
