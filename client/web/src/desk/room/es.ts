/** The texts of the room and of the list of all sheets, in Spanish. */
import type { RoomWords, SheetsWords } from "./en.ts";

const people = (number: number): string => `${number} ${number === 1 ? "persona" : "personas"} más`;

export const room: RoomWords = {
  title: "La sala",
  reported: (reported, expected) => `${reported} de ${expected} han reportado`,
  allReported: "Todos los precintos han reportado.",
  paceUnknown: "En la última media hora llegaron muy pocos reportes para decir cuándo llegará el último.",
  lastAt: (time) => `A este ritmo, el último se espera a las ${time}.`,
  lastWithMore: (time, more, earlier) => `A este ritmo, el último se espera a las ${time}; con ${people(more)} en las llamadas, a las ${earlier}.`,
  waits: "En espera",
  nothingWaits: "Nada en espera.",
  what: "Qué", since: "Desde hace", now: "Ahora", people: "Personas",
  unknownPlace: "Aún desconocido",
  kinds: {
    call: (from) => (from === "" ? "llamada" : `llamada, ${from}`),
    listen: (desk) => (desk === "" ? "segunda persona para una llamada" : `segunda persona para la llamada en ${desk}`),
    photo: (from) => (from === "" ? "fotografía" : `fotografía de ${from}`),
    review: () => "revisión",
  },
  awaits: { second_person: "segunda persona", time: "llamar más tarde", pictures: "la imagen está en camino" },
  handedOver: (by, why) => (why === "" ? `lo pasó ${by}` : `${by}: «${why}»`),
  givenTo: (name) => `para ${name}`,
  assign: "Asignar", open: "Abrir", look: "Ver", openSelf: "Lo abro yo",
  whoTakes: (place) => `¿Quién toma ${place}?`,
  nobodyFits: "No está aquí nadie que pueda tomarlo.",
  busy: { call: "En una llamada", listen: "Escucha una llamada", photo: "Fotografía", review: "Revisión" },
  freeFor: (time) => `libre desde hace ${time}`,
  to: { calls: "A llamadas", photos: "A fotografías" },
  sends: (name, queue) => `Enviar a ${name} a ${queue}`,
  card: (number) => `tarjeta ${number}`,
  moveSeveral: "Mover a varias personas",
  moves: (names, queue, left, from) => `${names} a ${queue}; ${left === 1 ? "queda 1" : `quedan ${left}`} en ${from}.`,
  staysLast: (from) => `La última persona en ${from} se queda allí. Mueva a una persona en la lista de arriba.`,
  sentBy: (name, queue) => `${name} le necesita a continuación en ${queue}.`,
  givenNext: (what) => `Un supervisor le da esto a continuación: ${what}.`,
  takeIt: "Tomarlo",
  machines: "Máquinas",
  record: (answer, nodes) => `${answer} de ${nodes} registran reportes`,
  recordNothing: (answer, nodes) => `Ahora no se registran reportes: responden ${answer} de ${nodes}. Las páginas de los presidentes siguen intentándolo.`,
  mailboxRead: (seconds) => `buzón leído hace ${seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`}`,
  noMailbox: "No se lee ningún buzón.",
};

export const sheets: SheetsWords = {
  title: "Todas las hojas",
  shown: (shown, all) => (shown === all ? all : `${shown} de ${all}`),
  state: "Estado", county: "Condado", age: "Desde hace", channel: "Canal", any: "cualquiera", all: "Mostrar todas",
  older: (time) => `más de ${time}`,
  channels: { web: "página del presidente", phone: "teléfono", photo: "fotografía", paper: "papel" },
  none: "Ninguna coincide.",
  close: "Cerrar", review: "Revisarla", correct: "Abrirla para corregir una cifra", nothingOpen: "No hay nada pendiente.",
  comments: "Comentarios", comment: "Para todos en la sede", write: "Añadir comentario", history: "Historia",
};
