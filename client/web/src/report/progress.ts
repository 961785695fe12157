/**
 * What this page reports to headquarters without being asked: that the card was opened, whether its holder has
 * practised, and which message was read last. It reports nothing that the chair types.
 */
import { type Place, request } from "./call.ts";
import { type Held } from "../shared/report/storage.ts";
import { keep, kept } from "../shared/kept.ts";

interface Progress {
  practised: boolean;
  /** The number of the last message that was read; 0 if none was. */
  read: number;
}

/** Headquarters sees when a card was opened last, so a page that is opened in a later hour reports again. */
const OPENED_HOUR = Math.floor(Date.now() / 3_600_000);

const nameOf = ({ genesis, unit }: Place): string => `tally.progress.${genesis}.${unit}`;
const toldOf = (place: Place): string => `${nameOf(place)}.told`;

/** The storage name for messages that were read. */
export const readMessages = ({ genesis, unit }: Place): string => `tally.messages.${genesis}.${unit}`;

export const progressOf = (place: Place): Progress => kept<Progress>(nameOf(place)) ?? { practised: false, read: 0 };

/**
 * Starts again if the log has another name. After a recovery headquarters knows nothing of this chair, and numbers its
 * messages from 1.
 */
export function followLog(place: Place, origin: string): void {
  const name = `${nameOf(place)}.origin`;
  if (origin === "" || kept<string>(name) === origin) return;
  keep(nameOf(place), { ...progressOf(place), read: 0 });
  keep(toldOf(place), null);
  keep(name, origin);
}

/** Reports the progress, unless headquarters has it already. If no node accepts it, the next update tries again. */
export async function tellProgress(held: Held, place: Place, change: Partial<Progress> = {}): Promise<void> {
  const progress = { ...progressOf(place), ...change };
  keep(nameOf(place), progress);
  const says = JSON.stringify([progress, OPENED_HOUR]);
  if (kept<string>(toldOf(place)) === says) return;
  await request({ progress }, held, place);
  keep(toldOf(place), says);
}
