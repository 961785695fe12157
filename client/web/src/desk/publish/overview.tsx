/** The publisher's first screen: the state in one sentence, the steps of the night, and what needs her. */
import type { ComponentChildren } from "preact";
import { Button } from "../../shared/elements.tsx";
import { Says } from "../../shared/frame.tsx";
import { CORRECTIONS } from "../../shared/results/addresses.ts";
import { hasResults, publishedIn, type Totals } from "../../shared/results/documents.ts";
import { momentOf } from "../../shared/results/headline.ts";
import { count } from "../../shared/results/numbers.ts";
import { embargoStatus } from "../../shared/words/embargo.ts";
import { time, words } from "../../shared/words/index.ts";
import { stopIn, textIn, useEffectOf } from "../act-effect.ts";
import { Trials } from "../trials.tsx";
import { actIn } from "./act.ts";
import { Doubts, headlineOf, partsOf } from "./contests.tsx";
import { Holds } from "./holds.tsx";
import { type NightProgress, useNight } from "./night.ts";
import { OpenWork } from "./open-work.tsx";
import { Title } from "./page.tsx";
import { type Proposed, type Publisher, sentenceOf, useName } from "./publisher.tsx";
import { useScans } from "./scans.tsx";
import { say } from "./words.ts";

/** `children` are the messages about the last act. */
export function Overview({ publisher, children }: { publisher: Publisher; children: ComponentChildren }) {
  const { desk, now, proposals, open } = publisher;
  const night = useNight(desk, now);
  const others = proposals.filter(({ first }) => first.number !== desk.me?.number);
  const own = proposals.filter((one) => !others.includes(one));
  const isPublished = night?.isPublished ?? hasResults(now);
  const isStopped = !hasResults(now) && now.withheld.some(({ scope }) => scope === "all");
  const look = proposals.length > 0 ? "second" : "";
  const show = (): void => open({ kind: "publish" });
  const stop = (): void => open({ kind: "hold", scope: { of: "all" } });
  return (
    <div class="publish publisher-overview">
      <div class="night-state">
        <State totals={now} isPublished={isPublished} at={new Date(desk.time ?? Date.now())} />
        {!isPublished && <Button class={look} text={say.begin.publish} onClick={show} />}
        {!isStopped && <Button class="second stop" text={say.withholdAll} onClick={stop} />}
      </div>
      {night !== null && <Steps night={night} totals={now} />}
      {[...others, ...own].map((one) => (
        <Request key={one.first.id} proposed={one} isNext={one === others[0]} publisher={publisher} />
      ))}
      {night?.trials && proposals.length === 0 && (
        <Trials warning={night.trials} open={() => open({ kind: "hold", scope: { of: "all" }, opensNight: true })} />
      )}
      {children}
      {now.official === "corrected" && (
        <Says what="again">
          {say.certifyAgain}{" "}
          <a href={`/${CORRECTIONS}`} target="_blank" rel="noopener">
            {say.whatChanged}
          </a>
        </Says>
      )}
      {now.each_contest === undefined && <Doubts totals={now} />}
      <div class="night-columns">
        {night === null ? (
          <p role="status">{words.waitingForNode}</p>
        ) : (
          <OpenWork night={night} publisher={publisher} />
        )}
        <Holds publisher={publisher} />
        {now.each_contest !== undefined && hasResults(now) && <Headlines totals={now} />}
        <ScansEntry open={() => open("scans")} />
      </div>
    </div>
  );
}

function State({ totals, isPublished, at }: { totals: Totals; isPublished: boolean; at: Date }) {
  const { progress } = totals.whole;
  const [published, units] = [publishedIn(progress), count(progress.units)];
  const tags: Partial<Record<string, string>> = words.tag;
  const lead = totals.each_contest === undefined && headlineOf(totals);
  const noReports = isPublished ? say.firstReportShows : say.noReports;
  const reported = progress.unpublished > 0 ? say.reportedOf(count(progress.unpublished), units) : noReports;
  const details = totals.embargoed
    ? [`${embargoStatus(totals.first_results, at)} ${say.embargo.howToEnd}`]
    : published > 0
      ? [tags[totals.official], lead]
      : [reported];
  const sentence = details.filter(Boolean).join(" · ");
  return (
    <div>
      <Title>
        {totals.embargoed
          ? say.embargo.title
          : published > 0
            ? say.publicSees(count(published), units)
            : isPublished && progress.unpublished === 0
              ? say.waitsForFirst
              : say.seesNothing}
      </Title>
      <p>
        {sentence} {!sentence.endsWith(".") && "· "}
        <a href="/" target="_blank" rel="noopener">
          {say.openPage}
        </a>
      </p>
    </div>
  );
}

/** The four steps of the night, each with its state in words. */
function Steps({ night, totals }: { night: NightProgress; totals: Totals }) {
  const { whole, paper, certified } = totals;
  const { unpublished, not_reported: missing } = whole.progress;
  const { steps } = say;
  const shown = unpublished > 0 ? steps.notShown(count(unpublished)) : steps.allShown;
  const open = missing > 0 ? steps.missing(count(missing)) : steps.allReported;
  // A hold also writes the totals into the log, and then no second close is needed.
  const closed = totals.official === "corrected" ? steps.closedWithChanges : steps.closed;
  const signers = night.forKeyHolders === undefined ? steps.needsTwo : steps.needsKeyHolders;
  const uncertified = totals.official === "corrected" ? steps.changed : signers;
  const published = publishedIn(whole.progress) + unpublished === 0 ? steps.nothingShown : shown;
  const closing = night.isOutdated ? steps.changed : night.isClosed ? closed : open;
  const checked = paper == null ? steps.noPaper : steps.checked(count(paper.checked), count(paper.units));
  const certifying = night.isCertified ? (certified === null ? "" : momentOf(certified.time)) : uncertified;
  const step = (number: number, id: string, name: string, isDone: boolean, state: string) => (
    <li class={isDone ? "finished" : ""} aria-current={id === night.next ? "step" : undefined}>
      <i>{isDone ? "✓" : number}</i>
      <span>
        <b>{name}</b>
        <br />
        <small>{state}</small>
      </span>
    </li>
  );
  return (
    <ol class="night-steps" aria-label={steps.title}>
      {step(1, "publish", say.kinds.publish, night.isPublished, published)}
      {step(2, "close", say.kinds.close, night.isClosed && !night.isOutdated, closing)}
      {step(3, "paper", steps.paper, paper != null && paper.checked === paper.units, checked)}
      {step(4, "certify", steps.certify, night.isCertified, certifying)}
    </ol>
  );
}

/** A proposal that waits. It is signed only on its own page. */
function Request({ proposed, isNext, publisher }: { proposed: Proposed; isNext: boolean; publisher: Publisher }) {
  const { first, named } = proposed;
  const act = actIn(first.note);
  const name = useName(act?.scope ?? { of: "all" }, publisher.counties);
  const effect = useEffectOf(textIn(first.note), { withNamed: named.length > 0 });
  if (act === null) return null;
  const isOwn = first.number === publisher.desk.me?.number;
  const hasLapsed = stopIn(effect) !== undefined;
  const what = sentenceOf(act.kind, name, hasLapsed ? null : effect);
  const label = hasLapsed ? say.seeWhy : isOwn ? say.seeOwn : say.seeEffect;
  return (
    <div class={isOwn && !hasLapsed ? "signature-request wait" : "signature-request again"}>
      <p>
        <b>{hasLapsed ? say.lapsed(what) : isOwn ? say.youSigned(what) : say.asks(first.name, what)}</b>
        <br />
        {say.signedAt(time(new Date(first.at)))}
        {act.kind !== "certify" && (
          <>
            {" · "}
            <q>{act.reason}</q>
          </>
        )}
        {isOwn && !hasLapsed && ` · ${say.secondSigns}`}
      </p>
      <Button class={isNext ? "" : "second"} text={label} onClick={() => publisher.open(proposed)} />
    </div>
  );
}

const Headlines = ({ totals }: { totals: Totals }) => (
  <section>
    <h2>{say.published}</h2>
    <ul class="night-list">
      {partsOf(totals).map((part) => (
        <li key={part.contest}>
          <div>
            <b>{part.contest_name}</b>
            <br />
            {headlineOf(part)}
            <Doubts totals={part} />
          </div>
        </li>
      ))}
    </ul>
  </section>
);

function ScansEntry({ open }: { open: () => void }) {
  const waiting = useScans().scans?.filter(({ state }) => state === "waiting").length ?? 0;
  return (
    <p class="row scans-entry">
      <Button class="second" text={say.scans} onClick={open} />
      {waiting > 0 && <span class="tag waits">{say.scansWaiting(waiting)}</span>}
    </p>
  );
}
