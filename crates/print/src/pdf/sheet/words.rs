//! The sentences of a sheet and the names of its columns, in English and Spanish.

use caucus::{
    Chance, Check, CheckSeverity, Column, Delegates, ElectionRules, MAX_DELEGATES, People,
    Relation, Rounding, SheetRules, Sum, Unit, ViabilityRule,
};

use super::voting_rules::{exception_notes, rule_lines, skips_sum_check};
use crate::pdf::fonts::Fonts;

pub(super) const HOW_TO_FILL: &str = "\
    Write in ink, 0 for none. Sign, then take a photograph with all four black corners.\n\
    Escriba con tinta, 0 si no hay. Firme y tome una foto con las cuatro esquinas negras.";

pub(super) const CONTINUES_ON_NEXT_PAGE: &str = "\
    The list continues on the next page. Sign and photograph every page.\n\
    La lista sigue en la próxima página. Firme y fotografíe cada página.";

pub(super) const CANDIDATE: [&str; 2] = ["Candidate", "Candidato"];

/// Stands under the name of a contest that has begun on an earlier page.
pub(super) const CONTEST_CONTINUED: &str = "continued / continuación";

pub(super) const ADDED_TO_CONTEST: &str = "\
    If added by HQ (contest, name):\n\
    Si lo añade la sede (contienda, nombre):";

pub(super) const SPARE_SHEET_WARNING: &str = "\
    Spare: use it only if it lists exactly the contests of your precinct.\n\
    Repuesto: úselo solo si tiene exactamente las contiendas de su precinto.";

pub(super) const SIGNERS: [&str; 3] = [
    "Chair: name and signature / Presidente: nombre y firma",
    "Secretary: name and signature / Secretario: nombre y firma",
    "Campaigns and observers: names and signatures\nCampañas y observadores: nombres y firmas",
];

pub(super) const STUB_INSTRUCTIONS: &str = "Cut out and keep. Copy the receipt's code, and check it at\n\
    Recorte y guarde. Copie el código y compruébelo en";

/// Stands in place of the address if the command was not given one.
pub(super) const CHECK_WITHOUT_HOST: &str = "Results page: Check a receipt / Comprobar un recibo";

/// The columns of the built-in kinds of night. A party's own column has only the name in its rule file.
const COLUMNS: [[&str; 2]; 19] = [
    ["People present", "Personas presentes"],
    ["First alignment", "Primera alineación"],
    ["Final alignment", "Alineación final"],
    ["Delegates", "Delegados"],
    ["Ballots cast", "Boletas emitidas"],
    ["Blank or rejected ballots", "Boletas en blanco o nulas"],
    ["Votes", "Votos"],
    ["Early votes", "Votos anticipados"],
    ["Votes in the room", "Votos en la sala"],
    ["Registered voters", "Votantes inscritos"],
    ["Ballots in the box", "Boletas en la urna"],
    ["Rejected ballots", "Boletas nulas"],
    ["People who voted early", "Votantes anticipados"],
    ["People in the room", "Personas en la sala"],
    [
        "First alignment, early votes",
        "Primera alineación, votos anticipados",
    ],
    [
        "First alignment, in the room",
        "Primera alineación, en la sala",
    ],
    [
        "Final alignment, early votes",
        "Alineación final, votos anticipados",
    ],
    [
        "Final alignment, in the room",
        "Alineación final, en la sala",
    ],
    ["County delegates", "Delegados del condado"],
];

/// A name as the fonts can show it. If they lack letters, the id says who is meant.
pub(super) fn printable_name(fonts: &Fonts, name: &str, id: &str) -> String {
    let missing = fonts.missing_letters(name);
    if missing.is_empty() {
        return name.to_owned();
    }
    format!("{} ({id})", name.replace(missing.as_slice(), "?"))
}

pub(super) fn column_names(fonts: &Fonts, column: &Column) -> [String; 2] {
    let translation = COLUMNS
        .into_iter()
        .find(|[english, _]| english.eq_ignore_ascii_case(&column.name));
    let names = translation.unwrap_or([column.name.as_str(); 2]);
    names.map(|name| printable_name(fonts, name, column.id.as_str()))
}

pub(super) const fn chance_label(chance: Chance) -> &'static str {
    match chance {
        Chance::Coin => "coin\nmoneda",
        Chance::Straws => "straws\npajitas",
        Chance::Cards => "cards\ncartas",
    }
}

/// The sentences under the table: the sums that must agree, and what a group needs for a delegate.
pub(super) fn footnotes(fonts: &Fonts, rules: &ElectionRules, unit: Option<&Unit>) -> Vec<String> {
    let form = rules.form();
    let mut footnotes = Vec::new();
    for check in form.checks() {
        if check.severity == CheckSeverity::Must {
            footnotes.extend(check_sentences(fonts, rules, check));
        }
    }
    if rules.award().is_none() {
        let mut contests = rules.contests_in_order();
        if contests.all(|it| skips_sum_check(rules, it)) {
            footnotes.clear();
        }
        let exceptions = exception_notes(rules).into_iter().map(str::to_owned);
        footnotes.splice(..0, exceptions.filter(|_| !form.checks().is_empty()));
        let lines = rules.only_contest().and_then(|it| rule_lines(rules, it));
        let lines = lines.into_iter().flatten();
        footnotes.splice(..0, lines.map(|line| printable_name(fonts, &line, "")));
        return footnotes;
    }
    let size = unit.and_then(Unit::delegates_or_voters);
    if let Some(delegates) = size.and_then(Delegates::new) {
        footnotes.extend(viability_note(rules, delegates));
    } else {
        footnotes.extend(unit.map(|_| satellite_delegates(rules)));
        footnotes.extend(viability_ranges(rules));
    }
    footnotes
}

fn check_sentences(fonts: &Fonts, rules: &ElectionRules, check: &Check) -> [String; 2] {
    let form = rules.form();
    let is_group_column = |id| form.group_columns().iter().any(|column| column.id == id);
    let mut columns = check.left.columns().chain(check.right.columns());
    let is_per_row = columns.all(is_group_column);
    let describe_sum = |sum: &Sum| {
        let columns = sum.columns().filter_map(|id| form.column(id));
        let terms = columns.map(|column| {
            let [english, spanish] = column_names(fonts, column);
            if is_group_column(column.id) && !is_per_row {
                (
                    format!("the total of “{english}”"),
                    format!("el total de «{spanish}»"),
                )
            } else {
                (format!("“{english}”"), format!("«{spanish}»"))
            }
        });
        let (english, spanish): (Vec<_>, Vec<_>) = terms.unzip();
        (english.join(" + "), spanish.join(" + "))
    };
    let left = describe_sum(&check.left);
    let right = describe_sum(&check.right);
    let mut contests = rules.contests_in_order();
    let opening = if is_per_row {
        ("Check in each row", "Compruebe en cada fila")
    } else if contests.any(|it| skips_sum_check(rules, it)) {
        (
            "Check in each other contest",
            "Compruebe en cada otra contienda",
        )
    } else if rules.has_contests() {
        ("Check in each contest", "Compruebe en cada contienda")
    } else {
        ("Check", "Compruebe")
    };
    let verb = match check.relation {
        Relation::Equal => ("must equal", "debe coincidir con"),
        Relation::AtMost => ("must not exceed", "no debe superar"),
    };
    [
        format!("{}: {} {} {}.", opening.0, left.0, verb.0, right.0),
        format!("{}: {} {} {}.", opening.1, left.1, verb.1, right.1),
    ]
}

fn viability_note(rules: &SheetRules, delegates: Delegates) -> [String; 2] {
    let (english, spanish) = rounding_words(rules);
    match share_text(rules.viability(delegates)) {
        Some(share) => [
            format!("To be viable, a group needs {share} of all participants, {english}."),
            format!(
                "Para ser viable, un grupo necesita {share} de todos los participantes, {spanish}."
            ),
        ],
        None => [
            "The whole room elects the delegate. If you count only once, write the same figures under both alignments.".to_owned(),
            "Toda la sala elige al delegado. Si cuenta una sola vez, escriba los mismos números en ambas alineaciones.".to_owned(),
        ],
    }
}

/// The thresholds for a sheet whose delegates are not known when it is printed.
fn viability_ranges(rules: &SheetRules) -> [String; 2] {
    let (english, spanish) = rounding_words(rules);
    let value_ranges = value_ranges(|delegates| Some(rules.viability(Delegates::new(delegates)?)));
    let list = |whole_room: &str| {
        let entries = value_ranges.iter().map(|(range, rule)| {
            let share = share_text(*rule);
            format!("{range}: {}", share.as_deref().unwrap_or(whole_room))
        });
        entries.collect::<Vec<_>>().join(";  ")
    };
    let [ranges, spanish_ranges] = ["no groups", "sin grupos"].map(list);
    [
        format!(
            "A viable group's share of all participants, {english}, by delegates to elect.  {ranges}"
        ),
        format!("Mínimo de un grupo viable, {spanish}, según los delegados.  {spanish_ranges}"),
    ]
}

fn satellite_delegates(rules: &SheetRules) -> String {
    let value_ranges = value_ranges(|people| Some(rules.satellite_delegates(People::new(people)?)));
    let entries = value_ranges
        .iter()
        .map(|(range, it)| format!("{range}: {it}"));
    let entries = entries.collect::<Vec<_>>().join(";  ");
    format!("Delegates by people present / Delegados según los presentes.  {entries}")
}

/// The ranges in which a rule has one value, such as `1`, `2–20` and `21+`. No sheet has boxes for more people or
/// delegates than are tried.
fn value_ranges<T: PartialEq + Copy>(rule: impl Fn(u64) -> Option<T>) -> Vec<(String, T)> {
    let mut starts: Vec<(u64, T)> = (1..=MAX_DELEGATES)
        .filter_map(|from| Some((from, rule(from)?)))
        .collect();
    starts.dedup_by_key(|(_, value)| *value);
    let ends = starts.iter().skip(1).map(|(next, _)| Some(next - 1));
    let bounds = starts.iter().zip(ends.chain([None]));
    let ranges = bounds.map(|(&(from, value), to)| match to {
        Some(to) if to == from => (from.to_string(), value),
        Some(to) => (format!("{from}–{to}"), value),
        None => (format!("{from}+"), value),
    });
    ranges.collect()
}

fn share_text(rule: ViabilityRule) -> Option<String> {
    match rule {
        ViabilityRule::WholeRoom => None,
        ViabilityRule::Share(share) if share.denominator() == 100 => {
            Some(format!("{}%", share.numerator()))
        }
        ViabilityRule::Share(share) => Some(share.to_string()),
    }
}

fn rounding_words(rules: &SheetRules) -> (&'static str, &'static str) {
    match rules.rounding() {
        Rounding::Up => ("rounded up", "redondeado hacia arriba"),
        Rounding::Down => ("rounded down", "redondeado hacia abajo"),
    }
}
