/** An act that has one publisher's signature and needs the other's. */
import { useState } from "preact/hooks";
import { reasonOf } from "../../shared/api.ts";
import { time } from "../../shared/words/index.ts";
import { effectOf, stopIn, textIn, useEffectOf } from "../act-effect.ts";
import { sentenceOf as warningOf } from "../act-warnings/sentence.ts";
import { alsoSigned, type SigningKey } from "../keys.ts";
import { Problem } from "../problem.tsx";
import { useRecorder } from "../recorder.ts";
import { type Desk, isCutOff, look } from "../session.ts";
import { SignButton } from "../sign-button.tsx";
import { SureButton } from "../sure.tsx";
import { actIn } from "./act.ts";
import { codesToConfirm, useWarnings } from "./effect.tsx";
import { Preview } from "./preview.tsx";
import { type Publisher, sentenceOf, useName } from "./publisher.tsx";
import { say } from "./words.ts";

type Proposal = Desk["proposals"][number];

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
  const [text, flags] = [textIn(proposal.note), { withNamed: named.length > 0 }];
  const effect = useEffectOf(text, flags);
  const isOwn = proposal.number === desk.me?.number;
  const { warnings, field, canSign } = useWarnings(effect, text);
  const all = [proposal, ...named];
  const notes = all.map(({ note }) => note);
  if (act === null) return null;
  const hasLapsed = stopIn(effect) !== undefined;
  const sentence = sentenceOf(act.kind, name, hasLapsed ? null : effect);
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
    // The effect on the screen may be some seconds old.
    const now = await effectOf(text, flags);
    const stop = stopIn(now);
    if (stop !== undefined) return warningOf(stop);
    const confirmed = codesToConfirm(effect);
    if (codesToConfirm(now).some((code) => !confirmed.includes(code))) return say.newWarning;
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
      {!hasLapsed && act.kind === "publish" && <p class="soft">{say.figuresAreLive}</p>}
      <Preview act={act} text={text} effect={effect} now={shown} />
      <Problem text={hasLapsed ? null : problem} />
      <div class="row go">
        {warnings}
        {!hasLapsed && isOwn && <p role="status">{say.waitsForSecond}</p>}
        {!hasLapsed && !isOwn && (
          <>
            {field}
            <SignButton disabled={isSending || !canSign} sign={sign}>
              {say.signToo}
            </SignButton>
          </>
        )}
        <SureButton
          disabled={isSending}
          question={
            act.kind === "publish" && !hasLapsed ? `${say.removes(sentence)} ${say.onlyRemoves}` : say.removes(sentence)
          }
          work={drop}
        >
          {isOwn ? say.takeBack : say.refuse}
        </SureButton>
      </div>
    </article>
  );
}
