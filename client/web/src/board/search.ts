/** Finds places by the words that people use for them: `polk 4`, `Polk county`, `penasco`. */

/** Words that people add to a name and that the search ignores, unless there are no others. */
const SPOKEN_BESIDE = ["county", "precinct", "condado", "precinto"];

/** Runs of letters and runs of digits, without accents and leading zeros. */
function wordsIn(text: string): string[] {
  const plain = text.normalize("NFD").replace(/\p{M}/gu, "").toLowerCase();
  return (plain.match(/\p{L}+|\d+/gu) ?? []).map((word) => word.replace(/^0+(?=\d)/, ""));
}

/** The places whose text has every word. Those with the very words come first: Polk 4 before Polk 41. */
export function searchFor<Place>(typed: string, places: readonly Place[], textOf: (place: Place) => string): Place[] {
  const all = wordsIn(typed);
  const needed = all.filter((word) => !SPOKEN_BESIDE.includes(word));
  const wanted = needed.length === 0 ? all : needed;
  const found = places
    .map((place) => ({ place, own: wordsIn(textOf(place)) }))
    .filter(({ own }) => wanted.every((word) => own.some((one) => one.startsWith(word))));
  const position = (own: string[]): number =>
    wanted.reduce((sum, word) => sum + (own.includes(word) ? own.indexOf(word) : 100), 0);
  return found.sort((one, other) => position(one.own) - position(other.own)).map(({ place }) => place);
}
