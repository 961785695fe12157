/** What became of a chair's report, on her own page. */
import type { JSX } from "preact";
import { useContext } from "preact/hooks";
import type { Unit } from "../shared/api.ts";
import type { Rules } from "../shared/caucus/rules.ts";
import { ChangedNumbers, Reason, TitledEvents } from "../shared/story/events.tsx";
import { type Fate, fateOf, lastReportIn } from "../shared/story/fate.ts";
import { say } from "./headquarters-words.ts";
import { Trace } from "./news.ts";

/** The fate of the report with this hash, or of the precinct's last one. Null until a node has told it. */
export function useFate(leaf: string | null): Fate | null {
  const trace = useContext(Trace);
  const story = trace?.story;
  if (trace === null || story == null) return null;
  const own = leaf === null ? lastReportIn(story) : story.events.find(({ leaf_hash: hash }) => hash === leaf);
  return own === undefined ? null : fateOf(story, own, trace.head !== null);
}

/** The numbers that count in place of those in this phone's report. */
export function Overruled({ leaf, rules }: { leaf: string; rules: Rules }): JSX.Element | null {
  const fate = useFate(leaf);
  if (fate === null || fate.kind === "none") return null;
  if (fate.cells.length === 0) return <p>{say.sameCounts}</p>;
  return (
    <section class="next changes">
      <h2>{fate.title}</h2>
      <Reason fate={fate} />
      <ChangedNumbers fate={fate} rules={rules} />
    </section>
  );
}

export function OwnStory({ leaf, rules }: { leaf?: string; rules: Rules }): JSX.Element | null {
  const story = useContext(Trace)?.story;
  if (story == null || story.events.length === 0) return null;
  const own = story.events.find((it) => it.leaf_hash === leaf)?.leaf_index;
  return <TitledEvents story={story} rules={rules} own={own} />;
}

/** Why a correction waits for reviewers. */
export function whySettled(trace: Unit | null, isCertified: boolean): string {
  const events = trace?.story?.events ?? [];
  const isDecided = events.some(({ kind }) =>
    ["accepted", "kept", "changed", "cells_corrected", "upheld_and_corrected", "recounted"].includes(kind),
  );
  const cause = isCertified ? "certified" : trace === null ? "unknown" : isDecided ? "decided" : "confirmed";
  return `${say.settled[cause]} ${say.needsReviewers}`.trim();
}
