/** The review of a unit: its photographs beside the steps of one decision. */
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { type SheetOfUnit, type Unit, unitAt } from "../../shared/api.ts";
import { parseRules } from "../../shared/caucus/rules.ts";
import { openDisputesIn } from "../../shared/disputes.ts";
import { isCallWithoutCode } from "../../shared/report/reported.ts";
import { words } from "../../shared/words/index.ts";
import { effectOf, leafToName, naming, stopIn } from "../act-effect.ts";
import { sentenceOf } from "../act-warnings/sentence.ts";
import { useAlbumOf } from "../album.ts";
import { type CurrentItem, hasSignature, useUnit } from "../current-item.ts";
import { Ends, Remarks } from "../ends.tsx";
import { type Row, rowOf } from "../figures.ts";
import { signed } from "../keys.ts";
import { answerText, plain } from "../notes.ts";
import { paperIn } from "../paper/comparison.ts";
import { saysUnsigned } from "../paper/words.ts";
import { Pictures } from "../pictures.tsx";
import { Problem } from "../problem.tsx";
import { useFollowed, useRead } from "../reader.ts";
import { endRecorded, useRecorder } from "../recorder.ts";
import { sheetNotesOf } from "../session.ts";
import { say } from "../words.ts";
import { Supervise } from "./choices.tsx";
import { Comments, sortComments } from "./comments.tsx";
import { Decide } from "./decide.tsx";
import { OpenDisputes } from "./disputes.tsx";
import { passedOver } from "./list.tsx";
import { differingIn, isOpenCount, newestRecordOf, recordsOf, withLaterCorrections } from "./records.ts";
import type { Reviewed } from "./reviewed.ts";
import { Second } from "./second.tsx";
import { useTwins } from "./twins.ts";

export function Review({ current }: { current: CurrentItem }) {
  const { item, does, desk, own, told } = current;
  const place = useUnit(item);
  const [unit, setUnit] = useState<Unit | null>(null);
  const [problem, tell] = useState<string | null>(null);
  const isSettling = useRef(false);
  const [at, see] = useState<string | null>(null);
  const album = useAlbumOf(current);
  const notes = useRead(() => sheetNotesOf(item.unit ?? ""), [item.unit]);
  const twins = useTwins(unit);
  const recorder = useRecorder(desk.genesis, tell);
  const read = async (): Promise<Unit> => {
    const now = await unitAt(item.unit ?? "");
    // While this desk's own decision is on its way, the figures that it brings are no news.
    if (!isSettling.current) setUnit((known) => (known !== null && known.tree_size >= now.tree_size ? known : now));
    return now;
  };
  const look = (): Promise<Unit | null> => read().catch(() => null);
  useFollowed(read, [item.unit]);
  const first = useRef<string | null>(null);
  first.current ??= unit === null ? null : newestRecordOf(unit);
  useEffect(() => void passedOver.add(item.id), [item.id]);
  const hasPicture = album.images.length > 0;
  const page = (step: JSX.Element, row: Row | null = null): JSX.Element => (
    <div class={hasPicture ? "station reviewing with-picture" : "station reviewing"}>
      {hasPicture && <Pictures album={album} row={row} />}
      <section>
        <div class="place">
          <Place place={place} />
          <Ends current={current} />
        </div>
        {step}
      </section>
    </div>
  );
  if (unit === null || place === null)
    return page(
      <p class="step" role="status">
        {problem ?? words.waitingForNode}
      </p>,
    );

  const rules = parseRules(place.rules);
  const signedRecords = recordsOf(unit);
  const report = signedRecords.find((record) => record.isCurrent) ?? { figures: {}, note: "" };
  const records = signedRecords.map((record) =>
    isOpenCount(record) ? withLaterCorrections(unit, rules, record, report.figures) : record,
  );
  const paper = paperIn(records);
  const note = item.matter.review?.note ?? null;
  const isCurrent = async (): Promise<boolean> => {
    const now = await look();
    if (now === null) tell(words.noAnswer);
    return now !== null && (now.tree_size < unit.tree_size || newestRecordOf(now) === newestRecordOf(unit));
  };
  const refuse = (why: string): false => {
    tell(why);
    return false;
  };
  const settle = async (complete: string): Promise<boolean> => {
    if (recorder.isBusy()) return false;
    tell(null);
    if (!(await isCurrent())) return false;
    isSettling.current = true;
    const recorded = await recorder.record(complete);
    if (recorded === null) return false;
    isSettling.current = "leaf" in recorded;
    if ("why" in recorded) return refuse(recorded.why);
    const now = await look();
    const state =
      now === null || now.tree_size <= unit.tree_size
        ? ""
        : now.result.standing === "held"
          ? say.isInReview(place.name)
          : say.hasLeftReview(place.name);
    if ((await endRecorded(does, item.id, recorded.leaf)) === null) return true;
    if (isCallWithoutCode(complete)) current.ended(recorded.leaf, `${say.decisionRecorded} ${state} ${say.readCode}`);
    else told(`${say.decisionRecorded} ${state}`);
    return true;
  };
  const answer = async (dispute: string, isUpheld: boolean, reason: string): Promise<boolean> => {
    if (recorder.isBusy()) return false;
    tell(own === null ? say.keyWaits : plain(reason) === "" ? say.reasonMissing : null);
    if (own === null || plain(reason) === "") return false;
    const text = answerText(desk, dispute, isUpheld, reason);
    const effect = await effectOf(text, { isNew: true }).catch(() => null);
    const stop = stopIn(effect);
    if (stop !== undefined) return refuse(sentenceOf(stop));
    const recorded = await recorder.record(
      await signed(effect === null ? text : naming(leafToName(effect), text), own),
    );
    if (recorded === null) return false;
    if ("why" in recorded) return refuse(recorded.why);
    await look();
    const hasOtherWork =
      openDisputesIn(unit).length > 1 ||
      unit.result.standing === "held" ||
      records.some(isOpenCount) ||
      hasSignature(item) ||
      requests.length > 0;
    if (!hasOtherWork && (await does({ end: { item: item.id, ending: "settled" } })) !== null)
      told(isUpheld ? say.decisionRecorded : say.disputeRejected);
    return true;
  };
  const { requests, ...comments } = sortComments(notes?.comments ?? [], unit, item.came);
  const notices = (
    <>
      {first.current !== newestRecordOf(unit) && note === null && (
        <Problem key={newestRecordOf(unit)} what="again" text={say.newFigures} />
      )}
      <Remarks item={item} />
      <Comments {...comments} items={notes?.items ?? []} />
      <OpenDisputes unit={unit} rules={rules} desk={desk} />
    </>
  );
  const reviewed: Reviewed = {
    current,
    requests: requests.map(({ text }) => text),
    isUnsigned: (notes?.comments ?? []).some(({ at, text }) => saysUnsigned(text) && at > (paper?.at.getTime() ?? 0)),
    unit,
    place,
    rules,
    records,
    report,
    isCurrent,
    settle,
    tell,
    problem,
    notices,
    answer,
    twins,
    hasPicture,
    see,
  };
  const step =
    desk.me?.role === "supervisor" ? (
      <Supervise reviewed={reviewed} />
    ) : note === null ? (
      <Decide reviewed={reviewed} />
    ) : (
      <Second key={newestRecordOf(unit)} reviewed={reviewed} note={note} />
    );
  return page(step, rowOf(rules, at ?? differingIn(rules, records)[0]?.name ?? null));
}

function Place({ place }: { place: SheetOfUnit | null }): JSX.Element {
  const about = [place?.county, place?.delegates != null && say.elects(place.delegates)].filter(Boolean);
  return (
    <h1 tabIndex={-1} data-unit={place?.unit}>
      {place?.name ?? say.queues.review}
      <span>{about.map((fact) => ` · ${fact}`).join("")}</span>
    </h1>
  );
}
