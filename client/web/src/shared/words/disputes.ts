/** The texts of the public list of disputes and reviews. */
import { language } from "./language.ts";

const en = {
  title: "Disputes and reviews",
  about:
    "A campaign can dispute a precinct's figures, and a reviewer answers. Neither changes a figure: that takes a review or a correction. Every campaign sees this same list.",
  find: "Find a precinct, county, candidate or signer",
  disputes: (all: string): string => `Disputes (${all})`,
  decisions: (all: string): string => `Decisions of headquarters (${all})`,
  none: "There are none.",
  noneFound: "None matches your search.",
  showAll: (all: string): string => `Show all ${all}`,
  state: { open: "Awaiting an answer", upheld: "Upheld", rejected: "Rejected" } as Record<string, string>,
  claim: (cell: string, reported: string, claimed: string): string =>
    `${cell}: reported as ${reported}; the campaign says ${claimed}.`,
  now: (figure: string): string => `It is now ${figure}.`,
  unchanged: "The figure is unchanged.",
  answer: "Answer",
  reviewerKey: (number: string): string => `reviewer's key ${number}`,
  entry: (leaf: number): string => `log entry ${leaf}`,
  withheld: "Figures and reasons appear when this precinct's results are published.",
  inReview: "Under review now",
  decision: {
    accept: "A finding was checked, and the figures were accepted.",
    ask: "A reviewer asked a question.",
    hold: "A reviewer put it under review.",
    take: "The figures of another record replaced the report.",
    correction: "Two reviewers corrected single figures.",
    recanvass: "Two reviewers entered figures.",
    recount: "The votes were counted again.",
    void: "Two registrars took out its report.",
  } as Record<string, string>,
  adopted: "The resulting figures were adopted.",
  notAdopted: "The resulting figures were not adopted.",
};

const es: typeof en = {
  title: "Impugnaciones y revisiones",
  about:
    "Una campaña puede impugnar las cifras de un precinto, y un revisor responde. Eso no cambia ninguna cifra: hace falta una revisión o una corrección. Todas las campañas ven esta misma lista.",
  find: "Buscar precinto, condado, candidato o firmante",
  disputes: (all) => `Impugnaciones (${all})`,
  decisions: (all) => `Decisiones de la sede (${all})`,
  none: "No hay ninguna.",
  noneFound: "Ninguna coincide con la búsqueda.",
  showAll: (all) => `Mostrar todo (${all})`,
  state: { open: "Sin respuesta", upheld: "Aceptada", rejected: "Rechazada" },
  claim: (cell, reported, claimed) => `${cell}: se reportó ${reported}; la campaña dice ${claimed}.`,
  now: (figure) => `Ahora es ${figure}.`,
  unchanged: "La cifra sigue igual.",
  answer: "Respuesta",
  reviewerKey: (number) => `clave de revisor ${number}`,
  entry: (leaf) => `entrada ${leaf} del registro`,
  withheld: "Las cifras y los motivos aparecerán cuando se publiquen los resultados de este precinto.",
  inReview: "Ahora en revisión",
  decision: {
    accept: "Se revisó una observación y se aceptaron las cifras.",
    ask: "Un revisor hizo una pregunta.",
    hold: "Un revisor lo puso en revisión.",
    take: "Las cifras de otro registro sustituyeron el reporte.",
    correction: "Dos revisores corrigieron algunas cifras.",
    recanvass: "Dos revisores introdujeron cifras.",
    recount: "Los votos se contaron otra vez.",
    void: "Dos registradores anularon su reporte.",
  },
  adopted: "Se adoptaron las cifras resultantes.",
  notAdopted: "No se adoptaron las cifras resultantes.",
};

export const disputeWords: typeof en = language === "es" ? es : en;
