/** Puts headquarters' telephone number into a sentence. */
import type { JSX } from "preact";
import { words } from "./words/report/index.ts";

/** The number stands in place of ☎. Without a public number, the text points to the one on the card. */
export function Calling({ text, telephone }: { text: string; telephone: string | null }): JSX.Element {
  const [before = "", after] = text.split(" ☎");
  if (after === undefined || telephone === null)
    return (
      <>
        {before}
        {after !== undefined && ` ${words.report.atCardsNumber}${after}`}
      </>
    );
  return (
    <>
      {before} {words.report.at}{" "}
      <a class="telephone" href={`tel:${telephone.replace(/[^\d+]/g, "")}`} translate={false}>
        {telephone}
      </a>
      {after}
    </>
  );
}
