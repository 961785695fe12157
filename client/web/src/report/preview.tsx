/** Shows a chair her photograph before it is sent, with a warning for each flaw. She can always send it. */
import { useEffect, useState } from "preact/hooks";
import { Button } from "../shared/elements.tsx";
import { Says, Warnings } from "../shared/frame.tsx";
import type { Photograph } from "../shared/report/storage.ts";
import { type Expected, mismatchOf, missingPages, type SheetCode } from "../shared/sheet/code.ts";
import { readImage } from "../shared/sheet/image.ts";
import { say } from "./headquarters-words.ts";

const fileOf = ({ bytes }: Photograph): Blob => new Blob([bytes], { type: "image/jpeg" });

const codesOn = ({ check }: Photograph): SheetCode[] => check?.codes ?? [];

/**
 * Checks new photographs. They replace the `earlier` ones, except for other pages of a long sheet: a reader at
 * headquarters needs all pages in one item.
 */
export async function checkPages(
  photographs: readonly Photograph[],
  earlier: readonly Photograph[],
  expected: Expected,
): Promise<Photograph[]> {
  const checked: Photograph[] = [];
  // Phones have the memory for one page at a time.
  for (const photograph of photographs) checked.push(await checkPage(photograph, expected));
  const taken = checked.flatMap(codesOn).map(({ page }) => page);
  const others = earlier.filter((one) => codesOn(one).some(({ page, pages }) => pages > 1 && !taken.includes(page)));
  return [...others, ...checked];
}

async function checkPage(photograph: Photograph, expected: Expected): Promise<Photograph> {
  const { sheets = [], flaws = [] } = (await readImage(fileOf(photograph))) ?? {};
  const codes = sheets.map(({ code }) => code);
  const mismatches = new Set(codes.flatMap((code) => mismatchOf(code, expected) ?? []));
  const own = codes.filter((code) => mismatchOf(code, expected) === null);
  const check = { codes: own, flaws: [...mismatches, ...flaws] };
  return { ...photograph, isOfOthers: mismatches.size > 0 && own.length === 0, check };
}

interface Props {
  pages: readonly Photograph[];
  /** `missing` is the first page of her sheet that is not among them. */
  send: (missing: number | undefined) => void;
  discard: () => void;
}

const warningsOf = ({ check }: Photograph): string[] => check?.flaws.map((kind) => say.photographWarning[kind]) ?? [];

export function Preview({ pages, send, discard }: Props) {
  const codes = pages.flatMap(codesOn);
  const [missing] = missingPages(codes);
  const hasWarning = missing !== undefined || pages.flatMap(warningsOf).length > 0;
  const label = hasWarning ? say.sendAnyway : say.sendPhotograph;
  return (
    <>
      {pages.map((page, at) => (
        <Page key={page.hash} page={page} name={say.page(at + 1)} warnings={warningsOf(page)} />
      ))}
      {missing !== undefined && <Says what="again">{say.addPage(missing)}</Says>}
      {!hasWarning && codes.length === 0 && <p>{say.checkCorners}</p>}
      <p role="status">
        <strong>{say.lookAtPhotograph(pages.length)}</strong>
      </p>
      <div class="row">
        <Button class={hasWarning ? "second" : ""} text={label} onClick={() => send(missing)} />
        <Button class="plain" text={say.discardPhotograph} onClick={discard} />
      </div>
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
      <Warnings sentences={warnings} />
    </div>
  );
}
