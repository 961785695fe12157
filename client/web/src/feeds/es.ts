/** The texts of the page for data editors and programs, in Spanish. */
import type { Words } from "./en.ts";

export const es: Words = {
  title: "Resultados como datos",
  lede: "Todos reciben las mismas cifras, sin clave ni permiso.",
  newest: (size) => `El nombre de cada archivo termina en un número, su «log_size». Si es menor que ${size}, el archivo es más antiguo que la página de resultados.`,
  outage: (time, day) => `No llegan actualizaciones desde el ${day}, ${time}. Recibe copias antiguas: compare sus números. Sus cifras pueden haberse corregido o retenido después, aunque digan «certified».`,
  press: "Descargar los resultados para Excel (CSV)",
  aboutPress: "Candidatos, condados y precintos por su nombre. La primera fila es el total; siguen los condados y los precintos. Filtre la columna “Level” antes de sumar.",
  programs: "Para programas",
  wide: "Descargar la tabla (CSV)",
  aboutWide: "Una fila por precinto. Para cualquier total, sume sus filas: no contiene otras sumas.",
  rehearsal: "En un ensayo, la columna «mode» dice «rehearsal». No publique esas cifras.",

  columnsTitle: "Qué significan las columnas",
  columns: [
    ["election, mode", "La elección, y «live» (real) o «rehearsal» (ensayo)."],
    ["log_size", "Crece con cada reporte y cada corrección. De dos archivos, es más nuevo el que tiene el número mayor."],
    ["unit, name", "El identificador fijo del precinto y su nombre. Una las tablas por el identificador: dos precintos pueden llamarse igual."],
    ["level", "«precinct» (precinto) o «satellite» (satélite)."],
    ["within", "El identificador del condado, o el grupo de satélites que se cuentan juntos."],
    ["published, standing, marks, findings", "Códigos: vea abajo."],
    ["seq", "1 para el primer reporte, 2 para su primera corrección, y así sucesivamente."],
    ["leaf, leaf_hash", "Dónde está el reporte en el registro público, y su huella."],
    ["result_status, certified_at", "Las dos últimas columnas. «unofficial» (no oficial), «certified» (certificado) o «corrected» (corregido después de certificarse); y cuándo firmaron dos editores."],
  ],
  awardColumns: [
    ["attendees", "Personas que se registraron."],
    ["undecided", "Delegados que dependen de una moneda al aire o de una decisión que no consta."],
    ["… first, … final", "Personas que estaban con este candidato en el primer conteo y al final."],
    ["… delegates", "Delegados al condado, como los reportó el precinto."],
    ["… sde", "Equivalentes de delegados estatales: lo que valen esos delegados. La página de resultados ordena por ellos."],
    ["… recomputed …", "Lo mismo, si se aplican las reglas al conteo reportado. No los sume con las cifras reportadas."],
  ],
  countColumns: (columns) => `Las demás columnas son los números de la hoja: ${columns}. Las columnas de cada candidato empiezan con su identificador.`,
  empty: "Una celda vacía: el precinto no ha reportado, o sus cifras no se han publicado. El 0 sí se reportó.",

  codesTitle: "Qué significan los códigos",
  codes: [
    ["silent", "El precinto no ha reportado."],
    ["received", "Ha reportado, y nadie ha verificado el reporte todavía."],
    ["verified", "Un segundo registro tiene las mismas cifras, o la revisión las aceptó sin cambios."],
    ["held", "En revisión: algo no cuadra, o hay dos reportes distintos. Las cifras todavía pueden cambiar."],
    ["released, withheld", "Si las cifras se han publicado o se retienen."],
    ["corrected", "Las cifras no son las que se reportaron primero."],
    ["disputed", "Un observador impugna las cifras."],
    ["recanvassed, recounted", "La hoja se revisó de nuevo, o los votos se contaron de nuevo."],
    ["late", "El reporte llegó después del cierre de la noche."],
  ],
  findings: "Códigos de la columna «findings»",

  formatsTitle: "Otros formatos",
  formats: [
    ["Una cifra por fila, con totales por condado, distrito y estado. Filtre «level» y «basis» antes de sumar.", "/v1/exports/csv"],
    ["JSON", "/v1/exports/json"],
    ["NIST 1500-100, el formato común de resultados electorales", "/v1/exports/nist"],
    ["Los totales de ahora, por condado", "/v1/results"],
    ["Los reportes por hora, y cada corrección con las cifras de antes y de después", "/v1/timeline"],
    ["Qué ha cambiado desde su última consulta", "/v1/feed?cursor=0"],
    ["Un mensaje después de cada cambio (server-sent events)", "/v1/results/events"],
    ["Descripción para programas (OpenAPI)", "/v1/openapi.json"],
  ],

  followTitle: "Seguir los resultados con un programa",
  follow: "Pida las novedades con el cursor 0, guarde el «next» que recibe y úselo como cursor siguiente. Así no se pierde nada. Una fila más nueva de un precinto reemplaza la anterior.",
  poll: "Pida /v1/results cada 10 segundos, o /v1/results?units=true para todos los precintos. Cada respuesta está completa. De dos respuestas, la más nueva es la de mayor «tree_size».",
  nodes: "Todos estos servidores tienen los mismos resultados. Si uno no responde, los ejemplos preguntan al siguiente:",
};
