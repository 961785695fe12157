/** The delegates that the rules give, to compare with those on a sheet. */
import { alignmentsOf, award } from "../../shared/caucus/award.ts";
import type { Rules, Sheet } from "../../shared/caucus/rules.ts";

/** Whether a group's delegates are none of those that `byRules` has for it. */
export const departsFrom = (given: string, delegates: number): boolean =>
  given !== "" && !given.split("/").includes(String(delegates));

/** Each group's delegates by the rules, such as `3` or `2/3` before a game of chance. Undefined if the rules give none. */
export function byRules(rules: Rules, sheet: Sheet): Map<string, string> | undefined {
  const given = rules.award === null ? null : award(rules.award, alignmentsOf(rules, rules.award, sheet));
  if (given?.kind === "settled") return new Map([...given.by].map(([group, delegates]) => [group, String(delegates)]));
  if (given?.kind !== "tie") return undefined;
  const { kind, groups, soFar } = given.tie;
  return new Map(
    rules.groups.map(({ id }) => {
      const has = soFar.get(id) ?? 0;
      if (kind === "merge") return [id, ""];
      return [id, !groups.includes(id) ? String(has) : kind === "award" ? `${has}/${has + 1}` : `${has - 1}/${has}`];
    }),
  );
}
