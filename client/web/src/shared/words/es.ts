/** The texts of the results page in Spanish. */
import type { Words } from "./en.ts";
import { one } from "./forms.ts";
import { es as report } from "./report/es.ts";

const precincts = (units: number): string => one(units, "precinto", "precintos");
const partOf = (part: string, all: string): string => `${part} de ${all} ${all === "1" ? "precinto" : "precintos"}`;
const shareOf =
  (single: string, several: string) =>
  (part: string, all: string, isTie: boolean): string =>
    `${part} de ${all} ${all === "1" ? single : several}${isTie ? " cada uno" : ""}`;

export const es: Words = {
  ...report,

  tag: {
    none: "Aún sin resultados",
    unpublished: "Sin publicar",
    unofficial: "No oficial",
    certified: "Certificado",
    corrected: "Corregido desde la certificación",
    withheld: "No oficial mientras los totales estén incompletos",
    copy: "Copia antigua",
  },
  updated: (time, day) => `Actualizado: ${time}, ${day}`,
  archived: (time, day) => `Archivo. Cifras de: ${time}, ${day}`,
  ago: (seconds) => `hace ${one(seconds, "segundo", "segundos")}`,
  partMissing: "Una parte de esta página no se puede cargar ahora. La página sigue intentándolo.",
  unavailable: "No disponible en este momento",
  unreachable: "Los resultados no se pueden cargar ahora. Esta página sigue intentándolo; déjela abierta.",
  old: (seconds) =>
    `Estas cifras tienen ${seconds < 120 ? one(seconds, "segundo", "segundos") : one(Math.floor(seconds / 60), "minuto", "minutos")}`,

  nobodyReported: "Ningún precinto ha reportado todavía",
  resultsExpected: (time, day) => `Los primeros resultados se esperan el ${day}, después de las ${time}`,
  nothingPublished: "Los precintos están reportando. Aún no hay resultados publicados",
  allWithheld: "Los resultados están retenidos",
  updatesItself: "Esta página se actualiza sola.",
  atStake: (delegates) => `Hay ${delegates} delegados nacionales en juego.`,
  candidates: "Candidatos, de la A a la Z",

  fewIn: (units) => `Hay resultados de ${precincts(units)}.`,
  shareIn: (share) => `Ha reportado el ${share} de los precintos.`,
  sharePublished: (share) => `Está publicado el ${share} de los precintos.`,
  allIn: "Todos los precintos han reportado.",
  certifiedOn: (day) => `Resultados certificados al ${day}.`,
  neverReported: (units) => `${one(units, "precinto no ha", "precintos no han")} reportado.`,
  stillInReview: (units) => `${units === 1 ? "Se incluye" : "Se incluyen"} ${precincts(units)} en revisión.`,
  afterCertifying: "después de la certificación",
  correctedSince: (day) => `Los resultados se corrigieron después de su certificación del ${day}.`,
  certifiedButWithheld:
    "Los resultados completos se certificaron. Esta página no es oficial mientras falten resultados en los totales.",
  recovered: (time, day) =>
    `El registro se recuperó de una copia a las ${time}, ${day}. Lo que faltaba en la copia solo cuenta si se envió otra vez.`,
  notCertified: "Estos resultados no están certificados.",
  withheld: (name, units) =>
    name === ""
      ? `Retenido: ${units === 0 ? "todos los resultados" : precincts(units)}.`
      : `Fuera de los totales: ${name}${units > 1 ? `, ${precincts(units)}` : ""}.`,
  reasonGiven: "Motivo:",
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
  precinctsIn: (part, all) => `${part === "1" ? "Ha" : "Han"} reportado ${partOf(part, all)}`,
  precinctsPublished: (part, all) => `${part === "1" ? "Está publicado" : "Están publicados"} ${partOf(part, all)}`,
  state: {
    verified: "Confirmado",
    received: "Reportado una vez",
    held: "En revisión",
    unpublished: "Sin publicar",
    silent: "Sin reportar",
    voided: "Reporte anulado",
    closed: "Cerrado",
    merged: "Fusionado",
  },
  afterNumber: (state, units) => state.toLowerCase().replace(/ado\b/, units === 1 ? "ado" : "ados"),

  whoLeads: "Quién va primero en cada condado",
  selectCounty: "Elija un condado",
  aboutMap: (set) => `${set}. De tenue a intenso: ventaja de menos de 5, de 5 a 10, de más de 10 puntos.`,
  inOf: (part, all) => `${part} de ${all}`,
  tied: "Empate",
  noLeader: "Aún nadie va primero",
  writeInsAhead: "Van primero los candidatos no registrados",
  nobodyLeads: "Nadie va primero",
  and: "y",
  aboutLeads: {
    votes: "El candidato con más votos en cada precinto.",
    answer: "La respuesta que va primero en cada precinto.",
    people: "El grupo más grande en la alineación final de cada precinto.",
  },
  ofVotes: shareOf("voto", "votos"),
  ofPeople: shareOf("persona", "personas"),
  largestCounties: (shown, all) => `Los ${shown} más grandes de ${all} condados.`,
  find: "Buscar un condado o precinto",
  leadIn: (set) => `${set}: ventaja, en puntos`,
  precinctsShown: "Precintos publicados",
  showAllCounties: (all, hasSatellites) =>
    `Mostrar los ${all} condados${hasSatellites ? " y los caucus satélite" : ""}`,
  moreFound: (more) => `${more} más. Escriba más del nombre.`,
  noSuchPlace: "Ningún condado o precinto tiene ese nombre.",

  edits: "Cambios en la elección",
  edit: {
    add: "Candidato añadido",
    withdraw: "Candidato retirado",
    ruling: "Decisión del partido a favor de",
    group: "Nombre de candidato",
    contest: "Nombre de contienda",
    county: "Nombre de condado",
    unit: "Nombre de precinto",
    district: "Distrito del precinto",
    title: "Título",
    telephone: "Número de teléfono",
  },
  formerly: "antes:",
  noChanges: "No se ha corregido ninguna cifra.",
  allChanges: (changes) => `Los ${changes} cambios`,
  changedCell: (cell, is, was) => `${cell}: ${is}, no ${was}.`,
  moreCells: (cells) => `Y ${cells === 1 ? "1 cifra" : `${cells} cifras`} más.`,
  reviewEnded: "La revisión terminó.",
  holdEnded: "Vuelve a estar en los totales.",
  change: {
    report: "reportó después del cierre",
    correction: "corrigió su reporte",
    afterCall: "tenía cifras de una llamada sin código, que se reemplazaron",
    void: "tuvo un reporte anulado por dos registradores",
    take: "tiene las cifras que los revisores eligieron entre sus registros",
    adopt: "fue corregido por dos revisores",
    counted: "tiene sus primeras cifras, que dos revisores dieron por válidas",
    recount: "tiene ahora las cifras de un recuento",
    held: "pasó a revisión",
    disputed: "fue impugnado por una campaña",
    answered: "tiene respuesta a su impugnación",
    recanvassed: "fue comprobado otra vez por dos revisores, sin cambios",
    recounted: "tiene un recuento que no se adoptó",
    withheld: "quedó fuera de los totales por decisión de los editores",
    roster: "cambió en la lista de precintos",
  },
  joinedBy: (name) => `recibió por fusión a ${name}`,
  mergedInto: (name) => `se fusionó con ${name}`,
  mark: {
    corrected: "corregido",
    disputed: "impugnado",
    recanvassed: "comprobado por dos revisores",
    recounted: "recontado",
    late: "tardío",
  },
  origin: { recanvass: "Cifras introducidas por dos revisores", recount: "Cifras de un recuento" },
  countsAsReportedOnce:
    "Los totales cuentan este precinto como «reportado una vez» hasta que un segundo registro tenga las mismas cifras.",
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
  everyFigure: "Cada cifra viene de un registro firmado.",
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
      "Las cifras vienen de un solo registro: un reporte firmado o una hoja que eligieron los revisores. Ningún otro las confirma aún.",
    ],
    ["Confirmado", "Un segundo registro tiene las mismas cifras, o los revisores las aceptaron sin cambios."],
    [
      "En revisión",
      "Algo no cuadra, o dos registros son distintos. Las cifras están en los totales y todavía pueden cambiar.",
    ],
    ["Sin publicar", "El precinto reportó, pero los editores no muestran sus cifras. No están en ningún total."],
    [
      "Certificado",
      "Dos editores firmaron los totales. Hasta entonces los resultados no son oficiales. Dejan de estar certificados si cambia una cifra o un nombre.",
    ],
  ],

  column: {
    attendees: "personas presentes",
    first: "primera alineación",
    final: "alineación final",
    delegates: "delegados",
  },
  note: {
    submission: "reporte",
    attest: "segunda lectura",
    review: "revisión",
    void: "retirado",
    dispute: "impugnación",
    answer: "respuesta",
    recanvass: "cifras introducidas por dos revisores",
    recount: "recuento",
    correction: "corrección de dos revisores",
    publish: "publicado",
    hold: "fuera de los totales",
    enrol: "clave inscrita",
    revoke: "clave revocada",
    roster: "lista de precintos",
    close: "cierre",
    certify: "resultados certificados",
    ruling: "decisión del partido",
  },
  noReportYet: "Este precinto aún no ha reportado.",
  signedInAndElects: (people, delegates) =>
    `Se registraron ${people} personas, y el precinto elige ${delegates} ${delegates === "1" ? "delegado" : "delegados"}.`,
  byRules: (delegates) => `según las reglas ${delegates}`,
  photographs: "La sede tiene una fotografía de la hoja de papel. No es pública, porque la hoja lleva nombres.",
  fingerprint: "La huella de la fotografía en el registro público (SHA-256)",
  isOpen: "En revisión.",
  scanOf: (precinct) => `Hoja de papel de ${precinct}`,
  aboutScan:
    "La hoja de papel. Los nombres están cubiertos, y dos personas publicaron esta copia. La fotografía original no es pública.",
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
