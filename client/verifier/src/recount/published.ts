/** Reads the file of `tally export --format json`. Numbers are kept as text, so that none is rounded. */
import { asWritten, fromUtf8 } from "../bytes.js";
import { causeOf, EXIT, Problem } from "./problem.js";

/** A JSON object. Members that a recount does not know are ignored. */
export type Json = Readonly<Record<string, unknown>>;

export interface Published {
  name: string;
  json: Json;
  /** The size of the log from which it was made. */
  size: number;
}

const SCHEMAS = ["precinct-tally/results/v1", "precinct-tally/count/v1"];
const STRING_OR_NUMBER = /("(?:[^"\\]|\\.)*")|-?\d[\d.eE+-]*/g;

export const EXPORT = "`tally export --format json`; for several contests add `--all-contests --out FOLDER`";

export function readPublished(name: string, bytes: Uint8Array): Published {
  const refuse = (why: string): Problem =>
    new Problem(EXIT.usage, `\`${name}\` is not a results file in JSON`, why, `fetch it with ${EXPORT}`);
  const text = fromUtf8(asWritten(bytes)) ?? "";
  try {
    JSON.parse(text);
  } catch (error) {
    throw refuse(causeOf(error).replaceAll("\n", " "));
  }
  const json = object(JSON.parse(text.replace(STRING_OR_NUMBER, (token, string) => string ?? `"${token}"`)));
  if (!SCHEMAS.includes(shown(json.schema))) throw refuse(`its \`schema\` is not ${SCHEMAS.join(" or ")}`);
  const size = shown(object(json.log).size);
  if (!/^[1-9]\d{0,14}$/.test(size)) throw refuse("it does not state the size of the log");
  return { name, json, size: Number(size) };
}

/** An empty object for any other value, so that its members are reported as missing. */
export const object = (value: unknown): Json => (typeof value === "object" && value !== null ? (value as Json) : {});

export const list = (value: unknown): Json[] => (Array.isArray(value) ? value.map(object) : []);

/** A value for comparisons and messages. */
export function shown(value: unknown): string {
  if (value === null || value === undefined) return "nothing";
  return typeof value === "string" ? value : JSON.stringify(value);
}
