/** What the results page says only in an election with several contests. */
import { language } from "./language.ts";

const en = {
  all: "All contests",
  onBallot: (precincts: string): string =>
    `On the ballot in ${precincts} ${precincts === "1" ? "precinct" : "precincts"}`,
  find: "Find a contest, candidate or place",
  nothingFound: "No contest, candidate, county or precinct has that name.",
  contests: "Contests",
  places: "Counties and precincts",
  more: (candidates: number): string => `and ${candidates} more`,
  chooseForCounty: "Select a contest for its results in this county.",
  onSheet: "Contests of this precinct",
  unknown: "This address names no results of this election",
  answer: "Answer",
  answers: "Answers",
  answerByCounty: "Which answer leads in each county",
  oneStanding: "A precinct is under review, or marked with †, if that applies to any contest of its sheet.",
};

const es: typeof en = {
  all: "Todas las contiendas",
  onBallot: (precincts) => `En la boleta de ${precincts} ${precincts === "1" ? "precinto" : "precintos"}`,
  find: "Buscar contienda, candidato o lugar",
  nothingFound: "Ninguna contienda, candidato, condado o precinto tiene ese nombre.",
  contests: "Contiendas",
  places: "Condados y precintos",
  more: (candidates) => `y ${candidates} más`,
  chooseForCounty: "Elija una contienda para ver sus resultados en este condado.",
  onSheet: "Contiendas de este precinto",
  unknown: "Esta dirección no corresponde a ningún resultado de esta elección",
  answer: "Respuesta",
  answers: "Respuestas",
  answerByCounty: "Qué respuesta va primero en cada condado",
  oneStanding: "Un precinto está en revisión, o marcado con †, si eso vale para alguna contienda de su hoja.",
};

export const contestWords = language === "es" ? es : en;
