/** Headlines in the reader's language. Nodes send each sentence in English, with its kind and its parts. */
import type { components } from "../../schema.d.ts";
import { listed } from "./forms.ts";
import { label } from "./labels.ts";
import { language } from "./language.ts";
import { baseInWords, shareInWords } from "./method.ts";
import { outcomesInSpanish, unnamedInSpanish } from "./outcome.ts";

export type Sentence = components["schemas"]["PageSentence"];
export type Named = Pick<components["schemas"]["PageGroup"], "id" | "name" | "withdrawn">;
type Headed = Pick<components["schemas"]["PageArea"], "headline" | "outcome" | "announcement">;

/** A sentence of an unknown kind stays in English. */
function inSpanish(sentence: Sentence, groups: readonly Named[], outcome: Headed["outcome"]): string {
  const { kind, groups: ids, number, further: [base, percent, needed] = [], text } = sentence;
  const named = ids.flatMap((id, at) =>
    groups.flatMap((group) => (group.id === id ? { ...group, name: sentence.names?.[at] ?? group.name } : [])),
  );
  const names = named.map(({ name, withdrawn }) => (withdrawn ? `${name} (se retiró)` : label(name)));
  const answers = named.map(({ name }) => `«${label(name)}»`);
  const [ahead, behind] = names;
  const votes = `${number} ${number === "1" ? "voto" : "votos"}`;
  const threshold = outcome?.threshold;
  const against = threshold
    ? `tiene ${number} de ${base} ${baseInWords(threshold)} (${percent}%); ${shareInWords(threshold)} son ${needed}`
    : "";
  const sentences: Record<string, string> = {
    ...outcomesInSpanish({
      names: kind.startsWith("answer_") ? answers : names,
      number,
      further: sentence.further ?? [],
      base: threshold ? baseInWords(threshold) : "",
      needs: threshold ? shareInWords(threshold) : "",
    }),
    all_unopposed: `${listed(names, "y")} son las únicas candidaturas`,
    leading_for_seats: `Van primero para ${number} puestos: ${listed(names, "y")}`,
    last_seat: `Último puesto: ${ahead} supera a ${behind} por ${votes}`,
    tied_for_seats: `${listed(names, "y")} empatan por ${number} ${number === "1" ? "puesto" : "puestos"}`,
    passes: `Suficiente para aprobarse: ${answers[0]} ${against}`,
    fails: `Insuficiente para aprobarse: ${answers[0]} ${against}`,
    wins: `Suficiente para ganar: ${ahead} ${against}`,
    falls_short: `Insuficiente para ganar: ${ahead} ${against}`,
    no_votes: "Todavía no se ha reportado ningún voto",
    not_published: "No hay votos publicados",
    only_write_ins: "Hasta ahora todos los votos son por candidatos no registrados",
    being_checked: `Aún nadie va primero: ${number === "1" ? "se comprueba 1 precinto" : `se comprueban ${number} precintos`}`,
    unopposed: `${ahead} es la única candidatura`,
    leads_by_votes: `${ahead} supera a ${behind} por ${votes}`,
    leads_by_delegates: `${ahead} supera a ${behind} por ${number} delegados estatales`,
    tied: `Hay un empate entre ${listed(names, "y")}`,
    answer_leads: `${answers[0]} va primero por ${votes}`,
    answers_tied: `Hay un empate entre ${listed(answers, "y")}`,
    only_unnamed: "Ninguna candidatura con nombre tiene votos hasta ahora",
    cannot_win: `${answers[0]} tiene más votos que cualquier candidatura, pero no puede ganar`,
    write_ins_ahead: `${unnamedInSpanish(sentence.further ?? [])} tienen más votos que ${listed(names, "o").replace(/\.$/, "")}. No se cuentan por nombre`,
  };
  return (named.length === ids.length ? sentences[kind] : undefined) ?? text;
}

/** What is said about an area. The sentences have no last full stops. */
export interface Told {
  /** The first is the title. */
  sentences: string[];
  /** What a correction would change of a certified outcome. */
  correction: string[];
  /** Whether open precincts can change the outcome. */
  outlook: string[];
}

export function toldOf({ headline, outcome, announcement }: Headed, groups: readonly Named[]): Told {
  const said = (sentences: readonly Sentence[] = []): string[] =>
    sentences.map((sentence) => {
      const text = language === "es" ? inSpanish(sentence, groups, outcome) : sentence.text;
      // A number of delegates stays on the line of its name.
      return sentence.kind.startsWith("national") ? text.replace(/ (\d+)(,|$)/g, "\u00a0$1$2") : text;
    });
  const [sentences, correction] = [said(announcement?.sentences ?? headline), said(announcement?.correction)];
  const mark = language === "es" && correction.length > 0 ? "Certificado: " : "";
  const outlook = said(announcement?.outlook ? [announcement.outlook] : []);
  return { sentences: sentences.map((sentence) => mark + sentence), correction, outlook };
}

export const withFullStops = (sentences: readonly string[]): string =>
  sentences.map((sentence) => sentence.replace(/\.?$/, ".")).join(" ");
