/** The texts of the room and of the list of all sheets, in Spanish. */
import type { RoomWords, SheetsWords } from "./en.ts";

const people = (number: number): string => `${number} ${number === 1 ? "persona" : "personas"} más`;

const duration = (seconds: number): string => (seconds <= 60 ? "1 minuto" : `${Math.ceil(seconds / 60)} minutos`);

const next: RoomWords["next"] = {
  unknown: "No se conoce el estado de la sala",
  unknownWhy: "Los datos de abajo son de la última respuesta. Si esto dura, llame al administrador.",
  notRecording: "No se están registrando reportes",
  notRecordingWhy:
    "Llame ya al administrador. Las páginas de los presidentes guardan sus reportes y siguen intentándolo.",
  late: {
    calls: (seconds) => `Una llamada espera desde hace ${duration(seconds)}`,
    photos: (seconds) => `Una fotografía espera desde hace ${duration(seconds)}`,
    review: (seconds) => `Nadie trabaja en una revisión desde hace ${duration(seconds)}`,
  },
  unattended: {
    calls: "Nadie atiende las llamadas en espera",
    photos: "Nadie atiende las fotografías en espera",
    review: "Nadie atiende las revisiones en espera",
  },
  spare: (names) => `Libres en la otra cola: ${names.join(", ")}.`,
  move: (number, queue) => `Mover a ${number} ${number === 1 ? "persona" : "personas"} a ${queue}`,
  askFree: (button) => `Alguien de esa cola está libre. Pídale que elija «${button}».`,
  findPeople: {
    calls: "No sobra ningún operador. Busque más personas, o tome usted una llamada.",
    photos: "No sobra ningún operador. Busque más personas, o escriba usted una.",
    review: "Ningún revisor está libre. Pida a un revisor que entre.",
  },
  goTo: { calls: "Ir a las llamadas", photos: "Ir a las fotografías", review: "Ver las revisiones" },
  handedOver: (items) => (items === 1 ? "Una tarea le espera" : `${items} tareas le esperan`),
  beginWith: (place) => `Precinto que más ha esperado: ${place}.`,
  openIt: "Atenderlo",
  doors: (number) =>
    number === 1 ? "Una persona sin tarjeta quiere entrar" : `${number} personas sin tarjeta quieren entrar`,
  doorsWhy:
    "Admita solo a personas que usted o un colega conozcan. Los supervisores vienen de la lista de los registradores.",
  typeCode: "Escribir el código",
  locked: (cards) =>
    cards === 1
      ? "Hay una tarjeta bloqueada por PIN incorrectos"
      : `Hay ${cards} tarjetas bloqueadas por PIN incorrectos`,
  lockedWhy: "Antes de desbloquear una tarjeta, compruebe que los escribió su dueño.",
  toCard: "Ir a la tarjeta",
  lateChairs: (chairs) => (chairs === 1 ? "1 presidente se retrasa" : `${chairs} presidentes se retrasan`),
  lateChairsWhy: "No hay reporte 45 minutos después del fin previsto del caucus, ni una llamada en la cola.",
  good: "Ninguna cola se retrasa",
  missing: (precincts) =>
    precincts === 1 ? "1 precinto no ha reportado." : `${precincts} precintos no han reportado.`,
  noneMissing: "No falta ningún reporte, y ningún asunto le espera.",
};

export const room: RoomWords = {
  title: "La sala",
  reported: (reported, expected) => `${reported} de ${expected} precintos han reportado`,
  allReported: "Todos los precintos han reportado.",
  paceUnknown: "Últimamente llegaron muy pocos reportes para decir cuándo llegará el último.",
  noneReported: "Tras los primeros reportes aparece un pronóstico.",
  quiet: (seconds) => `Ningún precinto más ha reportado desde hace ${Math.floor(seconds / 60)} minutos`,
  next,
  verdicts: { good: "✓ Bien", late: "! Muy lenta", unattended: "! Sin atender" },
  waiting: (items) => `${items} en espera`,
  oldest: (seconds) => `La más antigua desde hace ${duration(seconds)}.`,
  staff: (isReview, all, free) => {
    const role = isReview ? "revisor" : "operador";
    return all === 0
      ? `Ningún ${role}${isReview ? "" : " asignado"}`
      : `${all} ${role}${all === 1 ? "" : "es"} · ${free === 0 ? "nadie" : free} ${free > 1 ? "libres" : "libre"}`;
  },
  behind: "Condados más atrasados",
  haveReported: "Con reporte",
  overdue: "Con retraso",
  callChairs: "Llamar a los presidentes",
  forYou: "Le esperan",
  nothingForYou:
    "Nada. Aquí aparecen los asuntos que pasan los voluntarios, las personas sin tarjeta y las tarjetas bloqueadas.",
  lastAt: (time) => `A este ritmo, el último se espera a las ${time}.`,
  lastWithMore: (time, more, earlier) =>
    `A este ritmo, el último se espera a las ${time}; con ${people(more)} en las llamadas, a las ${earlier}.`,
  waits: "En las colas",
  nothingWaits: "Nada en espera.",
  what: "Qué",
  since: "Desde hace",
  now: "Ahora",
  people: "Personas",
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
  assign: "Asignar",
  open: "Abrir",
  look: "Ver",
  openSelf: "Lo abro yo",
  whoTakes: (place) => `¿Quién toma ${place}?`,
  nobodyFits: "No está aquí nadie que pueda tomarlo.",
  busy: { call: "En una llamada", listen: "Escucha una llamada", photo: "Fotografía", review: "Revisión" },
  signedIn: "con sesión abierta",
  freeFor: (time) => `libre desde hace ${time}`,
  to: { calls: "A llamadas", photos: "A fotografías" },
  sends: (name, queue) => `Enviar a ${name} a ${queue}`,
  card: (number) => `tarjeta ${number}`,
  moveSeveral: "Mover a varias personas",
  moves: (names, queue, left, from) =>
    `${names} a ${queue}; ${left === 1 ? "queda 1 asignado" : `quedan ${left} asignados`} a ${from}.`,
  staysLast: (from) => `La última persona asignada a ${from} se queda allí. Mueva a una persona en la lista de arriba.`,
  sentBy: (name, queue) => `${name} le necesita a continuación en ${queue}.`,
  givenNext: (what) => `Un supervisor le da esto a continuación: ${what}.`,
  takeIt: "Tomarlo",
  record: (nodes) => `${nodes} de ${nodes} máquinas registran reportes.`,
  down: (down, nodes) => `${down} de ${nodes} máquinas no ${down === 1 ? "responde" : "responden"}.`,
  stillRecorded: "Los reportes se siguen registrando. Avise al administrador.",
  mailboxRead: (seconds) => `Buzón leído hace ${seconds < 60 ? `${seconds} s` : `${Math.floor(seconds / 60)} min`}.`,
  noMailbox: "No se lee ningún buzón.",
};

export const sheets: SheetsWords = {
  title: "Todas las hojas",
  shown: (shown, all) => (shown === all ? all : `${shown} de ${all}`),
  state: "Estado",
  county: "Condado",
  age: "Desde hace",
  channel: "Canal",
  any: "cualquiera",
  anyState: "Cualquier estado",
  moreFilters: "Más filtros",
  all: "Mostrar todas",
  older: (time) => `más de ${time}`,
  channels: { web: "página del presidente", phone: "teléfono", photo: "fotografía", paper: "papel" },
  none: "Ninguna coincide.",
  close: "Cerrar",
  review: "Revisarla",
  correct: "Abrirla para corregir una cifra",
  nothingOpen: "No hay nada pendiente.",
  comments: "Comentarios",
  comment: "Para todos en la sede",
  write: "Añadir comentario",
  history: "Historia",
};
