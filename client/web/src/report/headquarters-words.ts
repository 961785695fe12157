/** The chair's page: texts about headquarters. */
import { table } from "../shared/words/forms.ts";
import { language } from "../shared/words/report/index.ts";

export const en = {
  told: "Headquarters sees when this card was opened, whether you have practised, and which of its messages you have read. It sees nothing that you type before you send your report.",
  doNotShare:
    "Your receipt contains your figures. Until the embargo ends, share neither: no file, printout, link or square code.",
  fromHeadquarters: "From headquarters",
  /** These replace the states of a report without a receipt, if other numbers count. */
  correctionStates: {
    waiting: [
      "Your correction is NOT SENT",
      "Headquarters does not have your new numbers. Find a place with a signal and open this page there: it sends them by itself. Or call headquarters ☎.",
    ],
    unconfirmed: [
      "No receipt yet for your correction",
      "Headquarters may not have your new numbers. Keep this page open: it tries again until it says “Received”. If that takes long, call headquarters ☎.",
    ],
  },
  replacesUnsent: "Your earlier report has no receipt yet. What you send now follows it, and replaces it.",
  countsNow: "What counts now",
  earlierCounts: "Your earlier report still counts.",
  earlierCounted: "As far as this phone knows, your earlier report still counts.",
  otherStillCounts: "Other numbers count for your precinct.",
  unlessArrived: "Your correction may have arrived since. Only its receipt will tell.",
  itsCode: "Its code is",
  numbersWithoutReceipt: "Your numbers, still without a receipt",
  newCode: "Your correction has arrived, and has a new code.",
  crossOut: "If you wrote down the old one, cross it out:",
  begunNotSent: "You have typed numbers on this phone. They are not sent.",
  typedNotSent: "You have typed changes on this phone. They are not sent, and do not count.",
  typedInstead: (label: string, was: string, is: string) => `${label}: ${is} instead of ${was}.`,
  lookAtTyped: "Go on with them",
  discardTyped: "Discard them",
  reallyDiscard: "Discard what you have typed and not sent?",
  discardPhotograph: "Discard it",
  photographNotSent: "Your photograph is not sent yet. Send it below, or discard it.",
  photographWaits: "Your photograph has not arrived: headquarters cannot be reached. This page keeps trying.",
  otherGames: "The coin toss or draw is not the recorded one.",
  callSteps:
    "To report by telephone, have your paper sheet and a telephone code ready. You get two calls: a second person calls with the same word and takes your figures again. Your report is recorded after that call.",
  secondCall: "The first operator has your figures. The call records nothing until a second person takes them again.",
  callUnfinished: "The figures that you gave by telephone are not recorded yet. Wait for another call.",
  callNotRecorded: "Your call is not finished",
  waitForCode: "Both operators have taken your figures. Keep this page open until it shows their code.",
  callOrPage:
    "The figures that you gave by telephone are not recorded yet. Wait until headquarters finishes the call, or send them from this page.",
  sentSinceCall: "If headquarters calls to take your figures again, say that you have sent them from this page.",
  otherCounts: "Other figures count",
  beingSigned: "Both operators have your figures. They are recorded once this page shows a code.",
  entered:
    "Headquarters has recorded your precinct's report from a call or a photograph. Write this code on the paper sheet:",
  othersCount: "The report from the call or photograph is not the one that counts.",
  reviewOpen: "Reviewers still check your precinct.",
  noReviewOpen: "No review is open. If the figures that count are wrong, call headquarters.",
  seePrecinct: "See your precinct in the results",
  recordedAs: "That report was recorded with this code:",
  anotherCard: "Use another card",
  leftovers:
    "The chair's photograph or request from this phone has not arrived yet. Keep this page open. If this sentence stays, open her card again.",
  stillSending:
    "Numbers that were signed on this phone have no receipt yet. Keep this page open: it keeps sending them.",
  secretaryWaits: "The secretary's entry from this phone has no receipt yet. This page keeps sending it.",
  settled: {
    certified: "The results are certified.",
    decided: "Reviewers have decided on your precinct's report.",
    confirmed: "Your precinct's report is confirmed.",
    unknown: "",
  },
  needsReviewers: "What you send now replaces the report only if reviewers agree.",
  checkLater: (address: string) => `See at any time whether your numbers count: type the code at ${address}`,
  spareInUse:
    "Your precinct's spare card has been used. What you send with this card counts only if reviewers agree. Other numbers put your precinct under review. Use the spare card if you have it.",
  sendsWithSpare:
    "This is the spare card. Once it has sent a report, what the first card sends counts only if reviewers agree. Keep using this card.",
  signAgain:
    "The card that signed this report is no longer valid. With your spare or new card open, choose “Correct the report” and send again. Without a card, call headquarters ☎.",
  howToAnswer: "Wait for a call. Or open “Ask headquarters” below, and write your answer or leave your number.",
  answer: "Write your answer",
  sendAnswer: "Send the answer",
  isClosed: "Headquarters has closed the night. A report that came after that is marked as late.",
  afterClose: "Headquarters has closed the night. You can still send your report, but it is marked as late.",
  cardRefused:
    "Headquarters does not accept this card now. It may have been replaced. Use your spare card, or call headquarters ☎.",
  afterCertification:
    "The results are certified. You get a receipt, but your report counts only if two reviewers agree.",
  reviewersDecide:
    "The results were certified before it came. Two reviewers decide whether it counts. Call headquarters ☎.",
  addedSinceBegun: (names: string) => `New on the list of candidates: ${names}. Enter their numbers, or 0.`,
  addedSinceSigned: (names: string) =>
    `New on the list of candidates: ${names}. Your report lacks their numbers. Send a correction, even if they are 0.`,
  certified: "Results have been certified before. A change may need a new certification, so tell headquarters too.",
  /** The headings for a report that did not come from this phone. */
  recorded: {
    unknown: "Your precinct has reported",
    counts: "Your precinct has reported. The report counts.",
    verified: "Your precinct has reported. Confirmed.",
    review: "Your precinct has reported. Under review.",
  },
  mayLag: "A change at headquarters can take a minute to appear here.",
  unchecked: "This page could not check just now whether your report counts. It keeps trying.",
  sendAgain: "Send the same numbers again",
  sentAgain: "Headquarters gave a new receipt. This page checks your numbers in a moment.",
  notSentAgain: "Your numbers were not accepted again. Try once more, or call headquarters ☎.",
  withoutCode: [
    "Somebody gave numbers by telephone",
    "Headquarters took them without a code, and they count. Send your own now, even if they are the same. If you did not call, tell headquarters too.",
    "Send my numbers",
  ],
  recordedNext:
    "You need not send it again. If the numbers below are not those on your paper sheet, correct the report.",
  recordedUnread: "You need not send it again. Its numbers appear here once this page has read them.",
  figuresThatCount: (time: string) => `The numbers that count, signed at ${time}`,
  reviewOfOwn: "The numbers of the report do not fit together.",
  /** The reasons for a review that her own numbers do not show, by the codes of their findings. */
  reviewFor: table({
    E_attest_differs: "Your secretary or somebody else read other numbers on the paper sheet.",
    E_rival_differs: "Another report of your precinct had other numbers.",
    E_duplicate_row: "Another precinct reported exactly the same numbers.",
    E_missing_group: "The report lacks a candidate who was added later.",
    E_asked: "Headquarters has a question for you.",
  }),
  reviewOfPrecinct: "Headquarters is checking your precinct's report.",
  photographIfRight: "If the paper says the same, photograph it",
  morePhotographs: "Send a photograph of the sheet",
  keepReceipt: "Print or save the receipt",
  changes: (time: string) => `Differences from the recorded figures, signed at ${time}`,
  changed: (label: string, was: string, is: string) => `${label}: you send ${is} instead of ${was}.`,
  sameCounts: "The numbers that count are the same as yours.",
  keepFigure: (figure: string) => `Keep ${figure}`,
  changesNothing: (time: string) => `The recorded figures, signed at ${time}, are the same as these.`,
  notCompared: "This page cannot compare with the recorded figures right now. You can send all the same.",
  checkEntered: "Check the figures that were recorded",
  sending: "Sending your request …",
  haveRead: "I have read this",
  earlierMessages: (count: number) => `Earlier messages from headquarters (${count})`,
  messageAt: (time: string) => `To chairs, ${time}`,
  answerAt: (time: string) => `Reply to what you wrote, ${time}`,
  question: "Or write a question",
  questionHint: "The answer appears on this page, or headquarters calls you.",
  askQuestion: "Send the question",
  youAsk: "You wrote:",
  answerComes: "Headquarters has not replied yet.",
  readyOffline:
    "Ready without a network: this browser has your card and your sheet. A private window forgets them when it is closed. Use the same browser on the night, and open this page again that day: some phones forget it after a week.",
  notOpen: (opens: string) =>
    `The night begins on ${opens}. A report that you send now is not practice: it counts as your precinct's result.`,
  areReal: "These are the real results",
  isTrial: (opens: string) => `The night begins on ${opens}. What you send now is a trial: it does not count.`,
  trialReceived: "Received as a trial. It does not count.",
  afterTrial: "On the night, send the real numbers. If these are real already, call headquarters ☎.",
  wasTrial: (at: string) => `What this phone signed at ${at} was a trial, and does not count. Send tonight's numbers.`,
  lookAtPhotograph: (pages: number) =>
    pages === 1
      ? "Can you read every number? Nothing is sent yet."
      : `There are ${pages} pages. Can you read every number? Nothing is sent yet.`,
  page: (number: number) => `Page ${number} of your photograph`,
  sentOtherSheet: "The photograph was sent, but that sheet was not printed for you. If you have your own, send it too.",
  sentWithout: (page: number) => `The photograph was sent without page ${page}. If you can, send all pages together.`,
  sendPhotograph: "Yes, send it",
  sendAnyway: "Send it anyway",
  checkingPhotograph: "Checking the photograph …",
  checkCorners: "Check that all four corners of your sheet are in the picture.",
  addPage: (number: number) =>
    `Page ${number} of your sheet is missing. Photograph it too: all pages are sent together.`,
  photographWarning: {
    dark: "The photograph is too dark. Take another one in better light.",
    "cut off": "Part of the sheet is cut off or covered. Take another photograph that shows all four black squares.",
    blurred: "The square code is blurred or covered. Hold the phone still and take another photograph.",
    precinct: "This sheet was printed for another precinct. Check the name at its top.",
    election: "This sheet was printed for another election or a rehearsal. Check that it is tonight's sheet.",
  },
};

export const es: typeof en = {
  told: "La sede ve cuándo se abrió esta tarjeta, si usted practicó y qué mensajes ha leído. No ve nada de lo que escriba antes de enviar el reporte.",
  doNotShare:
    "Su recibo contiene sus cifras. No comparta ni las cifras ni el recibo hasta que termine el embargo: ni archivo, ni impresión, ni enlace, ni código cuadrado.",
  fromHeadquarters: "De la sede",
  correctionStates: {
    waiting: [
      "Su corrección NO ESTÁ ENVIADA",
      "La sede no tiene sus nuevos números. Busque un lugar con señal y abra allí esta página: los envía sola. O llame a la sede ☎.",
    ],
    unconfirmed: [
      "Su corrección aún no tiene recibo",
      "Es posible que la sede no tenga sus nuevos números. No cierre esta página: lo intenta otra vez hasta que diga «Recibido». Si tarda mucho, llame a la sede ☎.",
    ],
  },
  replacesUnsent: "Su reporte anterior aún no tiene recibo. Lo que envíe ahora va después y lo reemplaza.",
  countsNow: "Lo que cuenta ahora",
  earlierCounts: "Su reporte anterior sigue contando.",
  earlierCounted: "Hasta donde sabe este teléfono, su reporte anterior sigue contando.",
  otherStillCounts: "Para su precinto cuentan otros números.",
  unlessArrived: "Puede que su corrección ya haya llegado. Solo su recibo lo dirá.",
  itsCode: "Su código es",
  numbersWithoutReceipt: "Sus números, aún sin recibo",
  newCode: "Su corrección llegó y tiene un código nuevo.",
  crossOut: "Si anotó el anterior, táchelo:",
  begunNotSent: "Escribió números en este teléfono. No están enviados.",
  typedNotSent: "Escribió cambios en este teléfono. No están enviados y no cuentan.",
  typedInstead: (label, was, is) => `${label}: ${is} en lugar de ${was}.`,
  lookAtTyped: "Seguir con ellos",
  discardTyped: "Descartarlos",
  reallyDiscard: "¿Descartar lo que escribió y no envió?",
  photographNotSent: "Su foto aún no está enviada. Envíela más abajo o descártela.",
  photographWaits: "Su foto no ha llegado: no hay conexión con la sede. Esta página sigue intentándolo.",
  discardPhotograph: "Descartarla",
  otherGames: "El sorteo no es el que está registrado.",
  callSteps:
    "Para reportar por teléfono, tenga a mano su hoja de papel y un código telefónico. Recibirá dos llamadas: una segunda persona llama con la misma palabra y toma sus cifras otra vez. Su reporte se registra después de esa llamada.",
  secondCall:
    "El primer operador tiene sus cifras. La llamada no registra nada hasta que una segunda persona las toma otra vez.",
  callUnfinished: "Las cifras que dio por teléfono aún no están registradas. Espere otra llamada.",
  callNotRecorded: "Su llamada no ha terminado",
  waitForCode: "Los dos operadores tomaron sus cifras. No cierre esta página hasta que muestre su código.",
  callOrPage:
    "Las cifras que dio por teléfono aún no están registradas. Espere a que la sede termine la llamada, o envíelas desde esta página.",
  sentSinceCall: "Si la sede llama para tomar sus cifras otra vez, diga que ya las envió desde esta página.",
  otherCounts: "Cuentan otras cifras",
  beingSigned: "Los dos operadores tienen sus cifras. Están registradas cuando esta página muestre un código.",
  entered:
    "La sede registró el reporte de su precinto a partir de una llamada o una foto. Escriba este código en la hoja de papel:",
  othersCount: "El reporte de la llamada o la foto no es el que cuenta.",
  reviewOpen: "Los revisores aún comprueban su precinto.",
  noReviewOpen: "No hay ninguna revisión abierta. Si las cifras que cuentan están mal, llame a la sede.",
  seePrecinct: "Ver su precinto en los resultados",
  recordedAs: "Ese reporte se registró con este código:",
  anotherCard: "Usar otra tarjeta",
  leftovers:
    "La foto o la petición del presidente hecha en este teléfono aún no ha llegado. No cierre esta página. Si este aviso sigue, abra otra vez su tarjeta.",
  stillSending:
    "Hay números firmados en este teléfono que aún no tienen recibo. No cierre esta página: sigue enviándolos.",
  secretaryWaits:
    "El registro del secretario hecho en este teléfono aún no tiene recibo. Esta página sigue enviándolo.",
  settled: {
    certified: "Los resultados están certificados.",
    decided: "Los revisores ya decidieron sobre el reporte de su precinto.",
    confirmed: "El reporte de su precinto está confirmado.",
    unknown: "",
  },
  needsReviewers: "Lo que envíe ahora solo reemplaza el reporte si los revisores están de acuerdo.",
  checkLater: (address) => `Vea en cualquier momento si sus números cuentan: escriba el código en ${address}`,
  spareInUse:
    "Ya se usó la tarjeta de repuesto de su precinto. Lo que envíe con esta tarjeta solo cuenta si los revisores están de acuerdo. Si envía otros números, su precinto queda en revisión. Use la de repuesto si la tiene.",
  sendsWithSpare:
    "Esta es la tarjeta de repuesto. Después de enviar un reporte con ella, lo que envíe la primera tarjeta solo cuenta si los revisores están de acuerdo. Siga usando esta tarjeta.",
  signAgain:
    "La tarjeta que firmó este reporte ya no es válida. Con su tarjeta de repuesto o la nueva abierta, elija “Corregir el reporte” y envíe otra vez. Si no tiene tarjeta, llame a la sede ☎.",
  howToAnswer: "Espere una llamada. O abra “Preguntar a la sede” abajo, y escriba su respuesta o deje su número.",
  answer: "Escriba su respuesta",
  sendAnswer: "Enviar la respuesta",
  isClosed: "La sede cerró la noche. Un reporte que llegó después se marca como tardío.",
  afterClose: "La sede ya cerró la noche. Aún puede enviar su reporte, pero se marca como tardío.",
  cardRefused:
    "La sede no acepta esta tarjeta ahora. Puede que la hayan reemplazado. Use su tarjeta de repuesto o llame a la sede ☎.",
  afterCertification:
    "Los resultados están certificados. Recibirá un comprobante, pero su reporte solo cuenta si dos revisores están de acuerdo.",
  reviewersDecide:
    "Los resultados se certificaron antes de que llegara. Dos revisores deciden si cuenta. Llame a la sede ☎.",
  addedSinceBegun: (names) => `Se añadió a la lista de candidatos: ${names}. Escriba sus números, o 0.`,
  addedSinceSigned: (names) =>
    `Se añadió a la lista de candidatos: ${names}. Faltan sus números en el reporte. Envíe una corrección, aunque sean 0.`,
  certified:
    "Ya se certificaron resultados antes. Un cambio puede requerir otra certificación, así que avise también a la sede.",
  recorded: {
    unknown: "Su precinto ya reportó",
    counts: "Su precinto ya reportó. El reporte cuenta.",
    verified: "Su precinto ya reportó. Confirmado.",
    review: "Su precinto ya reportó. En revisión.",
  },
  mayLag: "Un cambio en la sede puede tardar un minuto en aparecer aquí.",
  unchecked: "Esta página no pudo comprobar ahora si su reporte cuenta. Sigue intentándolo.",
  sendAgain: "Enviar los mismos números otra vez",
  sentAgain: "La sede dio un recibo nuevo. Esta página comprobará sus números en un momento.",
  notSentAgain: "Sus números no fueron aceptados de nuevo. Inténtelo otra vez o llame a la sede ☎.",
  withoutCode: [
    "Alguien dio números por teléfono",
    "La sede los anotó sin código, y cuentan. Envíe ahora los suyos, aunque sean iguales. Si usted no llamó, avise también a la sede.",
    "Enviar mis números",
  ],
  recordedNext:
    "No hace falta enviarlo de nuevo. Si los números de abajo no son los de su hoja de papel, corrija el reporte.",
  recordedUnread: "No hace falta enviarlo de nuevo. Sus números aparecen aquí cuando esta página los haya leído.",
  figuresThatCount: (time) => `Los números que cuentan, firmados a las ${time}`,
  reviewOfOwn: "Los números del reporte no cuadran.",
  reviewFor: {
    E_attest_differs: "Su secretario u otra persona leyó otros números en la hoja de papel.",
    E_rival_differs: "Otro reporte de su precinto tenía otros números.",
    E_duplicate_row: "Otro precinto reportó exactamente los mismos números.",
    E_missing_group: "En el reporte falta un candidato que se añadió después.",
    E_asked: "La sede tiene una pregunta para usted.",
  },
  reviewOfPrecinct: "La sede está revisando el reporte de su precinto.",
  photographIfRight: "Si el papel dice lo mismo, tómele una foto",
  morePhotographs: "Enviar una foto de la hoja",
  keepReceipt: "Imprimir o guardar el recibo",
  changes: (time) => `Diferencias con las cifras registradas, firmadas a las ${time}`,
  changed: (label, was, is) => `${label}: usted envía ${is} en lugar de ${was}.`,
  sameCounts: "Los números que cuentan son iguales a los suyos.",
  keepFigure: (figure) => `Dejar ${figure}`,
  changesNothing: (time) => `Las cifras registradas, firmadas a las ${time}, son iguales a estas.`,
  notCompared: "Ahora esta página no puede comparar con las cifras registradas. Puede enviar de todos modos.",
  checkEntered: "Comprobar las cifras registradas",
  sending: "Enviando su petición …",
  haveRead: "Lo he leído",
  earlierMessages: (count) => `Mensajes anteriores de la sede (${count})`,
  messageAt: (time) => `A los presidentes, ${time}`,
  answerAt: (time) => `Respuesta a lo que escribió, ${time}`,
  question: "O escriba una pregunta",
  questionHint: "La respuesta aparece en esta página, o la sede le llama.",
  askQuestion: "Enviar la pregunta",
  youAsk: "Usted escribió:",
  answerComes: "Todavía no hay respuesta.",
  readyOffline:
    "Lista sin conexión: este navegador tiene su tarjeta y su hoja. Una ventana privada las olvida al cerrarse. Use el mismo navegador esa noche, y abra esta página otra vez ese día: algunos teléfonos la olvidan tras una semana.",
  notOpen: (opens) =>
    `La noche empieza el ${opens}. Un reporte que envíe ahora no es una práctica: cuenta como el resultado de su precinto.`,
  areReal: "Estos son los resultados reales",
  isTrial: (opens) => `La noche empieza el ${opens}. Lo que envíe ahora es una prueba: no cuenta.`,
  trialReceived: "Recibido como prueba. No cuenta.",
  afterTrial: "Esa noche, envíe los números reales. Si estos ya son los reales, llame a la sede ☎.",
  wasTrial: (at) => `Lo que se firmó en este teléfono (${at}) fue una prueba y no cuenta. Envíe los números de hoy.`,
  lookAtPhotograph: (pages) =>
    pages === 1
      ? "¿Se leen todos los números? Aún no se ha enviado nada."
      : `Hay ${pages} páginas. ¿Se leen todos los números? Aún no se ha enviado nada.`,
  page: (number) => `Página ${number} de su foto`,
  sentOtherSheet: "La foto se envió, pero esa hoja no se imprimió para usted. Si tiene la suya, envíela también.",
  sentWithout: (page) => `La foto se envió sin la página ${page}. Si puede, envíe todas las páginas juntas.`,
  sendPhotograph: "Sí, enviarla",
  sendAnyway: "Enviarla de todos modos",
  checkingPhotograph: "Comprobando la foto …",
  checkCorners: "Compruebe que las cuatro esquinas de su hoja salen en la foto.",
  addPage: (number) => `Falta la página ${number} de su hoja. Fotografíela también: todas se envían juntas.`,
  photographWarning: {
    dark: "La foto está demasiado oscura. Tome otra con más luz.",
    "cut off": "Parte de la hoja está cortada o tapada. Tome otra foto en la que se vean los cuatro cuadrados negros.",
    blurred: "El código cuadrado está borroso o tapado. Tome otra foto sin mover el teléfono.",
    precinct: "Esta hoja se imprimió para otro precinto. Compruebe el nombre del encabezado.",
    election: "Esta hoja se imprimió para otra elección o un ensayo. Compruebe que es la hoja de esta noche.",
  },
};

export const say = language === "es" ? es : en;
