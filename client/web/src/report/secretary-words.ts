/** The texts of the secretary's page, in addition to those of the chair's. */
import { language } from "../shared/words/report/index.ts";

export const en = {
  title: "Secretary's entry",
  lede: "Copy the numbers from the paper sheet, not from the chair's phone. The two entries are compared. It does not matter who sends first.",
  effect: "Your numbers are compared with the chair's report. If they differ, your precinct goes under review.",
  replaces: "This replaces your earlier entry. It does not change the chair's report.",
  notOpen: (opens: string) =>
    `The night begins on ${opens}. An entry that you send now is not practice: it is compared with the chair's report.`,
  chairWaits: "The chair's report from this phone has no receipt yet. This page keeps sending it.",
  code: "The code of your entry",
  newCode: "The new code of your corrected entry",
  earlierStands: "Until this one arrives, your earlier entry is the one that is compared.",
  differsIn: (contest: string) => `The numbers differ in: ${contest}`,
  correct: "Correct my entry",
  revoked: ["Not accepted", "This card is no longer valid. For a new one, call headquarters ☎."],
  /** A heading, and what happens next. `entryStandingIn` says when each applies. */
  states: {
    waiting: [
      "NOT SENT",
      "Headquarters does not have your numbers. Find a place with a signal and open this page there: it sends them by itself.",
    ],
    refused: ["Not accepted", "Correct your entry, or call headquarters ☎."],
    unknown: [
      "Received. Not compared yet.",
      "Keep this page open until it says whether your numbers agree with the chair's. If that takes more than a minute, call headquarters ☎.",
    ],
    none: [
      "Received. Waiting for the chair's report.",
      "No report counts for your precinct now, and your entry does not take its place. When the chair reports, this page says whether you agree.",
    ],
    verified: ["Confirmed", "Your numbers are the same as in your precinct's report. You are done. Thank you."],
    same: [
      "Received. The numbers agree.",
      "The precinct does not count as confirmed yet, for example because reviewers changed its numbers or the spare card was used. You are done.",
    ],
    review: [
      "The numbers agree. Under review.",
      "Reviewers still look at your precinct, for example because an earlier entry differed. Have the paper sheet at hand.",
    ],
    rival: [
      "Received, but the numbers differ.",
      "Your precinct's report has other numbers. Compare yours with the paper sheet. If you mistyped, correct your entry. If not, ask the chair to compare the report. If both stay as they are, headquarters decides.",
    ],
    declined: [
      "Received, but reviewers kept other numbers.",
      "Compare your numbers with the paper sheet. If they are right, call headquarters ☎.",
    ],
    replaced: [
      "Received, and corrected since.",
      "A later entry was signed with your card. If you do not know of it, call headquarters ☎.",
    ],
  },
};

export const es: typeof en = {
  title: "Registro del secretario",
  lede: "Copie los números de la hoja de papel, no del teléfono del presidente. Los dos registros se comparan. No importa quién envía primero.",
  effect: "Sus números se comparan con el reporte del presidente. Si no coinciden, su precinto pasa a revisión.",
  replaces: "Esto reemplaza su registro anterior. No cambia el reporte del presidente.",
  notOpen: (opens) =>
    `La noche empieza el ${opens}. Lo que envíe ahora no es una práctica: se compara con el reporte del presidente.`,
  chairWaits: "El reporte del presidente hecho en este teléfono aún no tiene recibo. Esta página sigue enviándolo.",
  code: "El código de su registro",
  newCode: "El nuevo código de su registro corregido",
  earlierStands: "Hasta que llegue este, se compara su registro anterior.",
  differsIn: (contest) => `Los números no coinciden en: ${contest}`,
  correct: "Corregir mi registro",
  revoked: ["No aceptado", "Esta tarjeta ya no es válida. Para recibir otra, llame a la sede ☎."],
  states: {
    waiting: [
      "NO ENVIADO",
      "La sede no tiene sus números. Busque un lugar con señal y abra allí esta página: los envía sola.",
    ],
    refused: ["No aceptado", "Corrija su registro o llame a la sede ☎."],
    unknown: [
      "Recibido. Aún sin comparar.",
      "No cierre esta página hasta que diga si sus números coinciden con los del presidente. Si tarda más de un minuto, llame a la sede ☎.",
    ],
    none: [
      "Recibido. Falta el reporte del presidente.",
      "Ahora no cuenta ningún reporte de su precinto, y su registro no lo sustituye. Cuando el presidente reporte, esta página dirá si coinciden.",
    ],
    verified: ["Confirmado", "Sus números son los mismos que los del reporte de su precinto. Ya terminó. Gracias."],
    same: [
      "Recibido. Los números coinciden.",
      "El precinto aún no cuenta como confirmado, por ejemplo porque los revisores cambiaron sus números o se usó la tarjeta de repuesto. Usted ya terminó.",
    ],
    review: [
      "Los números coinciden. En revisión.",
      "Los revisores aún examinan su precinto, por ejemplo porque una entrada anterior era distinta. Tenga a mano la hoja de papel.",
    ],
    rival: [
      "Recibido, pero los números no coinciden.",
      "El reporte de su precinto tiene otros números. Compare los suyos con la hoja de papel. Si se equivocó, corrija su registro. Si no, pida al presidente que compare el reporte. Si ninguno cambia, decide la sede.",
    ],
    declined: [
      "Recibido, pero los revisores dejaron otros números.",
      "Compare sus números con la hoja de papel. Si están bien, llame a la sede ☎.",
    ],
    replaced: [
      "Recibido, y corregido después.",
      "Se firmó un registro más reciente con su tarjeta. Si usted no sabe nada de eso, llame a la sede ☎.",
    ],
  },
};

export const say = language === "es" ? es : en;
