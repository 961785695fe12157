/** What an embargo changes on the pages of chairs and secretaries. */
import { type ComponentChildren, createContext, type JSX } from "preact";
import { useContext, useLayoutEffect, useState } from "preact/hooks";
import { ask } from "../shared/api.ts";
import { Notice } from "../shared/elements.tsx";
import { readAs } from "../shared/embargo.ts";
import { useRepeated } from "../shared/repeated.ts";
import { say } from "./headquarters-words.ts";
import { useFollowed } from "./news.ts";
import type { OpenedCard } from "./opened-card.tsx";
import { readerOf } from "./reader.ts";

/** Whether the election was under embargo when the form was last read. */
const Embargoed = createContext(false);

/** Lets its children read with this card. */
export function WithCard({ card, children }: { card: OpenedCard; children: ComponentChildren }): JSX.Element {
  const { held, unit, form, readForm } = card;
  const isEmbargoed = form.embargoed === true;
  useFollowed(async () => void (isEmbargoed && !document.hidden && readForm()), [isEmbargoed, unit.unit]);
  // Children read in their layout effects, which run before those of a parent and after those of an earlier sibling.
  return (
    <Embargoed.Provider value={isEmbargoed}>
      <CardReader held={held} unit={unit} />
      {children}
    </Embargoed.Provider>
  );
}

function CardReader({ held, unit }: Pick<OpenedCard, "held" | "unit">): null {
  useLayoutEffect(() => {
    readAs(readerOf(held, unit));
    return () => readAs(null);
  }, [held, unit.genesis]);
  return null;
}

export const DoNotShare = (): JSX.Element | null => (useContext(Embargoed) ? <Notice text={say.doNotShare} /> : null);

/** The time between two attempts to fetch a receipt. */
const AGAIN_MS = 4_000;

/** The address that checks a receipt. That page has no card, so under embargo the address contains the receipt. */
function useCheckAddress(code: string): string {
  const [fetched, setFetched] = useState({ code: "", receipt: "" });
  const isWanted = useContext(Embargoed) && fetched.code !== code;
  const fetchReceipt = async (): Promise<void> => {
    if (!isWanted) return;
    const answer = await ask(`/v1/receipts/${code}`, { headers: { accept: "text/plain" } });
    if (answer.status === 200) setFetched({ code, receipt: await answer.text() });
  };
  useRepeated(() => void fetchReceipt().catch(() => undefined), AGAIN_MS, [code, isWanted]);
  return fetched.code === code ? `/check#receipt=${encodeURIComponent(fetched.receipt)}` : `/check#code=${code}`;
}

export function CheckLink({ code, text }: { code: string; text: string }): JSX.Element {
  return (
    <p>
      <a href={useCheckAddress(code)}>{text}</a>
    </p>
  );
}
