/**
 * The publishers' page. One publisher chooses what the results page shows, and signs. The second publisher sees the
 * same change and signs too. `tally publish` writes the same signed notes.
 */
import { useEffect, useMemo, useState } from "preact/hooks";
import { type Area, Refused, type Results, type SheetOfUnit, get, reasonOf } from "../../api.ts";
import { Says } from "../../frame.tsx";
import { useRepeated } from "../../repeated.ts";
import type { components } from "../../schema.d.ts";
import { time } from "../../words/index.ts";
import type { Does } from "../current-item.ts";
import { type SigningKey, alsoSigned, signed } from "../keys.ts";
import { FindPlace } from "../place.tsx";
import { useRecorder } from "../recorder.ts";
import type { Desk } from "../session.ts";
import { type Act, type Kind, type Scope, actIn, actText, hasScope, scopeIn, textIn, together, totalsReason, written } from "./act.ts";
import { REFRESH_MS, effectOf, namesOf, stateOf, useEffectOf } from "./effect.tsx";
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
      {done !== null && (done !== say.secondSigns || desk.proposals.some(({ number }) => number === desk.me?.number)) && <Says what="done">{done}</Says>}
      <div class="publish">
        <section>
          <h2>{say.waiting}</h2>
          {desk.proposals.length === 0 && <p>{say.nothingWaits}</p>}
          {together(desk.proposals).map(({ first, named }) => <Waiting key={first.id} proposal={first} named={named} desk={desk} own={own} does={does} counties={counties} tell={setDone} />)}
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

const undoes = (seconds: number): string => say.undoes(time(new Date(seconds * 1000)));

/** An act that has one signature and needs another. `named` are the same act for scopes within it. */
function Waiting({ proposal, named, desk, own, does, counties, tell }: Props & { proposal: Proposal; named: readonly Proposal[]; counties: readonly Area[]; tell: (done: string) => void }) {
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setSending] = useState(false);
  const recorder = useRecorder(desk.genesis, setProblem);
  const act = actIn(proposal.note);
  const name = useName(act?.scope ?? { of: "all" }, counties);
  const effect = useEffectOf(textIn(proposal.note));
  const isOwn = proposal.number === desk.me?.number;
  if (act === null) return null;
  const sentence = say.does[act.kind](name);
  const sign = async (): Promise<void> => {
    if (own === null) return setProblem(say.notConfirmed);
    setProblem(null);
    setSending(true);
    const problem = await recordAll(own).catch(reasonOf).finally(() => setSending(false));
    if (problem !== undefined) return setProblem(problem);
    tell(`${time(new Date())}: ${say.isDone(sentence)} ${await effectOf(textIn(proposal.note)).then((now) => stateOf(act.kind, now), () => "")}`);
  };
  // The widest act comes last, so that an interruption leaves the rest as one proposal.
  const all = [...named, proposal];
  const recordAll = async (key: SigningKey): Promise<string | null | undefined> => {
    const now = await effectOf(textIn(proposal.note));
    if (now.totals_outdated) return say.outdated;
    if (now.undoes > 0 && effect?.undoes === 0) return undoes(now.undoes);
    for (const { note } of all) {
      const recorded = await recorder.record(await alsoSigned(note, key));
      if (recorded === null || "why" in recorded) return recorded?.why ?? null;
    }
    return undefined;
  };
  const drop = async (): Promise<void> => { for (const { id } of all) await does({ drop_proposal: { id } }, setProblem); };
  return (
    <article class="proposal">
      <h3>{sentence}</h3>
      <p>{say.signedBy(isOwn ? null : proposal.name, time(new Date(proposal.at)))} {act.kind !== "certify" && say.because(act.reason)}</p>
      {effect !== null && effect.undoes > 0 && <Says what="wrong">{undoes(effect.undoes)}</Says>}
      <Preview act={act} effect={effect} named={named.map(({ note }) => written(actIn(note)?.scope ?? act.scope))} />
      {problem !== null && <Says what="wrong">{problem}</Says>}
      <div class="row">
        {isOwn ? <p role="status">{say.waitsForSecond}</p> : <button type="button" disabled={isSending || effect === null || effect.totals_outdated} onClick={() => void sign()}>{say.signToo}</button>}
        <button class="plain" type="button" disabled={isSending} onClick={() => void drop()}>{isOwn ? say.takeBack : say.refuse}</button>
      </div>
    </article>
  );
}

const OUTDATED = "outdated";

/** The reason that certifies the newest totals; `OUTDATED` if a figure has changed since, and null until a node answers. */
function useTotals(isWanted: boolean): string | null {
  const [totals, setTotals] = useState<string | null>(null);
  const look = (): void => void get<components["schemas"]["NewestTotals"]>("/v1/headquarters/totals").then(
    (found) => setTotals(totalsReason(found)),
    (error: unknown) => { if (error instanceof Refused && error.status === 409) setTotals(OUTDATED); },
  );
  useRepeated(() => (isWanted ? look() : setTotals(null)), REFRESH_MS, [isWanted]);
  return totals;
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
  const [liftsHolds, setLiftsHolds] = useState(false);
  const [isSigning, setSigning] = useState(false);
  const totals = useTotals(kind === "certify");
  const why = kind === "certify" ? totals : "preview";
  const text = useMemo(() => (scope === null || why === null || why === OUTDATED ? null : actText(desk, { kind, scope }, why)), [kind, scope && written(scope), why]);
  const effect = useEffectOf(text);
  const exceptions = effect?.exceptions ?? [];
  const named = kind === "hold" || liftsHolds ? exceptions.map((exception) => exception.scope) : [];
  const sign = async (act: Act): Promise<void> => {
    setProblem(null);
    if (own === null) return setProblem(say.notConfirmed);
    // The widest act comes last, so that the second publisher never sees it without the others.
    const texts = [...named.map(scopeIn), act.scope].map((one) => actText(desk, { kind, scope: one }, kind === "certify" ? totals ?? "" : reason));
    setSigning(true);
    try {
      for (const one of texts) if ((await does({ propose: { note: await signed(one, own) } }, setProblem)) === null) return;
    } catch (error) {
      return setProblem(reasonOf(error));
    } finally {
      setSigning(false);
    }
    setReason("");
    setLiftsHolds(false);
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
        {kind === "publish" && exceptions.length > 0 && <p class="choices"><label><input type="checkbox" checked={liftsHolds} onChange={() => setLiftsHolds(!liftsHolds)} /> {say.liftHolds(namesOf(exceptions))}</label></p>}
        {scope !== null && <h3>{say.does[kind](name)}</h3>}
        {why === OUTDATED ? <Says what="wrong">{say.closeFirst}</Says> : scope !== null && <Preview act={{ kind, scope }} effect={effect} named={named} />}
        {problem !== null && <Says what="wrong">{problem}</Says>}
        <button type="submit" disabled={effect === null || effect.totals_outdated || isSigning}>{say.sign}</button>
      </form>
      {hasScope(kind) && of === "unit" && ids.unit === "" && <FindPlace choose={(unit) => setIds({ ...ids, unit })} />}
    </section>
  );
}
