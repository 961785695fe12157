/** The texts about paper sheets at headquarters, in Spanish. */
import type { en } from "./en.ts";

export const es: typeof en = {
  tab: "Papel",
  title: "Transcribir una hoja de papel",
  finishFirst: (queue) => `Tiene una tarea abierta en “${queue}”. Termínela o pásela a otra persona primero.`,

  find: "Escanee el código de la hoja o busque su precinto",
  useCamera: "Escanear con la cámara",
  stopCamera: "Apagar la cámara",
  holdCode: "Ponga el código cuadrado frente a la cámara.",
  usePicture: "Leer el código de una foto",
  noCamera: "Esta página no puede usar una cámara. Permítalo en el navegador o busque el precinto.",
  noCodeOnPicture: "No se encontró el código de una hoja en esta foto. Tómela más de cerca o busque el precinto.",
  noSheetCode: "Este no es el código de una hoja. Escanee el código cuadrado de arriba o busque el precinto.",
  otherElection: "Esta hoja se imprimió para otra elección u otro ensayo. No la transcriba. Désela a un supervisor.",
  spare: "Es una hoja de repuesto y su código no indica el precinto. Busque el precinto que está escrito en ella.",
  unknownPrecinct: (id) =>
    `La elección no tiene ahora el precinto ${id}. Búsquelo por su nombre. Si se fusionó o se cerró, pregunte a un supervisor.`,

  paperSheet: "hoja de papel",
  another: "Otra hoja",
  discards: "¿Dejar esta hoja? Se descarta lo que escribió.",
  leavesSigned: "¿Dejar esta hoja? Puede que sus cifras no se registren. Escanéela más tarde para comprobarlo.",
  typedAlready: (day, time) =>
    `La hoja de este precinto ya se transcribió el ${day} (${time}). Si su propio registro difiere, no puede reemplazarlo: otro operador transcribe la hoja y los revisores deciden.`,
  ownReport:
    "Usted firmó las cifras actuales de este precinto, así que no puede cotejarlas. Dé la hoja a otro operador o a un supervisor.",
  areSigned: "¿Firmaron el presidente y el secretario?",
  bothSigned: "Sí, firmaron ambos",
  notSigned: "No: pasarla a los revisores",
  unsignedComment: "A la hoja de papel le falta la firma del presidente o del secretario.",
  unreadable: "No puedo leerla",
  unreadFigure: (figure) => `${figure}: escriba el número o elija “No puedo leerla”.`,
  passesOn: "¿Pasar esta hoja a los revisores? Se descarta lo que escribió.",
  unreadComment: "La hoja de papel es ilegible y no se transcribió.",

  notYet: ["La hoja", "En este paso no se escribe nada."],
  retype: ["Escriba de nuevo las cifras marcadas", "Escriba 0 si la casilla está vacía."],
  typeAll:
    "Escriba las cifras columna por columna y pulse Enter tras cada una. Un campo vacío cuenta como 0. Guíese por los nombres: un candidato añadido a mano puede estar aquí en otra fila.",
  countedOnce:
    "Este precinto elige un delegado y cuenta una sola vez. Si el papel tiene un solo conteo, escríbalo en las dos primeras columnas.",
  typeAgain: "Estas cifras difieren del reporte. Léalas otra vez en el papel y escríbalas de nuevo:",
  stillDiffer: "Escribió estas cifras igual dos veces, y difieren del reporte:",
  manyDiffer: (place) => `Difieren muchas cifras. ¿Es la hoja de ${place}? Si no, elija “Otra hoja”.`,
  allEqual: "Todas las cifras coinciden con el reporte.",
  proofread: "Este precinto no tiene un reporte para comparar. Coteje cada cifra con el papel antes de firmar.",
  willAgree: "Firme para registrar que el papel coincide.",
  willDiffer: "Al firmar, el precinto pasa a revisión. No cambia ningún total.",
  willWait: "Sus cifras cuentan cuando dos revisores las adopten.",
  overtaken: "Aún no se firmó nada, porque el precinto acaba de cambiar. Sus cifras se compararon de nuevo.",
  keyWaits: "Aún no se firmó nada. Firme de nuevo cuando los registradores confirmen su clave.",

  agrees: (place) => `${place}: registrado. El papel coincide con el reporte.`,
  agreesInReview: (place) =>
    `${place}: registrado. El papel coincide con el reporte, pero el precinto está en revisión.`,
  differs: (place) => `${place}: registrado. El papel difiere del reporte.`,
  onlyPaper: (place) => `${place}: registrado. El precinto no tiene reporte, así que estas cifras aún no cuentan.`,
  notCompared: (place) => `${place}: registrado, pero ningún nodo ha dicho si el papel coincide.`,
  passedOn: (place) => `${place}: no se registró ninguna cifra. Un comentario en el precinto dice por qué.`,
  piles: { checked: "Ponga la hoja con las ya cotejadas.", reviewers: "Ponga la hoja en la pila de los revisores." },

  pile: "Revisar una hoja de papel",
  pileLede:
    "Tome una hoja de la pila de los revisores. Las hojas sin firma o ilegibles solo están allí, en ninguna lista.",
  waiting: "Hojas transcritas que esperan una decisión",
  holdUnsigned: "Hoja sin firma: poner en revisión",
  adopt: "Adoptar las cifras del papel",
  notAsTyped: (change) => `Esto no es lo que el operador transcribió del papel. ${change}.`,
  leaveOut: "Cerrar sin contar nada",
  adoptHint:
    "Este precinto no tiene reporte, solo su hoja de papel. Coteje cada cifra con el papel. Cuentan cuando firmen dos revisores.",
  nothingCounts:
    "Este precinto no tiene reporte ni hoja transcrita, así que no suma nada. Si su presidente no tiene tarjeta ni código, llámelo.",

  readingCanvass: "Contando las hojas de papel…",
  summary: ({ counts }) =>
    [
      `Precintos que coinciden con el papel: ${counts.agrees} de ${counts.units}.`,
      counts.overruled > 0 && `Con el papel desestimado: ${counts.overruled}.`,
      counts.differs > 0 && `Difieren: ${counts.differs}.`,
      counts.only_paper > 0 && `Con papel y sin reporte: ${counts.only_paper}.`,
      counts.photograph > 0 && `Solo con fotografía: ${counts.photograph}.`,
      counts.missing > 0 && `Faltan: ${counts.missing}.`,
    ]
      .filter(Boolean)
      .join(" "),
  // The preview has the headline below these lines.
  outlook: ({ counts, decided, unbounded }) =>
    [
      counts.checked < counts.units
        ? `Los precintos sin cotejar ${decided ? "no pueden" : "podrían"} cambiar el desenlace.`
        : "Todos los precintos están cotejados.",
      unbounded && "No se conoce el número de votantes de todos ellos, así que su efecto no tiene límite.",
    ]
      .filter(Boolean)
      .join(" "),

  states: {
    missing: "falta",
    photograph: "solo fotografía",
    "only-paper": "solo papel",
    differs: "difiere",
    overruled: "desestimado",
    agrees: "coincide",
  },
};
