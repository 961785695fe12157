/** Why a precinct is under review, and its sheets side by side. */
import type { ComponentChildren, JSX } from "preact";
import { ofGroup } from "../../shared/caucus/rules.ts";
import { openDisputesIn } from "../../shared/disputes.ts";
import { List } from "../../shared/elements.tsx";
import { Events } from "../../shared/story/events.tsx";
import { paperIn } from "../paper/comparison.ts";
import { say as ofPaper } from "../paper/words.ts";
import { say as atDesk } from "../words.ts";
import { differingIn, isWhole, type SheetRecord, uncountedIn } from "./records.ts";
import { openCausesOf, otherFindingsOf, type Reviewed, sameCountsOf, sheetIn } from "./reviewed.ts";
import { sheetsOf } from "./sheets.ts";
import { SideBySide } from "./side-by-side.tsx";
import { Step } from "./step.tsx";
import { SAME_COUNTS } from "./twins.ts";
import { say } from "./words.ts";

const RECORDS_DIFFER = ["E_rival_differs", "E_attest_differs"];

interface Props {
  reviewed: Reviewed;
  /** The button below a record, if records differ. */
  choiceOf?: (record: SheetRecord) => ComponentChildren;
  footer: ComponentChildren;
  hasNext?: boolean;
}

export function Overview({ reviewed, choiceOf, footer, hasNext = false }: Props): JSX.Element {
  const { rules, records } = reviewed;
  const differs = differingIn(rules, records).length > 0;
  const sameCounts = sameCountsOf(reviewed);
  const [title, lede] = headlineOf(reviewed);
  // The headline and the marks have said this already.
  const said = [...(differs ? RECORDS_DIFFER : []), ...(sameCounts === title ? [SAME_COUNTS] : [])];
  const reasons = [...openCausesOf(reviewed).map(({ sentence }) => sentence), ...otherFindingsOf(reviewed, said)];
  const sheets = sheetsOf(reviewed).map((sheet) => {
    const record = records.find(({ leaf }) => leaf === sheet.key);
    return { ...sheet, choice: differs && record !== undefined && choiceOf?.(record) };
  });
  return (
    <Step reviewed={reviewed} title={title} lede={lede} footer={footer} hasNext={hasNext}>
      <Reasons sentences={reasons} />
      {title === say.callReplaced && reviewed.unit.story != null && (
        <Events story={reviewed.unit.story} rules={rules} />
      )}
      <SideBySide rules={rules} sheets={sheets} />
    </Step>
  );
}

export const Reasons = ({ sentences }: { sentences: readonly string[] }): JSX.Element | null =>
  sentences.length === 0 ? null : <List class="again reasons" aria-label={atDesk.whyInReview} items={sentences} />;

const capitalised = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1);

/** Who stands behind a record. Undefined if that does not tell it from the others. */
function sourceOf(records: readonly SheetRecord[], { kind }: SheetRecord): string | undefined {
  const source = say.sources[kind];
  return records.filter((other) => say.sources[other.kind] === source).length === 1 ? source : undefined;
}

/** The words on the button that chooses a record. */
export function choiceLabel(records: readonly SheetRecord[], record: SheetRecord): string {
  const source = sourceOf(records, record);
  if (source === undefined) return record.isCurrent ? atDesk.accept : atDesk.take;
  return capitalised(say.isRight(source));
}

function headlineOf(reviewed: Reviewed): [title: string, lede: string] {
  const { unit, rules, records, hasPicture } = reviewed;
  if (unit.head === null) {
    const ofItsPaper = paperIn(records) === undefined ? ofPaper.nothingCounts : ofPaper.adoptHint;
    return [say.noReport, uncountedIn(unit, records) === undefined ? ofItsPaper : atDesk.lateHint];
  }
  const advice = (...sentences: string[]): string =>
    [...sentences, hasPicture ? "" : say.withoutPaper].filter(Boolean).join(" ");
  const rows = new Set(differingIn(rules, records).map(({ cell }) => cell.group ?? cell.column)).size;
  if (rows > 0) {
    const [one, other] = records.map((record) => sourceOf(records, record));
    const delegates = delegatesInDoubt(reviewed);
    return [
      records.length === 2 && one !== undefined && other !== undefined
        ? capitalised(say.twoDiffer(one, other, rows))
        : say.recordsDiffer(records.length, rows),
      advice(say.whichAgrees, delegates > 0 ? say.delegatesDepend(delegates) : ""),
    ];
  }
  const sameCounts = sameCountsOf(reviewed);
  if (sameCounts !== null) return [sameCounts, say.sameCountsHint];
  const causes = openCausesOf(reviewed).length;
  if (causes > 0) return [say.breaksRules(causes), advice(say.compareMarked)];
  if (openDisputesIn(unit).length > 0) return [say.disputed, ""];
  if (unit.result.unit in (reviewed.current.desk.replaced_calls ?? {})) return [say.callReplaced, say.callReplacedHint];
  return [unit.result.standing === "held" ? say.inReview : say.notInReview, ""];
}

/** The most delegates that a choice of another record moves. */
function delegatesInDoubt(reviewed: Reviewed): number {
  const { rules, records, report } = reviewed;
  if (rules.award === null) return 0;
  const now = sheetIn(reviewed, report);
  const moved = records.filter(isWhole).flatMap((record) => {
    const sheet = sheetIn(reviewed, record);
    const gains = rules.groups.map(
      ({ id }) => ofGroup(sheet, rules.form.result, id) - ofGroup(now, rules.form.result, id),
    );
    return [1, -1].map((sign) => gains.reduce((all, gain) => all + Math.max(0, sign * gain), 0));
  });
  return Math.max(0, ...moved);
}
