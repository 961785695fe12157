/** "Before you close": the work that is unfinished, and the buttons that close and certify. */
import type { JSX } from "preact";
import { Button } from "../../shared/elements.tsx";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { Problem, useAttempt } from "../problem.tsx";
import { readFile } from "../session.ts";
import { pointOf } from "./effect.tsx";
import type { NightProgress } from "./night.ts";
import type { Publisher } from "./publisher.tsx";
import { UnitList } from "./unit-list.tsx";
import { say } from "./words.ts";

const ACCEPTED_BY_CERTIFYING = ["late_reports", "early_reports"];

export function OpenWork({ night, publisher }: { night: NightProgress; publisher: Publisher }) {
  const { now, proposals, open } = publisher;
  const { isClosed, isOutdated, isCertified, underReview, next, forKeyHolders } = night;
  const missing = now.whole.progress.not_reported;
  const warned = night.openWork.filter(({ code }) => !(isCertified && ACCEPTED_BY_CERTIFYING.includes(code)));
  const work = [...(missing > 0 ? [pointOf("unreported", missing)] : []), ...warned];
  const unchecked = now.paper == null ? null : now.paper.units - now.paper.checked;
  const paper =
    unchecked === null ? [pointOf("no_paper")] : unchecked > 0 ? [pointOf("paper_unchecked", unchecked)] : [];
  const lines = [...work, ...paper];
  const isDecided = !warned.some(({ code }) => code === "outcomes_open");
  const isPrimary = proposals.length === 0 && (isClosed || work.length === 0);
  const begin = (kind: "close" | "certify", label: string) => (
    <Button class={isPrimary && next === kind ? "" : "second"} text={label} onClick={() => open({ kind })} />
  );
  return (
    <section>
      <h2>{isCertified ? say.stillOpen : isClosed ? say.beforeCertifying : say.beforeClosing}</h2>
      <ul class="night-list">
        {lines.length === 0 && <li>{say.nothingOpen}</li>}
        {lines.map((line) => (
          <li key={line.code}>
            <span>{withBoldCount(sentenceOf(line))}</span>
            <UnitList warning={line} />
          </li>
        ))}
      </ul>
      {!isCertified && missing + underReview > 0 && isDecided && <p class="soft">{say.decided}</p>}
      {isCertified ? (
        <>
          <p>
            <b>{say.isCertified[now.official] ?? say.isCertified.certified}</b>
          </p>
          <Statement />
        </>
      ) : (
        <div class="row">
          {(!isClosed || isOutdated) &&
            forKeyHolders?.weight !== "stop" &&
            begin("close", isClosed ? say.closeAgain : say.begin.close)}
          {forKeyHolders === undefined ? begin("certify", say.begin.certify) : <p>{say.keyHoldersCertify}</p>}
        </div>
      )}
    </section>
  );
}

function withBoldCount(sentence: string) {
  const [, number, rest] = /^([\d,]+)( .*)/.exec(sentence) ?? [];
  return number === undefined ? (
    sentence
  ) : (
    <>
      <b>{number}</b>
      {rest}
    </>
  );
}

/** The button that saves the statement of the certified result. */
function Statement(): JSX.Element {
  const { problem, isBusy, attempt } = useAttempt();
  const save = async (): Promise<void> => {
    const href = URL.createObjectURL(await readFile("/v1/headquarters/statement"));
    Object.assign(document.createElement("a"), { href, download: "statement.pdf" }).click();
  };
  return (
    <>
      <Button text={say.statement} disabled={isBusy} onClick={() => attempt(save)} />
      <Problem text={problem} />
    </>
  );
}
