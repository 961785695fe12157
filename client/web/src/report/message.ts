/** Verifies a message from headquarters before the page shows it. */
import { utf8 } from "../../../verifier/src/bytes.ts";
import { type VerifierKey, NOTE, parseKey, parseNote, verifies } from "../../../verifier/src/note.ts";
import type { components } from "../schema.d.ts";
import { addresses } from "../shared/submission/nodes.ts";
import type { Signed } from "../shared/report/prove.ts";
import { proveThat } from "../shared/report/prove.ts";
import { linesOf, typeOf, valueIn } from "../shared/lines.ts";

type Sent = components["schemas"]["ChairMessage"];

export interface Message {
  number: number;
  /** When the message was signed, in Unix milliseconds. */
  time: number;
  text: string;
  /** Whether the message answers a question of this chair. */
  isAnswer: boolean;
}

/**
 * Verifies a message. Rejects unless two registrars have admitted the signer to headquarters. A leaf records the
 * admission, and its receipt is verified in the same way as that of a report. So no single node can write to chairs.
 */
export async function verifiedMessage({ number, note, enrolment }: Sent, pinned: Pick<Signed, "genesis" | "printed">): Promise<Message> {
  const { text, signatures } = parseNote(utf8(note), NOTE);
  const [head, json = ""] = linesOf(text);
  const says = JSON.parse(json) as components["schemas"]["SignedMessage"];
  if (head !== "precinct-tally/message/v1" || says.genesis !== pinned.genesis) throw new Error("This message is not for this election.");
  const isSigner = (entry: string): boolean => {
    const key = keyIn(entry);
    return key !== null && signatures.some((line) => verifies(key, text, line));
  };
  await Promise.any(addresses().map(async (node) => {
    const answer = await fetch(`${node}/v1/receipts/${enrolment}`, { headers: { accept: "text/plain" } });
    if (!answer.ok) throw new Error("This node has no receipt for the signer's admission.");
    return proveThat(node, await answer.text(), pinned, isSigner);
  }));
  const isAnswer = typeof says.to === "object" && says.to !== null && "unit" in says.to;
  return { number, time: says.time, text: says.text, isAnswer };
}

/** The key that a leaf admits to headquarters; null if the leaf is no such admission. */
function keyIn(entry: string): VerifierKey | null {
  const isEnrolment = typeOf(entry) === "enrol" && ["operator", "reviewer"].includes(valueIn(entry, "role") ?? "");
  return isEnrolment ? parseKey(valueIn(entry, "vkey") ?? "") : null;
}
