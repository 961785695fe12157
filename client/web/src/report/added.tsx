/** Names the candidates that the authority added after a sheet was begun. Their empty fields would be sent as 0. */
import { useEffect } from "preact/hooks";
import { type Group, nameOf, type Rules } from "../shared/caucus/rules.ts";
import { Says } from "../shared/frame.tsx";
import { keep, kept } from "../shared/kept.ts";
import { nameInNote } from "../shared/report/note.ts";
import type { Report } from "../shared/report/storage.ts";
import { say } from "./headquarters-words.ts";
import { stateOf } from "./outcome.tsx";
import type { Room } from "./steps.tsx";

/** Warns of added candidates for whom nothing is typed. `place` tells one sheet on this phone from another. */
export function AddedSinceBegun({ place, room: { rules, draft } }: { place: string; room: Room }) {
  const [name, ids] = [`tally.candidates.${place}`, rules.groups.map(({ id }) => id)];
  const isBegun = Object.keys(draft.cells).length > 0;
  useEffect(() => {
    if (!isBegun) keep(name, ids);
  }, [name, isBegun, ids.join()]);
  const known = (isBegun ? kept<string[]>(name) : null) ?? ids;
  const isTyped = (group: string): boolean =>
    rules.form.columns.some(({ id }) => (draft.cells[nameOf({ column: id, group })] ?? "") !== "");
  const added = rules.groups.filter(({ id }) => !known.includes(id) && !isTyped(id));
  return added.length === 0 ? null : <Says what="again">{say.addedSinceBegun(namesOf(added))}</Says>;
}

/** Warns of candidates that a signed report lacks, unless others have settled or voided it since. */
export function AddedSinceSigned({ report, rules }: { report: Report; rules: Rules }) {
  if (["verified", "replaced", "declined", "none"].includes(stateOf(report))) return null;
  const { note } = report;
  const column = rules.form.columns[0]?.id ?? "";
  const added = rules.groups.filter(({ id }) => !note.includes(`\n${nameInNote(rules, { column, group: id })} `));
  return added.length === 0 ? null : <Says what="again">{say.addedSinceSigned(namesOf(added))}</Says>;
}

const namesOf = (groups: Group[]): string => groups.map(({ name }) => name).join(", ");
