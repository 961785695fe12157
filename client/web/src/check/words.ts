/** The texts of the page that checks receipts, in the reader's language. */
import { english } from "../../../verifier/src/sentences.ts";
import { language } from "../shared/words/language.ts";
import { en } from "./en.ts";
import { es } from "./es.ts";
import { spanish } from "./proof-es.ts";

export const say = language === "es" ? es : en;

/** The steps of a verification, in the reader's language. */
export const proof = language === "es" ? spanish : english;
