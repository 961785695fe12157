/** The texts of the checklist before the night. */
import { count, day, language, time } from "../../shared/words/index.ts";

const en = {
  title: "Readiness",
  verdicts: { ready: "Ready for the night", not_proven: "Not proven ready", not_ready: "Not ready" },
  summary: (proven: number, missing: number, unchecked: number): string =>
    `${proven} proven, ${missing} missing, ${unchecked} not checked.`,
  rehearsal: "This is a rehearsal. Check the live election separately.",
  noSafeguards:
    "This election has no safeguards, and they cannot be added: one chair can change a confirmed or certified result.",
  states: { proven: "proven", missing: "missing", not_checked: "not checked" },
  topics: {
    nodes: "A healthy cluster",
    phones: "Certificates that phones accept",
    build: "A frozen build",
    backup: "A recent backup",
    canary: "A canary (a test report every minute)",
    alerts: "Alerts that reach somebody",
    chairs: "Chairs who have practised",
    staff: "People for each role",
  },
  remedy: "To do:",
  asOf: (at: Date): string => `as of ${day(at)}, ${time(at)}`,
  outside:
    "An administrator checks the cluster, certificates, backups and alerts with `tally doctor --readiness`. " +
    "With `--key ADMIN.key` the findings appear here for a day.",
  unknown: "Readiness is unknown, because no node has sent the checklist.",
  byCounty: "Chairs by county",
  columns: { name: "County", chairs: "Chairs", opened: "Card opened", practised: "Practised", lacking: "More needed" },
  behind: (behind: number, all: number): string =>
    `Counties in which more chairs must practise: ${count(behind)} of ${count(all)}.`,
  showChairs: "Open the lists of chairs",
};

const es: typeof en = {
  title: "Preparación",
  verdicts: { ready: "Todo listo para la noche", not_proven: "Faltan comprobaciones", not_ready: "No está todo listo" },
  summary: (proven: number, missing: number, unchecked: number): string =>
    `Comprobados: ${proven}. Faltan: ${missing}. Sin comprobar: ${unchecked}.`,
  rehearsal: "Esto es un ensayo. Compruebe la elección real por separado.",
  noSafeguards:
    "Esta elección no tiene salvaguardas, y no se pueden añadir: un presidente puede cambiar por sí solo un resultado confirmado o certificado.",
  states: { proven: "comprobado", missing: "falta", not_checked: "sin comprobar" },
  topics: {
    nodes: "Nodos en buen estado",
    phones: "Certificados que los teléfonos aceptan",
    build: "Una versión fijada",
    backup: "Una copia de seguridad reciente",
    canary: "Un informe de prueba cada minuto",
    alerts: "Alertas que llegan a alguien",
    chairs: "Presidentes que han practicado",
    staff: "Personas para cada función",
  },
  remedy: "Qué hacer:",
  asOf: (at: Date): string => `estado del ${day(at)}, ${time(at)}`,
  outside:
    "Un administrador comprueba nodos, certificados, copias y alertas con `tally doctor --readiness`. " +
    "Con `--key ADMIN.key` los resultados aparecen aquí durante un día. Los detalles están en inglés.",
  unknown: "No se sabe si todo está listo, porque ningún nodo ha enviado la lista.",
  byCounty: "Presidentes por condado",
  columns: { name: "Condado", chairs: "Total", opened: "Tarjeta abierta", practised: "Practicaron", lacking: "Faltan" },
  behind: (behind: number, all: number): string =>
    `Condados donde deben practicar más presidentes: ${count(behind)} de ${count(all)}.`,
  showChairs: "Abrir las listas de presidentes",
};

export const say: typeof en = language === "es" ? es : en;
export { en, es };
