/** The texts of the pages, in the reader's language. */
import { en } from "./en.ts";
import { es } from "./es.ts";
import { language } from "./language.ts";

export type { Words } from "./en.ts";
export * from "./report/index.ts";

export const words = language === "es" ? es : en;
