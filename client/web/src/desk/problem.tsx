/** Why a step has failed or still waits. It scrolls into view, because a long sheet or table may be above it. */
import { useEffect, useRef } from "preact/hooks";
import { Says } from "../shared/frame.tsx";
import { say } from "./words.ts";

export function Problem({ text, what = "wrong" }: { text: string | null; what?: "wrong" | "again" }) {
  const place = useRef<HTMLDivElement>(null);
  useEffect(() => void place.current?.scrollIntoView({ block: "nearest" }), [text]);
  if (text === null) return null;
  return (
    <div ref={place} class="problem">
      <Says what={text === say.notRecordedYet ? "wait" : what}>{text}</Says>
    </div>
  );
}
