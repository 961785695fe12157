/** Headquarters' texts about photographs of printed sheets. */
import { language } from "../../shared/words/index.ts";

export const en = {
  original: "Original",
  straightened: "Straighten",
  showsMore: "The photograph shows more than this sheet. Choose “Original” to look for other paper.",
  proposed: "The code on the paper names:",
  takeProposed: (name: string) => `Enter chooses ${name}. If the writing names another precinct, search for it.`,
  otherPrecinct: (names: string) =>
    `The code on the paper names another precinct: ${names}. Read the top of the sheet to see whose figures these are.`,
  alsoShows: (names: string) => `Another precinct's sheet came with this one: ${names}.`,
  otherElection: "A sheet here was printed for another election or a rehearsal. Check that its figures are tonight's.",
  missingPage: (number: number) => `Page ${number} of this sheet is not among these photographs.`,
  otherContests:
    "This sheet does not list exactly this precinct's contests and candidates. Check the precinct, and go by the names.",
  printedEarlier: "A candidate was added after this sheet was printed. Go by the names, not by the order of the rows.",
};

export const es: typeof en = {
  original: "Original",
  straightened: "Enderezar",
  showsMore: "La foto muestra más que esta hoja. Elija «Original» para ver si hay otros papeles.",
  proposed: "El código del papel indica:",
  takeProposed: (name) => `Enter elige ${name}. Si lo escrito indica otro precinto, búsquelo.`,
  otherPrecinct: (names) =>
    `El código del papel indica otro precinto: ${names}. Lea el encabezado de la hoja para saber de quién son las cifras.`,
  alsoShows: (names) => `Con esta hoja llegó la de otro precinto: ${names}.`,
  otherElection: "Hay una hoja impresa para otra elección o un ensayo. Compruebe que sus cifras son las de esta noche.",
  missingPage: (number) => `La página ${number} de esta hoja no está entre estas fotos.`,
  otherContests:
    "Esta hoja no tiene exactamente las contiendas y los candidatos de este precinto. Compruebe el precinto y guíese por los nombres.",
  printedEarlier:
    "Se añadió un candidato después de imprimir esta hoja. Guíese por los nombres, no por el orden de las filas.",
};

export const say = language === "es" ? es : en;
