/** The fields that choose what a publish or hold concerns. */
import { useState } from "preact/hooks";
import type { Area } from "../../shared/results/documents.ts";
import { FindPlace } from "../place.tsx";
import type { Scope } from "./act.ts";
import { say } from "./words.ts";

const SCOPES = ["all", "county", "unit"] as const satisfies readonly Scope["of"][];

interface Props {
  /** Null while no county or precinct is chosen. */
  scope: Scope | null;
  name: string;
  counties: readonly Area[];
  choose: (scope: Scope | null) => void;
}

export function ScopeFields({ scope, name, counties, choose }: Props) {
  const [of, setOf] = useState<Scope["of"]>(scope?.of ?? "county");
  const change = (next: Scope["of"]): void => {
    setOf(next);
    choose(next === "all" ? { of: next } : null);
  };
  return (
    <div class="scope-fields">
      <fieldset class="choices">
        <legend>{say.where}</legend>
        {SCOPES.map((one) => (
          <label key={one}>
            <input type="radio" name="scope" checked={of === one} onChange={() => change(one)} /> {say.scopes[one]}
          </label>
        ))}
      </fieldset>
      {of === "county" && (
        <select
          aria-label={say.county}
          required
          value={scope?.of === "county" ? scope.id : ""}
          onChange={({ currentTarget: { value: id } }) => choose(id === "" ? null : { of, id })}
        >
          <option value="">{say.choose}</option>
          {[...counties]
            .sort((one, other) => one.name.localeCompare(other.name))
            .map(({ id, name: called }) => (
              <option key={id} value={id}>
                {called}
              </option>
            ))}
        </select>
      )}
      {of === "unit" && scope === null && <FindPlace choose={(id) => choose({ of, id })} />}
      {of === "unit" && scope !== null && (
        <p>
          <strong>{name}</strong>{" "}
          <button class="plain" type="button" onClick={() => choose(null)}>
            {say.another}
          </button>
        </p>
      )}
    </div>
  );
}
