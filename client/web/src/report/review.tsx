/** Why a chair's report is under review: her own numbers, somebody else's, or another reason. */
import type { ComponentChildren } from "preact";
import { useContext } from "preact/hooks";
import { findings, isError } from "../shared/caucus/findings.ts";
import type { Sheet } from "../shared/caucus/rules.ts";
import { say } from "./headquarters-words.ts";
import { Trace } from "./news.ts";
import { causesOn, type Room } from "./steps.tsx";

interface Review {
  /** Whether her own numbers break a rule. */
  isOwn: boolean;
  marks: string[];
  why: ComponentChildren;
}

/** `unit` is null unless a majority of the nodes says that it is under review. One node's word gives the reason. */
export function useReview(unit: string | null, room: Pick<Room, "rules" | "size">, sheet: Sheet | null): Review {
  const result = useContext(Trace)?.result;
  // This node may be behind the majority.
  const open = result?.standing === "held" ? result.findings : null;
  if (unit === null || sheet === null) return { isOwn: false, marks: [], why: null };

  // Reviewers may have accepted a finding, and look at the precinct again for another.
  const own = findings(room.rules, sheet).filter((it) => isError(it) && (open?.includes(it.code) ?? true));
  const { marks, says } = causesOn(room, sheet, own);
  const other = open?.map((code) => say.reviewFor[code]).find((sentence) => sentence !== undefined);
  const isOwn = own.length > 0;
  const why = (
    <>
      <p>
        <b>{isOwn ? say.reviewOfOwn : (other ?? say.reviewOfPrecinct)}</b>
      </p>
      {isOwn && says}
    </>
  );
  return { isOwn, marks: isOwn ? marks : [], why };
}
