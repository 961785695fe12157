/** Applies the authority's amendments to the rules. */
import type { Edit } from "../../../../verifier/src/edits.ts";
import { byId, hasContests, joined, partGroup } from "./contests.ts";
import type { Rules } from "./rules.ts";

/** The rules after one edit. `group` with the id of a contest renames that contest. */
export function edited(rules: Rules, edit: Edit): Rules {
  const own = ownEdited(rules, edit);
  if (!hasContests(rules)) return own;
  const parts = rules.parts.map((part) => ownEdited(part, edit));
  return joined(own, parts);
}

function ownEdited(rules: Rules, { kind, id: row, text }: Edit): Rules {
  const { contest, groups } = rules;
  if (kind === "title" || kind === "telephone") return { ...rules, [kind]: text };
  if (kind === "group" && row === contest?.id) return { ...rules, contest: { ...contest, name: text } };
  const id = partGroup(rules, row);
  if (id === null) return rules;
  if (kind === "add") return { ...rules, groups: [...groups, { id, name: text }].sort(byId) };
  if (kind !== "group") return rules;
  return { ...rules, groups: groups.map((group) => (group.id === id ? { id, name: text } : group)) };
}
