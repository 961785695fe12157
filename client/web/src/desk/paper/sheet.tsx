/** The screen for one paper sheet. It never shows a figure of the report. */
import { isCountedOnce } from "../../shared/caucus/award.ts";
import { Button } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import { date, time } from "../../shared/words/index.ts";
import { figuresOn, sheetOf } from "../figures.ts";
import { useNext } from "../focus.ts";
import { Grid } from "../grid.tsx";
import { MOST_MISTYPED } from "../photo.tsx";
import { Problem } from "../problem.tsx";
import { recordsOf } from "../review/records.ts";
import { BeforeSigning, SignButton } from "../sign-button.tsx";
import { Station } from "../station.tsx";
import { SureButton } from "../sure.tsx";
import { warningIn } from "../warnings.ts";
import { say as atDesk } from "../words.ts";
import { differingIn, hasSignedReport, paperIn } from "./comparison.ts";
import { type OpenPaper, type PaperEntry, usePaperEntry } from "./entry.ts";
import { nameOf } from "./precinct.ts";
import { say } from "./words.ts";

export function PaperSheet(paper: OpenPaper) {
  const { desk, does, close } = paper;
  const entry = usePaperEntry(paper);
  const { precinct, step, typed, problem, tell } = entry;
  const { place, rules, unit } = precinct;
  const earlier = paperIn(recordsOf(unit));
  const isOwnReport = hasSignedReport(unit, desk.me?.number ?? 0);
  const hasGrid = step !== "signatures" && !isOwnReport;
  useNext([step]);
  const passOn = async (text: string): Promise<void> => {
    if ((await does({ comment: { unit: place.unit, text } }, tell)) !== null)
      close({ pile: "reviewers", sentence: say.passedOn(nameOf(place)) });
  };
  const actions = hasGrid ? (
    <>
      <SureButton disabled={step === "sending"} question={say.passesOn} work={() => passOn(say.unreadComment)}>
        {say.unreadable}
      </SureButton>
      <SureButton question={step === "sending" ? say.leavesSigned : say.discards} work={() => close(null)}>
        {say.another}
      </SureButton>
    </>
  ) : (
    <Button class="second" text={say.another} onClick={() => close(null)} />
  );
  const source = (
    <div class="talk">
      {earlier !== undefined && <Says what="again">{say.typedAlready(date(earlier.at), time(earlier.at))}</Says>}
      {hasGrid ? (
        <Instruction entry={entry} />
      ) : isOwnReport ? (
        <BeforeSigning>{say.ownReport}</BeforeSigning>
      ) : (
        <Signatures yes={entry.edit} no={() => void passOn(say.unsignedComment)} />
      )}
      {step === "typing" && isCountedOnce({ rules, size: place.delegates ?? null }) && (
        <p class="wait">{say.countedOnce}</p>
      )}
      {!hasGrid && <Problem text={problem} />}
    </div>
  );
  const task = step !== "typing" ? atDesk.tasks.locked : typed.asked.length > 0 ? say.retype : atDesk.tasks.photo;
  return (
    <div class="item">
      <Station
        place={place}
        about={say.paperSheet}
        actions={actions}
        source={source}
        task={hasGrid ? task : say.notYet}
        sheet={hasGrid && <Figures entry={entry} />}
        footer={hasGrid ? <Footer entry={entry} /> : undefined}
      />
    </div>
  );
}

/** The question has the focus instead of a button, so that a second scan or Enter answers nothing. */
const Signatures = ({ yes, no }: { yes: () => void; no: () => void }) => (
  <>
    <BeforeSigning>{say.areSigned}</BeforeSigning>
    <div class="row">
      <Button text={say.bothSigned} onClick={yes} />
      <Button class="second" text={say.notSigned} onClick={no} />
    </div>
  </>
);

function Instruction({ entry: { precinct, step, typed } }: { entry: PaperEntry }) {
  const { place, rules, unit } = precinct;
  const isChecked = step === "signing" || step === "sending";
  const differing = isChecked ? differingIn(rules, unit, typed.cells) : typed.asked;
  if (differing === null) return <p class="say">{say.proofread}</p>;
  if (differing.length === 0) return <p class="say">{isChecked ? say.allEqual : say.typeAll}</p>;
  return (
    <>
      {differing.length > MOST_MISTYPED && <Says what="again">{say.manyDiffer(nameOf(place))}</Says>}
      <p class="say" role="status">
        {isChecked ? say.stillDiffer : say.typeAgain}
      </p>
      <ul>{figuresOn(rules).map(({ name, label }) => differing.includes(name) && <li key={name}>{label}</li>)}</ul>
      {isChecked && place.certified && <Says what="again">{atDesk.afterCertification}</Says>}
    </>
  );
}

function Figures({ entry: { precinct, step, typed, problem, change, check } }: { entry: PaperEntry }) {
  const { place, rules, unit } = precinct;
  const { cells, asked } = typed;
  const sheet = sheetOf(rules, cells, place);
  const isChecked = step === "signing" || step === "sending";
  const warning = asked.length > 0 ? null : warningIn(rules, cells, sheet, isChecked);
  return (
    <>
      <Grid
        key={JSON.stringify(typed.earlier)}
        rules={rules}
        cells={cells}
        change={step === "typing" ? change : null}
        only={asked.length > 0 ? asked : undefined}
        marked={(isChecked ? differingIn(rules, unit, cells) : null) ?? warning?.cells ?? asked}
        sheet={sheet}
        done={() => void check()}
      />
      <div class="remarks">
        {warning !== null && <Says what="again">{warning.sentence}</Says>}
        <Problem text={problem} />
      </div>
    </>
  );
}

function Footer({ entry: { precinct, step, typed, edit, check, sign } }: { entry: PaperEntry }) {
  const isBusy = step === "sending" || step === "comparing";
  const back = <Button class="second" text={atDesk.changeFigure} disabled={isBusy} onClick={edit} />;
  if (step === "typing" || step === "comparing")
    return (
      <>
        <Button text={atDesk.photoDone} disabled={step === "comparing"} onClick={() => void check()} />
        {typed.asked.length > 0 && back}
      </>
    );
  const differing = differingIn(precinct.rules, precinct.unit, typed.cells);
  return (
    <>
      <BeforeSigning>
        {differing === null ? say.willWait : differing.length > 0 ? say.willDiffer : say.willAgree}
      </BeforeSigning>
      <SignButton disabled={step === "sending"} sign={sign}>
        {atDesk.signAndSend}
      </SignButton>
      {back}
    </>
  );
}
