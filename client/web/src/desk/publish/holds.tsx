/** Every hold with the button that proposes to end it, and the buttons for a new hold or publication. */
import { Button } from "../../shared/elements.tsx";
import { hasResults } from "../../shared/results/documents.ts";
import { count } from "../../shared/results/numbers.ts";
import { actIn, scopeIn, written } from "./act.ts";
import { namesOf } from "./effect.tsx";
import type { Publisher } from "./publisher.tsx";
import { say } from "./words.ts";

export function Holds({ publisher: { desk, now, proposals, open } }: { publisher: Publisher }) {
  const { withheld, whole } = now;
  const { unpublished, not_reported: missing } = whole.progress;
  const unreleased = unpublished - withheld.reduce((sum, { units }) => sum + units, 0);
  const signerFor = (scope: string): number | undefined =>
    proposals
      .flatMap(({ first, named }) => [first, ...named])
      .find(({ note }) => {
        const act = actIn(note);
        return act?.kind === "publish" && written(act.scope) === scope;
      })?.number;
  const show = <Button class="second" text={say.begin.publish} onClick={() => open({ kind: "publish" })} />;
  const isAllShown = unpublished === 0 && missing === 0;
  return (
    <section>
      <h2>{say.withheld}</h2>
      <ul class="night-list">
        {withheld.length === 0 && <li>{say.noHolds}</li>}
        {withheld.map(({ scope, name, reason, units }) => {
          const signer = signerFor(scope);
          const place = scope === "all" ? say.scopes.all : namesOf([{ scope, name }]);
          return (
            <li key={scope}>
              <span>
                {place}
                <br />
                <small>
                  {say.keepsBack(units)}
                  {scope === "all" && withheld.length > 1 && `, ${say.besidesNamed}`} {reason && "· "}
                  {reason && <q>{reason}</q>}
                </small>
              </span>
              {signer !== undefined && (
                <span class="tag waits">{signer === desk.me?.number ? say.waiting : say.waitsForYou}</span>
              )}
              {signer === undefined && !now.all_or_nothing && (
                <Button
                  class="second"
                  text={say.release}
                  aria-label={`${say.release} ${place}`}
                  onClick={() => open({ kind: "publish", scope: scopeIn(scope) })}
                />
              )}
            </li>
          );
        })}
        {unreleased > 0 && <li>{say.neverPublished(count(unreleased))}</li>}
      </ul>
      <div class="row">
        <Button class="second" text={say.begin.hold} onClick={() => open({ kind: "hold" })} />
        {hasResults(now) && !isAllShown && show}
      </div>
      <p class="soft">{now.log_closed ? say.embargo.holdsLater : say.notSecret}</p>
      {hasResults(now) && isAllShown && (
        <details class="rare-acts">
          <summary>{say.more}</summary>
          {show}
        </details>
      )}
    </section>
  );
}
