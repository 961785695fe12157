//! What a sheet says about seats, thresholds and split contests, in English and Spanish.

use caucus::{ContestRules, ElectionRules, RequiredShare};

/// How a count is won, in one line for each language. `None` if it has one seat, no threshold and all voters.
pub(super) fn rule_lines(
    sheet_rules: &ElectionRules,
    contest: &ContestRules,
) -> Option<[String; 2]> {
    let method = contest.method();
    let mut english = contest.method_in_words();
    let mut spanish = Vec::new();
    match (method.seats(), method.marks_per_ballot()) {
        (1, _) => {}
        (seats, 1) => spanish.push(format!("{seats} puestos, vote por 1")),
        (seats, marks) => spanish.push(format!("{seats} puestos, vote por hasta {marks}")),
    }
    let threshold = method.threshold();
    spanish.extend(threshold.map(|it| spanish_threshold(contest, it)));
    if sheet_rules.is_split_here(contest) {
        english.push("only some voters here have this contest".to_owned());
        spanish.push("solo algunos votantes tienen esta contienda".to_owned());
    }
    (!english.is_empty()).then(|| [english.join("; "), spanish.join("; ")])
}

/// Whether the votes of this contest need not add up to the ballots.
pub(super) fn skips_sum_check(sheet_rules: &ElectionRules, contest: &ContestRules) -> bool {
    contest.method().marks_per_ballot() > 1
        || sheet_rules.is_split_here(contest)
        || contest.omitted_column().is_some()
}

pub(super) fn exception_notes(sheet_rules: &ElectionRules) -> Vec<&'static str> {
    let mut footnotes = Vec::new();
    let contests = || sheet_rules.contests_in_order();
    let multi_mark = || contests().filter(|contest| contest.method().marks_per_ballot() > 1);
    let has_blanks = |contest: &ContestRules| {
        let mut room = contest.form().room_columns().iter();
        room.any(|it| it.id.as_str() == "rejected")
    };
    if multi_mark().any(has_blanks) {
        footnotes.extend([
            "Where a voter has several marks, the votes may exceed the ballots. Count only wholly blank or rejected ballots.",
            "Donde se marcan varios nombres, los votos pueden superar las boletas. Cuente solo boletas del todo en blanco o nulas.",
        ]);
    } else if multi_mark().next().is_some() {
        footnotes.extend([
            "Where a voter has several marks, the votes may exceed the ballots.",
            "Donde se marcan varios nombres, los votos pueden superar las boletas.",
        ]);
    }
    if contests().any(|contest| contest.omitted_column().is_some()) {
        footnotes.extend([
            "In a contest without a line for blank ballots, the votes may be fewer than the ballots cast.",
            "En una contienda sin línea para boletas en blanco, puede haber menos votos que boletas.",
        ]);
    }
    if contests().any(|contest| sheet_rules.is_split_here(contest)) {
        footnotes.extend([
            "In a contest that only some voters have, count only their ballots. The sum may be below the ballots cast.",
            "En una contienda que solo algunos votantes tienen, cuente solo sus boletas. La suma puede ser menor.",
        ]);
    }
    footnotes
}

fn spanish_threshold(contest: &ContestRules, threshold: RequiredShare) -> String {
    let bound = if threshold.is_inclusive {
        "al menos"
    } else {
        "más de"
    };
    let share = match (threshold.share.numerator(), threshold.share.denominator()) {
        (1, 2) => "la mitad".to_owned(),
        (percent, 100) => format!("{percent}%"),
        _ => threshold.share.to_string(),
    };
    let base = contest.base_name();
    let base = match base.as_str() {
        "votes" => "los votos",
        "ballots" => "las boletas",
        "ballots with a vote" => "las boletas con voto",
        other => other,
    };
    format!("se necesita {bound} {share} de {base}")
}
