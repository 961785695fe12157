/** What a chair's page requests from headquarters: the state of her call, and her wishes. */
import { base64, utf8 } from "../../../verifier/src/bytes.ts";
import type { components } from "../schema.d.ts";
import { ask } from "../shared/api.ts";
import { type Content, signed, textOf } from "../shared/report/note.ts";
import type { Held } from "../shared/report/storage.ts";

export type Place = Pick<Content, "election" | "genesis" | "unit">;
export type Call = components["schemas"]["Call"];
export type Wish = components["schemas"]["Wish"];

/** Reads the state of the chair's call. Nodes show it only to her, so she signs the request. */
export async function ownCall(held: Held, { election, genesis, unit }: Place): Promise<Call> {
  const question = base64(utf8(await signed(textOf("precinct-tally/call/v1", { election, genesis, unit }), held)));
  const answer = await ask(`/v1/units/${encodeURIComponent(unit)}/call`, {
    headers: { accept: "application/json", authorization: `Note ${question}` },
  });
  return (await answer.json()) as Call;
}

/** Signs a wish. Crate `headquarters` defines the text's format, and carries out the same note only once. */
export const requestNote = (wish: Wish, held: Held, { election, genesis, unit }: Place): Promise<string> =>
  signed(
    textOf("precinct-tally/request/v1", { election, genesis, unit, time: Math.floor(Date.now() / 1000), wish }),
    held,
  );

export async function sendRequest(note: string): Promise<void> {
  await ask("/v1/headquarters/acts", {
    method: "POST",
    body: JSON.stringify({ chair: { note } } satisfies components["schemas"]["DeskRequest"]),
  });
}

export const request = async (wish: Wish, held: Held, place: Place): Promise<void> =>
  sendRequest(await requestNote(wish, held, place));
