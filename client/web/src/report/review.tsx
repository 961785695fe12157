/** Why a chair's report is under review: her own numbers, somebody else's, or another reason. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { get, type Unit } from "../shared/api.ts";
import { findings, isError } from "../shared/caucus/findings.ts";
import type { Sheet } from "../shared/caucus/rules.ts";
import { useRepeated } from "../shared/repeated.ts";
import { say } from "./headquarters-words.ts";
import { ASKS_MS } from "./line.ts";
import { causesOn, type Room } from "./steps.tsx";

interface Review {
  /** Whether her own numbers break a rule. */
  isOwn: boolean;
  marks: string[];
  why: ComponentChildren;
}

/** `unit` is null unless a majority of the nodes says that it is under review. One node's word gives the reason. */
export function useReview(unit: string | null, room: Pick<Room, "rules" | "size">, sheet: Sheet | null): Review {
  const [open, setOpen] = useState<readonly string[] | null>(null);
  const read = (): void => {
    if (unit === null) setOpen(null);
    else if (!document.hidden)
      get<Unit>(`/v1/units/${encodeURIComponent(unit)}`, "no-cache").then(
        // This node may be behind the majority.
        ({ result }) => setOpen(result.standing === "held" ? result.findings : null),
        () => undefined,
      );
  };
  useRepeated(read, ASKS_MS, [unit]);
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
