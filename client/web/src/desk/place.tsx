/** Finds a precinct by number, name or county. */
import { useEffect, useId, useState } from "preact/hooks";
import { get, reasonOf, type UnitRow } from "../shared/api.ts";
import { submitting } from "../shared/elements.tsx";
import { labelOf, type Precinct } from "./printed/codes.tsx";
import { say as printed } from "./printed/words.ts";
import { Problem } from "./problem.tsx";
import { bestFirst, byName, isOnlyMatch, wordsOf } from "./unit-search.ts";
import { say } from "./words.ts";

/** The number of results that are shown. People type more to find others. */
const SHOWN = 8;

/** A hand scanner types into the same field. Text that matches `types` goes to `take` and is not searched for. */
interface Scanner {
  label: string;
  types: RegExp;
  take: (text: string) => void;
}

/** `proposed` are the precincts that the codes on a photograph name. */
export function FindPlace({
  choose,
  scanner,
  proposed = [],
}: {
  choose: (unit: string) => void;
  scanner?: Scanner;
  proposed?: readonly Precinct[];
}) {
  const id = useId();
  const [typed, setTyped] = useState("");
  const [found, setFound] = useState<readonly UnitRow[] | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const fail = (error: unknown): [] => {
    setProblem(reasonOf(error));
    return [];
  };
  const find = async (text: string): Promise<readonly UnitRow[]> => {
    const words = wordsOf(text);
    const rows = await get<UnitRow[]>(`/v1/units?search=${encodeURIComponent(words.join(" "))}`);
    setProblem(null);
    return bestFirst(byName(rows, words), words);
  };
  useEffect(() => {
    setFound(null);
    if (typed.trim().length < 2 || scanner?.types.test(typed)) return;
    const asking = setTimeout(() => void find(typed).then(setFound, fail), 150);
    return () => clearTimeout(asking);
  }, [typed]);
  const isEmpty = typed.trim() === "";
  /** Enter may be pressed before the results arrive. */
  const take = async (): Promise<void> => {
    if (scanner?.types.test(typed)) {
      setTyped("");
      return scanner.take(typed);
    }
    if (isEmpty) return proposed[0] && choose(proposed[0].unit);
    const rows = found ?? (await find(typed).catch(fail));
    const [first] = rows;
    const isAmbiguous = rows.some(({ unit, name }) => unit !== first?.unit && name === first?.name);
    if (isAmbiguous && !isOnlyMatch(rows, wordsOf(typed))) setProblem(say.whichPrecinct);
    else if (first !== undefined) choose(first.unit);
  };
  return (
    <form onSubmit={submitting(take)}>
      <label for={id}>{scanner?.label ?? say.precinct}</label>
      <input
        id={id}
        autofocus
        data-next=""
        autocomplete="off"
        placeholder={say.findPrecinct}
        value={typed}
        onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      />
      {isEmpty && proposed[0] !== undefined && (
        <div class="proposed" role="status">
          <p>{printed.proposed}</p>
          <div class="row">
            {proposed.map((one, at) => (
              <button key={one.unit} class={at === 0 ? "" : "second"} type="button" onClick={() => choose(one.unit)}>
                {labelOf(one)}
              </button>
            ))}
          </div>
          <small>{printed.takeProposed(proposed[0].name)}</small>
        </div>
      )}
      <Problem text={problem} what="again" />
      <ul class="plainly">
        {found?.slice(0, SHOWN).map(({ unit, name, county }) => (
          <li key={unit}>
            <button class="plain" type="button" onClick={() => choose(unit)}>
              {[
                name,
                county,
                found.some((other) => other.unit !== unit && other.name === name && other.county === county) && unit,
              ]
                .filter(Boolean)
                .join(" · ")}
            </button>
          </li>
        ))}
      </ul>
      {found !== null && (
        <p role="status">
          {found.length === 0 ? say.noPrecinct : found.length > SHOWN ? say.morePrecincts(found.length - SHOWN) : ""}
        </p>
      )}
    </form>
  );
}
