/** Writes and signs a report. The head of crate `receipt` defines its exact bytes. */
import { ed25519 } from "@noble/curves/ed25519.js";
import type { components } from "../../schema.d.ts";
import { base64, concat, hex, sha256, utf8 } from "../../../../verifier/src/bytes.ts";
import { type Cell, type Rules, type Sheet, cellsOf, isOfIowa, nameOf, sheetFrom, tiesIn } from "../caucus/rules.ts";
import { base64OfHex, leafOf } from "../hex.ts";
import { type Card, pkcs8 } from "./card.ts";
import type { Held, Report } from "./storage.ts";
import { valueIn } from "../lines.ts";
import type { Head } from "../submission/standing.ts";

/** How operators received a report that they enter for a chair. */
export interface Taken { channel: "phone" | "photo"; voucher: string | null; evidence: readonly string[] }

export interface Content { election: string; genesis: string; unit: string; rules: Rules; sheet: Sheet; head: Head | null; taken?: Taken }

/** The first words of a cell's line. Sheets of Iowa 2020 have their own forms of this line. */
export function nameInNote(rules: Rules, { column, group }: Cell): string {
  if (!isOfIowa(rules)) return `cell ${column} ${group ?? "-"}`;
  return group === null ? column : column === "delegates" ? `delegates ${group}` : `votes ${column === "first" ? 1 : 2} ${group}`;
}

/** The cells in the order of signed notes: for Iowa 2020 the order on paper, for other forms the order of the names. */
function inOrder(rules: Rules): Cell[] {
  if (isOfIowa(rules)) return cellsOf(rules);
  // A space sorts before every character of a name.
  const place = ({ column, group }: Cell): string => `${column} ${group ?? ""}`;
  return cellsOf(rules).sort((one, other) => (place(one) < place(other) ? -1 : 1));
}

/** The lines that follow the first one in every note. */
export const headerLines = ({ election, genesis }: Pick<Content, "election" | "genesis">, id: Uint8Array = crypto.getRandomValues(new Uint8Array(16)), seconds = Math.floor(Date.now() / 1000)): string[] =>
  [`election ${election}`, `genesis ${genesis}`, `id ${hex(id)}`, `time ${seconds}`];

/** The lines of a sheet, with its games of chance. */
export const figureLines = (rules: Rules, sheet: Sheet): string[] => [
  ...inOrder(rules).map((cell) => `${nameInNote(rules, cell)} ${sheet.numbers.get(nameOf(cell)) ?? 0}`),
  ...sheet.ties.map(({ kind, groups, settledFor, by }) => `tie ${kind} ${groups.join(",")} ${settledFor} ${by}`),
];

type EntryContent = Omit<Content, "head" | "taken">;

/** The text of a second entry: a secretary's in the room, or an operator's from a photograph or the paper. */
export const entryText = (content: EntryContent, channel: "room" | "photo" | "paper", evidence: readonly string[] = [], seconds?: number): string =>
  ["precinct-tally/attest/v1", ...headerLines(content, undefined, seconds), `unit ${content.unit}`, `channel ${channel}`, ...figureLines(content.rules, content.sheet), ...evidence, ""].join("\n");

/** The text of a report, without signatures. */
export function text({ election, genesis, unit, rules, sheet, head, taken }: Content, id?: Uint8Array, seconds?: number): string {
  return [
    "precinct-tally/submission/v1",
    ...headerLines({ election, genesis }, id, seconds),
    `unit ${unit}`, `seq ${head === null ? 1 : head.seq + 1}`, `supersedes ${head === null ? "-" : base64OfHex(head.leaf_hash)}`,
    ...(taken === undefined ? [] : [`channel ${taken.channel}`]),
    ...(taken === undefined || taken.voucher === null ? [] : [`voucher ${taken.voucher}`]),
    ...figureLines(rules, sheet),
    ...(taken?.evidence ?? []),
    "",
  ].join("\n");
}

/** Reads the figures from a signed note. */
export function sheetIn(note: string, rules: Rules, size: number | null): Sheet {
  return sheetFrom(rules, size, tiesIn(note), (cell) => Number(valueIn(note, nameInNote(rules, cell)) ?? 0));
}

/** Signs a report. Safari's signatures are random, so a report is signed once and its bytes are kept. */
export const sign = (content: Content, held: Held, now: Date): Promise<Report> =>
  toSend(text(content, undefined, Math.floor(now.getTime() / 1000)), content, held, now);

export async function signEntry(content: EntryContent, held: Held, number: number, now = new Date()): Promise<Report> {
  return { ...(await toSend(entryText(content, "room", [], Math.floor(now.getTime() / 1000)), content, held, now)), entry: { keyId: hex(held.id), number } };
}

async function toSend(text: string, { unit, genesis }: EntryContent, held: Held, now: Date): Promise<Report> {
  const note = await signed(text, held);
  return { leaf: leafOf(note), unit, genesis, note, at: now.getTime(), sent: { state: "waiting" } };
}

type Schemas = components["schemas"];

/** The schemas of the signed texts, by their first line. */
interface SignedTexts {
  "precinct-tally/act/v1": Schemas["SessionAct"];
  "precinct-tally/call/v1": Schemas["CallQuestion"];
  "precinct-tally/desk-key/v1": Schemas["DeskKey"];
  "precinct-tally/message/v1": Schemas["SignedMessage"];
  "precinct-tally/request/v1": Schemas["ChairRequest"];
  "precinct-tally/scan/v1": Schemas["ScanRelease"];
  "precinct-tally/session/v1": Schemas["NewSession"];
}

/** A JSON text for headquarters. The first line names its type. All characters outside ASCII are escaped. */
export const textOf = <Kind extends keyof SignedTexts>(head: Kind, says: SignedTexts[Kind]): string =>
  `${head}\n${JSON.stringify(says).replace(/[^\x20-\x7e]/g, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`)}\n`;

export const signed = async (text: string, key: Pick<Held, "name" | "id" | "key">): Promise<string> => `${text}\n${await lineOf(key, text)}\n`;

export async function lineOf(held: Pick<Held, "name" | "id" | "key">, signed: string): Promise<string> {
  return `\u2014 ${held.name} ${base64(concat(held.id, await signatureOf(held, utf8(signed))))}`;
}

async function signatureOf({ key }: Pick<Held, "key">, message: Uint8Array): Promise<Uint8Array> {
  // Outside a secure context the name `CryptoKey` is not defined.
  if (!(key instanceof Uint8Array)) return new Uint8Array(await crypto.subtle.sign("Ed25519", key, Uint8Array.from(message)));
  return ed25519.sign(message, key);
}

/**
 * Imports a card's key into this browser, so that it can sign and cannot be read. Browsers from before 2025 cannot do
 * that, nor can any page outside a secure context; they keep the seed itself.
 */
export async function hold({ name, seed, election }: Card): Promise<Held> {
  const { id, key } = await keyOf(name, seed);
  return { name, id, key, election };
}

/** A key that can sign in this browser, with its public key in the format of signed notes. */
export interface Signer extends Pick<Held, "name" | "id" | "key"> { vkey: string }

/** Derives a key from a seed. If the browser supports Ed25519, the key cannot be read again. */
export async function keyOf(name: string, seed: Uint8Array): Promise<Signer> {
  const { own, key } = await halves(seed);
  return { ...named(name, own), key };
}

export const publicKey = async (seed: Uint8Array): Promise<Uint8Array> => (await halves(seed)).own;

async function halves(seed: Uint8Array): Promise<Pick<Held, "key"> & { own: Uint8Array }> {
  try {
    const readable = await crypto.subtle.importKey("pkcs8", pkcs8(seed), "Ed25519", true, ["sign"]);
    const { x = "" } = await crypto.subtle.exportKey("jwk", readable);
    const own = Uint8Array.from(atob(x.replaceAll("-", "+").replaceAll("_", "/")), (one) => one.charCodeAt(0));
    return { own, key: await crypto.subtle.importKey("pkcs8", pkcs8(seed), "Ed25519", false, ["sign"]) };
  } catch {
    return { own: ed25519.getPublicKey(seed), key: seed };
  }
}

/** A public key with its name, and with the key id that signed notes use. */
export function named(name: string, key: Uint8Array): Pick<Signer, "name" | "id" | "vkey"> {
  const typed = concat(Uint8Array.of(1), key);
  const id = sha256(concat(utf8(`${name}\n`), typed)).slice(0, 4);
  return { name, id, vkey: `${name}+${hex(id)}+${base64(typed)}` };
}
