/** The sentences of an announcement in Spanish, and what the results page says around them. */
import { listed, one, table } from "./forms.ts";
import { language } from "./language.ts";

/** The parts of one sentence, ready to be read. */
export interface Parts {
  names: string[];
  number: string;
  further: readonly string[];
  /** Such as `votos`. */
  base: string;
  /** Such as `al menos dos tercios`. */
  needs: string;
}

/** For one precinct and for several, in the order of the nodes' counts. */
const OPEN = [
  ["que falta", "que faltan"],
  ["sin publicar", "sin publicar"],
  ["en revisión", "en revisión"],
  ["impugnado", "impugnados"],
  ["con otras cifras firmadas", "con otras cifras firmadas"],
];

function whatCanChange(counts: readonly string[]): string {
  const causes = counts.flatMap((count, at) =>
    count === "0" ? [] : `${count} ${count === "1" ? "precinto" : "precintos"} ${OPEN[at]?.[Number(count !== "1")]}`,
  );
  return `Esto todavía puede cambiar por ${listed(causes, "y") || "un sorteo sin registrar"}`;
}

function ofThreshold({
  names: [name],
  number,
  further: [all, percent, needed],
  base,
  needs,
}: Parts): Record<string, string> {
  const [part, demand] = [`${number} de ${all} ${base} (${percent}%)`, `${needs}, es decir ${needed}`];
  return {
    answer_needs: `${name} tiene ${part}. Necesita ${demand}`,
    answer_needed: `${name} obtuvo ${part}. Necesitaba ${demand}`,
    winner_needed: `${name} obtuvo ${part}. Para ganar se necesitaba ${demand}`,
    enough_so_far: `Suficiente hasta ahora: ${name} tiene ${part}. Para ganar se necesita ${demand}`,
    short_so_far: `Insuficiente hasta ahora: ${name} tiene ${part}. Para ganar se necesita ${demand}`,
  };
}

function ofDelegates({ names, number, further }: Parts): Record<string, string> {
  const shared = names.map((name, at) => `${name} ${further[at]}`).join(", ");
  const all = `${names[0]} se lleva los ${number}, con el ${further[0]}% de los votos`;
  const place = further.length > 0 ? ` en el distrito ${further[0]}` : "";
  const open = `${number === "1" ? "Queda 1 delegado" : `Quedan ${number} delegados`} sin asignar${place}`;
  const delegates = (count = ""): string => `${count} ${count === "1" ? "delegado" : "delegados"}`;
  const checked = `${number === "1" ? "comprueba" : "comprueban"} ${delegates(number)}`;
  const [from, to] = [names.slice(0, Number(further[0])), names.slice(Number(further[0]))].map(
    (side) => listed(side, "y") || "los no asignados",
  );
  return {
    national_move: `${number} ${number === "1" ? "delegado pasa" : "delegados pasan"} de ${from} a ${to}`,
    national_exchanged: "Hay delegados que cambian de distrito, pero cada candidatura mantiene su número",
    national: `Delegados: ${shared}`,
    national_so_far: `Delegados si se mantienen estos resultados: ${shared}`,
    takes_all: `Delegados: ${all}`,
    takes_all_so_far: `Delegados si se mantienen estos resultados: ${all}`,
    national_tied: `${open}: ${listed(names, "y")} empatan`,
    national_unqualified: `${open}: nadie alcanza el umbral`,
    national_no_votes: `${open}: aún no hay votos en las sumas`,
    national_unnamed: `«${names[0]}» reúne votos de varias personas. No se cuentan por nombre; el partido debe decidir`,
    national_all_withdrawn: `${open}: se retiraron todas las candidaturas que alcanzan el umbral`,
    national_being_checked: `Aún no hay delegados nacionales: ${number === "1" ? "se comprueba 1 precinto" : `se comprueban ${number} precintos`}`,
    national_in_doubt: further[0] === "0" ? `Se ${checked}` : `Hay ${delegates(further[0])} en firme, y se ${checked}`,
    national_ruled: `La decisión del partido da ${delegates(number)} a ${names[0]}`,
    national_unmoved: "Ningún delegado cambia de candidatura",
    part_threshold: `Para alcanzar el umbral se necesitan ${number} de los ${further[0]} votos`,
    part_lowered: `Nadie alcanza el umbral, así que basta la mitad de los ${further[0]} votos de quien va primero: ${number}`,
    part_by_state: "Los votos de todo el estado deciden estos delegados",
    part_passed_on: `Estos delegados se reparten entre las demás candidaturas, sin ${names[0]}`,
    part_quota: `La cuota es el total de una candidatura × ${number} ÷ ${further[0]}, la suma de las que se reparten los delegados`,
    part_in_doubt: `Se ${checked}, porque estos totales incluyen cifras que no pueden ser correctas`,
    part_closest: `Un delegado cambiaría si ${number === "1" ? "1 voto pasara" : `${number} votos pasaran`} de ${names[0]} a ${names[1]}`,
    national_can_change: "Los delegados todavía pueden cambiar",
    lead_and_national_can_change: "El primer lugar y los delegados todavía pueden cambiar",
  };
}

/** The sentences by their kind. */
export function outcomesInSpanish(parts: Parts): Record<string, string> {
  const { names, number, further } = parts;
  const [[first, second], all, isOne] = [names, listed(names, "y"), number === "1"];
  const votes = `${number} ${isOne ? "voto" : "votos"}`;
  const cause =
    number === "0" ? "Un cambio posterior" : `Una corrección en ${listed(further, "y") || `${number} precintos`}`;
  return {
    ...ofThreshold(parts),
    ...ofDelegates(parts),
    passing: "Se aprueba hasta ahora",
    failing: "No se aprueba hasta ahora",
    would_pass: "Se aprobaría",
    would_fail: "No se aprobaría",
    passed: "Se aprobó",
    failed: "No se aprobó",
    winner: `Gana ${all}`,
    elected: `Se eligió a ${all}`,
    nobody_elected: "No se eligió a nadie",
    none_reported: "No se reportó ningún voto",
    most_votes: `Más votos: ${all}`,
    most_votes_here: `Más votos en este conteo: ${all}`,
    most_delegates_here: `Más delegados estatales en este conteo: ${all}`,
    partial: "Este conteo no decide la contienda",
    votes_more: `${first} tiene más votos, ${number} más que ${second}`,
    delegates_more: `${first} tiene más delegados estatales, ${number} más que ${second}`,
    won_last_seat: `${first} ganó el último puesto por ${votes} sobre ${second}`,
    unfilled: `${isOne ? "Queda" : "Quedan"} sin cubrir ${number} de ${further[0]} puestos`,
    tie_to_break: `${all} empatan. El partido debe resolver el empate`,
    equal_votes: `${all} tienen el mismo número de votos`,
    tie_broken: `El partido resolvió el empate a favor de ${all}`,
    withdrawn_winner: `Se elegiría a ${all}. El partido debe decidir a quién se elige en su lugar`,
    write_ins_to_count: `${unnamedInSpanish(further)} tienen ${votes}, y podrían obtener un puesto${names.length > 0 ? ` en lugar de ${listed(names, "o")}` : ""}. El partido debe contarlos por nombre`,
    no_other_candidate: "Ninguna otra candidatura tiene votos",
    seats_to_fill: `El partido debe decidir cómo cubrir ${isOne ? "el puesto vacante" : "los puestos vacantes"}`,
    cannot_be_right: `Las cifras de ${listed(further, "y")} no pueden ser correctas, y deciden el desenlace`,
    corrected: `${cause} da otro desenlace, que no está certificado`,
    puts_first: `Pone en primer lugar a ${listed(names.slice(0, Number(number)), "y")}, y no a ${listed(names.slice(Number(number)), "y")}`,
    certified_first: `${all} en primer lugar`,
    outcome_stands: "Las correcciones desde la certificación no cambian este desenlace",
    certification_revoked: "La certificación quedó sin efecto, porque una de sus claves se revocó por robo",
    outcome_withheld: "El desenlace certificado no se muestra aquí",
    leaves_out: "Estas cifras omiten precintos que no están publicados",
    can_change: whatCanChange(further),
    could_still_change: whatCanChange(further),
    cannot_change: "Ningún precinto que falta o está en revisión puede cambiar esto",
  };
}

const en = {
  changed: (outcomes: number): string =>
    `A correction changes ${outcomes} certified ${outcomes === 1 ? "outcome" : "outcomes"}`,
  notCertifiedYet: "The publishers have not certified it yet.",
  open: (open: number, all: number): string => `The outcome of ${open} of ${all} contests can still change.`,
  support: (answer: string, needs: string): string => `Where “${answer}” has ${needs}`,
  sides: ["Below the threshold", "Reaches the threshold"],
  againstThreshold: "Against the threshold",
  side: ["below", "enough"],
  soFar: "so far",
  notMet: "Precincts that did not meet",
  district: "District",
  parts: table({ "at-large": "At large", leaders: "Party leaders", "district state": "The state as one district" }),
  seats: (all: number): string => one(all, "delegate", "delegates"),
  quota: "Quota",
  delegates: "Delegates",
  beingChecked: (all: number): string =>
    `${one(all, "delegate is", "delegates are")} being checked. A number with + can rise, and ? is not known yet.`,
  partyDecides: "The party's own rules decide who gets its delegates.",
  aboutSupport: "Pale to strong: under 5, 5 to 10, over 10 points from the threshold.",
};

const es: typeof en = {
  changed: (outcomes) =>
    `Una corrección cambia ${outcomes} ${outcomes === 1 ? "desenlace certificado" : "desenlaces certificados"}`,
  notCertifiedYet: "Los publicadores aún no la han certificado.",
  open: (open, all) => `El desenlace de ${open} de ${all} contiendas todavía puede cambiar.`,
  support: (answer, needs) => `Dónde «${answer}» tiene ${needs}`,
  sides: ["Por debajo del umbral", "Alcanza el umbral"],
  againstThreshold: "Frente al umbral",
  side: ["no alcanza", "alcanza"],
  soFar: "hasta ahora",
  notMet: "Precintos que no se reunieron",
  district: "Distrito",
  parts: {
    "at-large": "Por todo el estado",
    leaders: "Líderes del partido",
    "district state": "El estado como distrito",
  },
  seats: (all) => one(all, "delegado", "delegados"),
  quota: "Cuota",
  delegates: "Delegados",
  beingChecked: (all) =>
    `${one(all, "delegado está", "delegados están")} en comprobación. Un número con + puede subir, y ? aún no se sabe.`,
  partyDecides: "Las reglas del propio partido deciden quién recibe sus delegados.",
  aboutSupport: "De tenue a intenso: a menos de 5, de 5 a 10, a más de 10 puntos del umbral.",
};

export const outcomeWords = language === "es" ? es : en;

/** The people on these lines. Without any, they are the write-ins. */
export const unnamedInSpanish = (lines: readonly string[]): string =>
  lines.length === 0 ? "Los candidatos no registrados" : `Los candidatos de «${lines.join("» y «")}»`;
