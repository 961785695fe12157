/**
 * The publishers' page. One publisher chooses what the results page shows, and signs. The second publisher sees the
 * same change and signs too. `tally publish` writes the same signed notes.
 */
import { useEffect, useState } from "preact/hooks";
import { type Area, Refused, type Results, type SheetOfUnit, get, reasonOf } from "../../api.ts";
import { Says } from "../../frame.tsx";
import type { components } from "../../schema.d.ts";
import { time } from "../../words/index.ts";
import type { Does } from "../current-item.ts";
import { type SigningKey, alsoSigned, signed } from "../keys.ts";
import { FindPlace } from "../place.tsx";
import { useRecorder } from "../recorder.ts";
import type { Desk } from "../session.ts";
import { type Act, type Kind, type Scope, actIn, actText, hasScope, totalsReason } from "./act.ts";
import { Preview } from "./preview.tsx";
import { Scans } from "./scans.tsx";
import { say } from "./words.ts";

interface Props { desk: Desk; own: SigningKey | null; does: Does }

type Proposal = Desk["proposals"][number];

export function Publish({ desk, own, does }: Props) {
  const [counties, setCounties] = useState<readonly Area[]>([]);
  useEffect(() => void get<Results>("/v1/results").then((results) => setCounties(results.counties ?? []), () => undefined), []);
  const [done, setDone] = useState<string | null>(null);
  return (
    <>
      <h1 tabIndex={-1}>{say.title}</h1>
      {done !== null && <Says what="done">{done}</Says>}
      <div class="publish">
        <section>
          <h2>{say.waiting}</h2>
          {desk.proposals.length === 0 && <p>{say.nothingWaits}</p>}
          {desk.proposals.map((proposal) => <Waiting key={proposal.id} proposal={proposal} desk={desk} own={own} does={does} counties={counties} tell={setDone} />)}
        </section>
        <Choose desk={desk} own={own} does={does} counties={counties} tell={setDone} />
      </div>
      <Scans desk={desk} own={own} />
    </>
  );
}

/** The name of a scope. */
function useName(scope: Scope, counties: readonly Area[]): string {
  const [unit, setUnit] = useState<SheetOfUnit | null>(null);
  const id = scope.of === "unit" ? scope.id : null;
  useEffect(() => {
    setUnit(null);
    if (id !== null) void get<SheetOfUnit>(`/v1/units/${encodeURIComponent(id)}/sheet`).then(setUnit, () => undefined);
  }, [id]);
  if (scope.of === "all") return say.everything;
  if (scope.of === "county") return say.countyOf(counties.find((county) => county.id === scope.id)?.name ?? scope.id);
  return unit === null ? scope.id : `${unit.name} (${unit.unit})`;
}

/** An act that has one signature and needs another. */
function Waiting({ proposal, desk, own, does, counties, tell }: Props & { proposal: Proposal; counties: readonly Area[]; tell: (done: string) => void }) {
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setSending] = useState(false);
  const recorder = useRecorder(desk.genesis, setProblem);
  const act = actIn(proposal.note);
  const name = useName(act?.scope ?? { of: "all" }, counties);
  const isOwn = proposal.number === desk.me?.number;
  if (act === null) return null;
  const sentence = say.does[act.kind](name);
  const sign = async (): Promise<void> => {
    if (own === null) return setProblem(say.notConfirmed);
    setProblem(null);
    setSending(true);
    const recorded = await recorder.record(await alsoSigned(proposal.note, own));
    setSending(false);
    if (recorded === null) return;
    if ("why" in recorded) setProblem(recorded.why);
    else tell(say.isDone(sentence));
  };
  return (
    <article class="proposal">
      <h3>{sentence}</h3>
      <p>{say.signedBy(isOwn ? null : proposal.name, time(new Date(proposal.at)))} {act.kind !== "certify" && say.because(act.reason)}</p>
      <Preview act={act} />
      {problem !== null && <Says what="wrong">{problem}</Says>}
      <div class="row">
        {isOwn ? <p role="status">{say.waitsForSecond}</p> : <button type="button" disabled={isSending} onClick={() => void sign()}>{say.signToo}</button>}
        <button class="plain" type="button" disabled={isSending} onClick={() => void does({ drop_proposal: { id: proposal.id } }, setProblem)}>{isOwn ? say.takeBack : say.refuse}</button>
      </div>
    </article>
  );
}

const KINDS: readonly Kind[] = ["publish", "hold", "close", "certify"];
const SCOPES = ["all", "county", "unit"] as const satisfies readonly Scope["of"][];

/** The form for a new act. It shows the effect before the publisher signs. */
function Choose({ desk, own, does, counties, tell }: Props & { counties: readonly Area[]; tell: (done: string) => void }) {
  const [kind, setKind] = useState<Kind>("publish");
  const [of, setOf] = useState<Scope["of"]>("all");
  const [ids, setIds] = useState({ county: "", unit: "" });
  const [reason, setReason] = useState("");
  const [problem, setProblem] = useState<string | null>(null);
  const scope: Scope | null = !hasScope(kind) || of === "all" ? { of: "all" } : ids[of] === "" ? null : { of, id: ids[of] };
  const name = useName(scope ?? { of: "all" }, counties);
  const sign = async (act: Act): Promise<void> => {
    setProblem(null);
    if (own === null) return setProblem(say.notConfirmed);
    try {
      const why = act.kind === "certify" ? totalsReason(await get<components["schemas"]["NewestTotals"]>("/v1/headquarters/totals")) : reason;
      if ((await does({ propose: { note: await signed(actText(desk, act, why), own) } }, setProblem)) === null) return;
    } catch (error) {
      return setProblem(error instanceof Refused && error.status === 409 ? say.closeFirst : reasonOf(error));
    }
    setReason("");
    tell(say.secondSigns);
  };
  return (
    <section>
      <h2>{say.change}</h2>
      <form onSubmit={(event) => { event.preventDefault(); if (scope !== null) void sign({ kind, scope }); }}>
        <fieldset class="choices"><legend>{say.what}</legend>
          {KINDS.map((one) => <label key={one}><input type="radio" name="kind" checked={kind === one} onChange={() => setKind(one)} /> {say.kinds[one]}</label>)}
        </fieldset>
        {hasScope(kind) && (
          <fieldset class="choices"><legend>{say.where}</legend>
            {SCOPES.map((one) => <label key={one}><input type="radio" name="scope" checked={of === one} onChange={() => setOf(one)} /> {say.scopes[one]}</label>)}
          </fieldset>
        )}
        {hasScope(kind) && of === "county" && (
          <p><label for="county">{say.scopes.county}</label>
            <select id="county" required value={ids.county} onChange={({ currentTarget }) => setIds({ ...ids, county: currentTarget.value })}>
              <option value="">{say.choose}</option>
              {counties.map(({ id, name: called }) => <option key={id} value={id}>{called}</option>)}
            </select></p>
        )}
        {hasScope(kind) && of === "unit" && ids.unit !== "" && <p><strong>{name}</strong> <button class="plain" type="button" onClick={() => setIds({ ...ids, unit: "" })}>{say.another}</button></p>}
        {kind === "hold" && of === "unit" && <p class="soft">{say.corrects}</p>}
        {kind !== "certify" && <p><label for="why">{say.reason}</label><input id="why" required maxLength={200} autocomplete="off" value={reason} onInput={({ currentTarget }) => setReason(currentTarget.value)} /></p>}
        {scope !== null && <><h3>{say.does[kind](name)}</h3><Preview act={{ kind, scope }} /></>}
        {problem !== null && <Says what="wrong">{problem}</Says>}
        <button type="submit" disabled={scope === null}>{say.sign}</button>
      </form>
      {hasScope(kind) && of === "unit" && ids.unit === "" && <FindPlace choose={(unit) => setIds({ ...ids, unit })} />}
    </section>
  );
}
