/** The names that Tally's import writes into rule files, in the reader's language. Paper sheets use the same words. */
import { language } from "./language.ts";

const SPANISH = new Map([
  ["Abstain", "Abstención"],
  ["Ballots cast", "Boletas emitidas"],
  ["Ballots in the box", "Boletas en la urna"],
  ["Blank or rejected ballots", "Boletas en blanco o nulas"],
  ["Blank or rejected", "En blanco o nulas"],
  ["Rejected ballots", "Boletas nulas"],
  ["Registered voters", "Votantes inscritos"],
  ["Vote", "Votación"],
  ["Votes", "Votos"],
  ["Early votes", "Votos anticipados"],
  ["Votes in the room", "Votos en la sala"],
  ["People present", "Personas presentes"],
  ["People who voted early", "Votantes anticipados"],
  ["People in the room", "Personas en la sala"],
  ["First alignment", "Primera alineación"],
  ["First alignment, early votes", "Primera alineación, votos anticipados"],
  ["First alignment, in the room", "Primera alineación, en la sala"],
  ["Final alignment", "Alineación final"],
  ["Final alignment, early votes", "Alineación final, votos anticipados"],
  ["Final alignment, in the room", "Alineación final, en la sala"],
  ["Delegates", "Delegados"],
  ["County delegates", "Delegados del condado"],
  ["Caucuses by the rules of Iowa 2020", "Caucus según las reglas de Iowa 2020"],
  ["Caucuses by the rules of Nevada 2020", "Caucus según las reglas de Nevada 2020"],
  ["Parallel vote tabulation", "Conteo paralelo de votos"],
  ["Uncommitted", "No comprometidos"],
  ["Write-ins", "Candidatos no registrados"],
  ["Yes", "Sí"],
]);

/** A name for the screen; a party's own name stays. Never sign, hash, send or compare what this returns. */
export const label = (name: string): string => (language === "es" && SPANISH.get(name)) || name;
