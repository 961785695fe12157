/** The texts of the page that checks receipts, in the reader's language. */
import { language } from "../shared/words/language.ts";
import { en } from "./en.ts";
import { es } from "./es.ts";

export const say = language === "es" ? es : en;
