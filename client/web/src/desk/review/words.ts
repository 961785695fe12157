/** The texts of a review, in the reader's language. */
import { language } from "../../shared/words/index.ts";
import { en } from "./en.ts";
import { es } from "./es.ts";

export const say = language === "es" ? es : en;
