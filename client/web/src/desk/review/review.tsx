/** The review of a unit: its sheet in the usual grid, its photographs and other records, and one decision. */
import { useEffect, useRef, useState } from "preact/hooks";
import { get, type Unit } from "../../shared/api.ts";
import { parseRules } from "../../shared/caucus/rules.ts";
import { useRepeated } from "../../shared/repeated.ts";
import { words } from "../../shared/words/index.ts";
import { REFRESH_MS } from "../act-effect.ts";
import { useAlbumOf } from "../album.ts";
import { type CurrentItem, useUnit } from "../current-item.ts";
import { Ends, Remarks } from "../ends.tsx";
import { changesOf, figuresOn } from "../figures.ts";
import { Grid } from "../grid.tsx";
import { paperIn } from "../paper/comparison.ts";
import { say as ofPaper, saysUnsigned } from "../paper/words.ts";
import { Pictures } from "../pictures.tsx";
import { Problem } from "../problem.tsx";
import { endRecorded, useRecorder } from "../recorder.ts";
import { rowOf } from "../rows.ts";
import { Station } from "../station.tsx";
import { say } from "../words.ts";
import { brokenRules, byRules } from "./checks.ts";
import { Comments, useSheetNotes } from "./comments.tsx";
import { Decide, Supervise } from "./decide.tsx";
import { OpenDisputes } from "./disputes.tsx";
import { passedOver } from "./list.tsx";
import { isDisputed, newestRecordOf, recordsOf } from "./records.tsx";
import { type Reviewed, sheetIn } from "./reviewed.ts";
import { Second } from "./second.tsx";

export function Review({ current }: { current: CurrentItem }) {
  const { item, does, desk, told } = current;
  const place = useUnit(item);
  const [unit, setUnit] = useState<Unit | null>(null);
  const [problem, tell] = useState<string | null>(null);
  const isSettling = useRef(false);
  const [at, see] = useState<string | null>(null);
  const album = useAlbumOf(current);
  const notes = useSheetNotes(item.unit ?? "");
  const recorder = useRecorder(desk.genesis, tell);
  const look = async (): Promise<Unit | null> => {
    const now = await get<Unit>(`/v1/units/${encodeURIComponent(item.unit ?? "")}`).catch(() => null);
    // While this desk's own decision is on its way, the figures that it brings are no news.
    if (now !== null && !isSettling.current)
      setUnit((known) => (known !== null && known.tree_size >= now.tree_size ? known : now));
    return now;
  };
  useRepeated(() => void look(), REFRESH_MS, [item.unit]);
  const first = useRef<string | null>(null);
  first.current ??= unit === null ? null : newestRecordOf(unit);
  useEffect(() => void passedOver.add(item.id), [item.id]);
  const head = { place: place ?? say.queues.review, about: say.queues.review, actions: <Ends current={current} /> };
  if (unit === null || place === null)
    return (
      <Station
        {...head}
        task={say.tasks.review}
        sheet={null}
        source={
          <p class="talk" role="status">
            {problem ?? words.waitingForNode}
          </p>
        }
      />
    );

  const [rules, records] = [parseRules(place.rules), recordsOf(unit)];
  const report = records.find((record) => record.isCurrent) ?? { figures: {}, note: "" };
  const paper = paperIn(records);
  const note = item.matter.review?.note ?? null;
  const isCurrent = async (): Promise<boolean> => {
    const now = await look();
    if (now === null) tell(words.noAnswer);
    return now !== null && (now.tree_size < unit.tree_size || newestRecordOf(now) === newestRecordOf(unit));
  };
  const settle = async (complete: string): Promise<void> => {
    if (recorder.isBusy()) return;
    tell(null);
    if (!(await isCurrent())) return;
    isSettling.current = true;
    const recorded = await recorder.record(complete);
    if (recorded === null) return;
    isSettling.current = "leaf" in recorded;
    if ("why" in recorded) return tell(recorded.why);
    const now = await look();
    const state =
      now === null || now.tree_size <= unit.tree_size
        ? ""
        : now.result.standing === "held"
          ? say.isInReview(place.name)
          : say.hasLeftReview(place.name);
    if ((await endRecorded(does, item.id, recorded.leaf)) !== null) told(`${say.decisionRecorded} ${state}`);
  };
  const screen: Reviewed["screen"] = (shown, change, decision) => {
    const sheet = sheetIn({ rules, place }, shown);
    const changed = changesOf(rules, report.figures, shown.figures).map(({ name }) => name);
    const disputed =
      changed.length > 0
        ? []
        : figuresOn(rules)
            .map(({ name }) => name)
            .filter((name) => isDisputed(records, name));
    const marked = [...brokenRules(rules, sheet).flatMap(({ cells }) => cells), ...disputed];
    return (
      <Station
        {...head}
        source={
          <div class="review">
            {album.images.length > 0 && <Pictures album={album} row={rowOf(rules, at)} />}
            <div class="talk">
              {first.current !== newestRecordOf(unit) && note === null && (
                <Problem key={newestRecordOf(unit)} what="again" text={say.newFigures} />
              )}
              <Remarks item={item} />
              {notes !== null && <Comments notes={notes} />}
              <OpenDisputes unit={unit} rules={rules} />
              {decision}
              <Problem text={problem} />
            </div>
          </div>
        }
        task={
          change !== null
            ? say.tasks.correct
            : unit.head === null && shown === paper
              ? ofPaper.typedFigures
              : changed.length > 0
                ? say.tasks.proposed
                : say.tasks.review
        }
        sheet={
          <Grid
            rules={rules}
            cells={shown.figures}
            change={change}
            marked={marked}
            changed={changed}
            sheet={sheet}
            byRules={byRules(rules, sheet)}
            see={see}
          />
        }
      />
    );
  };
  const requests = (notes?.comments ?? []).filter((comment) => comment.at >= item.came).map(({ text }) => text);
  const reviewed: Reviewed = {
    current,
    requests,
    isUnsigned: (notes?.comments ?? []).some(({ at, text }) => saysUnsigned(text) && at > (paper?.at.getTime() ?? 0)),
    unit,
    place,
    rules,
    records,
    report,
    isCurrent,
    settle,
    tell,
    screen,
  };
  if (desk.me?.role === "supervisor") return <Supervise reviewed={reviewed} />;
  return note === null ? (
    <Decide key={unit.figures_leaf} reviewed={reviewed} />
  ) : (
    <Second key={unit.figures_leaf} reviewed={reviewed} note={note} />
  );
}
