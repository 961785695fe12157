/** What the codes on an item's photographs say. They are hints: only a person gives an item another precinct. */
import { useEffect, useState } from "preact/hooks";
import { formOf, type SheetOfUnit } from "../../shared/api.ts";
import type { Rules } from "../../shared/caucus/rules.ts";
import { Warnings } from "../../shared/frame.tsx";
import { isOfElection, mismatchOf, missingPages, type SheetCode } from "../../shared/sheet/code.ts";
import { printedGroups } from "../../shared/sheet/layout.ts";
import type { Album } from "../album.ts";
import { say } from "./words.ts";

export type Precinct = Pick<SheetOfUnit, "unit" | "name" | "county">;

export const labelOf = ({ name, county }: Precinct): string => (county === "" ? name : `${name} · ${county}`);

const codesIn = ({ photographs }: Album): SheetCode[] =>
  photographs.flatMap(({ sheets }) => sheets.map(({ code }) => code));

/** The precincts that the codes name, except the item's own. One that no node has named yet goes by its id. */
export function useOtherPrecincts(album: Album): Precinct[] {
  const { genesis, unit: own } = album.expected;
  const named = codesIn(album).flatMap((code) => (isOfElection(code, genesis) ? (code.unit ?? []) : []));
  const units = [...new Set(named)].filter((unit) => unit !== own);
  const [known, setKnown] = useState<ReadonlyMap<string, Precinct>>(new Map());
  useEffect(() => {
    for (const unit of units.filter((one) => !known.has(one))) {
      void formOf(unit).then(
        (precinct) => setKnown((all) => new Map(all).set(unit, precinct)),
        () => undefined,
      );
    }
  }, [units.join()]);
  return units.map((unit) => known.get(unit) ?? { unit, name: unit, county: "" });
}

/** `rules` are the current rules of the precinct, if they are known. */
export function CodeWarnings({ album, rules }: { album: Album; rules: Rules | undefined }) {
  const { expected } = album;
  const codes = codesIn(album);
  const others = useOtherPrecincts(album).map(labelOf).join("; ");
  const own = codes.filter((code) => mismatchOf(code, expected) === null);
  // A photograph without a readable code may show any page.
  const [missing] = album.photographs.every(({ sheets }) => sheets.length > 0) ? missingPages(own) : [];
  const hasOtherRows =
    rules !== undefined && own.some(({ table }) => table.hasContests && printedGroups(table, rules).length === 0);
  const warnings = [
    codes.some((code) => !isOfElection(code, expected.genesis)) && say.otherElection,
    expected.unit !== null && others !== "" && (own.length > 0 ? say.alsoShows : say.otherPrecinct)(others),
    missing !== undefined && say.missingPage(missing),
    hasOtherRows
      ? say.otherContests
      : own.some(({ table }) => table.groups < (rules?.groups.length ?? 0)) && say.printedEarlier,
  ].filter((warning) => warning !== false);
  return (
    <div class="codes" aria-live="polite">
      <Warnings sentences={warnings} />
    </div>
  );
}
