/** The texts of the publishers' page in Spanish. */
import type { PublishWords } from "./en.ts";

export const es: PublishWords = {
  title: "Lo que muestra la página de resultados",
  waiting: "Espera a otra persona que publica",
  change: "Cambiar algo",
  what: "Qué",
  where: "Dónde",
  kinds: {
    publish: "Mostrar resultados",
    hold: "Retener resultados",
    close: "Cerrar la noche",
    certify: "Certificar los resultados",
  },
  scopes: { all: "Todo", county: "Un condado", unit: "Un precinto" },
  choose: "Elija uno",
  another: "Otro precinto",
  everything: "todos los resultados",
  countyOf: (name) => `el condado de ${name}`,
  does: {
    publish: (what) => `Mostrar ${what}`,
    hold: (what) => `Retener ${what}`,
    close: () => "Cerrar la noche",
    certify: () => "Certificar los resultados",
  },
  closes:
    "Los reportes que lleguen después se cuentan y se marcan como tardíos. Los totales de este momento quedan en el registro.",
  official: "Estos resultados pasan a ser oficiales",
  open: {
    missing: "Precintos sin reportar",
    unpublished: "Incluidos, pero sin publicar",
    review: "Revisiones abiertas, incluidas las pedidas",
    disputes: "Impugnaciones sin respuesta",
    decisions: "Decisiones que esperan al segundo revisor",
    calls: "Llamadas pendientes",
    photos: "Fotos sin transcribir",
  },
  outdated:
    "Los resultados han cambiado desde esta propuesta. Retírela. Para certificar los nuevos totales, primero cierre la noche otra vez.",
  closeFirst:
    "Primero cierre la noche, aunque ya la haya cerrado. Así se registran los totales actuales, que luego certifica.",
  corrects:
    "Para corregir un precinto: reténgalo, deje que un revisor lo abra en la lista de hojas y lo corrija, y muéstrelo de nuevo.",
  reason: "¿Por qué? Todos pueden leerlo.",
  recorded: "Resultados registrados",
  included: (reported, all) => `Precintos incluidos: ${reported} de ${all}.`,
  lead: (names) =>
    names.length > 1
      ? `Empate: ${names.join(", ")}.`
      : names.length === 1
        ? `«${names[0]}» va primero.`
        : "No se muestran votos.",
  leadChanges: (now, afterwards) => `Ahora: ${now} Después: ${afterwards}`,
  changes: "Lo que cambia",
  now: "ahora",
  precincts: (before, after, reported) =>
    `Precintos que se muestran ahora: ${before}; después: ${after}. Con reporte: ${reported}.`,
  changesNothing: "Ninguna cifra de la página de resultados cambia ahora.",
  staysPublic: (names) => `Siguen siendo públicos, porque se mostraron por su nombre: ${names}.`,
  staysWithheld: (names) => `Siguen retenidos, porque se retuvieron por su nombre: ${names}.`,
  alsoByName: (names) => `Se firma lo mismo para cada uno de estos, porque un acto anterior los nombró: ${names}.`,
  liftHolds: (names) => `Mostrar también lo que se retuvo por su nombre: ${names}`,
  statement: "Su voluntario técnico imprime el acta para firmar con el comando «tally statement».",
  hidesCertified:
    "Los resultados están certificados. Mientras haya alguno retenido, la página de resultados los llama no oficiales.",
  certifyAgain:
    "Hay cifras que cambiaron desde la certificación, y la página de resultados las llama no oficiales. Un presidente puede cambiarlas por sí solo. Que los revisores comprueben cada cambio antes de certificar de nuevo.",
  whatChanged: "Ver qué cambió",
  closesToo:
    "La noche sigue abierta. Certificar la cierra definitivamente: los reportes posteriores se marcan como tardíos.",
  undoes: (time) => `A las ${time}, después de esta propuesta, se decidió lo contrario. Firmar lo deshace.`,
  early: (count, names) =>
    `Reportes que llegaron antes de empezar la noche: ${count}. Cuentan. Pregunte a sus presidentes; dos registradores pueden anular un reporte de prueba. ${names}`,
  shows: (published, reported) => `Precintos en la página de resultados: ${published} de ${reported} con reporte.`,
  isClosed: "La noche está cerrada.",
  isCertified: {
    certified: "Los resultados están certificados.",
    corrected: "Los resultados se corrigieron después de su certificación.",
  },
  sign: "Firmar; después firma la otra persona",
  secondSigns: "Ha firmado. Nada cambia hasta que firme también la otra persona.",
  signedBy: (name, at) => (name === null ? `Usted lo firmó a las ${at}.` : `${name} lo firmó a las ${at}.`),
  because: (reason) => `Motivo: ${reason}`,
  waitsForSecond: "Falta la firma de la otra persona en esta página; no sirve un comando.",
  signToo: "Firmar también; vale enseguida",
  takeBack: "Retirarlo",
  refuse: "No firmar; quitarlo",
  isDone: (what) => `${what}: registrado.`,
  scans: "Fotografías de las hojas",
  scansLede:
    "La página de resultados puede mostrar una hoja cuando dos personas han comprobado que no se lee ningún nombre.",
  noScans: "Ninguna fotografía se ha convertido todavía en un reporte.",
  states: {
    uncovered: "no se muestra",
    waiting: "espera a otra persona",
    released: "se muestra",
    withdrawn: "retirada",
  },
  coverNames: "Tape todos los nombres y firmas y después firme. El original se queda en la sede.",
  lookForNames: "Mire cada línea. Firme solo si no se lee ningún nombre ni firma.",
  isPublic: "La página de resultados muestra esta copia mientras el precinto esté publicado.",
  sheetOf: (name) => `La hoja de ${name}`,
  originalSheet: "La fotografía original",
  addCover: "Añadir una tapa",
  cover: (number) => `Tapa ${number}`,
  coverKeys: "O dibújela con el ratón. Las flechas la mueven, con Mayús cambian su tamaño, Supr la quita.",
  signCopy: "Firmar esta copia",
  noNameShows: "No se lee ningún nombre: firmar también",
  coverMore: "Tapar más",
  takeBackScan: "Quitarla de la página de resultados",
  otherSheets: "Otras hojas",
  notConfirmed: "Los registradores aún no le han confirmado. Para eso usan `tally headquarters admit`.",
  afterwards: "después",
  nationalAfterwards: "Delegados nacionales después:",
  ownRecorded: "El segundo publicador firmó su propuesta.",
  takenBack: "Usted retiró su propuesta. No cambió nada.",
  ownRemoved: "Su propuesta se quitó sin una segunda firma. No cambió nada.",
  noLongerWaits: "Usted no firmó nada: esa propuesta ya no está en espera.",
  cannotConfirm: "Ningún nodo confirma que esta propuesta siga en espera. Inténtelo de nuevo en un momento.",
  notOwn: "Esta es la propuesta del otro publicador. La suya también espera.",
  certifiesUnpublished:
    "También certifica los precintos retenidos o no publicados: las cifras de abajo los incluyen. La página de resultados los llama certificados solo cuando los muestra todos.",
  withheldSince:
    "Estos resultados se retuvieron después de firmarse esta propuesta, así que no puede mostrarlos. Quítela; los dos publicadores pueden firmar una nueva.",
  unseenRecord:
    "No se firmó nada: un precinto que esto publica recibió un registro nuevo. Revise las cifras otra vez y luego firme.",
  newRecord:
    "Un precinto que esto publica recibió un registro nuevo después de la primera firma. Quite la propuesta; los dos publicadores pueden firmar una nueva.",
  figuresAreLive:
    "Las cifras de abajo son las de este momento, no las de la primera firma. También se publican los reportes y correcciones posteriores.",
  except: (what, names) => `${what}, excepto ${names}`,
  reasonMissing: "Escriba primero un motivo.",
  certifyAnyway: "Certificar de todos modos.",
  firstOf: (proposals) => `1 de ${proposals}`,
  somethingElse: "Proponer otra cosa",
  removes: (what) => `¿Quitar la propuesta firmada «${what}»?`,
  takesBackScan: "¿Quitar esta hoja de la página de resultados? Para mostrarla otra vez deben firmar dos personas.",
  published: "Publicado ahora",
  openPage: "Abrir la página",
  publishedByName: (names) => `Publicados por su nombre: ${names}.`,
  withheld: "Retenido ahora",
  noHolds: "No hay ninguna retención.",
  neverPublished: (units) => `Con reporte y nunca publicados: ${units}.`,
  keepsBack: (units) => `${units} con reporte`,
  release: "Liberar",
  notSecret: "Las cifras retenidas no son secretas: cualquiera puede leerlas en el registro.",
  allReadable: "Cualquiera puede leer todos los reportes.",
  holdHidesLittle:
    "Esto solo afecta a la página de resultados y a los feeds. Cualquiera puede seguir leyendo las cifras retenidas en los nodos.",
  embargo: {
    howToEnd: "El embargo solo termina cuando dos personas firman «Mostrar resultados».",
    allOnly:
      "Bajo embargo solo se puede mostrar todo. Si se mostrara un condado o un precinto, podrían deducirse otras cifras.",
    ends: "Esto termina el embargo. Todos los reportes se hacen públicos y no se pueden volver a ocultar.",
    early: (at) =>
      `Es demasiado pronto: la publicación está prevista a las ${at}. Terminar el embargo ahora de todos modos.`,
    stillVoting: (missing) => `Precintos que no han reportado y quizá sigan votando: ${missing}.`,
    withheldToo: "Cualquiera podrá leer también las cifras retenidas en los nodos.",
    totalsHash:
      "Esto escribe un hash de los totales en el registro. En una elección muy pequeña permite adivinar los totales, a pesar del embargo.",
    ended: "El embargo terminó. Cualquiera puede leer todos los reportes.",
    continues: "El embargo sigue vigente.",
    holdsLater: "Cuando termine el embargo, cualquiera podrá leer las cifras retenidas en el registro.",
  },
};
