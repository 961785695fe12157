/** The steps of a verification in Spanish. */
import type { Sentences } from "../../../verifier/src/sentences.ts";

const ROLES: Record<string, string> = {
  admin: "administración", authority: "autoridad", observer: "observación", operator: "captura", publisher: "publicación", registrar: "registro de claves", reviewer: "revisión",
};

const WHY = {
  wrong_count: "no tiene las firmas que necesita", wrong_signer: "firmó alguien que no puede firmar un reporte así", bad_signature: "una firma no corresponde al reporte",
};

export const spanish: Sentences = {
  placed: (index, size) => `El reporte es la entrada ${index} de un registro que tenía ${size} entradas cuando se hizo este recibo.`,
  outside: (index, size) => `No existe la entrada ${index} en un registro de ${size} entradas.`,
  ownLog: (origin, election, manifest) => `El registro es \`${origin}\`, el de la elección ${election}; las claves son las del manifiesto ${manifest}.`,
  tooSmall: (origin, size) => `El registro \`${origin}\` no puede haber tenido solo ${size} hojas.`,
  otherLog: (origin, own) => `El recibo es del registro \`${origin}\`; el de esta elección es \`${own}\`.`,
  notOwnLog: "No se comprobó: el registro no es el de esta elección.",
  included: (hashes, code) => `${hashes === 1 ? "1 hash lleva" : `${hashes} hashes llevan`} del reporte a la raíz del registro, así que el registro lo tiene exactamente como se muestra aquí. Su código es ${code}.`,
  notIncluded: "Los hashes no llevan del reporte a la raíz: el registro no lo contiene como se muestra aquí.",
  logSigned: (nodes) => `El estado del registro está firmado ${nodes.length === 0 ? "con la clave propia del registro" : nodes.map((node) => `por el nodo ${node}`).join(", ")}.`,
  logSignedBadly: (name) => `La firma del registro, \`${name}\`, no es válida.`,
  logNotSigned: "Ningún nodo conocido firmó por el registro.",
  cosigned: (nodes, all, need, witnesses) =>
    `${nodes.length} de ${all} nodos (${nodes.join(", ")}) confirman que tienen todas las entradas hasta ese punto; se necesitan ${need}. `
    + (witnesses.length === 0 ? "Ningún testigo externo ha firmado todavía." : `Testigos externos que firmaron: ${witnesses.join(", ")}.`),
  cosignedBadly: (name) => `La firma adicional de \`${name}\` no es válida.`,
  unknownLine: (name, id) => `Se ignoró una línea de \`${name}\`: no se conoce su clave ${id}.`,
  uncountedLine: (name, manifest) => `\`${name}\` también firmó; el manifiesto ${manifest} no lo cuenta.`,
  strangeLine: "Se ignoró una línea: tiene un nombre que ninguna clave puede tener aquí, o repite el de otra línea.",
  hashAlone: "No se comprobó: el recibo nombra el reporte solo por su hash.",
  unknownKind: (kind) => `No se comprobó: la entrada es del tipo \`${kind}\`, que este programa no conoce.`,
  malformed: () => "El reporte no es uno que el registro acepte.",
  otherElection: (election) => `El reporte es de otra elección o de un ensayo: no lleva la huella de ${election}.`,
  note: (type, unit, election) => `Es una nota de tipo ${type}${unit === null ? "" : ` sobre la unidad ${unit},`} de la elección ${election}.`,
  report: (seq, unit, name, election, totals) =>
    `Es ${seq === null ? "el primer reporte" : `el reporte ${seq}, una corrección,`} de la unidad ${unit}${name === undefined ? "" : ` (${name})`} para la elección ${election}${totals === null ? "" : `: ${totals}`}.`,
  people: (attendees, first, final) => `${attendees} personas registradas, ${first} en la primera alineación, ${final} en la alineación final`,
  noReport: "No se comprobó: no hay reporte que mirar.",
  unknownSigners: "No se comprobó quién la firmó, porque este programa no sabe quién puede hacerlo.",
  derived: "Nadie firma los totales calculados: los nodos los calculan, y cualquiera puede hacerlo.",
  refused: (why, name) => `Las firmas del reporte no son válidas: ${WHY[why]}${name === null ? "" : ` (\`${name}\`)`}.`,
  noManifest: "No se comprobó: falta el manifiesto que nombra a quienes firman.",
  unknownKey: (name, manifest) => `No se comprobó: la clave \`${name}\` no está en el manifiesto ${manifest} ni en su lista de claves. Quizás se registró después.`,
  signedBy: (people) => `Firmado por ${people.join(" y ")}.`,
  official: (name, role) => `${name}, con la función de ${ROLES[role] ?? role}`,
  local: (slot, unit) => `${slot === "s" ? "la secretaría" : "la presidencia"} de la unidad ${unit}${slot === "b" ? ", con la clave de reserva sellada" : ""}`,
};
