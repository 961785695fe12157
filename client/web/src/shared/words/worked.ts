/** The sentences that explain an award, in each language. Nodes use the same English sentences. */
import type { Mixed, Said, Why } from "../caucus/worked.ts";
import { listed as spoken } from "./forms.ts";
import { language } from "./language.ts";

const counted = (number: number, one: string, many: string): string => `${number} ${number === 1 ? one : many}`;

const heads = (people: number): string => counted(people, "person", "people");

const read = ({ above, below, whole, rest }: Mixed): string =>
  `${above}/${below}, which is ${rest === 0 ? whole : whole === 0 ? "less than 1" : `${whole} and ${rest}/${below}`}`;

const against = (part: number, below: number): string =>
  part === 0 ? "exactly its share" : `${Math.abs(part)}/${below} ${part > 0 ? "more" : "less"} than its share`;

const WHY: Record<Why, (to: number) => string> = {
  exact: () => "",
  all: (to) => `; more than all there are, so it counts as ${to}`,
  up: (to) => `; more than a half is rounded up, to ${to}`,
  down: (to) => `; less than a half is rounded down, to ${to}`,
  "half up": (to) => `; exactly a half is rounded up, to ${to}`,
  "half down": (to) => `; exactly a half is rounded down, to ${to}`,
  "at least": (to) => `; less than a half is rounded down, but a viable group gets at least ${to}`,
  "half, at least": (to) => `; exactly a half is rounded down, but a viable group gets at least ${to}`,
};

export const english: Said = {
  opening: (people, delegates, isSatellite) =>
    `${heads(people)} signed in, and ${isSatellite ? "a satellite of that size elects" : "the precinct elects"} ${counted(delegates, "delegate", "delegates")}`,
  needed: (share, people, exact, needed, rounding) =>
    `a group needs ${share} of ${heads(people)}: ${read(exact)}${exact.whole === needed && exact.rest === 0 ? "" : rounding === "up" ? `, rounded up to ${needed}` : needed === exact.whole ? `, rounded down to ${needed}` : `, but at least ${needed}`}`,
  enough: (group, size, isEnough) => `${group} has ${heads(size)}: ${isEnough ? "enough" : "not enough"}`,
  tooMany: (viable, elect) => `${viable} groups are viable and there are ${elect} delegates: the smallest must realign, and the others get one each`,
  merged: (group, size) => `${group} with ${heads(size)} is the smallest and must realign`,
  rounded: (group, size, elect, share, to, why) => `${group} has ${heads(size)}: ${size} x ${elect} / ${share.below} = ${read(share)}${WHY[why](to)}`,
  given: (given, elect) => `together that is ${given}, and there are ${elect} to give: ${Math.abs(given - elect)} too ${given > elect ? "many" : "few"}`,
  reduced: (group, part, below, to) =>
    `${group} has ${against(part, below)}, and no group that may give one up has ${part < 0 ? "less" : "more"}: it gives one up and has ${to}`,
  raised: (group, part, below, to) => `${group} has ${against(part, below)}, and no group ${part < 0 ? "lacks more" : "has less"}: it is given one more and has ${to}`,
  tied: (groups, tie, prizes) => {
    const who = prizes === 1 ? "one of them" : `${prizes} of them`;
    const what = { award: prizes === 1 ? "is given one more" : "are given one more", reduce: prizes === 1 ? "gives one up" : "give one up", merge: "must realign" };
    return `${spoken(groups, "and")} are exactly equal here: chance decides which ${who} ${what[tie]}`;
  },
  settled: (group, tie, by) =>
    `${{ coin: "a coin was tossed", straws: "straws were drawn", cards: "cards were drawn" }[by]}: ${group} ${{ award: "is given one more", reduce: "gives one up", merge: "must realign" }[tie]}`,
  award: (groups) => `the award: ${groups.map(([group, count]) => `${group} ${count}`).join(", ")}`,
  toPlay: (groups, prizes) => `still to be played by ${spoken(groups, "and")} for ${prizes}: write down who won`,
  wholeRoom: () => "one delegate is elected by the whole room, and no groups are formed",
  most: (groups, size) => (groups.length === 0 ? "no counts are written" : `most people stand for ${spoken(groups, "and")} (${size}); the room decides, not the count`),
  nobodyViable: () => "no group is viable: groups must join until one is",
  nothing: () => "nothing is to be awarded",
};

const personas = (people: number): string => counted(people, "persona", "personas");

const leído = ({ above, below, whole, rest }: Mixed): string =>
  `${above}/${below}, que es ${rest === 0 ? whole : whole === 0 ? "menos de 1" : `${whole} y ${rest}/${below}`}`;

const frente = (part: number, below: number): string =>
  part === 0 ? "exactamente su parte" : `${Math.abs(part)}/${below} ${part > 0 ? "más" : "menos"} que su parte`;

const PORQUÉ: Record<Why, (to: number) => string> = {
  exact: () => "",
  all: (to) => `; más de los que hay, así que cuenta como ${to}`,
  up: (to) => `; más de la mitad se redondea hacia arriba, a ${to}`,
  down: (to) => `; menos de la mitad se redondea hacia abajo, a ${to}`,
  "half up": (to) => `; exactamente la mitad se redondea hacia arriba, a ${to}`,
  "half down": (to) => `; exactamente la mitad se redondea hacia abajo, a ${to}`,
  "at least": (to) => `; menos de la mitad se redondea hacia abajo, pero un grupo viable recibe al menos ${to}`,
  "half, at least": (to) => `; exactamente la mitad se redondea hacia abajo, pero un grupo viable recibe al menos ${to}`,
};

export const spanish: Said = {
  opening: (people, delegates, isSatellite) =>
    `Se registraron ${personas(people)}, y ${isSatellite ? "un satélite de ese tamaño elige" : "el precinto elige"} ${counted(delegates, "delegado", "delegados")}`,
  needed: (share, people, exact, needed) => `un grupo necesita ${share} de ${personas(people)}: ${leído(exact)}${exact.whole === needed && exact.rest === 0 ? "" : `; necesita ${needed}`}`,
  enough: (group, size, isEnough) => `${group} tiene ${personas(size)}: ${isEnough ? "suficiente" : "no es suficiente"}`,
  tooMany: (viable, elect) => `${viable} grupos son viables y hay ${elect} delegados: el menor debe unirse a otro, y los demás reciben uno cada uno`,
  merged: (group, size) => `${group}, con ${personas(size)}, es el menor y debe unirse a otro`,
  rounded: (group, size, elect, share, to, why) => `${group} tiene ${personas(size)}: ${size} x ${elect} / ${share.below} = ${leído(share)}${PORQUÉ[why](to)}`,
  given: (given, elect) => `en total son ${given}, y hay ${elect} para dar: ${given > elect ? "sobran" : "faltan"} ${Math.abs(given - elect)}`,
  reduced: (group, part, below, to) => `${group} tiene ${frente(part, below)}, más que los otros que pueden ceder: cede uno y tiene ${to}`,
  raised: (group, part, below, to) => `${group} tiene ${frente(part, below)}, y a ningún grupo le falta más: recibe uno más y tiene ${to}`,
  tied: (groups, tie, prizes) =>
    `hay un empate entre ${spoken(groups, "y")}: se decide por sorteo ${prizes === 1 ? "cuál" : `cuáles ${prizes}`} ${{ award: "recibe uno más", reduce: "cede uno", merge: "debe unirse a otro" }[tie]}`,
  settled: (group, tie, by) =>
    `${{ coin: "se lanzó una moneda", straws: "se sacaron pajitas", cards: "se sacaron cartas" }[by]}: ${group} ${{ award: "recibe uno más", reduce: "cede uno", merge: "debe unirse a otro" }[tie]}`,
  award: (groups) => `el reparto: ${groups.map(([group, count]) => `${group} ${count}`).join(", ")}`,
  toPlay: (groups) => `falta decidir por sorteo entre ${spoken(groups, "y")}: escriba quién ganó`,
  wholeRoom: () => "toda la sala elige un delegado, y no se forman grupos",
  most: (groups, size) => (groups.length === 0 ? "no hay números escritos" : `la mayoría está con ${spoken(groups, "y")} (${size}); decide la sala, no el conteo`),
  nobodyViable: () => "ningún grupo es viable: los grupos deben unirse hasta que uno lo sea",
  nothing: () => "no hay nada que repartir",
};

/** A chair knows her party's threshold as a percentage, and needs no fraction in between. */
const plainly = (said: Said, sentence: (share: string, people: number, needed: number) => string): Said => ({
  ...said,
  needed: (share, people, _, needed) => sentence(share.replace(/\/100$/, "%"), people, needed),
});

/** The sentences in the reader's language. */
export const aloud = language === "es"
  ? plainly(spanish, (share, people, needed) => `un grupo necesita ${share} de ${personas(people)}, es decir, al menos ${needed}`)
  : plainly(english, (share, people, needed) => `a group needs ${share} of ${heads(people)}, which means at least ${needed}`);

/** Joins names to a list within a sentence. */
export const listed = (names: readonly string[]): string => spoken(names, language === "es" ? "y" : "and");
