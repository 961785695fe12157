/** The security keys of the signed-in person. */
import { useState } from "preact/hooks";
import { reasonOf } from "../shared/api.ts";
import { time } from "../shared/words/index.ts";
import type { Question } from "./confirm.tsx";
import type { Does } from "./current-item.ts";
import { Problem } from "./problem.tsx";
import type { Me } from "./session.ts";
import { addKey } from "./touch.ts";
import { say } from "./words.ts";

const deskAt = (host: string): string => `${location.origin.replace(location.hostname, host)}/desk`;

/** The list of keys. A lost key can be removed separately; people recognise it by when and where it was added. */
export function SecurityKeys({ me, hosts, does, confirm }: { me: Me; hosts: readonly string[]; does: Does; confirm: (question: Question) => void }) {
  // A key works only at the address where it was added, and cards have two.
  const lacks = (host: string): boolean => me.security_keys.length > 0 && me.security_keys.every(({ site }) => site !== host);
  const [said, setSaid] = useState<string | null>(null);
  const [problem, setProblem] = useState<string | null>(null);
  const add = (): Promise<void> => addKey(me).then(() => { setSaid(say.keyAdded); setProblem(null); }, (error: unknown) => { setSaid(null); setProblem(reasonOf(error)); });
  const remove = (id: string): void => confirm({ what: say.removesKey, work: () => does({ remove_security_key: { id } }) });
  return (
    <>
      <p>
        <button class="plain" type="button" onClick={() => confirm({ what: say.addKey, work: add })}>{say.addKey}</button>{" "}
        <span role="status">{said}</span>
      </p>
      <Problem text={problem} />
      {lacks(location.hostname) && <p>{say.noKeyHere}</p>}
      {hosts.filter((host) => host !== location.hostname && lacks(host)).map((host) => (
        <p key={host}>{say.addKeyThere} <a href={deskAt(host)} translate={false}>{`${host}/desk`}</a></p>
      ))}
      {me.security_keys.length > 0 && (
        <details>
          <summary>{say.ownKeys}</summary>
          <ul>{me.security_keys.map(({ id, site, added, station }) => (
            <li key={id}>{say.keyOf(added === null ? "–" : time(new Date(added)), station ?? "")} <span translate={false}>({site})</span> <button class="plain" type="button" onClick={() => remove(id)}>{say.removeKey}</button></li>
          ))}</ul>
        </details>
      )}
    </>
  );
}
