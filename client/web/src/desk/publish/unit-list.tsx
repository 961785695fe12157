/** The precincts behind a warning. They are fetched only while the list is open. */
import { useState } from "preact/hooks";
import { words } from "../../shared/words/index.ts";
import type { Warning } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { LONG_LIST, useRead } from "../reader.ts";
import { read, type SheetRow } from "../session.ts";
import { say } from "./words.ts";

type Filter = (row: SheetRow) => boolean;

/** Only supervisors may read which precincts have an open call or photograph. */
const FILTERS: Partial<Record<string, Filter>> = {
  unreported: ({ standing }) => standing === "silent",
  under_review: ({ standing }) => standing === "held",
  paper_unchecked: ({ paper }) => paper !== "agrees" && paper !== "overruled",
};

/** Shows nothing if a publisher cannot read the precincts of this warning. */
export function UnitList({ warning }: { warning: Warning }) {
  const [isOpen, setOpen] = useState(false);
  const filter = FILTERS[warning.code];
  if (filter === undefined) return null;
  const label = `${say.list}: ${sentenceOf(warning)}`;
  return (
    <>
      <button class="plain" type="button" aria-label={label} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {say.list}
      </button>
      {isOpen && <Units filter={filter} expected={warning.count} label={label} />}
    </>
  );
}

function Units({ filter, expected, label }: { filter: Filter; expected: number; label: string }) {
  const rows = useRead(() => read<SheetRow[]>("/v1/headquarters/sheets"), [expected], LONG_LIST);
  const names = rows?.filter(filter).map(({ name, county }) => [name, county].filter(Boolean).join(", "));
  const others = expected - (names?.length ?? expected);
  return (
    <section class="unit-list" tabIndex={0} aria-label={label}>
      {names?.join(" · ") ?? words.waitingForNode} {others > 0 && say.notListed(others)}
    </section>
  );
}
