/** An act that has one publisher's signature and needs the other's. */
import { useState } from "preact/hooks";
import { reasonOf } from "../../api.ts";
import { Says } from "../../frame.tsx";
import { useRepeated } from "../../repeated.ts";
import { time } from "../../words/index.ts";
import { type Effect, effectOf, REFRESH_MS, textIn, useEffectOf } from "../act-effect.ts";
import { alsoSigned, type SigningKey } from "../keys.ts";
import { Problem } from "../problem.tsx";
import { useRecorder } from "../recorder.ts";
import { type Desk, isCutOff, look } from "../session.ts";
import { SignButton } from "../sign-button.tsx";
import { SureButton } from "../sure.tsx";
import { actIn, recordingOrder, written } from "./act.ts";
import { Disclosure } from "./effect.tsx";
import { Preview } from "./preview.tsx";
import { type Publisher, sentenceOf, useConfirmation, useName } from "./publisher.tsx";
import { hasNewRecord } from "./release.ts";
import { say } from "./words.ts";

type Proposal = Desk["proposals"][number];

const undoes = (seconds: number): string => say.undoes(time(new Date(seconds * 1000)));

/** A proposal's text with the time at which the nodes got it, so that no desk's clock decides which act is older. */
const asReceived = ({ note, at }: Proposal): string =>
  textIn(note).replace(/^time \d+$/m, `time ${Math.floor(at / 1000)}`);

/** Why a proposal with this effect may no longer be signed. */
function lapseOf({ note, at }: Proposal, effect: Effect): string | null {
  if (effect.totals_outdated) return say.outdated;
  return actIn(note)?.kind === "publish" && 1000 * effect.undoes > at ? say.withheldSince : null;
}

/** `named` are the same act for scopes within it. */
export function Waiting({
  proposal,
  named,
  publisher: { desk, own, does, counties, now: shown, tell, warn, dropped },
}: {
  proposal: Proposal;
  named: readonly Proposal[];
  publisher: Publisher;
}) {
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setSending] = useState(false);
  const recorder = useRecorder(desk.genesis, setProblem);
  const act = actIn(proposal.note);
  const name = useName(act?.scope ?? { of: "all" }, counties);
  const effect = useEffectOf(asReceived(proposal));
  const isOwn = proposal.number === desk.me?.number;
  const confirmation = useConfirmation({ desk, now: shown }, act?.kind, effect);
  const all = recordingOrder(proposal, named, act?.kind === "publish" && effect?.before?.embargoed === true);
  const notes = all.map(({ note }) => note);
  const [foundLapse, setLapse] = useState<string | null>(null);
  const [isOvertaken, setOvertaken] = useState(false);
  useRepeated(() => void hasNewRecord(notes).then(setOvertaken, () => undefined), REFRESH_MS / 2, [notes.length]);
  if (act === null) return null;
  const scopes = named.map(({ note }) => written(actIn(note)?.scope ?? act.scope));
  const lapse = isOvertaken ? say.newRecord : (foundLapse ?? (effect && lapseOf(proposal, effect)));
  const sentence = sentenceOf(act.kind, name, lapse === null ? effect : null, scopes);
  const sign = async (): Promise<void> => {
    if (own === null) return setProblem(say.notConfirmed);
    setProblem(null);
    setSending(true);
    const problem = await recordAll(own).catch(reasonOf);
    // A recorded proposal stays in the list for a moment, and must not be offered again.
    setSending(problem === undefined);
    if (problem !== undefined) return setProblem(problem);
    tell(`${time(new Date())}: ${say.isDone(sentence)}`, proposal.note);
  };
  const recordAll = async (key: SigningKey): Promise<string | null | undefined> => {
    if (await hasNewRecord(notes)) return say.newRecord;
    // An effect costs a node a pass over all units, so those of the named acts are read only here. Holds never lapse.
    for (const one of act.kind === "publish" ? all : [proposal]) {
      const now = await effectOf(asReceived(one));
      const found = lapseOf(one, now);
      setLapse(found);
      if (found !== null) return found;
      if (one === proposal && now.undoes > 0 && effect?.undoes === 0) return undoes(now.undoes);
    }
    // The first signature stays valid after it is taken back, and the list on the screen may be old.
    const { proposals } = await look();
    if (isCutOff()) return say.cannotConfirm;
    if (!all.every(({ id }) => proposals.some((waiting) => waiting.id === id))) {
      warn(say.noLongerWaits);
      return null;
    }
    for (const note of notes) {
      const recorded = await recorder.record(await alsoSigned(note, key));
      if (recorded === null || "why" in recorded) return recorded?.why ?? null;
    }
    return undefined;
  };
  const drop = async (): Promise<void> => {
    for (const note of notes) dropped.add(note);
    for (const { id } of [...named, proposal]) await does({ drop_proposal: { id } }, setProblem);
  };
  return (
    <article class="proposal">
      <h3 tabIndex={-1}>{sentence}</h3>
      <p>
        {say.signedBy(isOwn ? null : proposal.name, time(new Date(proposal.at)))}{" "}
        {act.kind !== "certify" && say.because(act.reason)}
      </p>
      {lapse === null && (
        <>
          {effect !== null && effect.undoes > 0 && <Says what="wrong">{undoes(effect.undoes)}</Says>}
          {act.kind === "publish" && <p class="soft">{say.figuresAreLive}</p>}
          <Preview act={act} text={textIn(proposal.note)} effect={effect} named={scopes} now={shown} />
        </>
      )}
      <Problem text={lapse ?? problem} />
      <div class="row go">
        {lapse === null && <Disclosure act={act} effect={effect} />}
        {lapse === null && (!isOwn || act.kind === "close") && confirmation.field}
        {lapse === null && isOwn && <p role="status">{say.waitsForSecond}</p>}
        {lapse === null && !isOwn && (
          <SignButton disabled={isSending || effect === null || !confirmation.isConfirmed} sign={sign}>
            {say.signToo}
          </SignButton>
        )}
        <SureButton disabled={isSending} question={say.removes(sentence)} work={drop}>
          {isOwn ? say.takeBack : say.refuse}
        </SureButton>
      </div>
    </article>
  );
}
