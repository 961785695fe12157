/** A printed number with the words that follow it, in the right form. */
export const counted = (count: string, single: string, several: string): string =>
  `${count} ${Number(count) === 1 ? single : several}`;
