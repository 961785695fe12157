/** The texts of a review, in Spanish. */
import type { ReviewWords } from "./en.ts";

export const es: ReviewWords = {
  sources: {
    submission: "el presidente",
    "submission phone": "el reporte por teléfono",
    "submission photo": "la foto",
    "submission paper": "la hoja de papel",
    "attest photo": "la foto",
    "attest phone": "la segunda toma por teléfono",
    "attest paper": "la hoja de papel",
    "attest room": "el secretario",
    recanvass: "la nueva lectura",
    correction: "la corrección",
    recount: "el recuento",
  },
  twoDiffer: (one, other, rows) => `${one} y ${other} difieren en ${rows} ${rows === 1 ? "fila" : "filas"}`,
  recordsDiffer: (records, rows) => `${records} registros difieren en ${rows} ${rows === 1 ? "fila" : "filas"}`,
  whichAgrees: "¿Cuál coincide con el papel?",
  delegatesDepend: (delegates) =>
    delegates === 1 ? "De ello depende 1 delegado." : `De ello dependen ${delegates} delegados.`,
  isRight: (source) => `${source} tiene razón`,
  neither: "Ninguno: corregir las cifras",

  sameCounts: (places) => `Los conteos son exactamente los mismos que en ${places}`,
  andOthers: (places, others) => `${places} y ${others} más`,
  confirmed: "un segundo registro coincide",
  sameCountsHint: "Uno de ellos puede haber enviado las cifras de otro. Pregunte al presidente qué dice su hoja.",
  sameCountsQuestion: "Por favor, léanos su hoja otra vez. ¿Son estas las cifras de su propio precinto?",

  breaksRules: (causes) => (causes === 1 ? "Las cifras rompen una regla" : `Las cifras rompen ${causes} reglas`),
  compareMarked: "Compare las cifras marcadas con el papel.",
  withoutPaper: "Si no tiene el papel, pregunte al presidente.",
  inReview: "Este precinto está en revisión",
  disputed: "Una campaña impugna las cifras",
  notInReview: "Compruebe las cifras de este precinto",
  noReport: "Aún no cuenta nada de este precinto",
  effectFirst: "Verá el efecto antes de firmar.",

  callBack: {
    open: "Llamar al presidente y anotar sus cifras",
    dial: "Llame a un número de esta lista, nunca a uno que dio quien llamó. Pida al presidente que lea cada cifra.",
    noNumber:
      "La lista no tiene número de este precinto. Pídalo al partido del condado. Nunca use uno que dio quien llamó.",
    confirm: "Llamamos a un número de nuestra lista o del partido del condado, y el presidente nos leyó estas cifras.",
  },

  everyContest: "Todas las contiendas",
  totalWith: (figures) => `Total con «${figures}»`,
  totalOf: (column, sum) => `${column}: ${sum} en total`,
  mayVote: (voters) => `pueden votar ${voters}`,
  toElect: (delegates) => `se eligen ${delegates}`,
  notByRules: (group, delegates, given) => `${group} ${delegates}, según las reglas ${given}`,
  also: (sentences) => `Además: ${sentences}`,

  correctHint: "Haga clic en una cifra y escriba la correcta. Las cifras cambiadas se subrayan.",
  seeEffect: "Ver el efecto",
  back: "← Volver sin firmar",
  corrected: "Cifras corregidas",
  spareCard: "tarjeta de repuesto",
  countsAfter: "vale tras esta decisión",
  confirmEach: "Confirme cada punto",
  countAnyway: "Lo he visto. Aun así deben contar las cifras de la columna «vale tras esta decisión».",
  untilSecond: "Nada cambia hasta que firme otro revisor.",
  staysInReview: "El precinto sigue en revisión. La próxima revisión puede mantener las cifras de todos modos.",
  entersReview:
    "El precinto queda en revisión: las cifras nuevas se comparan con las reglas y con los demás registros, también los descartados. La próxima revisión puede mantenerlas de todos modos.",
  isConfirmed: "Después figura como «Confirmado».",
  othersEnter: (places) => `También en revisión después, porque los conteos serán iguales: ${places}.`,
  othersLeave: (places) => `Ya no en revisión después, porque los conteos serán distintos: ${places}.`,
  tieOf: (names) => `un empate de ${names}`,
  returned: "Devuelto. Espera una nueva decisión.",
  lapsed: "Esta decisión ya no se puede firmar",
  reasonGiven: "Esta decisión tiene su primera firma. Motivo:",
  earlierComments: (comments) => `Comentarios anteriores a la última decisión: ${comments}`,
};
