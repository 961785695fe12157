/** The reviewers' pile of paper sheets. A sheet's code opens the review of its precinct. */

import type { AtDesk } from "../current-item.ts";
import { LONG_LIST, useRead } from "../reader.ts";
import { read, type SheetRow } from "../session.ts";
import { FindSheet } from "./find.tsx";
import { nameOf } from "./precinct.ts";
import { say, stateName } from "./words.ts";

export function Pile({ desk, does }: AtDesk) {
  const rows = useRead(() => read<SheetRow[]>("/v1/headquarters/sheets"), [], LONG_LIST) ?? [];
  const waiting = rows.filter(({ paper }) => paper === "differs" || paper === "only-paper");
  const review = (unit: string): void => void does({ review: { unit } });
  return (
    <div class="view idle">
      <h1 tabIndex={-1}>{say.pile}</h1>
      <p>{say.pileLede}</p>
      <FindSheet genesis={desk.genesis} open={({ place }) => review(place.unit)} />
      {waiting.length > 0 && <h2>{say.waiting}</h2>}
      <ol class="places reviews">
        {waiting.map((row) => (
          <li key={row.unit}>
            <button class="plain" type="button" onClick={() => review(row.unit)}>
              {nameOf(row)}
            </button>
            <small>{stateName(row.paper)}</small>
          </li>
        ))}
      </ol>
    </div>
  );
}
