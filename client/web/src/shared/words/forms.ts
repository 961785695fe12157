/** A number with its noun in the right form. */
export const one = (number: number | string, single: string, several: string): string =>
  `${number} ${Number(number) === 1 ? single : several}`;

/** Sentences for the codes that nodes send. */
export const table = (words: Record<string, string>): Record<string, string> => words;

/** `a, b and c`, if `joint` is `and`. */
export const listed = (words: readonly string[], joint: string): string =>
  words.length < 2 ? words.join("") : `${words.slice(0, -1).join(", ")} ${joint} ${words.at(-1)}`;
