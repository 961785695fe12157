/** The lines of an `amend` leaf, with which the authority corrects names and adds candidates. */
import { attempt } from "./bytes.js";
import { type Lines, placeName, token, VISIBLE } from "./lines.js";
import { telephone } from "./rules.js";

/** `kind` is `add`, `county`, `group`, `unit` or a unit's `district` with an id, or `telephone` or `title` with an empty one. */
export interface Edit {
  kind: string;
  id: string;
  text: string;
}

const MAX_EDITS = 16;

/** The largest number of such leaves in a log. */
export const MAX_AMENDMENTS = 256;

export function readEdits(lines: Lines): Edit[] {
  const keyOf = ({ kind, id }: Edit): string => `${kind === "district" ? "unit" : kind} ${id}`;
  const edits = lines.list("edit", readEdit, keyOf, MAX_EDITS);
  if (edits.length === 0) throw lines.fault("expected `edit …`");
  return edits;
}

function readEdit(line: string): Edit | null {
  const named = /^(add|county|district|group|unit) (\S+) (.+)$/.exec(line);
  const [, kind = "", id = "", escaped = ""] = named ?? /^(telephone|title)() (.+)$/.exec(line) ?? [];
  const text = unescaped(escaped);
  if (text === null || !VISIBLE.test(text) || (named !== null && token(id) === null)) return null;
  const read = kind === "telephone" ? telephone : kind === "district" ? token : placeName;
  return read(text) === null ? null : { kind, id, text };
}

/** Only `%` and the bytes outside ASCII are escaped, so that a name has one form. */
function unescaped(escaped: string): string | null {
  const text = attempt(() => decodeURIComponent(escaped));
  return text?.replace(/%|[^ -~]+/g, encodeURIComponent) === escaped ? text : null;
}
