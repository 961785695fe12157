// The words and buttons of a review.
import { load } from "./load.mjs";

export const { en: review } = await load('export { en } from "./desk/review/en.ts";');

/** The button that starts a correction. Its words depend on whether records differ. */
export const correctButton = (page) => page.getByRole("button", { name: /^(Neither: c|C)orrect the figures$/ });

/** The button that says that a record is right, by the record's type and channel. */
export const isRight = (kind) => new RegExp(`^${review.isRight(review.sources[kind])}$`, "i");

/** Goes from a typed correction to the page of its signature. */
export const seeEffect = (page) => page.getByRole("button", { name: review.seeEffect }).click();
