/** The texts of the results page in Spanish. */
import type { Words } from "./en.ts";
import { one } from "./forms.ts";
import { es as report } from "./report/es.ts";

const precincts = (units: number): string => one(units, "precinto", "precintos");

export const es: Words = {
  ...report,

  tag: {
    none: "Aún sin resultados",
    withheld: "Retenidos",
    unofficial: "No oficial",
    certified: "Certificado",
    copy: "Copia antigua",
  },
  updated: (time, day) => `Actualizado: ${time}, ${day}`,
  archived: (time, day) => `Archivo. Cifras de: ${time}, ${day}`,
  ago: (seconds) => `hace ${one(seconds, "segundo", "segundos")}`,
  oldFiles: "Los archivos para descargar pueden ser más antiguos y diferir de esta página.",
  partMissing: "Una parte de esta página no se puede cargar ahora. La página sigue intentándolo.",
  old: (seconds) =>
    `Estas cifras tienen ${seconds < 120 ? one(seconds, "segundo", "segundos") : one(Math.floor(seconds / 60), "minuto", "minutos")}`,

  nobodyReported: "Ningún precinto ha reportado todavía",
  resultsExpected: (time, day) => `Los primeros resultados se esperan el ${day}, después de las ${time}`,
  nothingPublished: "Los precintos están reportando. Aún no hay resultados publicados",
  allWithheld: "Los resultados están retenidos",
  updatesItself: "Esta página se actualiza sola.",
  atStake: (delegates) => `Hay ${delegates} delegados nacionales en juego.`,
  candidates: "Candidatos, de la A a la Z",

  noVotes: "Todavía no se ha reportado ningún voto",
  onlyWriteIns: "Hasta ahora todos los votos son por nombres escritos a mano",
  only: (leader) => `${leader} es la única candidatura`,
  level: (first, last) => `${first} y ${last} están empatados`,
  whoWithdrew: (name) => `${name}, que se retiró,`,
  leads: (leader, second, margin) => `${leader} supera a ${second} por ${margin} delegados estatales`,
  leadsByVotes: (leader, second, margin) =>
    `${leader} supera a ${second} por ${margin} ${margin === "1" ? "voto" : "votos"}`,
  fewIn: (units) => `Hay resultados de ${precincts(units)}.`,
  shareIn: (share) => `Ha reportado el ${share} de los precintos.`,
  sharePublished: (share) => `Está publicado el ${share} de los precintos.`,
  allIn: "Todos los precintos han reportado.",
  canChange: "La ventaja todavía puede cambiar.",
  decided: "Ningún precinto que falta o está en revisión puede cambiar quién va primero.",
  certifiedOn: (day) => `Resultados certificados el ${day}.`,
  neverReported: (units) => `${one(units, "precinto no ha", "precintos no han")} reportado.`,
  stillInReview: (units) => `${units === 1 ? "Se incluye" : "Se incluyen"} ${precincts(units)} en revisión.`,
  correctedSince: (day) => `Los resultados se corrigieron después de su certificación del ${day}.`,
  certifiedButWithheld:
    "Los resultados completos se certificaron. Esta página no es oficial mientras haya resultados retenidos.",
  notCertified: "Estos resultados no están certificados.",
  withheld: (name, units) =>
    name === ""
      ? `Retenido: ${units === 0 ? "todos los resultados" : precincts(units)}.`
      : `Retenido: ${name}${units > 1 ? `, ${precincts(units)}` : ""}.`,
  theirReason: "El motivo de los editores:",

  dataSet: { delegates: "Delegados estatales", final: "Alineación final", first: "Primera alineación" },
  votes: "Votos",
  candidate: "Candidato",
  share: "Parte",
  withdrawn: "Se retiró",
  otherCandidates: (groups) => `${groups} más`,
  fewer: "Mostrar menos",
  ofNational: (all) => `De ${all}, según estos resultados.`,
  nationalAre: (all) => `Los ${all} delegados nacionales, según estos resultados:`,
  includesImpossible: (units) => `Incluye ${precincts(units)} con cifras que no pueden ser correctas.`,
  ofThemImpossible: (part) => `(${part} en hojas que no pueden ser correctas)`,
  aboutImpossible: "Incluye cifras que no pueden ser correctas.",
  impossibleTitle: (units) => `Cifras que no pueden ser correctas (${units})`,
  explainImpossible:
    "Los números de estas hojas se contradicen, por ejemplo más votos que votantes. Cuentan tal como se reportaron hasta que se corrijan.",
  precinctsOf: (part, all) => `${part} de ${all} ${all === "1" ? "precinto" : "precintos"}`,
  progress: {
    verified: "con confirmación",
    received: "con un reporte",
    held: "en revisión",
    unpublished: "con reporte, sin publicar",
    silent: "sin reportar",
  },
  state: {
    verified: "Confirmado",
    received: "Reportado una vez",
    held: "En revisión",
    unpublished: "Sin publicar",
    silent: "Sin reportar",
  },

  whoLeads: "Quién va primero en cada condado",
  selectCounty: "Elija un condado",
  aboutMap: (set) => `${set}. De tenue a intenso: ventaja de menos de 5, de 5 a 10, de más de 10 puntos.`,
  inOf: (part, all) => `${part} de ${all}`,
  tied: "Empate",
  noResults: "Sin resultados",
  isWithheld: "Retenido",
  notPublished: "Sin publicar",
  find: "Buscar un condado o precinto",
  leadIn: (set) => `${set}: ventaja, en puntos`,
  precinctsShown: "Precintos publicados",
  showAllCounties: (all, hasSatellites) =>
    `Mostrar los ${all} condados${hasSatellites ? " y los caucus satélite" : ""}`,
  moreFound: (more) => `${more} más. Escriba más del nombre.`,
  noSuchPlace: "Ningún condado o precinto tiene ese nombre.",

  noChanges: "No se ha corregido ninguna cifra.",
  allChanges: (changes) => `Las ${changes} correcciones`,
  changedCell: (cell, is, was) => `${cell}: ${is}, no ${was}.`,
  moreCells: (cells) => `${cells === 1 ? "Cambió 1 cifra" : `Cambiaron ${cells} cifras`} más.`,
  change: {
    correction: "corrigió su reporte",
    void: "tuvo un reporte anulado por dos registradores",
    take: "tiene ahora las cifras de otro registro, tras una revisión",
    adopt: "fue corregido por dos revisores",
    recount: "tiene ahora las cifras de un recuento",
    held: "pasó a revisión",
    disputed: "fue impugnado por una campaña",
    answered: "tiene respuesta a su impugnación",
    recanvassed: "fue comprobado otra vez por dos revisores",
    recounted: "fue recontado",
    withheld: "fue retenido por los editores",
    roster: "cambió en la lista de precintos",
  },
  mark: {
    corrected: "corregido",
    disputed: "impugnado",
    recanvassed: "comprobado por dos revisores",
    recounted: "recontado",
    late: "tardío",
  },
  notPublishedYet: "Este precinto ya reportó. Sus cifras aún no están publicadas y no forman parte de ningún total.",

  people: "Personas",
  shareOfDelegates: "Parte de los delegados",
  needs: (needed, share, people) =>
    `Un grupo necesita ${one(needed, "persona", "personas")} para un delegado: ${share} de ${people}, redondeado`,
  roundedTo: (share, to) => `${share}, redondeado a ${to}`,
  raisedTo: (share, to) => `${share}, pero al menos ${to}`,
  givesOneUp: (name, to) => `${name} es quien más supera su parte, cede uno y tiene ${to}`,
  getsOneMore: (name, to) => `${name} es quien está más cerca de otro delegado, recibe uno más y tiene ${to}`,

  allResults: "Todos los resultados",
  everyFigure: "Cada cifra viene del reporte firmado de un precinto.",
  download: "Descargar CSV",
  checkLog: "Comprobar el registro",
  howCounted: "Cómo se cuenta",
  awardMethod: [
    ["Primera alineación", "Las personas que estaban con cada candidato en el primer conteo."],
    [
      "Alineación final",
      "Las personas que estaban con cada candidato al final, después de que los grupos pequeños pudieron unirse a otros.",
    ],
    [
      "Delegados estatales",
      "Cada precinto elige delegados a la convención de su condado. Esta cifra es lo que valen en la convención estatal. Ordena a los candidatos.",
    ],
    [
      "Delegados nacionales",
      "Cómo se repartirían los delegados a la convención nacional según los delegados estatales.",
    ],
  ],
  method: [
    [
      "Reportado una vez",
      "El precinto envió un reporte firmado. Ningún segundo registro confirma aún sus cifras actuales.",
    ],
    ["Confirmado", "Un segundo registro tiene las mismas cifras, o los revisores las aceptaron sin cambios."],
    [
      "En revisión",
      "Algo no cuadra, o dos registros son distintos. Las cifras están en los totales y todavía pueden cambiar.",
    ],
    ["Certificado", "Dos editores firmaron los totales. Hasta entonces los resultados no son oficiales."],
  ],

  column: {
    attendees: "personas presentes",
    first: "primera alineación",
    final: "alineación final",
    delegates: "delegados",
  },
  standing: { silent: "sin reportar", received: "reportado", verified: "verificado", held: "en revisión" },
  note: {
    submission: "reporte",
    attest: "segunda lectura",
    review: "revisión",
    void: "retirado",
    dispute: "impugnación",
    answer: "respuesta",
    recanvass: "cifras introducidas por dos revisores",
    recount: "recuento",
    publish: "publicado",
    hold: "retenido",
    enrol: "clave inscrita",
    revoke: "clave revocada",
    roster: "lista de precintos",
    close: "cierre",
    certify: "resultados certificados",
  },
  noReportYet: "Este precinto aún no ha reportado.",
  signedInAndElects: (people, delegates) =>
    `Se registraron ${people} personas, y el precinto elige ${delegates} ${delegates === "1" ? "delegado" : "delegados"}.`,
  byRules: (delegates) => `según las reglas ${delegates}`,
  disputedBecause: (reason) => `Impugnado: ${reason}`,
  photographs:
    "La sede tiene una fotografía de la hoja de papel. No es pública, porque la hoja lleva nombres. El registro público tiene su huella (SHA-256):",
  isOpen: "En revisión.",
  scanOf: (precinct) => `Hoja de papel de ${precinct}`,
  aboutScan:
    "La hoja de papel. Los nombres están cubiertos, y dos personas publicaron esta copia. La fotografía original no es pública. El registro público tiene su huella (SHA-256):",
  agrees: {
    "attest photo": "Una segunda persona leyó la foto de la hoja de papel y encontró las mismas cifras.",
    "attest paper": "Una segunda persona leyó la hoja de papel y encontró las mismas cifras.",
    "attest room": "El secretario del caucus registró las mismas cifras.",
    submission: "Un segundo reporte tiene las mismas cifras.",
    "submission phone": "Un reporte por teléfono tiene las mismas cifras.",
  },
  agreesElse: "Un segundo registro tiene las mismas cifras.",
  accepted: (reviewers, sentence, reason) =>
    `${reviewers === 1 ? "Una persona de revisión aceptó" : `${reviewers} personas de revisión aceptaron`} estas cifras a pesar de esto: ${sentence} “${reason}”`,
  record: "Todo lo registrado",
  leaf: (leaf) => `Entrada ${leaf} del registro`,
  dataSets: "Qué cifras",
  counties: "Condados",
  county: "Condado",
  precincts: "Precintos",
  national: "Delegados nacionales",
  changes: "Correcciones",
  noneMissing: "Todos los precintos han reportado.",
  notReported: (units) => `Sin reportar (${units})`,
  inReview: (units) => `En revisión (${units})`,
  openTitle: "Sin reportar o en revisión",
  aboutReview:
    "Algo no cuadra en las hojas de estos precintos, o hay dos reportes distintos. La sede los está revisando. Sus cifras son parte de los resultados, y todavía pueden cambiar.",
  noFigures: "Aquí todavía no hay resultados.",
  nonePublished: "Sin resultados publicados",
  mapLabel: "Mapa de los condados; la tabla de abajo tiene las mismas cifras",
};
