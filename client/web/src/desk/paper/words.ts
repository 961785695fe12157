/** The texts about paper sheets at headquarters, in the reader's language. */
import { language } from "../../shared/words/index.ts";
import { en } from "./en.ts";
import { es } from "./es.ts";

export const say = language === "es" ? es : en;

export const stateName = (state: string | undefined): string => say.states[state ?? ""] ?? state ?? "";

/** Whether the paper desk wrote this comment about a missing signature. */
export const saysUnsigned = (comment: string): boolean => [en.unsignedComment, es.unsignedComment].includes(comment);
