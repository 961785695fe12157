/** The steps of a verification, in the reader's language. */
import { english } from "../../../verifier/src/sentences.ts";
import { language } from "../shared/words/language.ts";
import { spanish } from "./proof-es.ts";

export const proof = language === "es" ? spanish : english;
