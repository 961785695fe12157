/** Another reviewer's decision, to be signed or to be rejected with a reason. */
import { hexOf } from "../../shared/api.ts";
import { Button, TextField } from "../../shared/elements.tsx";
import { valueIn } from "../../shared/lines.ts";
import { isCallWithoutCode } from "../../shared/report/reported.ts";
import { stopIn, textIn, useEffectOf } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { alsoSigned } from "../keys.ts";
import { figuresOf } from "../notes.ts";
import { Problem } from "../problem.tsx";
import { useTyped } from "../typed.ts";
import { say } from "../words.ts";
import { CALL_REASON, CallBack } from "./call-back.tsx";
import { awaitsDecision, checked, type Reviewed } from "./reviewed.ts";
import { sheetsOf } from "./sheets.ts";
import { SideBySide } from "./side-by-side.tsx";
import { Signing, SigningPage } from "./signing.tsx";
import { Step } from "./step.tsx";
import { say as ofReview } from "./words.ts";

export function Second({ reviewed, note }: { reviewed: Reviewed; note: string }) {
  const { unit, place, requests, rules, records, report, settle, tell } = reviewed;
  const { item, own, does, told } = reviewed.current;
  const [why, setWhy] = useTyped<string | null>(`${item.id} why`, null);
  const isCall = isCallWithoutCode(note) || valueIn(note, "reason") === CALL_REASON;
  const adopt = valueIn(note, "adopt");
  const ofFigures = isCall
    ? "phone"
    : adopt === "no"
      ? "decline"
      : adopt === "yes" && unit.head !== null
        ? "count"
        : "correct";
  const decision = valueIn(note, "decision") ?? ofFigures;
  const effect = useEffectOf(textIn(note));
  const stop = stopIn(effect);
  const taken = records.find(({ leaf }) => leaf === hexOf(valueIn(note, "takes") ?? ""));
  const shown = decision === ofFigures ? { figures: figuresOf(note), note } : (taken ?? report);
  const reject = async (reason: string): Promise<boolean> =>
    (await does({ disagree: { item: item.id, why: reason } }, tell)) !== null;
  const disagree = async (reason: string, outcome: string): Promise<void> => {
    if (reason.trim() === "") return tell(say.reasonMissing);
    if (!(await reject(reason))) return;
    setWhy(undefined);
    told(outcome);
  };
  const takeBack = (): void => void disagree(say.takenBackReason, ofReview.returned);
  // An item with a signature cannot be ended, so it is returned and taken again first.
  const close = async (): Promise<void> => {
    const seen = (await reject(say.overtakenReason)) ? await does({ review: { unit: place.unit } }) : null;
    if (seen?.item?.id === item.id) await does({ end: { item: item.id, ending: "settled" } });
  };
  const sign = async (): Promise<void> => {
    if (own === null) tell(say.keyWaits);
    else await settle(await alsoSigned(note, own));
  };
  const lede = (
    <>
      {ofReview.reasonGiven} <q>{valueIn(note, "reason") ?? say.decisions.phone}</q>
    </>
  );
  // A record that the decision takes may have been replaced, so no figures are marked as those that would count.
  if (stop !== undefined || (decision === "take" && taken === undefined)) {
    const isSettled = unit.head !== null && !awaitsDecision(reviewed) && requests.length === 0;
    const footer = !item.read && (
      <>
        <Button text={say.decideAgain} onClick={() => void disagree(say.overtakenReason, ofReview.returned)} />
        {isSettled && <Button class="second" text={say.nothingToCorrect} onClick={() => void close()} />}
        {isSettled && <small>{say.hasLeftReview(place.name)}</small>}
      </>
    );
    return (
      <Step reviewed={reviewed} title={ofReview.lapsed} lede={lede} footer={footer || undefined}>
        {stop !== undefined && <Problem what="again" text={sentenceOf(stop)} />}
        <SideBySide rules={rules} sheets={sheetsOf(reviewed)} />
      </Step>
    );
  }
  return (
    <SigningPage reviewed={reviewed} decision={decision} shown={shown} taken={taken} lede={lede}>
      {isCall && <CallBack reviewed={reviewed} />}
      {item.read ? (
        <div class="row">
          <p>{say.waitsForReviewer}</p>
          <Button class="second" text={say.takeBack} onClick={takeBack} />
        </div>
      ) : why === null ? (
        <Signing
          {...checked(reviewed, decision, shown)}
          reviewed={reviewed}
          effect={effect}
          label={say.agree}
          sign={sign}
          other={<Button class="second" text={say.disagree} onClick={() => setWhy("")} />}
        />
      ) : (
        <>
          <TextField id="why" label={say.whyNot} maxLength={200} value={why} change={setWhy} />
          <div class="row">
            <Button text={say.reject} onClick={() => void disagree(why, say.disagreed)} />
            <Button class="second" text={say.cancel} onClick={() => setWhy(null)} />
          </div>
        </>
      )}
    </SigningPage>
  );
}
