/** Translates the nodes' warnings. The nodes decide which apply, and how much each weighs. */
import { count } from "../../shared/results/numbers.ts";
import { plannedTime } from "../../shared/words/embargo.ts";
import { findings } from "../../shared/words/findings.ts";
import { language } from "../../shared/words/index.ts";
import type { Warning } from "../act-effect.ts";
import { en, type Values } from "./en.ts";
import { es } from "./es.ts";

const say = language === "es" ? es : en;

/** A warning in the reader's language. For a code of a later release it is the nodes' English text. */
export function sentenceOf({ code, count: number, names, time, text }: Warning): string {
  const sentences: Partial<Record<string, (values: Values) => string>> = say.codes;
  const at = plannedTime(new Date(time * 1000), new Date());
  return sentences[code]?.({ count: count(number), names: listOf(code, names), time: at, text }) ?? text;
}

function listOf(code: string, names: readonly string[]): string {
  if (code === "under_review_for") return names.map((finding) => findings[finding] ?? finding).join(" ");
  if (code === "settles" || code === "stays_open") return names.map((kind) => say.records[kind] ?? kind).join(", ");
  return (code === "changes_leader" ? names.map(leaderName) : names).join(", ");
}

/** Nodes put a contest's name and a colon before a candidate's. After a question the colon is left out. */
const leaderName = (name: string): string => say.quoted(name.replace("?: ", "? "));

/** Whether a person must confirm a warning. That is also the case if its weight is unknown. */
export const needsConfirming = ({ weight }: Warning): boolean => weight !== "note" && weight !== "stop";
