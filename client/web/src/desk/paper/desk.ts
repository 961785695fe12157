/** What every part of the paper desk gets. */
import type { Does } from "../current-item.ts";
import type { SigningKey } from "../keys.ts";
import type { Desk } from "../session.ts";

export interface PaperDesk {
  desk: Desk;
  /** The person's key, if its signatures count. */
  own: SigningKey | null;
  does: Does;
}
