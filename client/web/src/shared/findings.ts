/** The findings of a unit as sentences, with the names of their groups. */
import type { Unit } from "./api.ts";
import { findings as meanings } from "./words/findings.ts";
import { label } from "./words/labels.ts";

/** The findings that keep the unit under review. Those about several numbers of the same groups have one sentence. */
export function openFindingsOf(unit: Unit): string[] {
  const all = new Map<string, string>();
  for (const { code, cells, for_chair: fallback } of unit.findings.filter(({ state }) => state === "open")) {
    const groups = groupsOf(cells, unit);
    const sentence = meanings[code] ?? fallback;
    all.set(`${code} ${groups}`, groups === "" ? sentence : `${groups}: ${sentence}`);
  }
  return [...new Set(all.values())];
}

/** The names of the groups or the contest to which a finding refers. */
function groupsOf(cells: readonly string[], { result, contests = [] }: Unit): string {
  const rows = [...result.groups.map(({ group, name }) => ({ id: group, name })), ...contests];
  const named = rows.filter(({ id }) => cells.some((cell) => cell.startsWith(`${id} `)));
  return [...new Set(named.map(({ name }) => label(name).replace("?: ", "? ")))].join(", ");
}
