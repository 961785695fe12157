/** Requests to nodes. The types come from the nodes' own API description. */
import { attempt } from "../../../verifier/src/bytes.ts";
import type { components } from "../schema.d.ts";
import { type Asked, askAnyNode } from "./anywhere.ts";
import { sendAsReader } from "./embargo.ts";
import { fitsCard } from "./submission/nodes.ts";
import { words } from "./words/report/index.ts";

type Schemas = components["schemas"];
export type Canvass = Schemas["Canvass"];
export type Outlook = Schemas["Outlook"];
export type Unit = Schemas["Unit"];
export type UnitRow = Schemas["UnitRow"];
export type SheetOfUnit = Schemas["Sheet"];
export type CardOwner = Schemas["CardOwner"];

/** A node's answer with an error status. The message is the node's text. */
export class Refused extends Error {
  /** `refusal` is the JSON of a refusal by headquarters, so that it can be translated. */
  constructor(readonly status: number, message: string, readonly refusal: unknown = null) {
    super(message);
  }
}

/** Whether nodes have refused a request in such a way that another attempt would not help. */
export const isRefusal = (error: unknown): error is Refused => error instanceof Refused && error.status < 500 && error.status !== 429;

/** A handler for a rejection. It gives `answer` for a refusal with this status, and throws every other error. */
export const ifRefused = <T>(status: number, answer: T) => (error: unknown): T => {
  if (error instanceof Refused && error.status === status) return answer;
  throw error;
};

/** The text of an error answer. Refusals are JSON with a message and advice; other errors are plain sentences. */
export function sentenceIn(said: string): string {
  try {
    const { message, advice } = JSON.parse(said) as { message?: string; advice?: string };
    const parts = [message, advice].filter((part) => part !== undefined);
    return parts.map((part) => part.charAt(0).toUpperCase() + part.slice(1)).join(". ");
  } catch {
    return said.trim();
  }
}

const refusalIn = (said: string): unknown => attempt(() => (JSON.parse(said) as { refusal?: unknown }).refusal) ?? null;

/** Statuses by which a node or a proxy says that it cannot serve a request now, whatever the request is. */
const isUnavailable = ({ status, refusal }: Refused): boolean => refusal === null && (status >= 500 || [408, 410, 429].includes(status));

/** The text to show for a failed request: the node's refusal, or that no answer came. Nodes word their own trouble for programs. */
export const reasonOf = (error: unknown): string => (error instanceof Refused && !isUnavailable(error) ? error.message : words.noAnswer);

/**
 * Sends a request. A path goes to any node, a full address only to that one. Rejects with `Refused` if the answer has
 * an error status, and with another error if no node answers.
 */
export async function ask(path: string, asked: Asked): Promise<Response> {
  const answer = await (path.startsWith("/") ? sendAsReader((request) => askAnyNode(path, request), asked) : fetch(path, asked));
  if (!answer.ok) {
    const said = await answer.text();
    throw new Refused(answer.status, sentenceIn(said), refusalIn(said));
  }
  return answer;
}

/** Requests JSON. With `no-cache` the browser uses no copy, not even one that is a second old. */
export const get = async <T>(path: string, cache: RequestCache = "default"): Promise<T> => (await ask(path, { headers: { accept: "application/json" }, cache })).json() as Promise<T>;

/** A precinct with all its records. */
export const unitAt = (id: string, cache?: RequestCache): Promise<Unit> => get<Unit>(`/v1/units/${encodeURIComponent(id)}`, cache);

/** A precinct's form, with its current report. Only a majority can give an older one than `known`, or another election's. */
export async function formOf(unit: string, cache: RequestCache = "default", known: SheetOfUnit | null = null): Promise<SheetOfUnit> {
  const isOld = async (answer: Response): Promise<boolean> => {
    const form = (await answer.json()) as SheetOfUnit;
    const { genesis, tree_size: size } = known ?? form;
    return !fitsCard(form.election) || form.genesis !== genesis || form.tree_size < size;
  };
  return (await ask(`/v1/units/${encodeURIComponent(unit)}/sheet`, { headers: { accept: "application/json" }, cache, isOld })).json();
}

/** Converts a hash from base64, which signed notes use, to hexadecimal digits. */
export const hexOf = (hash: string): string => Array.from(atob(hash), (one) => one.charCodeAt(0).toString(16).padStart(2, "0")).join("");

/** The nodes' path for an image, from its hash in base64. */
export const imageAt = (hash: string): string => `/v1/images/${hexOf(hash)}`;
