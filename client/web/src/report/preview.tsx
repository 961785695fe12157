/** Shows a chair her photograph before it is sent, with a warning for each flaw. She can always send it. */
import { useEffect, useState } from "preact/hooks";
import { Says } from "../shared/frame.tsx";
import type { Photograph } from "../shared/report/storage.ts";
import { type Expected, mismatchOf, missingPages, type SheetCode } from "../shared/sheet/code.ts";
import { readImage } from "../shared/sheet/image.ts";
import { say } from "./headquarters-words.ts";

const fileOf = ({ bytes }: Photograph): Blob => new Blob([bytes], { type: "image/jpeg" });

/** The longest wait for the reader, which may still have to come over a bad network. */
const PATIENCE_MS = 15_000;

export interface CheckedPage {
  photograph: Photograph;
  codes: SheetCode[];
  warnings: string[];
}

/**
 * Checks new photographs. They replace the `earlier` ones, except for other pages of a long sheet: a reader at
 * headquarters needs all pages in one item.
 */
export async function checkPages(
  photographs: readonly Photograph[],
  earlier: readonly CheckedPage[],
  expected: Expected,
): Promise<CheckedPage[]> {
  const checked: CheckedPage[] = [];
  // Phones have the memory for one page at a time.
  for (const photograph of photographs) checked.push(await checkPage(photograph, expected));
  const taken = checked.flatMap(({ codes }) => codes.map(({ page }) => page));
  const others = earlier.filter(({ codes }) => codes.some(({ page, pages }) => pages > 1 && !taken.includes(page)));
  return [...others, ...checked];
}

async function checkPage(photograph: Photograph, expected: Expected): Promise<CheckedPage> {
  const late = new Promise<null>((done) => setTimeout(done, PATIENCE_MS, null));
  const { sheets = [], flaws = [] } = (await Promise.race([readImage(fileOf(photograph)), late])) ?? {};
  const codes = sheets.map(({ code }) => code);
  const mismatches = new Set(codes.flatMap((code) => mismatchOf(code, expected) ?? []));
  const own = codes.filter((code) => mismatchOf(code, expected) === null);
  return {
    photograph: { ...photograph, isOfOthers: mismatches.size > 0 && own.length === 0 },
    codes: own,
    warnings: [...mismatches, ...flaws].map((kind) => say.photographWarning[kind]),
  };
}

interface Props {
  pages: readonly CheckedPage[];
  /** `missing` is the first page of her sheet that is not among them. */
  send: (all: Photograph[], missing: number | undefined) => void;
}

export function Preview({ pages, send }: Props) {
  const codes = pages.flatMap((page) => page.codes);
  const [missing] = missingPages(codes);
  const hasWarning = missing !== undefined || pages.some(({ warnings }) => warnings.length > 0);
  return (
    <>
      {pages.map(({ photograph, warnings }, at) => (
        <Page key={photograph.hash} page={photograph} name={say.page(at + 1)} warnings={warnings} />
      ))}
      {missing !== undefined && <Says what="again">{say.addPage(missing)}</Says>}
      {!hasWarning && codes.length === 0 && <p>{say.checkCorners}</p>}
      <p role="status">
        <strong>{say.lookAtPhotograph(pages.length)}</strong>
      </p>
      <button
        class={hasWarning ? "second" : ""}
        type="button"
        onClick={() =>
          send(
            pages.map(({ photograph }) => photograph),
            missing,
          )
        }
      >
        {hasWarning ? say.sendAnyway : say.sendPhotograph}
      </button>
    </>
  );
}

/** A page exactly as it will be sent. */
function Page({ page, name, warnings }: { page: Photograph; name: string; warnings: readonly string[] }) {
  const [address] = useState(() => URL.createObjectURL(fileOf(page)));
  useEffect(() => () => URL.revokeObjectURL(address), []);
  return (
    <div role={warnings.length > 0 ? "alert" : undefined}>
      <img class="chosen" src={address} alt={name} />
      {warnings.map((warning) => (
        <Says key={warning} what="again">
          {warning}
        </Says>
      ))}
    </div>
  );
}
