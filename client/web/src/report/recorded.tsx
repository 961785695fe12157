/** The report that counts, for a chair who sent it from another phone or at her card's other address. */
import { useEffect, useState } from "preact/hooks";
import { fromBase64, hex, utf8 } from "../../../verifier/src/bytes.ts";
import { leafHash } from "../../../verifier/src/merkle.ts";
import { ask } from "../shared/api.ts";
import { signaturesIn } from "../shared/lines.ts";
import { type Content, figureLines } from "../shared/report/note.ts";
import type { Reported } from "../shared/report/reported.ts";
import type { Held, Report } from "../shared/report/storage.ts";
import { say } from "./headquarters-words.ts";
import type { OpenedCard } from "./opened-card.tsx";
import { Figures, type Room } from "./steps.tsx";

const leafOf = (note: string): string => hex(leafHash(utf8(note)));

function isSignedBy({ name, id }: Held, note: string): boolean {
  const [first, second] = signaturesIn(note);
  return (
    first?.name === name &&
    second === undefined &&
    hex(fromBase64(first.encoded) ?? new Uint8Array()).startsWith(hex(id))
  );
}

/**
 * The recorded report, if this card has signed it and it has these figures. Sending its bytes again brings its receipt
 * and records nothing new.
 */
export function sameReport(reported: Reported | null, content: Content, held: Held): Report | null {
  const { rules, sheet, unit, genesis, head } = content;
  if (reported === null || leafOf(reported.note) !== head?.leaf_hash || !isSignedBy(held, reported.note)) return null;
  if (figureLines(rules, reported.sheet).join() !== figureLines(rules, sheet).join()) return null;
  const { note, signedMs: at } = reported;
  return { leaf: leafOf(note), unit, genesis, note, at, sent: { state: "waiting" } };
}

/** The code of a note's receipt, once this page has verified the receipt. */
async function provenCode(note: string, { held, unit }: OpenedCard): Promise<string> {
  const [{ prove }, answer] = await Promise.all([
    import("../shared/report/prove.ts"),
    ask(`/v1/receipts/${leafOf(note)}`, { headers: { accept: "text/plain" } }),
  ]);
  const { origin } = new URL(answer.url);
  const signed = { note, genesis: unit.genesis, printed: held.election };
  return (await prove(origin === location.origin ? "" : origin, await answer.text(), signed)).code;
}

/** Shows nothing unless this card has signed the report. */
export function Recorded({ reported, card, room }: { reported: Reported | null; card: OpenedCard; room: Room }) {
  const note = reported !== null && isSignedBy(card.held, reported.note) ? reported.note : null;
  const [proven, setProven] = useState({ note: "", code: "" });
  useEffect(() => {
    if (note === null) return;
    provenCode(note, card).then(
      (code) => setProven({ note, code }),
      () => undefined,
    );
  }, [note]);
  if (reported === null || note === null) return null;
  return (
    <section>
      <h2>{say.yourReport(reported.at)}</h2>
      {proven.note === note && (
        <p class="done">
          <b>✓</b> {say.hasReceipt}{" "}
          <span class="code" translate={false}>
            {proven.code}
          </span>
        </p>
      )}
      <Figures rules={room.rules} sheet={{ ...reported.sheet, size: room.size }} />
    </section>
  );
}
