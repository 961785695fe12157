/** The nodes' warnings about an act in Spanish. */
import { one } from "../../shared/words/forms.ts";
import type { en } from "./en.ts";

export const es: typeof en = {
  quoted: (name) => `«${name}»`,
  records: {
    report: "reporte",
    "report of a closed precinct": "reporte de un precinto cerrado",
    "paper sheet": "hoja de papel",
    "second entry": "segunda toma",
    dispute: "impugnación",
    "upheld dispute": "impugnación aceptada",
    recanvass: "nueva lectura",
    recount: "recuento",
    correction: "corrección",
  },
  codes: {
    overtaken: ({ names, time }) =>
      `${names === "" ? "Se retuvieron o certificaron resultados, se revocó una clave, o se recuperó el registro," : `${names} recibió un registro nuevo`} a las ${time}, después de la primera firma. Esto ya no se puede firmar; empiece de nuevo si sigue siendo correcto.`,
    totals_outdated: () =>
      "Los resultados o los nombres han cambiado desde los totales del registro. Primero cierre la noche, aunque ya la haya cerrado, y luego certifique.",
    key_files_only: () =>
      "Una tarjeta no puede firmar esto. Solo los custodios de claves certifican, y solo ellos deciden después. Dígale a un custodio lo que quería hacer.",
    key_holders_certify: () =>
      "Tras el cierre, pida a dos custodios de claves que certifiquen. Lo hacen con sus propios archivos, en la computadora de la elección.",
    embargoed: () => "Bajo el embargo de esta elección, esta parte no se puede mostrar sola. Puede mostrar todo.",
    amendment_refused: ({ text }) => `Los nodos rechazarían esta enmienda: ${text}.`,
    test_line_votes: () =>
      "Los totales del registro incluyen votos de la línea de prueba. Dos registradores anulan su reporte con «tally void»; después cierre la noche otra vez.",
    private_data: () =>
      "No se firmó nada. El motivo sería público para siempre, y tiene un teléfono, un correo o el nombre de un presidente o voluntario. Quítelo; escriba por ejemplo «llamé al presidente».",
    refused: ({ text }) => `Los nodos rechazarían esto: ${text}.`,
    may_undo: ({ names, time }) =>
      `${names === "" ? "Se decidió lo contrario" : `${names} recibió un registro nuevo`} a las ${time}, después de la primera firma. Firmar lo deshace.`,
    signed_ahead: () => "El reloj de la primera firma va adelantado, así que una retención quizá no anule esto.",
    ends_embargo: ({ names }) =>
      `Esto termina el embargo. Todos los reportes se hacen públicos y las copias no se pueden retirar; asegúrese de que ninguna sala siga votando.${names === "" ? "" : " Cualquiera podrá leer también las cifras que queden fuera de los totales."}`,
    before_planned_time: ({ time }) => `Es demasiado pronto: la publicación está prevista a las ${time}.`,
    closes_night: () =>
      "La noche sigue abierta. Certificar la cierra definitivamente: los reportes posteriores se marcan como tardíos.",
    totals_guessable: () =>
      "Esto escribe un hash de los totales en el registro. Con pocos candidatos y condados permite adivinar los totales, a pesar del embargo.",
    breaks_rule: ({ count }) => `Reglas que incumplen las cifras nuevas: ${count}.`,
    changes_leader: ({ names }) => `Esto cambia el desenlace.${names === "" ? "" : ` Nuevo: ${names}.`}`,
    claim_decides: ({ names }) => `Las otras cifras cambiarían el desenlace. En inglés: ${names}.`,
    changes_certified: () =>
      "Los resultados están certificados. La página de resultados los llamará corregidos hasta que los publicadores certifiquen de nuevo.",
    hides_certified: () =>
      "Los resultados están certificados. Mientras alguno quede fuera, la página de resultados los llama no oficiales.",
    merged_after_report: ({ names }) => `${names} ya ha reportado; su reporte valdrá para los dos.`,
    merges_open: ({ count, names }) =>
      `Precintos fusionados tras anularse su reporte: ${count} (${names}). El reporte que cuenta para los dos es anterior a la fusión, y pueden faltarle sus votos.`,
    no_leader: ({ names }) =>
      `Las cifras de ${names} no pueden ser correctas. Donde sean decisivas, el acta no dirá quién va primero.`,
    paper_unchecked: ({ count }) =>
      `${one(count, "precinto aún no está confirmado", "precintos aún no están confirmados")} con su papel.`,
    unreported: ({ count }) => `${one(count, "precinto no ha", "precintos no han")} reportado.`,
    under_review: ({ count }) =>
      `${one(count, "precinto está en revisión, o se pidió una", "precintos están en revisión, o se pidió una")}.`,
    withheld: ({ count }) =>
      `Incluidos, pero sin publicar: ${count}. La página de resultados dice «certificados» solo cuando los muestra todos.`,
    early_reports: ({ count, names }) =>
      `Reportes que llegaron antes de empezar la noche: ${count}. Cuentan. Pregunte a sus presidentes; dos registradores pueden anular un reporte de prueba. ${names}`,
    trials: ({ count, names }) =>
      `La noche no ha empezado. Precintos que enviaron pruebas en las últimas doce horas: ${count} (${names}). Las pruebas no cuentan.`,
    opens_night: ({ count, names }) =>
      `Esto abre la noche antes de su fecha, para siempre: desde ahora cuenta todo reporte.${names === "" ? "" : ` Precintos cuyas pruebas pasan a contar: ${count} (${names}).`}`,
    late_reports: ({ count, names }) =>
      `Precintos cuyas cifras llegaron o se eligieron tras el primer cierre: ${count} (${names}). Cuentan, y pueden haber cambiado el desenlace.`,
    outcomes_open: ({ names }) =>
      `Los precintos que faltan o están abiertos aún pueden cambiar el desenlace de: ${names}.`,
    contrary_records: ({ count, names }) =>
      `Registros firmados que difieren de las cifras que cuentan y no están resueltos: ${count}. El acta los enumerará. ${names}`,
    ends_certification: () => "Esta clave firmó la certificación, así que los resultados dejan de ser oficiales.",
    rivals_waiting: ({ count, names }) => `Reportes que esperan a los revisores y no cuentan: ${count}. ${names}`,
    decisions_waiting: ({ count }) => `${one(count, "decisión espera", "decisiones esperan")} al segundo revisor.`,
    disputes_open: ({ count }) => `${one(count, "precinto tiene", "precintos tienen")} una impugnación sin respuesta.`,
    calls_open: ({ count }) =>
      `${one(count, "llamada está abierta o espera", "llamadas están abiertas o esperan")} al segundo operador.`,
    photographs_open: ({ count }) => `${one(count, "foto espera", "fotos esperan")} su primera o segunda lectura.`,
    few_keys: ({ names }) => `Quedarán menos de dos claves para esta función: ${names}.`,
    no_reader: () => "No quedará ningún lector, y el servicio de copias necesita uno bajo el embargo.",
    other_key_stays: ({ names }) => `Otra clave sigue siendo válida junto a la nueva: ${names}.`,
    stays_public: ({ names }) => `Siguen siendo públicos, porque se mostraron por su nombre: ${names}.`,
    stays_withheld: ({ names }) => `Siguen fuera de los totales, porque se excluyeron por su nombre: ${names}.`,
    hold_not_secret: () =>
      "Esto solo deja las cifras fuera de la página de resultados y de los feeds. Cualquiera puede seguir leyéndolas en el registro.",
    settles: ({ names }) => `Esto resuelve: ${names}.`,
    stays_open: ({ names }) => `Estos registros siguen difiriendo y quedan abiertos: ${names}.`,
    stays_call: () =>
      "Las cifras llegaron por una llamada sin código. Siguen sin confirmar, y el reporte del presidente las sustituye.",
    undoes_correction: () =>
      "Esto deshace una corrección: una cifra que los revisores corrigieron vuelve a su valor anterior.",
    takes_same_figures: () =>
      "Ese registro tiene las cifras que ya cuentan. Tomarlo no resuelve nada, así que acepte las cifras.",
    under_review_for: ({ names }) => `Motivo de esa revisión: ${names}`,
    no_paper: () => "No se ha transcrito ninguna hoja de papel para cotejar los reportes.",
  },
};
