/** Checks what a reader has entered. The result is a verification, or a problem and what to do about it. */
import { base64, hex, utf8 } from "../../../verifier/src/bytes.ts";
import { codeOf, nearCodes, parseCode } from "../../../verifier/src/code.ts";
import { BadBundle, type Election } from "../../../verifier/src/election.ts";
import { Malformed } from "../../../verifier/src/note.ts";
import { type Receipt, parseQr, parseReceipt } from "../../../verifier/src/receipt.ts";
import { type Verification, verify } from "../../../verifier/src/verify.ts";
import type { Embargo } from "../shared/embargo.ts";
import { type SheetCode, isOfElection } from "../shared/sheet/code.ts";
import { type Certification, certificationIn } from "./certified.ts";
import { Embargoed, type Opened, Pending, fetched, openElection } from "./election.ts";
import { type Given, type Slip, readGiven, slipIn } from "./given.ts";
import { proof } from "./words.ts";

export interface Checked { kind: "checked"; found: Verification; opened: Opened; leaf: string; link: string | null; certification: Certification | null }

export type Judgement =
  | Checked
  /** One letter was misread. `code` is the code in the log. */
  | { kind: "slip"; slip: Slip; code: string }
  | { kind: "sheet"; unit: string; opened: Opened }
  | { kind: "embargoed"; embargo: Embargo }
  | { kind: "problem"; problem: Exclude<Given, { kind: "receipt" | "qr" | "handle" | "sheet" }> }
  | { kind: "problem"; problem: { kind: "changed" | "unknown" | "offline" | "pending" | "election" | "untrue" | "blurred" | "spare" | "foreign" } };

/** The longest receipt that the page stores in its own address, where it survives a reload. */
const LONGEST_LINK = 8_000;

const problem = <K extends string>(kind: K): { kind: "problem"; problem: { kind: K } } => ({ kind: "problem", problem: { kind } });

/** Checks an input. Never rejects. */
export async function judge(bytes: Uint8Array): Promise<Judgement> {
  const given = readGiven(bytes);
  try {
    switch (given.kind) {
      case "handle": {
        // Both requests run at the same time, which is faster on a slow network.
        const [receipt, opened] = await Promise.all([receiptOf(given.handle), openElection()]);
        return receipt === null ? problem("unknown") : await check(() => receipt, opened, `code=${codeOf(receipt.leaf)}`);
      }
      case "receipt": return await check(() => parseReceipt(given.bytes), await openElection(), linkTo(given.bytes));
      case "sheet": return await ofSheet(given.code);
      case "qr": return await checkQr(given.text);
      case "misread": return await findSlip(given.symbols) ?? { kind: "problem", problem: given };
      default: return { kind: "problem", problem: given };
    }
  } catch (error) {
    if (error instanceof Embargoed) return { kind: "embargoed", embargo: error.embargo };
    if (error instanceof Pending) return problem("pending");
    if (error instanceof BadBundle) return problem("election");
    if (error instanceof Untrue) return problem("untrue");
    return problem(error instanceof Malformed ? "changed" : "offline");
  }
}

async function ofSheet(code: SheetCode): Promise<Judgement> {
  const opened = await openElection();
  if (!isOfElection(code, base64(opened.election.genesis))) return problem("foreign");
  return code.unit === null ? problem("spare") : { kind: "sheet", unit: code.unit, opened };
}

function linkTo(bytes: Uint8Array): string | null {
  const link = `receipt=${encodeURIComponent(new TextDecoder().decode(bytes))}`;
  return link.length > LONGEST_LINK ? null : link;
}

/** A node has sent a different receipt from the requested one. */
class Untrue extends Error {}

async function receiptOf(handle: string): Promise<Receipt | null> {
  const code = parseCode(handle);
  const name = code === null ? handle : codeOf(code);
  const bytes = await fetched(new URL(`/v1/receipts/${name}`, location.href).href);
  if (bytes === null) return null;
  const receipt = parseReceipt(bytes);
  if ((code === null ? hex(receipt.leaf) : codeOf(receipt.leaf)) !== name) throw new Untrue();
  return receipt;
}

/** Checks a square code. It contains only the report's hash, so the report is fetched and compared with that hash. */
async function checkQr(text: string): Promise<Judgement> {
  const opened = await openElection();
  const short = parseQr(text, opened.election, null);
  const whole = await receiptOf(hex(short.leaf)).catch(() => null);
  return check((election) => parseQr(text, election, whole?.entry ?? null), opened, `receipt=${encodeURIComponent(text)}`);
}

async function check(read: (election: Election) => Receipt, opened: Opened, link: string | null): Promise<Checked> {
  const receipt = read(opened.election);
  const found = verify(receipt, opened.election, proof);
  const { verdict } = found;
  // Nodes may have joined the election since its files were fetched.
  const isNewer = verdict.kind === "needs_newer_bundle" || (verdict.kind === "invalid" && verdict.reason === "wrong_log");
  const newer = isNewer ? await openElection(true).catch(() => null) : null;
  const result = { kind: "checked", leaf: hex(receipt.leaf), link, certification: certificationIn(receipt, found.leaf) } as const;
  return newer === null ? { ...result, found, opened } : { ...result, found: verify(read(newer.election), newer.election, proof), opened: newer };
}

/** Finds a code in the log that differs from a misread one by one mistake. */
async function findSlip(symbols: string): Promise<Judgement | null> {
  const exists = (error: unknown): boolean => error instanceof Embargoed && error.embargo.leafIndex !== null;
  const near = await Promise.all(nearCodes(symbols).map((code) => receiptOf(code).then((receipt) => (receipt === null ? null : code), (error: unknown) => (exists(error) ? code : null))));
  const code = near.find((one) => one !== null) ?? null;
  return code === null ? null : { kind: "slip", slip: slipIn(symbols, code), code };
}

export const judgeText = (text: string): Promise<Judgement> => judge(utf8(text));
export const blurred: Judgement = problem("blurred");
