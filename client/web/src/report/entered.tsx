/** A report that operators have entered for this chair, from her call or photograph. */
import { useEffect, useState } from "preact/hooks";
import { get, type Unit } from "../shared/api.ts";
import { codeOfHex } from "../shared/receipt-code.ts";
import type { Call } from "./call.ts";
import { DoNotShare, useCheckAddress } from "./embargo.tsx";
import { say } from "./headquarters-words.ts";

/** Its code, and whether it counts. */
export function Entered({ call, unit }: { call: Call; unit: string }) {
  if (call.entered == null) return null;
  const [code, { counts }] = [codeOfHex(call.entered.leaf_hash), call.entered];
  return (
    <>
      {!counts && <NotCounting call={call} unit={unit} />}
      <p>{counts ? say.entered : say.recordedAs}</p>
      <span class="code" translate={false}>
        {code}
      </span>
      <CheckLink code={code} />
    </>
  );
}

function CheckLink({ code }: { code: string }) {
  return (
    <>
      <p>
        <a href={useCheckAddress(code)}>{say.checkEntered}</a>
      </p>
      <DoNotShare />
    </>
  );
}

/** Says whether a decision is still to come. That is read again with each new state of the call. */
function NotCounting({ call, unit }: { call: Call; unit: string }) {
  const [next, setNext] = useState("");
  useEffect(() => {
    void get<Unit>(`/v1/units/${encodeURIComponent(unit)}`).then(
      ({ result }) => setNext(result.standing === "held" ? say.reviewOpen : say.noReviewOpen),
      () => setNext(""),
    );
  }, [call, unit]);
  return (
    <p>
      <b>{say.othersCount}</b> {next} <a href={`/#unit=${encodeURIComponent(unit)}`}>{say.seePrecinct}</a>
    </p>
  );
}
