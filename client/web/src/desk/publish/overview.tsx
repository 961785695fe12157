/** The publisher's first screen: the state in one sentence, the steps of the night, and what needs her. */
import type { ComponentChildren } from "preact";
import { Says } from "../../shared/frame.tsx";
import { CORRECTIONS } from "../../shared/results/addresses.ts";
import { hasResults, publishedIn, type Totals } from "../../shared/results/documents.ts";
import { count } from "../../shared/results/numbers.ts";
import { embargoStatus } from "../../shared/words/embargo.ts";
import { time, words } from "../../shared/words/index.ts";
import { stopIn, textIn, useEffectOf } from "../act-effect.ts";
import { Trials } from "../trials.tsx";
import { actIn } from "./act.ts";
import { Doubts, headlineOf, partsOf } from "./contests.tsx";
import { Holds } from "./holds.tsx";
import { useNight } from "./night.ts";
import { OpenWork } from "./open-work.tsx";
import { Title } from "./page.tsx";
import { type Proposed, type Publisher, sentenceOf, useName } from "./publisher.tsx";
import { useScans } from "./scans.tsx";
import { Steps } from "./steps.tsx";
import { say } from "./words.ts";

/** `children` are the messages about the last act. */
export function Overview({ publisher, children }: { publisher: Publisher; children: ComponentChildren }) {
  const { desk, now, proposals, open } = publisher;
  const night = useNight(desk, now);
  const others = proposals.filter(({ first }) => first.number !== desk.me?.number);
  const own = proposals.filter((one) => !others.includes(one));
  const isPublished = night?.isPublished ?? hasResults(now);
  const isStopped = !hasResults(now) && now.withheld.some(({ scope }) => scope === "all");
  return (
    <div class="publish publisher-overview">
      <div class="night-state">
        <State totals={now} isPublished={isPublished} at={new Date(desk.time ?? Date.now())} />
        {!isPublished && (
          <button class={proposals.length > 0 ? "second" : ""} type="button" onClick={() => open({ kind: "publish" })}>
            {say.begin.publish}
          </button>
        )}
        {!isStopped && (
          <button class="second stop" type="button" onClick={() => open({ kind: "hold", scope: { of: "all" } })}>
            {say.withholdAll}
          </button>
        )}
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
      <button class={isNext ? "" : "second"} type="button" onClick={() => publisher.open(proposed)}>
        {hasLapsed ? say.seeWhy : isOwn ? say.seeOwn : say.seeEffect}
      </button>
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
      <button class="second" type="button" onClick={open}>
        {say.scans}
      </button>
      {waiting > 0 && <span class="tag waits">{say.scansWaiting(waiting)}</span>}
    </p>
  );
}
