/** Signs the request with which a card reads its own precinct under embargo. */
import { base64, utf8 } from "../../../verifier/src/bytes.ts";
import type { Reader } from "../shared/embargo.ts";
import { type Content, headerLines, signed } from "../shared/report/note.ts";
import type { Held } from "../shared/report/storage.ts";

/** The longest validity that nodes accept. */
const VALID_SECONDS = 600;

/** It signs nothing until a node refuses a read, and never uses the phone's clock. */
export function readerOf(held: Held, place: Pick<Content, "election" | "genesis">): Reader {
  let request: { from: number; until: number; authorization: string } | null = null;
  return {
    authorization: () => request?.authorization ?? null,
    async renew(from) {
      if (request !== null && request.from <= from && from < request.until) return;
      const until = from + VALID_SECONDS;
      const text = ["precinct-tally/read/v1", ...headerLines(place, undefined, from), `until ${until}`, ""].join("\n");
      request = { from, until, authorization: `Note ${base64(utf8(await signed(text, held)))}` };
    },
  };
}
