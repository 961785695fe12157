/** The page of an act that has one publisher's signature and needs the other's. */
import { useEffect, useState } from "preact/hooks";
import { reasonOf } from "../../shared/api.ts";
import { valueIn } from "../../shared/lines.ts";
import { date, time } from "../../shared/words/index.ts";
import { effectOf, stopIn, textIn, useEffectOf } from "../act-effect.ts";
import { sentenceOf as warningOf } from "../act-warnings/sentence.ts";
import { alsoSigned, type SigningKey } from "../keys.ts";
import { Problem } from "../problem.tsx";
import { useRecorder } from "../recorder.ts";
import { isCutOff, look } from "../session.ts";
import { SignButton } from "../sign-button.tsx";
import { SureButton } from "../sure.tsx";
import { actIn } from "./act.ts";
import { codesToConfirm } from "./effect.tsx";
import { useFigures } from "./figures.ts";
import { SigningPage } from "./page.tsx";
import { usePoints } from "./points.tsx";
import { Preview } from "./preview.tsx";
import { type Proposed, type Publisher, sentenceOf, useName } from "./publisher.tsx";
import { say } from "./words.ts";

export function Waiting({ opened, publisher }: { opened: Proposed; publisher: Publisher }) {
  const { desk, own, does, counties, now: shown, proposals: waiting, leave, tell, warn, dropped } = publisher;
  const current = waiting.find(({ first }) => first.id === opened.first.id);
  // While its notes are being recorded, the proposal leaves the list.
  const { first: proposal, named } = current ?? opened;
  const [problem, setProblem] = useState<string | null>(null);
  const [isSending, setSending] = useState(false);
  const recorder = useRecorder(desk.genesis, setProblem);
  const act = actIn(proposal.note);
  const name = useName(act?.scope ?? { of: "all" }, counties);
  const [text, flags] = [textIn(proposal.note), { withNamed: named.length > 0 }];
  const effect = useEffectOf(text, flags);
  const isOwn = proposal.number === desk.me?.number;
  const figures = useFigures(act, text, effect, shown);
  const { points, isConfirmed } = usePoints(act?.kind ?? "publish", text, effect, figures, isOwn);
  const isGone = current === undefined && !isSending;
  useEffect(() => {
    if (!isGone) return;
    if (!isOwn && !dropped.has(proposal.note)) warn(say.noLongerWaits);
    leave();
  }, [isGone]);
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
    if (problem === undefined) return tell(`${time(new Date())}: ${say.isDone(sentence)}`, notes);
    setSending(false);
    setProblem(problem);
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
    if (!all.every(({ id }) => proposals.some((one) => one.id === id))) {
      warn(say.noLongerWaits);
      leave();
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
  const dated = new Date(1000 * Number(valueIn(proposal.note, "time")));
  const question = say.removes(sentence);
  return (
    <SigningPage title={sentence} leave={leave} isUnsigned={!isOwn && !isSending}>
      <p>
        {say.signedBy(isOwn ? null : proposal.name, time(new Date(proposal.at)))}{" "}
        {act.kind === "certify" ? say.dated(date(dated), time(dated)) : say.because(act.reason)}
      </p>
      {!hasLapsed && act.kind !== "certify" && (
        <p class="soft">
          {say.figuresAreLive} {act.kind === "publish" && say.laterToo}
        </p>
      )}
      <Preview kind={act.kind} effect={effect} now={shown} figures={figures} />
      {points}
      <Problem what="again" text={hasLapsed ? null : problem} />
      {!hasLapsed && isOwn && <p role="status">{say.waitsForSecond}</p>}
      {figures !== null && !isOwn && (
        <div class="row">
          <SignButton disabled={isSending || !isConfirmed} sign={sign}>
            {say.signToo}
          </SignButton>
          <small role="status">{isConfirmed ? say.atOnce : say.confirmFirst}</small>
        </div>
      )}
      <div class="row">
        <SureButton
          disabled={isSending}
          question={act.kind === "publish" && !hasLapsed ? `${question} ${say.onlyRemoves}` : question}
          work={drop}
        >
          {isOwn ? say.takeBack : say.refuse}
        </SureButton>
      </div>
    </SigningPage>
  );
}
