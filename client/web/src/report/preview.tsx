/** Shows a chair her photograph before it is sent, and what is wrong with it. She can always send it. */
import { useEffect, useState } from "preact/hooks";
import { Says } from "../frame.tsx";
import { type Expected, mismatchOf } from "../sheet/code.ts";
import { readImage } from "../sheet/image.ts";
import type { Reading } from "../sheet/read.ts";
import { say } from "./headquarters-words.ts";
import type { Photograph } from "./photograph.ts";

const fileOf = ({ bytes }: Photograph): Blob => new Blob([bytes], { type: "image/jpeg" });

interface Props {
  pages: readonly Photograph[];
  expected: Expected;
  send: () => void;
}

export function Preview({ pages, expected, send }: Props) {
  const readings = useReadings(pages);
  const warnings = readings.map((reading) => (reading === null ? [] : warningsOf(reading, expected)));
  const hasWarning = warnings.flat().length > 0;
  const isChecked = readings.length === pages.length;
  const sheets = readings.flatMap((reading) => reading?.sheets ?? []);
  const printedPages = sheets[0]?.code.pages ?? 0;
  return (
    <>
      {pages.map((page, at) => (
        <Page key={page.hash} page={page} name={say.page(at + 1)} warnings={warnings[at] ?? []} />
      ))}
      {!isChecked && <p>{say.checkingPhotograph}</p>}
      {isChecked && !hasWarning && sheets.length === 0 && <p>{say.checkCorners}</p>}
      {isChecked && printedPages > sheets.length && <p>{say.sendEveryPage(printedPages)}</p>}
      <p role="status">
        <strong>{say.lookAtPhotograph(pages.length)}</strong>
      </p>
      <button class={hasWarning ? "second" : ""} type="button" onClick={send}>
        {hasWarning ? say.sendAnyway : say.sendPhotograph}
      </button>
    </>
  );
}

/** The readings of the pages so far. Phones have the memory for one page at a time. */
function useReadings(pages: readonly Photograph[]): (Reading | null)[] {
  const [known, setKnown] = useState<ReadonlyMap<Photograph, Reading | null>>(new Map());
  const next = pages.find((page) => !known.has(page));
  useEffect(() => {
    if (next === undefined) return;
    void readImage(fileOf(next)).then((reading) => setKnown((all) => new Map(all).set(next, reading)));
  }, [next]);
  return pages.filter((page) => known.has(page)).map((page) => known.get(page) ?? null);
}

function warningsOf({ sheets, flaws }: Reading, expected: Expected): string[] {
  const mismatches = new Set(sheets.flatMap(({ code }) => mismatchOf(code, expected) ?? []));
  return [...mismatches, ...flaws].map((kind) => say.photographWarning[kind]);
}

/** A page exactly as it will be sent. */
function Page({ page, name, warnings }: { page: Photograph; name: string; warnings: readonly string[] }) {
  const [address] = useState(() => URL.createObjectURL(fileOf(page)));
  useEffect(() => () => URL.revokeObjectURL(address), []);
  return (
    <div aria-live="polite">
      <img class="chosen" src={address} alt={name} />
      {warnings.map((warning) => (
        <Says key={warning} what="again">
          {warning}
        </Says>
      ))}
    </div>
  );
}
