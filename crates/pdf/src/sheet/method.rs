//! What a sheet says about seats, thresholds and split contests, in English and Spanish.

use caucus::{Needs, Rules};

/// How a count is won, in one line for each language. `None` if it has one seat, no threshold and all voters.
pub(super) fn lines(sheet: &Rules, part: &Rules) -> Option<[String; 2]> {
    let (method, mut english, mut spanish) = (part.method(), part.method_in_words(), Vec::new());
    match (method.seats(), method.marks()) {
        (1, _) => {}
        (seats, 1) => spanish.push(format!("{seats} puestos, vote por 1")),
        (seats, marks) => spanish.push(format!("{seats} puestos, vote por hasta {marks}")),
    }
    spanish.extend(method.needs().map(|it| threshold(part, it)));
    if sheet.splits(part) {
        english.push("only some voters here have this contest".to_owned());
        spanish.push("solo algunos votantes tienen esta contienda".to_owned());
    }
    (!english.is_empty()).then(|| [english.join("; "), spanish.join("; ")])
}

/// Whether the votes of this contest need not add up to the ballots.
pub(super) fn is_exception(sheet: &Rules, part: &Rules) -> bool {
    part.method().marks() > 1 || sheet.splits(part) || part.omitted().is_some()
}

/// The exceptions from the check of the totals.
pub(super) fn exceptions(sheet: &Rules) -> Vec<&'static str> {
    let mut notes = Vec::new();
    let with_marks = || sheet.parts().filter(|part| part.method().marks() > 1);
    let has_blanks = |part: &Rules| {
        part.form()
            .room()
            .iter()
            .any(|it| it.id.as_str() == "rejected")
    };
    if with_marks().any(has_blanks) {
        notes.extend([
            "Where a voter has several marks, the votes may exceed the ballots. Count only wholly blank or rejected ballots.",
            "Donde se marcan varios nombres, los votos pueden superar las boletas. Cuente solo boletas del todo en blanco o nulas.",
        ]);
    } else if with_marks().next().is_some() {
        notes.extend([
            "Where a voter has several marks, the votes may exceed the ballots.",
            "Donde se marcan varios nombres, los votos pueden superar las boletas.",
        ]);
    }
    if sheet.parts().any(|part| part.omitted().is_some()) {
        notes.extend([
            "In a contest without a line for blank ballots, the votes may be fewer than the ballots cast.",
            "En una contienda sin línea para boletas en blanco, puede haber menos votos que boletas.",
        ]);
    }
    if sheet.parts().any(|part| sheet.splits(part)) {
        notes.extend([
            "In a contest that only some voters have, count only their ballots. The sum may be below the ballots cast.",
            "En una contienda que solo algunos votantes tienen, cuente solo sus boletas. La suma puede ser menor.",
        ]);
    }
    notes
}

fn threshold(part: &Rules, needs: Needs) -> String {
    let bound = if needs.is_inclusive {
        "al menos"
    } else {
        "más de"
    };
    let share = match (needs.share.numerator(), needs.share.denominator()) {
        (1, 2) => "la mitad".to_owned(),
        (percent, 100) => format!("{percent}%"),
        _ => needs.share.to_string(),
    };
    let base = part.base_name();
    let base = match base.as_str() {
        "votes" => "los votos",
        "ballots" => "las boletas",
        "ballots with a vote" => "las boletas con voto",
        other => other,
    };
    format!("se necesita {bound} {share} de {base}")
}
