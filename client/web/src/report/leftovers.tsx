/** Sends a chair's waiting photograph, questions and requests for a call while her card is not open. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { Says } from "../shared/frame.tsx";
import { keep, kept } from "../shared/kept.ts";
import { send } from "../shared/report/photograph.ts";
import { photographed, photographs } from "../shared/report/storage.ts";
import { type Place, sendRequest } from "./call.ts";
import { say } from "./headquarters-words.ts";
import { useWaitingWishes } from "./wishes.ts";

const LAST_CHAIR = "tally.last-chair";

export const rememberChair = (place: Place): void => void keep(LAST_CHAIR, place);

/** Show it on every screen but the chair's own. */
export function Leftovers(): JSX.Element | null {
  const place = kept<Place>(LAST_CHAIR);
  return place && <LeftoversOf place={place} />;
}

function LeftoversOf({ place }: { place: Place }): JSX.Element | null {
  const { waiting } = useWaitingWishes(place, async () => undefined);
  const [hasPhotograph, setPhotograph] = useState(false);
  const sendPhotograph = async (): Promise<void> => {
    const all = (await photographs.all()).filter(({ unit }) => unit === place.unit);
    const pages = all.filter(({ check }) => check === undefined);
    const announcement = pages[0]?.announcement;
    setPhotograph(all.length > 0);
    if (announcement === undefined) return;
    const announce = (): Promise<void> => sendRequest(announcement.note);
    await send(pages, announce, () => undefined);
    keep(photographed(place), announcement.since);
    setPhotograph(false);
  };
  // After a refusal the sentence stays, and the chair's own page shows the cause.
  useEffect(() => void sendPhotograph().catch(() => undefined), [place.unit]);
  return hasPhotograph || waiting.length > 0 ? <Says what="again">{say.leftovers}</Says> : null;
}
