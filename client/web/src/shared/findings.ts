/** The findings of a unit as sentences, with the names of their groups. */
import type { Unit } from "./api.ts";
import { findings as meanings } from "./words/findings.ts";
import { label } from "./words/labels.ts";

interface Sentence {
  state: string;
  groups: string;
  sentence: string;
}

/** Findings about several numbers of the same groups have one sentence. */
export function sentencesOf(unit: Unit): Sentence[] {
  const all = new Map<string, Sentence>();
  for (const { code, cells, for_chair: fallback, state } of unit.findings) {
    const groups = groupsOf(cells, unit);
    all.set(`${code} ${state} ${groups}`, { state, groups, sentence: meanings[code] ?? fallback });
  }
  return [...all.values()];
}

/** The names of the groups or the contest to which a finding refers. */
function groupsOf(cells: readonly string[], { result, contests = [] }: Unit): string {
  const rows = [...result.groups.map(({ group, name }) => ({ id: group, name })), ...contests];
  const named = rows.filter(({ id }) => cells.some((cell) => cell.startsWith(`${id} `)));
  return [...new Set(named.map(({ name }) => label(name).replace("?: ", "? ")))].join(", ");
}

/** The findings that keep the unit under review. */
export const openFindingsOf = (unit: Unit): string[] =>
  [...new Set(sentencesOf(unit).filter(({ state }) => state === "open").map(({ groups, sentence }) => (groups === "" ? sentence : `${groups}: ${sentence}`)))];
