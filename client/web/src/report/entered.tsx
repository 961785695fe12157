/** A report that operators have entered for this chair, from her call or photograph. */
import { useContext } from "preact/hooks";
import { codeOfHex } from "../shared/hex.ts";
import type { Call } from "./call.ts";
import { CheckLink, DoNotShare } from "./embargo.tsx";
import { say } from "./headquarters-words.ts";
import { Trace } from "./news.ts";

/** Its code, and whether it counts. */
export function Entered({ call, unit }: { call: Call; unit: string }) {
  if (call.entered == null) return null;
  const [code, { counts }] = [codeOfHex(call.entered.leaf_hash), call.entered];
  return (
    <>
      {!counts && <NotCounting unit={unit} />}
      <p>{counts ? say.entered : say.recordedAs}</p>
      <span class="code" translate={false}>
        {code}
      </span>
      <CheckLink code={code} text={say.checkEntered} />
      <DoNotShare />
    </>
  );
}

/** Says whether a decision is still to come. */
function NotCounting({ unit }: { unit: string }) {
  const standing = useContext(Trace)?.result.standing;
  const next = standing === undefined ? "" : standing === "held" ? say.reviewOpen : say.noReviewOpen;
  return (
    <p>
      <b>{say.othersCount}</b> {next} <a href={`/#unit=${encodeURIComponent(unit)}`}>{say.seePrecinct}</a>
    </p>
  );
}
